package zkinstall

import (
	"os"
	"os/exec"
)

// ContainerRemedy is the advice outside Linux, where real servers do not run even if Java is installed.
const ContainerRemedy = "use the container, which includes Java and ZooKeeper: docker build -t raftzab . in a clone (see raftzab manual install)"

// ZooKeeperRemedy explains how to install ZooKeeper without a clone.
const ZooKeeperRemedy = "unpack " + ApacheArchive + ArchivePath + ", and set ZOOKEEPER_HOME to its directory"

// JavaRemedy returns the command that installs Java with this Linux distribution's package manager.
func JavaRemedy() string {
	sudo := "sudo "
	if os.Geteuid() == 0 {
		sudo = ""
	}
	for _, manager := range []struct{ name, args string }{
		{"apt-get", "install default-jre-headless"},
		{"dnf", "install java-headless"},
		{"yum", "install java-headless"},
		{"zypper", "install java-headless"},
		{"pacman", "-S jre-openjdk-headless"},
		{"apk", "add openjdk17-jre-headless"},
	} {
		if _, err := exec.LookPath(manager.name); err == nil {
			return sudo + manager.name + " " + manager.args
		}
	}
	return "unpack a Java runtime, and set JAVA_HOME to its directory"
}
