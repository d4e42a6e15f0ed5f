package declared

import (
	"regexp"
	"strings"
)

const jvmNumber = `-?[\d.]+[kKmMgGtT]?`

var (
	// tuningFlag matches the flags whose value can be neither a path, nor a class of the user, nor a command.
	tuningFlag = regexp.MustCompile(`^(` + strings.Join([]string{
		`-X(ms|mx|mn|ss)` + jvmNumber,
		`-(Xint|Xcomp|Xmixed|Xbatch|Xrs|Xnoclassgc|Xshare:(auto|on|off)|server|client|[ed]s?a|verbose:gc)`,
		`-Xlog:[\w*+=,]+(:(stdout|stderr|)(:[\w,]*)?)?`,
		`-XX:([+-]\w+|\w+=` + jvmNumber + `|(ShenandoahGC(Heuristics|Mode)|NativeMemoryTracking|CompilationMode)=[\w-]+)`,
		`-D(zookeeper|jute|znode|fsync|readonlymode|java\.net|java\.awt)\.[\w.]+=(` + jvmNumber + `|0x[[:xdigit:]]+|(?i:true|false|yes|no|enabled|disabled))`,
		`-D(zookeeper\.(snapshot\.compression\.method|4lw\.commands\.whitelist|root\.logger)|file\.encoding)=[\w*, -]*`,
		`-Dzookeeper\.(serverCnxnFactory|watchManagerName)=org\.apache\.zookeeper\.server\.((NIO|Netty)ServerCnxnFactory|watch\.WatchManager(Optimized)?)`,
	}, "|") + `)$`)

	// actingFlag matches those of them that act outside the JVM even with a number or a switch.
	actingFlag = regexp.MustCompile(`^-XX:\+?(On|Log|PauseAt|AllocateHeapAt|\w*(File|Dump|dump|Path|Recording|Archive|JVMCI|Librar|Flags=|RC$|` +
		`Management|Attach|Agent|MessageBox|Crash|Assembly|Checkpoint|Restore|AOT))|^-D[^=]*((?i:dir|file|path|location)=|admin\.enableServer=(?i:t))`)
)

// IsTuningFlag reports whether a flag of a JVM only tunes the heap, the collector, the compiler or ZooKeeper. Any other
// flag may write files, load code or start commands. It needs the user's permission, like a declared program.
func IsTuningFlag(flag string) bool {
	return tuningFlag.MatchString(flag) && !actingFlag.MatchString(flag)
}
