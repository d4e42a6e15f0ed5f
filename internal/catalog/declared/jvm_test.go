package declared

import (
	"strings"
	"testing"
)

func TestOnlyTuningFlagsNeedNoPermission(t *testing.T) {
	for flags, want := range map[string]bool{
		`-Xmx512m -Xss256k -XX:+UseZGC -XX:MaxGCPauseMillis=20 -XX:MaxRAMPercentage=75.0 -XX:MaxDirectMemorySize=1g -XX:+AlwaysPreTouch -Xint
		-XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+ExitOnOutOfMemoryError -XX:-HeapDumpOnOutOfMemoryError -Xlog:gc* -Xlog:gc:stdout:uptime -server
		-Dzookeeper.forceSync=no -Dzookeeper.commitLogCount=100000 -Djute.maxbuffer=0xfffff -Dzookeeper.jmx.log4j.disable=true`: true,

		`-Xlog:gc:file=x -Xlog:gc:x -Xloggc:x -XX:OnError=id -XX:OnOutOfMemoryError=1 -XX:ErrorFile=1 -XX:+HeapDumpOnOutOfMemoryError -XX:Flags=1
		-XX:VMOptionsFile=x -XX:+LogVMOutput -XX:StartFlightRecording=1 -Xshare:dump -javaagent:x.jar -agentlib:jdwp -Xbootclasspath/a:x @x -jar -cp Main
		-Dlog4j.configuration=x -Djava.library.path=. -Dzookeeper.log.dir=.. -Dzookeeper.authProvider.1=X -Dcom.sun.management.jmxremote.port=9`: false,
	} {
		for flag := range strings.FieldsSeq(flags) {
			if IsTuningFlag(flag) != want {
				t.Errorf("%s only tunes: %t", flag, !want)
			}
		}
	}
}
