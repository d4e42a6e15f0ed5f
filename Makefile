# make            lists the main targets, and make help-all lists all
# make experiments and make test set up what they need

SHELL   := /bin/bash
BIN     := bin/raftzab
GO      ?= go
SEED    ?= 1
SEEDS   ?= 20000
SCENARIOS ?= 20000
CONTROLS ?= $(if $(filter file,$(origin SCENARIOS)),3000,$(SCENARIOS))
FUZZTIME ?= 20s
OUT     ?= results
.DEFAULT_GOAL := help

include packaging/flags.mk

# quote makes one shell word of a path, even if it contains spaces or quotes.
quote = '$(subst ','\'',$(1))'

# make help and make help-all show these targets in this order, each with its comment after ##.
# make help omits the details after a semicolon, so its lines fit into 80 columns.
FOR_NEWCOMERS    := experiments test install servers figures report paper data verify clean
FOR_USERS        := install uninstall setup servers experiments figures report paper data verify clean help help-all
FOR_CONTRIBUTORS := quick golden lint test test-all compat ci bench
FOR_MAINTAINERS  := reference repeated zookeeper agreement gallery profile pages check-tag dist
SLOW_CHECKS      := slow-checks portable race bugs node-bugs swarm fuzz controls generated coverage evidence answers formulas operations advice theory live

describe = echo '$(1):'; for target in $(2); do printf '  make %-12s ' $$target; sed -n "s/^$$target:.*\#\# //p" Makefile; done

help: ## list the ten main targets
	@$(call describe,Main targets,$(FOR_NEWCOMERS)) | sed 's/;.*//'
	@echo; echo 'to list all targets, with details: make help-all'

help-all: ## list all targets
	@$(call describe,For users,$(FOR_USERS)); echo
	@$(call describe,For contributors,$(FOR_CONTRIBUTORS)); echo
	@$(call describe,For maintainers,$(FOR_MAINTAINERS)); echo
	@$(call describe,Slow checks,$(SLOW_CHECKS))

$(BIN): FORCE
	@[ -e $@ ] || echo 'building $@; the first build takes a few minutes'
	@$(SHARED) packaging/build.sh $@

# Only the command line may set BINDIR; in the environment it probably belongs to another program.
BINDIR =

install: export PGO ?= $(PROFILE)
install: $(filter servers,$(MAKECMDGOALS)) ## install raftzab and any built servers into PREFIX/bin; the default is /usr/local/bin for root, and Go's bin directory for others
	@echo 'building raftzab with full optimization; the first build takes a few minutes'
	@$(OPTIMIZED) packaging/build.sh $(BIN)
	@packaging/install.sh install $(SERVERS:%=raftzab-%-server)

uninstall: ## remove what make install has installed; takes the same PREFIX
	@packaging/install.sh uninstall $(SERVERS:%=raftzab-%-server)

dist: $(BIN) ## build archives for Linux, macOS and Windows, and Debian packages, in dist
	@packaging/dist.sh "$$($(BIN) version | sed -n 's/^raftzab //p')"

check-tag: ## fail unless TAG is v followed by the version in CITATION.cff
	@want=$$(sed -n 's/^version: /v/p' CITATION.cff); \
		[ "$$TAG" = "$$want" ] || { echo "TAG is '$$TAG', but the version in CITATION.cff needs the tag $$want" >&2; exit 1; }

# The report is the committed one, because a new report would lack the warnings that need the files of make data.
pages: $(BIN) ## put the report of the last release and the lab into bin/pages, for a web server
	@rm -rf bin/pages
	@mkdir bin/pages
	@cp results/reference/report.html bin/pages/index.html
	@$(BIN) lab --out bin/pages/raftzab-lab.html
	@echo 'bin/pages now has:' && ls bin/pages

# Each of these products has a module of its own.
SERVERS := etcd consul dragonboat

servers: $(SERVERS:%=bin/raftzab-%-server) ## build the etcd, Consul and Dragonboat servers into bin; for live runs and make bench; 4 minutes

bin/raftzab-%-server: FORCE
	@echo 'building the $* server'
	@$(OPTIMIZED) $(GO) -C bench/baseline/$*server build -ldflags=-w -o $(call quote,$(CURDIR)/$@) .

# The answers should come early, so the set-up runs beside the build and the first stage, and the lab is built after the real servers have run.
# Nothing is compiled meanwhile, because that would disturb them. Only an interruption or a wrong flag skips the last stage.
EXPERIMENTS = $(BIN) experiments --out $(call quote,$(OUT)) --tier=$(TIER)

