GO ?= go

# Tests run as the programs are built: without cgo. Only the race detector needs it.
export CGO_ENABLED = 0
# With the same flags, programs, tests and checks share one build cache. Tables for debuggers cost an eighth of the compiler's time.
# No test result comes from a cache, which would miss changes of the programs and settings that tests use.
override GOFLAGS := $(sort $(GOFLAGS) $(shell $(GO) env GOFLAGS) -trimpath -gcflags=all=-dwarf=false -count=1)
export GOFLAGS

# The commit of the previous release.
RELEASE := 10cfb50d

# Limit for the tests of one package.
TEST_TIMEOUT ?= 60m
# What test and test-long run, after TEST_FIRST.
TEST_PACKAGES ?= ./...
# The pattern for go test -run. Its dollar signs are not for make.
override TEST_RUN := $(value TEST_RUN)
export TEST_RUN
# How many packages are tested at once.
TEST_JOBS ?= $(shell expr $$(getconf _NPROCESSORS_ONLN) + 1)
# The packages that mostly wait start first, so that others can use the processor meanwhile.
TEST_FIRST ?= ./node/nodetest/localnet ./node
# The packages whose tests are concurrent. What they call is checked with them.
RACE_PACKAGES ?= ./node ./consensus/... ./node/replica/... ./node/cosign ./node/client ./node/contract/... ./node/office/... \
	./node/api ./node/store ./ledger/audit ./ledger/sign \
	$(addprefix ./cmd/custody/internal/,shoptest/concurrent cli/trade core local/account local/book shop/feed shop/stockimport value/meter)
# CI tests these packages without the race detector.
OTHER_PACKAGES = $(filter-out $(shell $(GO) list $(RACE_PACKAGES)),$(shell $(GO) list ./...))
# The programs of tests encrypt key files with little work. Never use them with real keys.
WEAK_KEYS := -X github.com/custodyledger/custodyledger/node/keyfile.weakKeys=yes
# How long each fuzz test runs.
FUZZTIME ?= 10s
# How long the chaos targets search for faults.
DURATION ?= 10m

