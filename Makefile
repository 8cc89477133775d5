# Two commands for a new machine: make demo, make test. Both install missing packages.
export CARGO_TARGET_DIR ?= $(HOME)/.cache/verbund/target
# The allocator must know the largest page size of the kernels that it runs on. On arm64, some have pages of 64 KiB.
ifeq ($(shell uname -m),aarch64)
export JEMALLOC_SYS_WITH_LG_PAGE ?= 16
endif

.PHONY: help prerequisites build release dist install demo demo-kubernetes clean-demo kubernetes postgres helm testbed testbed-down
.PHONY: test check advisories chaos chaos-controls chaos-data chaos-application soak screenshots deb image job-image chart sbom

define help
Try
  make demo             run three sites on this machine, until Ctrl-C; make clean-demo deletes them
  make demo-kubernetes  upload a file to MediaWiki on real Kubernetes clusters, and cut its site off (root); ONCE=1 checks itself
  make testbed          start SITES=2 sites with real clusters (root); POSTGRES=1 adds CloudNativePG; make testbed-down stops them

Test
  make test             run the tests of all crates, except the longest
  make check            run what CI runs: format, lints, versions, dependencies, purity, tests, chaos, demo
  make e2e WHAT=...     run one of the long tests; without WHAT, list them
  make chaos            run federations under random faults, and check that they heal (root); RUNS='7 FILE' names seeds or schedules
  make chaos-controls   check that make chaos finds nine bugs that are put in on purpose (root)
  make chaos-data       run the random faults on real clusters with PostgreSQL under pgbench (root); SEEDS=1,2 INSTANCES=3
  make chaos-application
                        run them against a real application and its files (root); SEEDS=1,2 APP=dovecot|mediawiki
  make soak             run new seeds of make chaos for MINUTES=60, the fuzz targets, and ROUNDS=10 of randomised tests; PARTS=chaos

Measure
  make bench            measure the planner, and compare with etcd; WHAT=failover|exclusion|page|state runs another benchmark
  make screenshots      save screenshots of verbund ui to OUT=DIR; AXE=axe.min.js checks accessibility; ONLY=TEXT or MANUAL=1 selects

Build and release
  make build            build the binary for the demo, at $(CARGO_TARGET_DIR)/debug/verbund
  make dist             build the release binary, at $(CARGO_TARGET_DIR)/dist/verbund; takes longer
  make install          install the release binary in PREFIX=/usr/local, with sudo if necessary
  make deb              build the Debian package and its SBOM; prints the package's path
  make image            build the container image for daemons and agents, and its SBOM; prints the image's path
  make job-image        build an image with a shell for jobs of pipelines; WITH='/usr/bin/helm …' adds programs
  make chart            build the Helm chart of the agent; prints its path
  make sbom             write the binary's SBOM (CycloneDX); prints its path
  make advisories       check the dependencies against the RustSec database; needs a network
endef

# Each choice NAME is the target test-NAME.
define e2e_choices
Choose one with make e2e WHAT=...
  long           the tests that make test leaves out, and the links in the code's documentation (root)
  data           a workload with PostgreSQL survives the loss of its site with all rows (root); RUNS=10 ONLY=backup TIMINGS=standard OPERATORS=oldest
  data-controls  release 0.3 loses rows in the cases of data that protect them (root)
  applications   Dovecot, MediaWiki, Synapse and Gitea survive the loss of a site with their files (root); APPS=dovecot ONLY=moves RUNS=1 KEEP=1
  files          the rsync recipe of release 0.3 still works, with a failover and the way back (root)
  fencing        an exclusive workload never runs twice despite faults (root); RUNS=10
  pipeline       the example pipeline in gitlab-ci-local, with faults; moving in from Argo CD and Helm (root); ONLY=jobs,moving-in RUNS=50
  restarts       restarts of daemons, agents and API servers do not affect workloads (root); TIMES=10
  update         a federation of each release in FROM='0.3 0.2' is updated site by site, with RATE=200 writes per second
  rules          the federation's rules beside Pod Security, cel-go, cosign, Trivy, Grype, trestle and release 0.3 (root); ONLY=clusters,images
  charts         the charts of Nextcloud and Zammad, with stand-ins for both programs; Nextcloud's moves with its files (root); ONLY=cloud
  clients        API clients generated for Python, Java, Go and TypeScript (needs all four)
  portal         the portal with schemathesis, a generated client, the FOCUS validator, webhook libraries and ORAS; PARTS=focus
  sign-in        a clerk signs in at a real Keycloak, orders, changes, reports and cancels in Chromium; axe-core checks each page; KEEP=1: you do
  tools          behind nginx and HAProxy, and with TLS scanners and certificate linters; PARTS=spire: with a SPIRE server
  packages       the package, the image, cargo install and the agent's chart outside this tree (root)