experiments: ## answer the three main questions, and test the claims; writes into results/; TIER=quick or full runs all scenarios
	@LAB=later $(MAKE) --no-print-directory -j2 setup-zookeeper first-stage
	@$(EXPERIMENTS) --stages 2; real=$$?; ((real != 2 && real < 128)) || exit $$real; \
		[ -e cmd/cli/lab/lab.wasm.gz ] || { echo 'building the lab for the report; this takes less than a minute' && \
			$(MAKE) --no-print-directory $(BIN); } && $(EXPERIMENTS) --stages 3 && exit $$real

# Some warnings of CLAIMS.md need all data. report.html is committed only for a release, so this restores the committed one.
reference: setup $(BIN) ## bring results/reference up to date; live trials run only where they are outdated
	@$(BIN) run --out results/reference experiments/*.toml
	@$(BIN) data
	@$(BIN) report results/reference
	@git restore results/reference/report.html 2>/dev/null || true

repeated: $(BIN) ## remeasure one point from each README figure, into results/reference/repeated; 9 minutes
	@$(BIN) run --mode live --seed 2 --out results/reference/repeated --case crash --tier quick --trials 30 failover
	@$(BIN) run --mode live --seed 2 --out results/reference/repeated --tier quick election-rounds
	@$(BIN) run --mode live --seed 2 --out results/reference/repeated --case at-leader --set 'network.delay=uniform(4ms, 6ms)' --trials 10 stale-reads

# To compare ZooKeeper versions, each gets a directory of its own,
# with one live value per panel of the main scenarios.
ZOOKEEPER = $(BIN) run --mode live --systems zookeeper --out "results/reference/zookeeper-$$($(BIN) doctor | sed -n 's/^ZooKeeper  *\([0-9.]*\);.*/\1/p')"

zookeeper: $(BIN) ## measure the ZooKeeper in ZOOKEEPER_HOME, into results/reference/zookeeper-VERSION; 30 minutes
	@$(ZOOKEEPER) experiments/zookeeper-lost-writes.toml
	@$(ZOOKEEPER) --tier quick --trials 30 experiments/failover.toml experiments/election-rounds.toml
	@$(ZOOKEEPER) --tier quick --trials 10 experiments/stale-reads.toml
	@$(ZOOKEEPER) --case two-sites experiments/two-restarts.toml
	@$(ZOOKEEPER) --trials 10 experiments/standstill.toml

agreement: ## compare the simulator with real servers, in random scenarios; missing live trials take an hour, and need make servers
	@RAFTZAB_SERVERS=$(call quote,$(CURDIR)/bin) $(GO) run -buildvcs=true ./tools/agreement

# Many tests wait for real servers, so one more package runs than there are cores. make lint runs go vet.
TEST    = $(SHARED) $(GO) run ./tools/testrun -vet=off -timeout 40m -p $$(($$(getconf _NPROCESSORS_ONLN) + 1)) $(TESTFLAGS)
RACE    = $(subst CGO_ENABLED=0,CGO_ENABLED=1,$(TEST)) -race

# These targets also run the tests that call need.Slow.
test-all test-race race compat golden controls generated coverage bugs node-bugs answers formulas operations advice theory live: \
	export RAFTZAB_TEST_SLOW = 1

# The slowest packages come first, because one of them would otherwise run alone at the end.
PACKAGES := ./cmd/cli ./bench/run ./tests ./tests/released ./plots/lab ./bench/swarm ./plots/marks ./...

test: setup ## test each package, with real servers and a browser; go test ./... runs the same tests
	@$(TEST) $(PACKAGES)

# The cores, the simulator, the harness, the meters and the statistics.
quick: PACKAGES := ./protocols ./raft ./zab ./bench/sim ./internal/network ./internal/model/... \
	./bench/node ./bench/workload ./internal/fault ./bench/check ./bench/internal/schedule \
	./bench/internal/meter ./analysis/theory ./tests/generated \
	./internal/random ./internal/metric ./analysis/verdict ./analysis ./analysis/confidence
quick: ## test only the cores, the simulator, the harness, the meters and the statistics
	@$(TEST) $(PACKAGES)

test-all: setup ## the tests of make test and the slow tests, which include those of make compat
	@$(TEST) $(PACKAGES)