TOOLS        := bin/tools
TOOL_SOURCES := scripts/tools/go.mod scripts/tools/go.sum $(wildcard scripts/tools/*/*.go)

.DEFAULT_GOAL := help
.PHONY: bench-shop bench-report bench-tables bench-summaries help build released demo lan members test test-programs test-all test-long test-race test-simulation windows-test chaos chaos-properties chaos-simulation chaos-processes chaos-shops chaos-gate chaos-washing chaos-origins chaos-revisions chaos-privacy mistakes check generate bench bench-growth fuzz histories clean

# These targets run long tests.
test-long operations-test chaos-processes chaos-drills chaos-gate mistakes histories: export CUSTODY_LONG_TESTS = 1

# Fixed seeds decide these targets. The chaos targets, histories and fuzz draw new ones.
test test-race: export RAPID_SEED ?= 1
# The quick tests try a fifth of each property's cases.
test test-race: export RAPID_CHECKS ?= $(if $(CUSTODY_QUICK_SEARCHES),20,$(if $(CUSTODY_LONG_TESTS),100,20))
# Compiler, linker and tests trade memory for time.
build test-programs test test-race: export GOGC ?= 400
# Several test programs run at once, so each collects garbage earlier once it is large.
test test-race: export GOMEMLIMIT ?= 2GiB
# Files in memory save a quarter of the CPU time. A TMPDIR that is set wins.
test test-race pilot-test: export TMPDIR ?= $(shell scripts/tmpdir.sh)
# The tests of these targets share one build of the programs.
PROGRAM_TESTS := test test-race windows-test pilot-test operations-test
$(PROGRAM_TESTS): test-programs
$(PROGRAM_TESTS): export CUSTODY_TEST_PROGRAMS = $(CURDIR)/bin/test
install-test operations-test: export CUSTODY_RELEASED_PROGRAMS = $(CURDIR)/bin/released

help: ## print this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

build: ## build the static programs bin/custodyd, bin/custody and bin/custody-audit
	$(GO) build -ldflags=-w -o bin/ ./cmd/custodyd ./cmd/custody ./cmd/custody-audit

# A test binary names no commit. If the programs did, each would discard the summaries that the other has cached.
test-programs:
	$(GO) build -buildvcs=false -ldflags='-w $(WEAK_KEYS)' -o bin/test/ ./cmd/custodyd ./cmd/custody ./cmd/custody-audit

# The programs of the previous release, in bin/released.
released: bin/released/.$(RELEASE)
bin/released/.$(RELEASE):
	rm -rf bin/released && mkdir -p bin/released/.source && git archive $(RELEASE) | tar -x -C bin/released/.source
	GOGC=400 $(GO) build -C bin/released/.source -buildvcs=false -ldflags=-w -o ../ ./cmd/custody ./cmd/custodyd
	rm -rf bin/released/.source && touch $@

.PHONY: release install-test operations-test pilot-test sizing

release: ## write archives, packages, images, SBOMs and checksums to bin/release; needs mdbook and npm; TARGETS=linux/amd64 for one, VERSION=v1.2.3 to name it
	GO=$(GO) $(GO) run ./scripts/release -version '$(VERSION)' $(TARGETS)

install-test: released ## try archive, package, upgrade and image in a fresh Debian without Go; needs root; MIRROR=URL for its packages
	@GO=$(GO) scripts/release/install-test.sh

operations-test: released ## try runbook, alerts, dashboard, cache, manifests, litewitness and the example clients with the real tools; needs root
	$(GO) test -timeout 20m -v ./scripts/release -operations
	$(GO) test -timeout 20m -v ./node/nodetest/localnet -run '^Test(Runbook|Alerts|UnattendedAuditor|AgainstTheDemo|DealerPrograms|ServiceSurvivesCrashes|GoServiceSurvivesCrashes|ProgramsRefuseTheSameGoods|TypeScriptStopsWhatGoStops|PackageFollowsChanges|ReleasedTypeScriptOutbox|CacheInFrontOfAFollower|Litewitness)$$' -operations

pilot-test: ## found a pilot with a real ACME server and an SMTP server, trade through a proxy, and restore it; needs pebble
	$(GO) test -timeout 20m -v ./node/nodetest/localnet -run '^TestPilot' -pilot

sizing: ## measure the resource use in docs/reference/performance.md, about 4 minutes; ONLY=Writes, Reads, Distance or Release for one table
	$(GO) test -timeout 30m -v ./node/nodetest/localnet -run '^TestSizing$(ONLY)' -sizing

demo: build ## run the whole story on three nodes, in the folder demo; ARGS=--exit stops at its end
	bin/custodyd demo $(if $(findstring --dir,$(ARGS)),,--dir demo --replace) $(ARGS)

.PHONY: docs generate-commands
docs: ## build the manual as a site with search in bin/site, and check its links; needs mdbook
	$(GO) run ./scripts/site bin/site

generate-commands: ## write docs/reference/commands.md from the help of the programs
	CUSTODY_LONG_TESTS=1 $(GO) test ./scripts/manual -run '^TestCommandReference$$' -update

.PHONY: screenshots
screenshots: ## retake the pictures in docs/images from the running product; needs Chromium
	CUSTODY_LONG_TESTS=1 $(GO) test ./scripts/manual -run '^TestGuides$$' -screenshots

PIECES ?= 20000
bench-shop: build released ## time every request, list and page of a usual shop and of one with PIECES pieces, beside the previous release; on Linux
	TMPDIR=$$(scripts/tmpdir.sh) $(GO) test ./cmd/custody -timeout 0 -v -run '^TestShopSpeed$$' \
		-speed-programs '$(CURDIR)/bin,$(CURDIR)/bin/released' -speed-pieces $(PIECES) $(ARGS)

bench-summaries: ## time the signed summaries of 10,000 rings from 1,000 melted lots, one link, writes meanwhile, and a late answer
	CUSTODY_LARGE_STOCK=1 $(GO) test -v -timeout 30m -run 'TestSummarySpeed|TestLateNewsSpeed' ./node/nodetest/localnet

ENTRIES ?= 1000000
.PHONY: bench-witness
bench-witness: ## time final writes with and without a witness, and how far the witness's audit lags behind streamed appends; on Linux
	CUSTODY_LARGE_STOCK=1 $(GO) test -v -run TestWitnessSpeed ./node/nodetest/localnet

bench-report: ## compare the time and memory of 'custody-audit report' with those of an audit of ENTRIES entries; MIX=trade for all kinds of events; on Linux
	$(GO) test -v -timeout 120m -run TestLargeReport ./cmd/custody-audit -report-entries $(ENTRIES) -report-mix $(or $(MIX),plain)

bench-tables: ## the same for 'custody-audit tables'
	$(GO) test -v -timeout 120m -run TestLargeTables ./cmd/custody-audit -report-entries $(ENTRIES) -report-mix $(or $(MIX),plain)

lan: test-programs ## run a day's trade on seven machines, each a network namespace; needs root; STOCK=FILE for another list
	$(GO) run ./scripts/lan bin/test $(or $(STOCK),scripts/lan/trade-headers.csv)

members: build released ## take a ledger of the previous release through docs/association/members.md, under load, in network namespaces; needs root and git
	$(GO) run ./scripts/lan members bin bin/released docs/association

# Many tests wait for nodes, so more packages run at once than a small machine has cores.
test: ## run the quick tests; TEST_RUN=PATTERN for only some, ARGS=-v for their output
	$(GO) test -vet off -ldflags='$(WEAK_KEYS)' -p $(TEST_JOBS) -timeout $(TEST_TIMEOUT) -run "$$TEST_RUN" $(TEST_FIRST) $(TEST_PACKAGES) $(ARGS)

test-all: ## run test-long, test-race and test-simulation
	@$(MAKE) --no-print-directory -j 1 test-long test-race test-simulation

test-long: ## run the quick and the long tests, the upgrade from the previous release included
	@$(MAKE) --no-print-directory test TEST_FIRST='$(if $(TEST_FIRST),./cmd/custody ./scripts/manual $(TEST_FIRST))'

test-simulation: ## run eight more fixed seeds of the simulation
	$(GO) test ./node/nodetest/simulation -vet off -timeout $(TEST_TIMEOUT) -run '^TestSearch$$' -seed 1000002 -seeds $(if $(CUSTODY_QUICK_SEARCHES),2,8)

test-race: ## run the concurrent tests with the race detector
	@GO=$(GO) scripts/race.sh test -vet off -ldflags='$(WEAK_KEYS)' -timeout $(TEST_TIMEOUT) $(RACE_PACKAGES)

.PHONY: race-cache
race-cache:
	@GO=$(GO) scripts/race.sh list -export -test $(RACE_PACKAGES) >/dev/null

.PHONY: model
model: ## have Spin check the models of the rules for cosigning; needs spin and a C compiler
	@scripts/model/check.sh

windows-test: ## run a dealer's day with custody.exe; needs Wine
	@GO=$(GO) scripts/windows.sh

chaos: ## search for faults for DURATION (10m): a quarter each in simulation, with real processes, in drills and in shops
	@quarter=$$(scripts/quarter.sh '$(DURATION)') && $(MAKE) --no-print-directory -k -j 1 chaos-simulation chaos-processes chaos-drills chaos-shops DURATION=$$quarter

chaos-simulation: ## search for faults of the core in virtual time, for DURATION
	$(GO) test ./node/nodetest/simulation -timeout 0 -v -run '^TestSearch$$' -search $(DURATION) $(ARGS)

chaos-processes: ## inject faults into real nodes for DURATION, on Linux; ARGS='-faults kill-leader' times failovers alone
	$(GO) test ./node/nodetest/localnet -timeout 0 -v -run '^TestChaos$$' -chaos $(DURATION) $(ARGS)

.PHONY: chaos-drills
chaos-drills: ## play incidents and their repair on real nodes for DURATION, on Linux; needs root and git; ARGS='-seed 5' starts at that seed
	$(GO) test ./node/nodetest/localnet -timeout 0 -v -run '^TestDrills$$' -drills $(DURATION) $(ARGS)

chaos-shops: ## search for faults on the dealer's side for DURATION; ARGS='-seed 5' repeats one life
	$(GO) test ./cmd/custody/internal/shoptest/shoplives -timeout 0 -v -run '^TestShopLives$$' -search $(DURATION) $(ARGS)

chaos-origins: ## search for answers that land on the wrong goods, for DURATION; ARGS='-seed 5' repeats one story
	$(GO) test ./cmd/custody/internal/shoptest/origins -timeout 0 -v -run '^TestNoWrongOrigin$$' -search $(DURATION) $(ARGS)

chaos-gate: ## search for bad news that a paper, link or offer leaves out, for DURATION; ARGS='-gate-seed 5 -gate-seeds 1' with DURATION=0 repeats one story
	$(GO) test ./cmd/custody -timeout 0 -v -run '^TestNothingLeavesCleaner$$' -gate-search $(DURATION) $(ARGS)

chaos-washing: ## search for ways to wash bad news out of goods, for DURATION; ARGS='-seed 5' repeats one story
	$(GO) test ./cmd/custody/internal/shoptest/washing -timeout 0 -v -run '^TestNothingWashes$$' -search $(DURATION) $(ARGS)

chaos-revisions: ## search for amendments and rules of summaries that end bad news or widen a document, for DURATION; ARGS='-seed 5' starts at that seed
	$(GO) test ./node/index/summaries -timeout 0 -v -run '^Test(RevisionsWashNothing|DroppedNumbersWashNothing|Version4DiffersOnlyByItsRules)$$' -parallel 3 -search $(DURATION) $(ARGS)

.PHONY: chaos-growth
chaos-growth: ## search for restatements that grow an origin without the mark, for DURATION; ARGS='-seed 5' starts at that seed
	$(GO) test ./node/index/summaries -timeout 0 -v -run '^TestNo(Documented)?OriginGrows$$' -parallel 2 -search $(DURATION) $(ARGS)

.PHONY: chaos-lists
chaos-lists: ## search for confirmed cells of stock lists that get lost, for DURATION; ARGS='-seed 5' starts at that seed
	$(GO) test ./cmd/custody/internal/files/stocklist -timeout 0 -v -run '^TestConfirmedCellsArrive$$' -search $(DURATION) $(ARGS)

.PHONY: chaos-lots
chaos-lots: ## search for histories of a lot whose pieces or money do not add up, for DURATION; ARGS='-lot-seed 5' starts at that seed
	CUSTODY_LONG_TESTS=1 $(GO) test ./cmd/custody -timeout 0 -v -run '^TestLotsAddUp$$' -lot-search $(DURATION) $(ARGS)

chaos-privacy: ## search for reads that show a business too much, for DURATION; ARGS='-seed 5' repeats one story
	$(GO) test ./node/api -timeout 0 -v -run '^TestNobodySeesMore$$' -search $(DURATION) $(ARGS)

chaos-properties: ## run the packages that have property tests with new seeds; a failure prints its -rapid.seed
	$(GO) test -vet off -timeout 0 $$(grep -rl --include '*_test.go' 'rapid\.Check' ./cmd ./ledger ./node | sed 's,/[^/]*$$,,' | sort -u) $(ARGS)

mistakes: ## show that the searches, and the tests of the promises, find mistakes that are put in on purpose
	$(GO) test ./node/nodetest/simulation -timeout 0 -v -run '^TestMistakes' -mistakes
	$(GO) test ./node/nodetest/localnet -timeout 0 -v -run '^TestMistakes' -mistakes
	$(GO) test ./cmd/custody/internal/shoptest/shoplives -timeout 0 -v -run '^TestMistakes$$' -mistakes
	$(GO) test ./cmd/custody -timeout 0 -v -run '^TestMistakesOfTheGate$$' -mistakes
	$(GO) test ./node/nodetest/mistaketest -timeout 0 -v -mistakes

check: $(TOOLS)/.built ## format, vet, staticcheck, generated code, compatibility, dependencies
	@GO=$(GO) TOOLS=$(TOOLS) scripts/check.sh

.PHONY: vet
vet: ## only the first steps of check: format and vet
	@GO=$(GO) scripts/check.sh gofmt vet

bin/ci/testlog: $(wildcard scripts/testlog/*.go)
	$(GO) build -o $@ ./scripts/testlog

generate: $(TOOLS)/.built ## write the Go files of proto/ and docs/reference/grpc.md from the .proto files
	$(TOOLS)/protogen -root proto -plugins $(TOOLS) -reference docs/reference/grpc.md

bench: build ## measure three nodes of this machine beside three of etcd, about 12 minutes; figures as JSON in bin/bench.json; without ARGS it updates docs/reference/performance.md
	@(cd scripts/etcd && $(GO) build -trimpath -o ../../bin/etcd/etcd go.etcd.io/etcd/server/v3 && $(GO) build -trimpath -o ../../bin/etcd/ ./etcdpeer) || \
		{ rm -rf bin/etcd; echo 'bench: etcd could not be built from scripts/etcd; its rows are left out'; }
	bin/custodyd bench --etcd bin/etcd/etcdpeer --commit "$$(git describe --always --dirty 2>/dev/null)" --json bin/bench.json $(or $(ARGS),--publish bin && scripts/figures.sh bench)

bench-growth: build ## fill a ledger with 10 million entries and measure what grows, hours; figures in bin/growth.json; without ARGS it updates docs/reference/performance.md
	bin/custodyd bench growth --commit "$$(git describe --always --dirty 2>/dev/null)" --json bin/growth.json $(or $(ARGS),--publish bin && scripts/figures.sh growth)

fuzz: ## run every fuzz test for FUZZTIME, by default 10s
	@GO=$(GO) FUZZTIME=$(FUZZTIME) scripts/fuzz.sh

histories: ## compare N random histories (100000) of the trade, N of governance, N across the rules versions and N of revisions with the naive model
	$(GO) test -timeout 6h -run 'Histories$$' -v ./ledger/ledgertest/play -first $(shell date +%s)000000 -mixed $(or $(N),100000) -crossing $(or $(N),100000) -revisions $(or $(N),100000) -histories $(or $(N),100000) $(ARGS)

clean: ## remove what was built
	rm -rf bin

# The tools are built from scripts/tools, a module of its own, at the versions
# pinned there.
$(TOOLS)/.built: $(TOOL_SOURCES)
	@mkdir -p $(TOOLS)
	cd scripts/tools && $(GO) build -trimpath -o ../../$(TOOLS)/ tool
	@touch $@
