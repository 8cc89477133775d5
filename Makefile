# Two commands for a new machine: make demo, make test. Both install missing packages.
export CARGO_TARGET_DIR ?= $(HOME)/.cache/verbund/target
# The allocator must know the largest page size of the kernels that it runs on. On arm64, some have pages of 64 KiB.
ifeq ($(shell uname -m),aarch64)
export JEMALLOC_SYS_WITH_LG_PAGE ?= 16
endif

.PHONY: help prerequisites build release dist demo test check chaos chaos-controls chaos-data soak bench bench-failover bench-exclusion bench-page bench-state install clean-demo kubernetes postgres helm testbed testbed-down demo-kubernetes test-data test-files test-fencing test-restarts test-update test-charts test-clients test-portal test-tools screenshots

help:
	@echo "make demo           run three sites on this machine, until Ctrl-C"
	@echo "make test           run every test"
	@echo "make chaos          run federations under random faults, and check that they heal (root); RUNS='7 FILE' names seeds or schedules"
	@echo "make chaos-controls check that make chaos finds nine bugs that are put in on purpose (root)"
	@echo "make chaos-data     run the random faults on real clusters with PostgreSQL under pgbench (root); SEEDS=1,2 INSTANCES=3"
	@echo "make soak           run new seeds of make chaos for MINUTES=60, the fuzz targets, and ROUNDS=10 of randomised tests; PARTS=chaos selects"
	@echo "make check          run what CI runs: format, lints, dependencies, purity, tests"
	@echo "make bench          measure the planner, and compare with etcd; prints tables and the path of a JSON list"
	@echo "make bench-failover measure the time from the loss of a site until its workloads run and answer elsewhere (root); RUNS=1 is shortest"
	@echo "make bench-exclusion measure how fast all sites close their connections to an excluded member"
	@echo "make bench-page     measure each page of verbund ui with 1,000 workloads on 100 clusters, and 20,000 orders"
	@echo "make bench-state    measure a daemon with a state of MIB=1024, and with 20,000 orders: memory, write latency, restarts"
	@echo "make build          build the binary for the demo, at $(CARGO_TARGET_DIR)/debug/verbund"
	@echo "make dist           build the release binary, at $(CARGO_TARGET_DIR)/dist/verbund; takes longer"
	@echo "make install        install the release binary in \$$PREFIX/bin (default /usr/local), with sudo if necessary"
	@echo "make deb            build the Debian package with the service, its user, completion and manual pages; prints its path"
	@echo "make image          build the container image for daemons and agents; prints its path"
	@echo "make chart          build the Helm chart of the agent; prints its path"
	@echo "make clean-demo     delete the demo's federation"
	@echo "make testbed        start SITES=2 sites with real Kubernetes clusters on this machine (root); POSTGRES=1 adds CloudNativePG"
	@echo "make testbed-down   stop them"
	@echo "make demo-kubernetes  run the demo on real Kubernetes clusters (root), until Ctrl-C"
	@echo "make test-data      test RUNS=10 times that a workload with PostgreSQL survives the loss of its site with all rows (root); ONLY=backup TIMINGS=standard OPERATORS=oldest"
	@echo "make test-data-controls  check that an earlier release loses rows in the cases of make test-data that protect them (root)"
	@echo "make test-files     test the manual's recipe for files with a failover and the way back (root)"
	@echo "make test-fencing   test RUNS=10 times that an exclusive workload never runs twice despite faults (root)"
	@echo "make test-restarts  test TIMES=10 times that restarts of daemons, agents and API servers do not affect workloads (root)"
	@echo "make test-update    update a federation of the first release site by site, with RATE=200 writes per second"
	@echo "make screenshots    save screenshots of verbund ui to OUT=DIR; AXE=axe.min.js checks accessibility; ONLY=TEXT selects pages by name; MANUAL=1 takes those of the manual"
	@echo "make test-clients   test API clients generated for Python, Java, Go and TypeScript (needs all four)"
	@echo "make test-portal    test the portal with schemathesis, a generated client, the FOCUS validator, webhook libraries and ORAS; PARTS=focus selects"
	@echo "make test-tools     test Verbund behind nginx and HAProxy, and with TLS scanners and certificate linters; PARTS=spire: with a SPIRE server"
	@echo "make test-charts    test that Nextcloud and Zammad run from their official charts, and move with their volumes (root)"
	@echo "make test-packages  test the package, the image, cargo install and the agent's chart outside this tree (root)"

prerequisites:
	@.ci/prerequisites

# Builds the binary for the demo and the tests. Building a small test as well selects the same features as `make test`, so that
# dependencies are built only once.
together = cargo build --locked --workspace --test identity

build: prerequisites
	$(together) --bin verbund