data: $(BIN) ## regenerate the large reference files, in 24 minutes; they are not stored in git
	@$(BIN) data

figures: $(BIN) ## redraw your figures; or the reference figures, after make data
	@$(BIN) plot

report: $(BIN) ## write results/report.html, one page of your results; or of the reference results; also CLAIMS.md and the lab
	@$(BIN) report

paper: figures ## write results/paper, a LaTeX document of your results; or of the reference results
	@$(BIN) paper

gallery: $(BIN) ## redraw the gallery in docs/figures.md
	@out=$$(mktemp -d) && trap 'rm -rf "$$out"' EXIT && $(BIN) run examples/gallery/*.toml --out "$$out" >/dev/null && \
		cp "$$out"/*/figures/*.png docs/gallery

golden: ## rewrite golden files and generated pages, and show what changed
	$(GO) test ./raft ./zab ./bench/protocoltest -run Conversation -rewrite
	$(GO) test ./internal/results ./experiments/scenario ./analysis/published ./analysis/warning ./internal/trace -update
	$(GO) test ./cmd/cli -run PageIsUpToDate -update
	$(GO) test ./tools/agreement -update
	$(GO) test ./tests -update
	git diff --stat

PROFILE := packaging/simulator.pgo
BENCH   := $(OPTIMIZED) $(GO) test -run '^$$' -cpu 1

bench: ## benchmark the commands, the simulator, and the write throughput of the live systems
	@PGO=$(PROFILE) $(OPTIMIZED) packaging/build.sh $(BIN)
	@$(OPTIMIZED) $(GO) run -pgo $(PROFILE) ./tools/timing
	@$(OPTIMIZED) $(GO) run ./tools/instructions
	$(BENCH) -pgo $(PROFILE) ./bench/run ./bench/sim -bench . -benchmem
	@$(GO) run ./bench/load/compare
	@$(GO) run ./bench/load/compare -size 4096 -servers 3 -clients 64

profile: ## record the CPU profile that guides the compiler, after changes to the simulator
	$(BENCH) ./bench/run -bench 'Election$$|Load/(raft|zab)' -benchtime 3s -cpuprofile $(PROFILE) -o bin/run.test

swarm: $(BIN) ## randomized fault injection with every flag combination, until an invariant is violated (SEEDS=20000, from SEED=1)
	@for flags in {,--early}\ {,--membership}\ {,--connected}; do echo swarm $$flags; \
		$(BIN) swarm -n $(SEEDS) --seed $(SEED) $$flags || exit; done

controls: ## search random scenarios for bias in the harness (CONTROLS=3000, from SEED=1)
	GOGC=400 $(GO) test ./tests/controls -run FindNoBias -v -timeout 0 -scenarios $(CONTROLS) -first $(SEED)

generated: controls ## make controls; then check random scenarios against their traces, shorter runs and the lab (SCENARIOS=20000)
	GOGC=400 $(GO) test ./tests/generated -run MeanWhatTheySay -v -timeout 0 -scenarios $(SCENARIOS) -first $(SEED)

coverage: ## count how often the 95% intervals contain the true value, in 1000 samples of each size (from SEED=1)
	$(SHARED) $(GO) test ./tests/coverage -v -timeout 0 -samples 1000 -first $(SEED)

bugs: ## inject known bugs, and check that the swarm or a unit test finds each one
	@$(SHARED) $(GO) run ./bench/swarm/bugs

node-bugs: ## inject bugs into copies of the example node, and search three times for each with real processes; 20 minutes
	@$(TEST) ./cmd/cli -v -timeout 0 -run SwarmFindsTheBugsOfANode -swarm-seeds 1,1001,2001

verify: $(BIN) ## reproduce a sample of the reference results, in 5 minutes; compares byte for byte; raftzab verify --all checks everything
	@$(BIN) verify results/reference

evidence: data ## make data; then recompute the numbers and captions of all reference figures, and compare them with the stored ones
	@$(TEST) ./plots/marks -run ReferenceFiguresAreCurrent -count 1 -all
	@$(TEST) ./experiments/report -run CommittedClaims -count 1

answers: ## check each sentence of the README's answers with 200 random settings (from SEED=1); 40 minutes
	@$(TEST) ./analysis/headline -v -timeout 0 -settings 200 -first $(SEED)

formulas: ## compare each formula of docs/formulas.md with the simulation, in 200 random settings (from SEED=1)
	@$(TEST) ./analysis/theory -v -timeout 0 -settings 200 -first $(SEED)

operations: ## follow each piece of advice to operators with 200 random settings (from SEED=1); 8 minutes
	@$(TEST) ./tests/operations -v -timeout 0 -settings 200 -first $(SEED)

advice: ## judge the advice of tune in 90 random clusters (from SEED=1), and follow its steps with real servers
	@$(TEST) ./tests/advice -v -timeout 0 -clusters 40 -wrong 20 -restless 30 -first $(SEED) -quick=false -real

theory: ## check split votes against theory, Zab's round counts, and our Raft against etcd/raft
	$(GO) test ./tests/claims -run 'SplitVotes' -elections 20000 -v -timeout 30m
	$(GO) test ./tests/claims -run 'ZabElects|RaftAgrees' -elections 10000 -v -timeout 30m

live: setup ## run the full live tests: kills, slow disks and switch accuracy; needs an idle machine
	$(GO) test ./bench/live/lan -run Measure -measure -v -timeout 10m
	$(GO) test ./bench/run -run NothingIsLostToKills -kills 200 -v -timeout 30m
	$(GO) test ./bench/run -run BothKindsOfSlowDisk -idle-machine -v

# These packages coordinate goroutines, and have short tests. The named tests of the command cover the other such code:
# the parallel trials, the swarms, and a live failover of each system.
CONCURRENT := ./bench/live ./bench/live/clock ./bench/live/guest ./bench/live/host ./bench/live/lan ./bench/load \
	./bench/baseline/hashicorpnode ./experiments/nemesis ./bench/live/adapter ./internal/machine/limit ./bench/internal/pool
CONCURRENT_TESTS := CtrlCKeepsTheTrialsThatHadEnded|SwarmRunsEachSeedOfEachSystem|SwarmKeepsTheEvidenceOfAViolation|LiveSystemsReplaceTheirLeader|LiveClustersRunSideBySide|OneFailedClusterDoesNotEndItsCell

test-race:
	@$(RACE) $(CONCURRENT)
	@$(RACE) -run '^Test($(CONCURRENT_TESTS))$$' ./cmd/cli ./bench/run

race: ## test all concurrent code with the race detector
	@$(RACE) -timeout 90m ./cmd/cli ./bench/run ./bench/live/... ./bench/baseline/... ./internal/results $(CONCURRENT)

slow-checks: ## checks too slow for make ci: cross-platform vet, race detector, mutation testing, swarms, short fuzzing, packages; 2 hours or more
	@$(MAKE) --no-print-directory -k -j1 portable race bugs swarm fuzz dist

fuzz: ## every fuzz target for FUZZTIME=20s
	@$(GO) list -f '{{.Dir}}' ./... | xargs grep -Hso '^func Fuzz[A-Za-z0-9_]*' --include='*_test.go' -r | sort -u | \
	while IFS=: read -r file name; do echo "$${name#func } of $$(dirname "$$file")"; \
		$(GO) test "$$(dirname "$$file")" -run '^$$' -fuzz "^$${name#func }$$" -fuzztime $(FUZZTIME) || exit 1; done

compat: ## test that the stored data of all releases opens, and that programs following the docs of 2.0 still work
	@$(TEST) ./tests/released ./plots/lab -run '^TestReleased'

PYTHON_TOOLS := ruff==0.16.9 mypy==2.3.0
PYTHON_BIN   := bin/.python/bin

$(PYTHON_BIN)/mypy:
	@echo 'installing $(PYTHON_TOOLS) into bin/.python'; rm -rf bin/.python; \
	if command -v micromamba >/dev/null; then micromamba create -q -y -p $(call quote,$(CURDIR)/bin/.python) -c conda-forge $(PYTHON_TOOLS); \
	else python3 -m venv bin/.python && $(PYTHON_BIN)/pip install -q $(PYTHON_TOOLS); fi

lint-python: $(PYTHON_BIN)/mypy
	@$(PYTHON_BIN)/ruff check -q --no-cache --line-length 120 examples
	@$(PYTHON_BIN)/ruff format -q --no-cache --line-length 120 --diff examples/*/*.py
	@$(PYTHON_BIN)/mypy --strict --no-error-summary --cache-dir=/dev/null examples/*/*.py

# go vet compiles all imported packages. Code that no test runs needs no optimization.
VET_ONLY := $(SHARED) $(GO) vet -gcflags='all=-N -l -dwarf=false'

portable: ## go vet of all packages for macOS and Windows
	@for os in darwin windows; do GOOS=$$os $(VET_ONLY) ./... || exit 1; done

# Each system compiles everything again. So this checks only the packages with files that Linux does not compile.
# The lab has the compiler flags of packaging/build.sh, whose compiled packages it shares.
go_files = <(GOOS=$(1) $(GO) list -f '{{range .GoFiles}}{{$$.Dir}}/{{.}}{{"\n"}}{{end}}' ./... | sort)

lint-other-systems:
	@GOOS=windows $(VET_ONLY) $$(comm -13 $(call go_files,linux) $(call go_files,windows) | sed 's|/[^/]*$$||' | uniq)
	@GOOS=js GOARCH=wasm $(SHARED) $(GO) vet -gcflags=all=-l ./bench/lab/wasm

lint-ci:
	@for linter in 'shellcheck .ci/install packaging/install.sh bench/hosts/bootstrap.sh' actionlint; do \
		if [ "$$CI" = true ] || command -v $${linter%% *} >/dev/null; then $$linter || exit 1; else echo "skipped, because it is not installed: $$linter"; fi; done

lint-paths:
	@$(TEST) ./tests -run '^TestFilesHaveNoPrivatePaths$$' -count 1 -lint

# deadcode runs without -test, so a function that only tests call is unreachable. tools/roots lists the other entry points.
MAY_BE_UNREACHED := protocols|raft|zab|systems|tests|internal/testenv|bench/protocoltest

lint-unreachable:
	@set -o pipefail; deadcode=$$($(SHARED) $(GO) tool -n deadcode) && $(SHARED) GOOS=linux "$$deadcode" ./... | \
		awk '!/^($(subst /,\/,$(MAY_BE_UNREACHED)))\// { print; n++ } END { if (n) { print "delete these, move them into a test file, or add their callers to tools/roots"; exit 1 } }'

lint: lint-python lint-ci lint-paths lint-other-systems lint-unreachable ## gofmt, vet, staticcheck, deadcode; ruff, mypy, shellcheck, actionlint; private paths
	@test -z "$$(gofmt -l .)" || { gofmt -l .; echo 'run: gofmt -w .'; exit 1; }
	@$(SHARED) GOOS=linux $(GO) vet ./...
	@$(SHARED) $(GO) tool staticcheck ./...
	@for s in $(SERVERS); do $(OPTIMIZED) $(GO) -C bench/baseline/$${s}server vet ./... || exit 1; done
	@cd examples/priorities && export $(SHARED) && $(GO) vet . && $$($(GO) -C ../.. tool -n staticcheck) .

ci: lint bin/raftzab-etcd-server bin/raftzab-consul-server test-all ## what .ci/run calls
	@$(MAKE) --no-print-directory test-race smoke

# smoke runs the experiments with a few trials, as a newcomer would, elsewhere.
smoke: $(BIN)
	@out=$$(mktemp -d) && trap 'rm -rf "$$out"' EXIT && $(BIN) run experiments/election-latency.toml --trials 5 --out "$$out" && \
		$(BIN) run experiments/live-failover.toml --tier quick --trials 2 --out "$$out" && ls "$$out"/*/figures

setup: setup-zookeeper ## download the Go modules, and Java and ZooKeeper if they are missing; needs no root; ZOOKEEPER_FROM=apache takes Apache's release
	@$(GO) mod download

# go list downloads only the modules of the program, and unlike the build it does so silently here. If the download fails,
# the build fails too, and says why.
first-stage:
	@$(GO) list -deps ./cmd/raftzab >/dev/null 2>&1 || true
	@$(MAKE) --no-print-directory $(BIN)
	@$(EXPERIMENTS) --stages 1

# A failed set-up says why and exits with 0, because everything else works without ZooKeeper.
setup-zookeeper:
	@$(SHARED) $(GO) run ./tools/setup

clean: ## remove build output
	rm -rf bin dist

FORCE:
.PHONY: test-all test-race slow-checks controls generated coverage evidence lint-paths lint-ci lint-python lint-other-systems lint-unreachable portable install uninstall pages check-tag dist servers data help help-all experiments reference repeated zookeeper agreement quick test compat figures gallery report paper golden bench profile swarm bugs node-bugs race fuzz lint ci smoke setup first-stage setup-zookeeper verify answers formulas operations advice theory live clean FORCE