endef
e2e_names = long data data-controls applications files fencing pipeline restarts update rules charts clients portal sign-in tools packages

# Each choice NAME is the target bench-NAME.
define bench_choices
Choose one with make bench WHAT=...
  etcd       the planner, and a comparison with etcd (default)
  failover   the time from the loss of a site until its workloads run and answer elsewhere (root); RUNS=1 is shortest
  exclusion  how fast all sites close their connections to an excluded member; SITES=20 RUNS=10; SITES=5 takes 4 minutes
  page       each page of verbund ui and of a portal, with 1,000 workloads on 100 clusters, and 20,000 orders
  state      a daemon with a state of MIB=1024, and with 20,000 orders: memory, write latency, restarts
  files      CPU time and bytes of the passes that copy a volume, beside plain rsync; FILES='10000 100000' SIZE=1000
  rules      CPU time and memory of an agent that measures PODS=1000,10000 against the default rules, beside kubectl (root)
endef
bench_names = etcd failover exclusion page state files rules

.PHONY: e2e e2e-choices bench bench-choices $(e2e_names:%=test-%) $(bench_names:%=bench-%)

help:
	@:$(info $(help))

# Returns the targets with the prefix $2 for the words in $3, or the list of choices if $3 is empty or not in the names of $1.
chosen = $(if $(or $(if $3,,empty),$(filter-out $($1_names),$3)),$1-choices,$(addprefix $2-,$3))

e2e: $(call chosen,e2e,test,$(WHAT))
bench: $(call chosen,bench,bench,$(or $(WHAT),etcd))

e2e-choices bench-choices: %-choices:
	$(info $($*_choices))
	$(error $(if $(WHAT),unknown choice WHAT=$(WHAT),WHAT is missing))

prerequisites:
	@.ci/install/prerequisites

# Builds the binary for the demo and the tests. Building a small test as well selects the same features as `make test`, so that
# dependencies are built only once.
together = cargo build --locked --workspace --test identity
with_e2e = $(together) --bin verbund --bin verbund-e2e
e2e = $(CARGO_TARGET_DIR)/debug/verbund-e2e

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
	@.ci/install/prerequisites demo
	$(if $(filter debug,$(demo_profile)),$(together) --bin verbund,cargo build --locked --profile demo --package verbund --bin verbund)
	@VERBUND=$(CARGO_TARGET_DIR)/$(demo_profile)/verbund deploy/demo/run

clean-demo:
	@deploy/demo/run --forget

# With VERBUND_WITHOUT_ROOT=1, tests that need root are skipped, with a message.
kubernetes:
	@[ "$$VERBUND_WITHOUT_ROOT" = 1 ] || .ci/install/kubernetes

# Services and PostgreSQL for the testbed. Does not need root.
postgres:
	@.ci/install/postgres

# For the chart tests. Does not need root.
helm:
	@.ci/install/helm

test-clients: build
	@VERBUND=$(CARGO_TARGET_DIR)/debug/verbund chaos-tests/clients/run

# PARTS: client, focus, events, transfer, schemathesis; without it all of them.
test-portal: build
	@.ci/install/prerequisites portal
	@VERBUND=$(CARGO_TARGET_DIR)/debug/verbund chaos-tests/portal/run $(PARTS)

test-sign-in:
	@.ci/install/prerequisites keycloak
	$(with_e2e)
	programs=$$(.ci/install/keycloak) && $(e2e) sign-in "$$programs" $(if $(KEEP),--keep)

# PARTS: linters, scanners, proxies; without it all of them. And spire, whose server takes some 20 minutes to build, once.
test-tools: prerequisites
	@.ci/install/prerequisites tools
	@.ci/install/tools $(filter spire,$(PARTS))
	$(together) --bin verbund --example certificates
	@programs=$$(.ci/install/tools where) && $$programs/python/bin/python chaos-tests/tools $(CARGO_TARGET_DIR)/debug/verbund $$programs $(PARTS)

testbed: prerequisites kubernetes $(if $(POSTGRES),postgres)
	$(together) --bin verbund-testbed
	@$(CARGO_TARGET_DIR)/debug/verbund-testbed up --sites $(or $(SITES),2) $(if $(POSTGRES),--postgres)

testbed-down:
	@$(CARGO_TARGET_DIR)/debug/verbund-testbed down --all