# For benchmarks in which protocols and connections matter more than the processor. Builds faster than the next profile.
release: prerequisites
	cargo build --locked --release --package verbund

# The released binary, also for benchmarks. Takes several times as long.
dist: prerequisites
	cargo build --locked --profile dist --package verbund

# Without an earlier build for the tests, use a profile that builds faster, and build only what the demo runs.
demo_profile = $(if $(wildcard $(CARGO_TARGET_DIR)/debug/verbund),debug,demo)

demo:
	@.ci/prerequisites demo
	$(if $(filter debug,$(demo_profile)),$(together) --bin verbund,cargo build --locked --profile demo --package verbund --bin verbund)
	@VERBUND=$(CARGO_TARGET_DIR)/$(demo_profile)/verbund deploy/demo/run

clean-demo:
	@deploy/demo/run --forget

# With VERBUND_WITHOUT_ROOT=1, tests that need root are skipped, with a message.
kubernetes:
	@[ "$$VERBUND_WITHOUT_ROOT" = 1 ] || .ci/kubernetes

# Services and PostgreSQL for the testbed. Does not need root.
postgres:
	@.ci/postgres

# For the chart tests. Does not need root.
helm:
	@.ci/helm

test-clients: build
	@VERBUND=$(CARGO_TARGET_DIR)/debug/verbund chaos-tests/clients/run

# PARTS: client, focus, events, transfer, schemathesis; without it all of them.
test-portal: build
	@.ci/prerequisites portal
	@VERBUND=$(CARGO_TARGET_DIR)/debug/verbund chaos-tests/portal/run $(PARTS)

# PARTS: linters, scanners, proxies; without it all of them. And spire, whose server takes some 20 minutes to build, once.
test-tools: prerequisites
	@.ci/prerequisites tools
	@.ci/tools $(filter spire,$(PARTS))
	$(together) --bin verbund --example certificates
	@programs=$$(.ci/tools where) && $$programs/python/bin/python chaos-tests/tools $(CARGO_TARGET_DIR)/debug/verbund $$programs $(PARTS)

testbed: prerequisites kubernetes $(if $(POSTGRES),postgres)
	$(together) --bin verbund-testbed
	@$(CARGO_TARGET_DIR)/debug/verbund-testbed up --sites $(or $(SITES),2) $(if $(POSTGRES),--postgres)

testbed-down:
	@$(CARGO_TARGET_DIR)/debug/verbund-testbed down --all

demo-kubernetes: prerequisites kubernetes postgres
	@.ci/prerequisites psql
	$(together) --bin verbund --bin verbund-demo-kubernetes --bin verbund-testbed
	$(CARGO_TARGET_DIR)/debug/verbund-demo-kubernetes

.PHONY: data-programs test-data-controls
data-programs: prerequisites kubernetes postgres
	@.ci/databases >/dev/null
	$(together) --bin verbund --bin verbund-test-data --bin verbund-testbed

test_data = $(CARGO_TARGET_DIR)/debug/verbund-test-data --programs "$$(.ci/databases)" \
  $(if $(ONLY),--only $(ONLY)) $(if $(TIMINGS),--timings $(TIMINGS)) $(if $(OPERATORS),--operators $(OPERATORS))

test-data: data-programs
	$(test_data) --runs $(or $(RUNS),10)

# The last release without the protections.
test-data-controls: export VERBUND_RELEASE = add58bb2c74ec2e586ae37ca992ce6ae894469e8
test-data-controls: data-programs
	@.ci/first-release
	VERBUND_BIN=$$(.ci/first-release where) $(test_data) --controls

chaos-data: data-programs
	$(test_data) --seeds $(or $(SEEDS),$$(shuf -i 1-999999 -n 8 | paste -sd,)) --instances $(or $(INSTANCES),1)

test-files: prerequisites kubernetes postgres
	$(together) --bin verbund --bin verbund-test-files --bin verbund-testbed
	programs=$$(.ci/files) && $(CARGO_TARGET_DIR)/debug/verbund-test-files "$$programs"

test-fencing: prerequisites kubernetes
	$(together) --bin verbund --bin verbund-test-fencing
	$(CARGO_TARGET_DIR)/debug/verbund-test-fencing --runs $(or $(RUNS),10)

test-restarts: prerequisites kubernetes
	$(together) --bin verbund --bin verbund-test-restarts
	$(CARGO_TARGET_DIR)/debug/verbund-test-restarts --times $(or $(TIMES),10)

test-update: prerequisites
	@.ci/first-release
	$(together) --bin verbund --bin verbund-test-update
	$(CARGO_TARGET_DIR)/debug/verbund-test-update --from "$$(.ci/first-release where)" --rate $(or $(RATE),200)

