# The settings of the go command, for the Makefile. Builds with the same settings share their compiled packages.

# These libraries never run during a trial, and compile a third faster without inlining. -N would save no further time.
# Libraries that rasterize or encode images are not listed, because a run would lose more time than the build saves.
#
# Our own packages are not listed either. Each package compiles its own copy of a generic function such as slices.Sort,
# and the linker keeps the largest copy. So the simulator would sort with a copy that has no inlining.
NOT_INLINED := \
	codeberg.org/go-latex/... codeberg.org/go-pdf/... github.com/go-text/... gonum.org/v1/plot/plotter \
	go.yaml.in/... encoding/xml github.com/expr-lang/... \
	github.com/spf13/... github.com/vbauerster/... github.com/yuin/... github.com/russross/... \
	github.com/chromedp/... github.com/go-json-experiment/... github.com/santhosh-tekuri/... go/types

# No build keeps debug information, so the compiler need not make it.
settings = CGO_ENABLED=0 GOGC=400 GOFLAGS='$(GOFLAGS) -trimpath -gcflags=all=-dwarf=false $(1)'

# OPTIMIZED is for programs that are installed, for servers, and for benchmarks.
OPTIMIZED := $(call settings)

# The compiler is faster if it collects garbage only near a limit. With -toolexec, the tests do not inherit this setting.
RARE_GC := "-toolexec=env GOGC=off GOMEMLIMIT=768MiB"

# SHARED is for bin/raftzab, the tests, the programs that they build, and the linters. The last matching pattern wins.
SHARED := $(call settings,$(RARE_GC) $(NOT_INLINED:%="-gcflags=%=-dwarf=false -l"))