demo-kubernetes: prerequisites kubernetes postgres
	@.ci/install/prerequisites psql
	$(with_e2e) --bin verbund-testbed --bin verbund-files
	$(e2e) demo $(if $(ONCE),--once) $(if $(PORT),--port $(PORT))

.PHONY: data-programs
data-programs: prerequisites kubernetes postgres
	@.ci/install/databases >/dev/null
	$(with_e2e) --bin verbund-testbed

test_data = $(e2e) data --programs "$$(.ci/install/databases)" \
  $(if $(ONLY),--only $(ONLY)) $(if $(TIMINGS),--timings $(TIMINGS)) $(if $(OPERATORS),--operators $(OPERATORS))

test-data: data-programs
	$(test_data) --runs $(or $(RUNS),10)

# The last release without the protections.
test-data-controls: data-programs
	old=$$(.ci/install/old-release 0.3) && VERBUND_BIN=$$old $(test_data) --controls

seeds = $(or $(SEEDS),$$(shuf -i 1-999999 -n 8 | paste -sd,))

chaos-data: data-programs
	$(test_data) --seeds $(seeds) --instances $(or $(INSTANCES),1)

.PHONY: application-programs
application-programs: prerequisites kubernetes postgres
	@.ci/install/databases >/dev/null
	$(with_e2e) --bin verbund-testbed --bin verbund-files

test_applications = $(e2e) applications --programs "$$(.ci/install/databases)" $(if $(KEEP),--keep)

test-applications: application-programs
	$(test_applications) $(if $(APPS),--apps $(APPS)) $(if $(ONLY),--only $(ONLY)) $(if $(RUNS),--runs $(RUNS))

chaos-application: application-programs
	$(test_applications) --apps $(or $(APP),dovecot) --seeds $(seeds)

test-files: prerequisites kubernetes postgres
	$(with_e2e) --bin verbund-testbed
	programs=$$(.ci/install/files) && $(e2e) files "$$programs"

test-fencing: prerequisites kubernetes
	$(with_e2e)
	$(e2e) fencing --runs $(or $(RUNS),10)

test-pipeline: prerequisites kubernetes helm
	@.ci/install/prerequisites keycloak image
	$(with_e2e)
	$(e2e) pipeline $(ONLY:%=--only %) $(RUNS:%=--runs %)

test-restarts: prerequisites kubernetes
	$(with_e2e)
	$(e2e) restarts --times $(or $(TIMES),10)

# FROM may also name 0.1, from which there is no step back.
test-update: prerequisites
	$(with_e2e)
	for release in $(or $(FROM),0.3 0.2); do \
	  old=$$(.ci/install/old-release $$release) && $(e2e) update --from "$$old" --rate $(or $(RATE),200) || exit; \
	done

rule_parts = $(or $(ONLY),clusters,images,mixed)

test-rules: prerequisites kubernetes
	CEL_GO=$$(.ci/install/rule-tools)/bin/cel-go cargo test --locked --workspace --test cel defaults -- --nocapture
	$(with_e2e)
	$(e2e) rules --only $(rule_parts) --tools "$$(.ci/install/rule-tools)" $(if $(findstring mixed,$(rule_parts)),--from "$$(.ci/install/old-release 0.3)")

test-charts: prerequisites kubernetes postgres helm
	@.ci/install/charts
	$(with_e2e) --bin verbund-files
	$(e2e) charts --quiet $(or $(QUIET),300) $(ONLY:%=--only %)

screenshots: prerequisites
	$(with_e2e)
	$(e2e) screenshots --out $(or $(OUT),$(CARGO_TARGET_DIR)/screenshots) $(if $(AXE),--axe $(AXE)) $(if $(ONLY),--only $(ONLY)) $(if $(MANUAL),--manual)

test-packages: prerequisites kubernetes helm
	@.ci/install/prerequisites deb image packages
	$(together) --bin verbund-e2e --bin verbund-files $(if $(VERBUND),,--bin verbund)
	@VERBUND=$(or $(VERBUND),$(CARGO_TARGET_DIR)/debug/verbund) VERBUND_FILES=$(CARGO_TARGET_DIR)/debug/verbund-files .ci/packages

test: prerequisites kubernetes helm
	@.ci/test

test-long: prerequisites kubernetes helm
	@.ci/test --ignored
	RUSTDOCFLAGS="-D warnings" cargo doc --locked --workspace --no-deps --quiet

