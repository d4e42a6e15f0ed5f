package lan

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"raftzab/bench/live/clock"
)

// Facts checks whether this machine has the features that live runs use. It takes about 200 ms.
func Facts() []Fact {
	return []Fact{kernelFact(), switchFact(), tunFact(), userNamespaceFact(), congestionFact(), sysctlFact(),
		backoffFact(), realtimeFact(), timerFact(), quotaFact()}
}

func kernelFact() Fact {
	f := Fact{Name: "kernel", Meaning: "live runs need network and process namespaces and timerfd"}
	var u unix.Utsname
	unix.Uname(&u)
	f.State = "Linux " + unix.ByteSliceToString(u.Release[:])
	var missing []string
	for _, name := range []string{"net", "pid", "user", "mnt"} {
		if _, err := os.Stat("/proc/self/ns/" + name); err != nil {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 {
		f.State += ", without namespaces of " + strings.Join(missing, ", ")
		f.Remedy = "use a kernel with CONFIG_NET_NS, CONFIG_PID_NS and CONFIG_USER_NS, as all distributions have"
	}
	return f
}

func switchFact() Fact {
	f := Fact{Name: "faulty network",
		Meaning: "the packet switch, needed for packet loss and bandwidth limits; without it, live runs use the relay"}
	var l *unavailableError
	switch err := Possible(); {
	case errors.As(err, &l):
		f.State, f.Remedy = "impossible: "+l.what, l.remedy
	case err != nil:
		f.State = fmt.Sprintf("impossible: %v", err)
	case tryNamespace() == nil:
		f.State = "possible, as root"
	default:
		f.State = "possible, in user namespaces"
	}
	return f
}

func tunFact() Fact {
	f := Fact{Name: "/dev/net/tun", State: "available", Meaning: "needed for the faulty network"}
	if l := checkTUN(); l != nil {
		f.State, f.Remedy = l.what, l.remedy
	}
	return f
}

func userNamespaceFact() Fact {
	f := Fact{Name: "user namespaces", State: "available", Meaning: "needed for the faulty network without root"}
	if l := checkUserNamespaces(); l != nil {
		f.State, f.Remedy = l.what, l.remedy
	}
	return f
}

func congestionFact() Fact {
	f := Fact{Name: "congestion control", Meaning: "the faulty network uses reno, which every kernel has; the loopback interface uses the default"}
	read := func(name string) string {
		text, _ := os.ReadFile("/proc/sys/net/ipv4/" + name)
		return strings.TrimSpace(string(text))
	}
	f.State = fmt.Sprintf("%s by default; available to users: %s", read("tcp_congestion_control"), read("tcp_allowed_congestion_control"))
	return f
}

// sysctlFact checks whether a machine can get its sysctls. Docker mounts them read-only, and its AppArmor profile forbids writing.
func sysctlFact() Fact {
	f := Fact{Name: "TCP settings", State: "no restriction found",
		Meaning: "the faulty network sets them, so results do not depend on the kernel's defaults"}
	err := onThread(func() error {
		if unshareNetwork() != nil { // only a run can try it, in its user namespace
			return nil
		}
		return os.WriteFile("/proc/sys/net/ipv4/tcp_congestion_control", []byte("reno"), 0)
	})
	if err != nil {
		f.State = "read-only, so the kernel's defaults apply"
		f.Remedy = rootRemedy("--security-opt systempaths=unconfined --security-opt apparmor=unconfined")
	}
	return f
}

func backoffFact() Fact {
	f := Fact{Name: "tcp_rto_max_ms", State: "available", Meaning: "lets the switch apply network.rto_max"}
	if _, err := os.Stat("/proc/sys/net/ipv4/tcp_rto_max_ms"); err != nil {
		f.State, f.Remedy = "not available", "use Linux 6.15 or later, unless you want Linux's default of 120 s"
	}
	return f
}

func realtimeFact() Fact {
	f := Fact{Name: "SCHED_FIFO", State: "allowed", Meaning: "the switch has priority over busy servers"}
	if err := onThread(func() error { return setRealtime(dispatcherPriority) }); err != nil {
		f.State = fmt.Sprintf("refused (%v), so busy servers can delay packets", err)
		f.Remedy = rootRemedy("--cap-add SYS_NICE")
	}
	return f
}

// To measure the accuracy of timers, timerFact waits timerSamples times. Each wait lasts timerWait.
const (
	timerSamples = 50
	timerWait    = 2 * time.Millisecond
)

func timerFact() Fact {
	f := Fact{Name: "exact timers", Meaning: "affects the delay of packets; the switch corrects most of it, because it wakes early and then waits actively for up to 100 us"}
	var late []time.Duration
	err := onThread(func() error {
		setRealtime(dispatcherPriority)
		fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_CLOEXEC)
		if err != nil {
			return err
		}
		defer unix.Close(fd)
		var expirations [8]byte
		for range timerSamples {
			due := clock.Monotonic() + int64(timerWait)
			spec := unix.ItimerSpec{Value: unix.NsecToTimespec(due)}
			if err := unix.TimerfdSettime(fd, unix.TFD_TIMER_ABSTIME, &spec, nil); err != nil {
				return err
			}
			if _, err := unix.Read(fd, expirations[:]); err == nil {
				late = append(late, time.Duration(clock.Monotonic()-due))
			}
		}
		return nil
	})
	if err != nil || len(late) == 0 {
		f.State, f.Remedy = fmt.Sprintf("none: %v", err), "use a kernel with CONFIG_TIMERFD"
		return f
	}
	slices.Sort(late)
	median := late[len(late)/2]
	f.State = fmt.Sprintf("a wait of %v ends %v late (median), at most %v (of %d)", timerWait, median.Round(time.Microsecond), late[len(late)-1].Round(time.Microsecond), len(late))
	if median > maxLead {
		f.Remedy = "use delays of 5 ms and more, or dedicated cores and a kernel with CONFIG_HIGH_RES_TIMERS"
	}
	return f
}