test-charts: prerequisites kubernetes helm
	@.ci/charts
	$(together) --bin verbund --bin verbund-test-charts
	$(CARGO_TARGET_DIR)/debug/verbund-test-charts --quiet $(or $(QUIET),300)

screenshots: prerequisites
	$(together) --bin verbund --bin verbund-screenshots
	$(CARGO_TARGET_DIR)/debug/verbund-screenshots --out $(or $(OUT),$(CARGO_TARGET_DIR)/screenshots) $(if $(AXE),--axe $(AXE)) $(if $(ONLY),--only $(ONLY)) $(if $(MANUAL),--manual)

test-packages: prerequisites kubernetes helm
	@.ci/prerequisites deb image packages
	$(together) --bin verbund-test-agent-chart $(if $(VERBUND),,--bin verbund)
	@VERBUND=$(or $(VERBUND),$(CARGO_TARGET_DIR)/debug/verbund) .ci/packages

test: prerequisites kubernetes helm
	@.ci/test

# The saved schedules and the fixed seeds must take less than 8 minutes.
chaos_runs = $(wildcard chaos-tests/chaos/schedules/*.json) 2 6

chaos:
	@.ci/prerequisites chaos
	$(together) --bin verbund --bin verbund-chaos
	$(CARGO_TARGET_DIR)/debug/verbund-chaos $(or $(RUNS),$(chaos_runs))

chaos-controls:
	@.ci/prerequisites chaos
	@chaos-tests/chaos/controls/run $(ONLY)

# Takes hours. PARTS: chaos, fuzz, tests; without it all of them.
soak: prerequisites
	@.ci/soak $(or $(ROUNDS),10) $(or $(MINUTES),60) $(PARTS)

check:
	.ci/run

# Daemons run without backtraces. With them, the benchmarks would measure the backtraces.
bench bench-failover bench-exclusion bench-page bench-state: export RUST_BACKTRACE = 0

bench: dist
	@.ci/kubernetes etcd
	cargo build --locked --release --workspace --bin verbund-bench
	@VERBUND_BIN=$(CARGO_TARGET_DIR)/dist/verbund .ci/bench

# Timers decide these figures, so the build of the tests is fast enough.
bench-failover: prerequisites kubernetes postgres
	$(together) --bin verbund --bin verbund-bench-failover --bin verbund-bench-failover-sites
	$(CARGO_TARGET_DIR)/debug/verbund-bench-failover --runs $(or $(RUNS),5) \
	  --out $(CARGO_TARGET_DIR)/bench/verbund-bench-failover.json
	$(CARGO_TARGET_DIR)/debug/verbund-bench-failover-sites --runs $(or $(RUNS),10) \
	  --with $(CARGO_TARGET_DIR)/bench/verbund-bench-failover.json

bench-exclusion: release
	cargo build --locked --release --workspace --bin verbund-bench-exclusion
	@VERBUND_BIN=$(CARGO_TARGET_DIR)/release/verbund $(CARGO_TARGET_DIR)/release/verbund-bench-exclusion \
	  --out $(CARGO_TARGET_DIR)/bench/verbund-bench-exclusion.json

bench-page: release
	cargo build --locked --release --workspace --bin verbund-bench-page
	@VERBUND_BIN=$(CARGO_TARGET_DIR)/release/verbund $(CARGO_TARGET_DIR)/release/verbund-bench-page \
	  --out $(CARGO_TARGET_DIR)/bench/verbund-bench-page.json

bench-state: release
	cargo build --locked --release --workspace --bin verbund-bench-state
	@VERBUND_BIN=$(CARGO_TARGET_DIR)/release/verbund $(CARGO_TARGET_DIR)/release/verbund-bench-state \
	  --mib $(or $(MIB),1024) --out $(CARGO_TARGET_DIR)/bench/verbund-bench-state.json

# Builds as the calling user, and uses root only if that user cannot write to the destination.
install: dist
	@to=$(DESTDIR)$(or $(PREFIX),/usr/local)/bin/verbund; from=$(CARGO_TARGET_DIR)/dist/verbund; \
	install -D -m 0755 $$from $$to 2>/dev/null || sudo install -D -m 0755 $$from $$to; echo "$$to"

.PHONY: deb image chart test-packages

# Packages contain the released binary, or the one in VERBUND.
packages = $(CARGO_TARGET_DIR)/packages
packaged = VERBUND=$(or $(VERBUND),$(CARGO_TARGET_DIR)/dist/verbund)
deb image: $(if $(VERBUND),,dist)

deb:
	@.ci/prerequisites deb
	@$(packaged) deploy/debian/build $(packages)

image:
	@.ci/prerequisites image
	@guard=$$(agents/guard/static) && $(packaged) GUARD=$$guard deploy/image/build $(packages)

chart: helm
	@$$(.ci/helm where) package --destination $(packages) deploy/chart