# The saved schedules and the fixed seeds must take less than 8 minutes.
chaos_runs = $(wildcard chaos-tests/chaos/schedules/*.json) 2 6

chaos:
	@.ci/install/prerequisites chaos
	$(together) --bin verbund --bin verbund-chaos
	$(CARGO_TARGET_DIR)/debug/verbund-chaos $(or $(RUNS),$(chaos_runs))

chaos-controls:
	@.ci/install/prerequisites chaos
	@chaos-tests/chaos/controls/run $(ONLY)

# Takes hours. PARTS: chaos, fuzz, tests; without it all of them.
soak: prerequisites
	@.ci/soak $(or $(ROUNDS),10) $(or $(MINUTES),60) $(PARTS)

check:
	.ci/run

advisories:
	@.ci/install/prerequisites check
	cargo deny --config .deny.toml check advisories

# Daemons run without backtraces. With them, the benchmarks would measure the backtraces.
$(bench_names:%=bench-%): export RUST_BACKTRACE = 0

bench-etcd: dist
	@.ci/install/kubernetes etcd
	cargo build --locked --release --workspace --bin verbund-bench
	@VERBUND_BIN=$(CARGO_TARGET_DIR)/dist/verbund .ci/bench

# Timers decide these figures, so the build of the tests is fast enough.
bench-failover: prerequisites kubernetes postgres
	$(with_e2e) --bin verbund-bench
	$(CARGO_TARGET_DIR)/debug/verbund-bench failover --runs $(or $(RUNS),5)
	$(e2e) failover --runs $(or $(RUNS),10) --with $(CARGO_TARGET_DIR)/bench/verbund-bench-failover.json

# Also with the build of the tests. A quarter of the sites have slow links.
bench-exclusion: SITES ?= 20
bench-exclusion: prerequisites
	$(together) --bin verbund --bin verbund-bench
	@VERBUND_BIN=$(CARGO_TARGET_DIR)/debug/verbund $(CARGO_TARGET_DIR)/debug/verbund-bench exclusion \
	  --sites $(SITES) --delayed $$(($(SITES) / 4)) --runs $(or $(RUNS),10)

# rsync and stunnel do most of the work, so the build of the tests is fast enough.
bench-files: prerequisites
	$(together) --bin verbund-files --example passes
	@$(CARGO_TARGET_DIR)/debug/examples/passes $(CARGO_TARGET_DIR)/debug/verbund-files $(or $(SIZE),1000) $(or $(FILES),10000 100000)

# The agent is the released build. That of the tests evaluates rules much more slowly.
bench-rules: dist kubernetes
	$(with_e2e)
	VERBUND_BIN=$(CARGO_TARGET_DIR)/dist/verbund $(e2e) rules --only cost $(if $(PODS),--pods $(PODS))

bench-page: dist
	$(together) --bin verbund-bench
	@VERBUND_BIN=$(CARGO_TARGET_DIR)/dist/verbund $(CARGO_TARGET_DIR)/debug/verbund-bench page

bench-state: release
	cargo build --locked --release --workspace --bin verbund-bench
	@VERBUND_BIN=$(CARGO_TARGET_DIR)/release/verbund $(CARGO_TARGET_DIR)/release/verbund-bench state --mib $(or $(MIB),1024)

# Builds as the calling user, and uses root only if that user cannot write to the destination.
install: dist
	@to=$(DESTDIR)$(or $(PREFIX),/usr/local)/bin/verbund; from=$(CARGO_TARGET_DIR)/dist/verbund; \
	install -D -m 0755 $$from $$to 2>/dev/null || sudo install -D -m 0755 $$from $$to; echo "$$to"

# Packages contain the released binary, or the one in VERBUND.
packages = $(CARGO_TARGET_DIR)/packages
packaged = VERBUND=$(or $(VERBUND),$(CARGO_TARGET_DIR)/dist/verbund)
deb image job-image: $(if $(VERBUND),,dist)

deb:
	@.ci/install/prerequisites deb
	@$(packaged) deploy/debian/build $(packages)

image:
	@.ci/install/prerequisites image
	@cargo build --quiet --locked --profile dist --package verbund-files
	@guard=$$(agents/guard/static) && $(packaged) GUARD=$$guard \
	  VERBUND_FILES=$(CARGO_TARGET_DIR)/dist/verbund-files deploy/image/build $(packages)

job-image:
	@.ci/install/prerequisites image
	@$(packaged) deploy/image/build --job $(packages) $(WITH)

chart: helm
	@$$(.ci/install/helm where) package --destination $(packages) deploy/chart

sbom_file = $(packages)/verbund-$(shell sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml).cdx.json

sbom:
	@.ci/sbom $(sbom_file) && echo $(sbom_file)
