#!/bin/sh
# build.sh FILE builds raftzab into FILE, for GOOS and GOARCH if they are set.
#
# The program contains its commit and a sum of its source text; internal/tools/sourcesum says what the sum
# covers. Users' results stay valid as long as this sum is the same. Built without cgo, the program is
# the same with and without a C compiler, and runs on every distribution of Linux.
set -e
cd "$(dirname "$0")/.."
export CGO_ENABLED=0 GOGC=400 # the compiler is faster with fewer collections
go=${GO:-go}
flags="-trimpath -buildvcs=false -pgo=${PGO:-packaging/simulator.pgo}" # make profile writes this file; PGO=off builds faster

# The page of raftzab lab contains the simulation as WebAssembly. Without inlining it is smaller.
lab=cmd/cli/lab
(GOOS=js GOARCH=wasm && export GOOS GOARCH && $go build -trimpath -buildvcs=false -gcflags=all=-l -ldflags='-s -w' -o $lab/.lab.wasm ./bench/lab/wasm)
gzip -9 -n -c $lab/.lab.wasm >$lab/lab.wasm.gz
cp "$($go env GOROOT)/lib/wasm/wasm_exec.js" $lab
rm $lab/.lab.wasm

code=$(GOOS= GOARCH= $go run -trimpath ./internal/tools/sourcesum)
stamp="-X raftzab/internal/study/stamp.sourceSum=$code"
if commit=$(git rev-parse --verify --quiet HEAD && git cat-file -e HEAD:./cmd/raftzab/main.go) 2>/dev/null; then
	changed=$(git status --porcelain --untracked-files=no -- :/ ':(top,exclude)results/reference') # runs write there
	stamp="$stamp -X raftzab/internal/study/stamp.commit=$commit -X raftzab/internal/study/stamp.changes=${changed:+yes}"
fi
$go build $flags -ldflags "$LDFLAGS $stamp" -o "$1" ./cmd/raftzab
