# Two commands for a new machine: make demo, make test. Each target installs the packages that it runs, if they are missing.
# With sudo, it builds elsewhere, so that target/ gets no files of root.
export CARGO_TARGET_DIR ?= $(if $(SUDO_USER),$(HOME)/.cache/verbund,$(CURDIR))/target
# The allocator must know the largest page size of the kernels that it runs on. On arm64, some have pages of 64 KiB.
ifeq ($(shell uname -m),aarch64)
export JEMALLOC_SYS_WITH_LG_PAGE ?= 16
endif

.PHONY: help build release dist install demo demo-kubernetes clean-demo kubernetes kubernetes-upgrade postgres storage helm testbed testbed-down
.PHONY: test test-models test-system test-cluster check advisories chaos chaos-controls chaos-data chaos-application soak screenshots
.PHONY: system-programs manual deb image job-image chart sbom

define help
Try
  make demo             run three sites on this machine, until Ctrl-C; make clean-demo deletes them
  make demo-kubernetes  upload a file to MediaWiki on real Kubernetes clusters, and cut its site off (root); ONCE=1 checks itself
  make testbed          start SITES=2 sites with real clusters (root); POSTGRES=1, STORAGE=1, NODES=2 add more; make testbed-down stops them

Test
  make test             run the quick tests, as any user; ONLY='TEXT ...' selects by name, also in the next three
  make test-models      run the large models and random histories, which only compute
  make test-system      run the other tests with real daemons, and those with Chromium, BIND, SoftHSM, rsync, Helm or a registry
  make test-cluster     run the tests that need Kubernetes or root; KUBERNETES=newest builds the newest version with Go
  make check            run what CI runs: format, lints, the four tiers of tests, chaos, demo (root)
  make e2e WHAT=...     run end-to-end suites; SHORT=1 runs their short forms; without WHAT, list them
  make chaos            run federations under random faults, and check that they heal (root); RUNS='7 FILE' names seeds or schedules
                        ACCESS=open or need-to-know sets the mode of all runs
  make chaos-controls   check that make chaos finds eleven bugs that are put in on purpose (root)
  make chaos-data       run the random faults on real clusters with PostgreSQL under pgbench (root); SEEDS=1,2 INSTANCES=3
  make chaos-application
                        run them and the events of nodes against a real application (root); SEEDS=1,2 APP=dovecot|mediawiki|openldap
  make soak             run more schedules of make chaos, new seeds for MINUTES=60, the fuzz targets, and ROUNDS=10 of randomised tests; PARTS=chaos

Measure
  make bench            measure the planner, and compare with etcd; WHAT=scale|history|failover|... runs another benchmark
  make screenshots      save screenshots of verbund ui to OUT=DIR; AXE=axe.min.js checks accessibility; ONLY=TEXT or MANUAL=1 selects

Build and release
  make build            build the binary for the demo, at $(debug)/verbund
  make dist             build the release binary, at $(CARGO_TARGET_DIR)/dist/verbund; takes longer
  make install          install the release binary in PREFIX=/usr/local, with sudo if necessary
  make manual           build the manual as a site with a search, in both languages; prints its first page
  make deb              build the Debian package and its SBOM; prints the package's path
  make image            build the container image for daemons and agents, and its SBOM; prints the image's path
  make job-image        build an image with a shell for jobs of pipelines; WITH='/usr/bin/helm …' adds programs
  make chart            build the Helm chart of the agent; prints its path
  make sbom             write the binary's SBOM (CycloneDX); prints its path
  make advisories       check the dependencies against the RustSec database; needs a network
endef

# Each choice NAME is the target test-NAME.
define e2e_choices
Choose with make e2e WHAT=..., or WHAT=all. With SHORT=1, each runs one fault and its control.
For data, applications, exclusion, nodes and outages, VERBUND_BIN and VERBUND_FILES can name other builds of verbund and verbund-files.
  long           the longest tests of the crates, and the links in the code's documentation (root); ONLY=TEXT
  data           a workload with PostgreSQL survives the loss of its site with all rows (root); RUNS=10 ONLY=backup TIMINGS=standard OPERATORS=oldest
  data-controls  a build without the protections loses rows in the cases of data that test them (root)
  applications   Dovecot, MediaWiki, Synapse and Gitea survive the loss of a site with their files (root); APPS=dovecot ONLY=moves RUNS=1 KEEP=1
                 with snapshots: APPS=wordpress,openldap,databases,outside-database,workplace CYCLES=100; ONLY=first; ONLY=large-move GIB=1,10 (allow 55 GiB of disk)
  exclusion      no data passes after an exclusion or a suspension, and nothing starts on it without its owner (root); ONLY=source,standby
                 CONTROL=1 ONLY=source,source-without-quorum,suspension,standby checks that the previous release fails
  fencing        an exclusive workload never runs twice despite faults (root); RUNS=10
  nodes          a node is drained, rebooted, lost, replaced or upgraded: the outage with and without Verbund (root); ONLY=drain,death
  outages        the report on an outage agrees with the pause in a container's writes (root); TIMINGS=quick
  pilot          the manual's path to a real failover, and the units, on three Debian machines with the package (root); MANUALS=de
                 KEEP=1 leaves the empty machines to you; VERBUND_BLESS=1 writes the output into the pages
  pipeline       the example pipeline in gitlab-ci-local, with faults; moving in from Argo CD and Helm (root); ONLY=jobs,moving-in RUNS=50
  restarts       restarts of daemons, agents and API servers do not affect workloads (root); TIMES=10
  update         a federation of the previous release is updated site by site, with RATE=200 writes per second
  rules          the federation's rules beside Pod Security, cel-go, cosign, Trivy, Grype and trestle (root); ONLY=clusters,images
  charts         charts of Keycloak, Gitea and Synapse from UPSTREAM=DIR; of Nextcloud and Zammad with stand-ins; hooks; a suite (root); ONLY=migration,suite
  clients        API clients generated for Python, Java, Go and TypeScript; PARTS=openapi-python-client
  portal         the portal with schemathesis, a generated client, the FOCUS validator, webhook libraries and ORAS; PARTS=focus
  sign-in        a clerk signs in at a real Keycloak and a real Gitea, orders, changes, reports and cancels in Chromium; axe-core checks each page; KEEP=1: you do
  tools          behind nginx and HAProxy, and with TLS scanners and certificate linters; PARTS=spire: with a SPIRE server
  packages       the package, the image, cargo install and the agent's chart outside this tree (root); PARTS=image
endef
e2e_names = long data data-controls applications exclusion fencing nodes outages pilot pipeline restarts update rules charts clients portal sign-in tools packages

# The options of each short form. A suite without options is short anyway.
short_long = ONLY='daemon_that_stays_away_counts_as_lost restart_moves_no_workload isolated_site_keeps_only_parallel_workloads'
short_data = ONLY=link-cut,without-rule2 RUNS=1
short_data-controls = ONLY=unsafe-role
short_applications = APPS=dovecot ONLY=failovers,file-deleted RUNS=1
short_exclusion = ONLY=source
short_fencing = RUNS=2
short_nodes = ONLY=drain
short_outages = TIMINGS=quick
short_pilot = MANUALS=de
short_pipeline = ONLY=broken-image
short_restarts = TIMES=1
short_update = RATE=50 BETWEEN=300
short_rules = ONLY=clusters
short_charts = ONLY=stateful-set QUIET=20
short_clients = PARTS=openapi-python-client
short_portal = PARTS=events
short_tools = PARTS='linters proxies'
short_packages = PARTS=image

# Each choice NAME is the target bench-NAME.
define bench_choices
Choose one with make bench WHAT=...
  etcd       the planner, and a comparison with etcd (default)
  scale      apply, idle cost, status and the loss of a site, with SITES=20, WORKLOADS=2000 and a tenth of them; CLUSTERS=1 KIB=20 IDLE=300
             ACCESS=need-to-know measures filtered lists and sealed manifests
  history    joining, a short backup and its restore, with a short history and with ten times as much
  failover   the time from the loss of a site until its workloads run and answer elsewhere (root)
             RUNS=1 TIMINGS=standard DELAYS=0 is shortest
  exclusion  how fast all sites close their connections to an excluded member; SITES=20 RUNS=10; SITES=5 takes 4 minutes
  page       each page of verbund ui and of a portal, with 1,000 workloads on 100 clusters, and 20,000 orders
  state      a daemon with a state of MIB=1024, and with 20,000 orders: memory, write latency, restarts
  files      CPU time and bytes of the passes that copy a volume, beside plain rsync; FILES='10000 100000' SIZE=1000
  snapshots  the same for the cycles of data.snapshots, beside rsync --checksum; GIB='1 10' needs three times that much disk
  rules      CPU time and memory of an agent that measures PODS=1000,10000 against the default rules, beside kubectl (root)
endef
bench_names = etcd scale history failover exclusion page state files snapshots rules

.PHONY: e2e e2e-choices bench bench-choices $(e2e_names:%=test-%) $(e2e_names:%=e2e-%) $(bench_names:%=bench-%)

help:
	@:$(info $(help))

# Returns the targets with the prefix $2 for the words in $3, or the list of choices if $3 is empty or not in the names of $1.
chosen = $(if $(or $(if $3,,empty),$(filter-out $($1_names),$3)),$1-choices,$(addprefix $2-,$3))

e2e: $(call chosen,e2e,e2e,$(WHAT:all=$(e2e_names)))
bench: $(call chosen,bench,bench,$(or $(WHAT),etcd))

e2e-choices bench-choices: %-choices:
	$(info $($*_choices))
	$(error $(if $(WHAT),unknown choice WHAT=$(WHAT),WHAT is missing))

$(e2e_names:%=e2e-%): e2e-%:
	@begun=$$(date +%s) result=passed; $(MAKE) --no-print-directory test-$* $(if $(SHORT),$(short_$*)) || result=FAILED; \
	echo "== $* $$result after $$(($$(date +%s) - begun)) s"; [ $$result = passed ]

# Installs a C compiler, and the packages of Debian that follow it. $(full) leaves out what a short form does not run.
need = @.ci/install/prerequisites
full = $(if $(SHORT),,$1)

# With --workspace, every target gets the same features of dependencies, so that nothing is built twice.
build = cargo build --locked --workspace
debug = $(CARGO_TARGET_DIR)/debug
with_e2e = $(build) --bin verbund --bin verbund-e2e
e2e = $(debug)/verbund-e2e

build:
	$(need)
	$(build) --bin verbund

# Released builds keep all sources of entropy: see .cargo/config.toml.
release dist bench-etcd bench-state: export AWS_LC_SYS_NO_JITTER_ENTROPY = 0

# An optimised binary for profiling. Builds faster than the next profile.
release:
	$(need)
	cargo build --locked --release --package verbund --features jemalloc

# The released binary, also for benchmarks. Takes several times as long.
dist:
	$(need)
	cargo build --locked --profile dist --package verbund --features jemalloc

demo:
	$(need) curl
	$(build) --bin verbund
	@VERBUND=$(debug)/verbund deploy/demo/run

clean-demo:
	@deploy/demo/run --forget

test:
	$(need) openssl
	@.ci/test quick $(ONLY)

test-models:
	$(need)
	@.ci/test models $(ONLY)

system-programs: helm
	@.ci/install/chart-tools
	@.ci/install/python
	$(need) openssl softhsm2 opensc docker-registry bind9 bind9-dnsutils unbound \
	  chromium chromium-driver prometheus prometheus-alertmanager rsync stunnel4 faketime zstd

test-system: system-programs
	@.ci/test system $(ONLY)

test-cluster: kubernetes helm
	$(need) openssl rsync stunnel4 bindfs e2fsprogs
	@.ci/test cluster $(ONLY)

test-long: $(call full,system-programs kubernetes kubernetes-upgrade postgres storage)
	$(need) openssl faketime
	@.ci/test long $(ONLY)
	$(if $(ONLY),,RUSTDOCFLAGS="-D warnings" cargo doc --locked --workspace --no-deps --quiet)

kubernetes:
	@.ci/install/kubernetes

# The two versions between which the testbed upgrades a cluster.
kubernetes-upgrade:
	@.ci/install/kubernetes upgrade

# Volumes with snapshots for the testbed.
storage:
	@.ci/install/storage

# Services and PostgreSQL for the testbed. Does not need root.
postgres:
	@.ci/install/postgres

# For the chart tests. Does not need root.
helm:
	@.ci/install/helm

test-clients: build
	$(need) curl python3-venv $(call full,openssl default-jdk-headless maven golang-go npm)
	@.ci/install/python
	@VERBUND=$(debug)/verbund chaos-tests/clients/run $(PARTS)

# PARTS: client, focus, events, transfer, schemathesis; without it all of them.
test-portal: build
	$(need) curl python3-venv $(call full,golang-go docker-registry)
	@VERBUND=$(debug)/verbund chaos-tests/portal/run $(PARTS)

keycloak_packages = curl default-jre-headless maven npm

test-sign-in:
	$(need) chromium chromium-driver git $(keycloak_packages)
	$(with_e2e)
	programs=$$(.ci/install/keycloak) && .ci/install/program fetch "$$programs/gitea" gitea 1.25.5 && \
	  $(e2e) sign-in "$$programs" --gitea "$$programs/gitea" $(if $(KEEP),--keep)

# PARTS: linters, scanners, proxies; without it all of them. And spire, whose server takes some 20 minutes to build, once.
test-tools:
	$(need) python3-venv
	@.ci/install/tools $(filter spire,$(PARTS))
	$(need) curl openssl nginx libnginx-mod-stream haproxy $(call full,testssl.sh)
	$(build) --bin verbund --example certificates
	@programs=$$(.ci/install/tools where) && $$programs/python/bin/python chaos-tests/tools $(debug)/verbund $$programs $(PARTS)

testbed: kubernetes $(if $(POSTGRES),postgres) $(if $(STORAGE),storage)
	$(build) --bin verbund-testbed
	@$(debug)/verbund-testbed up --sites $(or $(SITES),2) $(if $(POSTGRES),--postgres) $(if $(STORAGE),--storage) $(NODES:%=--nodes %)

testbed-down:
	@$(debug)/verbund-testbed down --all

application_packages = unbound python3 openssl binutils rsync

demo-kubernetes: kubernetes postgres
	$(need) $(application_packages) postgresql-client
	$(with_e2e) --bin verbund-testbed --bin verbund-files
	$(e2e) demo $(if $(ONCE),--once) $(if $(PORT),--port $(PORT))

# A short form runs without the further programs for databases. So nothing enforces its NetworkPolicies.
databases = $(call full,--programs "$$(.ci/install/databases)")

.PHONY: data-programs
data-programs: kubernetes postgres
	$(need) unbound
	@$(call full,.ci/install/databases >/dev/null)
	$(with_e2e) --bin verbund-testbed

test_data = $(e2e) data $(databases) \
  $(if $(ONLY),--only $(ONLY)) $(if $(TIMINGS),--timings $(TIMINGS)) $(if $(OPERATORS),--operators $(OPERATORS))

test-data: data-programs
	$(test_data) --runs $(or $(RUNS),10)

test-data-controls: data-programs
	$(need) patch
	faulty=$$(chaos-tests/sites/build-controls verbund) && VERBUND_BIN=$$faulty $(test_data) --controls

seeds = $(or $(SEEDS),$$(shuf -i 1-999999 -n 8 | paste -sd,))

chaos-data: data-programs
	$(test_data) --seeds $(seeds) --instances $(or $(INSTANCES),1)

.PHONY: application-programs
application-programs: data-programs
	$(need) $(application_packages) $(call full,patch python3-pip)
	$(build) --bin verbund-files

test_applications = $(e2e) applications $(databases) $(if $(KEEP),--keep)

# $(call for_apps,NAMES,TEXT) is TEXT if APPS has one of NAMES.
for_apps = $(if $(filter $1,$(subst $(comma), ,$(APPS))),$2)

test-applications: application-programs
	@$(call for_apps,ledger openldap wordpress databases outside-database workplace,.ci/install/storage >/dev/null)
	$(call for_apps,outside-database,$(need) mariadb-server)
	$(call for_apps,workplace,$(need) $(keycloak_packages))
	$(test_applications) $(APPS:%=--apps %) $(ONLY:%=--only %) $(RUNS:%=--runs %) $(CYCLES:%=--cycles %) $(GIB:%=--gib %)

chaos-application: application-programs storage
	$(test_applications) --apps $(or $(APP),dovecot) --seeds $(seeds)

test-exclusion: application-programs storage
	$(if $(CONTROL),VERBUND_BIN=$$(.ci/install/old-release)) $(e2e) exclusion $(databases) $(ONLY:%=--only %) $(if $(CONTROL),--control)

test-fencing: kubernetes
	$(with_e2e)
	$(e2e) fencing --runs $(or $(RUNS),10)

test-nodes: kubernetes postgres storage $(if $(ONLY),$(if $(findstring upgrade,$(ONLY)),kubernetes-upgrade),kubernetes-upgrade)
	$(need) binutils
	$(with_e2e) --bin verbund-testbed --bin verbund-files
	$(e2e) nodes $(ONLY:%=--only %)

test-outages: kubernetes
	$(with_e2e)
	$(e2e) outages $(TIMINGS:%=--timings %)

test-pipeline: kubernetes helm
	$(need) unbound git $(call full,$(keycloak_packages) docker-registry umoci python3)
	$(with_e2e)
	$(e2e) pipeline $(ONLY:%=--only %) $(RUNS:%=--runs %)

test-restarts: kubernetes
	$(with_e2e)
	$(e2e) restarts --times $(or $(TIMES),10)

test-update:
	$(need) git
	$(with_e2e)
	old=$$(.ci/install/old-release $(FROM)) && $(e2e) update --from "$$old" --rate $(or $(RATE),200) $(BETWEEN:%=--between %)

rule_parts = $(if $(ONLY),$(ONLY),clusters,images)

test-rules: kubernetes
	$(need) python3-venv $(call full,docker-registry git)
	tools=$$(.ci/install/rule-tools) && CEL_GO=$$tools/bin/cel-go cargo test --locked --package verbund-rules -- --nocapture
	$(with_e2e)
	tools=$$(.ci/install/rule-tools $(findstring images,$(rule_parts))) && $(e2e) rules --only $(rule_parts) --tools "$$tools"

comma = ,
# Returns $2 if one of the cases in $1 runs.
for_cases = $(if $(if $(ONLY),$(filter $1,$(subst $(comma), ,$(ONLY))),all),$2)

test-charts: kubernetes helm $(call full,postgres)
	$(need) $(call full,git curl python3-pip $(application_packages)) $(call for_cases,keycloak,$(keycloak_packages))
	@$(call for_cases,nextcloud zammad cloud,.ci/install/charts)
	@$(call for_cases,suite,.ci/install/chart-tools)
	$(with_e2e) --bin verbund-files
	$(e2e) charts --quiet $(or $(QUIET),300) $(ONLY:%=--only %) $(if $(UPSTREAM),--upstream "$(UPSTREAM)") $(if $(KEEP),--keep)

screenshots:
	$(need) chromium chromium-driver
	$(with_e2e)
	$(e2e) screenshots --out $(or $(OUT),$(CARGO_TARGET_DIR)/screenshots) $(if $(AXE),--axe $(AXE)) $(if $(ONLY),--only $(ONLY)) $(if $(MANUAL),--manual)

deb_packages = debhelper python3
image_packages = umoci rsync stunnel4 binutils python3

# PARTS: debian, image, cargo, chart; without it all of them.
test-packages: $(call full,kubernetes helm)
	$(need) $(image_packages) containerd runc $(call full,$(deb_packages) lintian systemd-container chromium chromium-driver git curl)
	$(build) --bin verbund-e2e --bin verbund-files $(if $(VERBUND),,--bin verbund)
	@VERBUND=$(or $(VERBUND),$(debug)/verbund) VERBUND_FILES=$(debug)/verbund-files .ci/packages $(PARTS)

test-pilot: kubernetes postgres helm
	$(need) $(deb_packages) $(image_packages) systemd-container
	$(build) --bin verbund-e2e --bin verbund-files $(if $(VERBUND),,--bin verbund)
	export VERBUND=$(or $(VERBUND),$(debug)/verbund) VERBUND_FILES=$(debug)/verbund-files GUARD=$$(agents/guard/static) && \
	  package=$$(deploy/debian/build $(CARGO_TARGET_DIR)/pilot) && image=$$(deploy/image/build $(CARGO_TARGET_DIR)/pilot) && \
	  $(e2e) pilot "$$package" "$$image" $(MANUALS:%=--manuals %) $(if $(KEEP),--keep)

# The saved schedules and the fixed seed must take at most 10 minutes. make soak runs those in schedules/soak.
chaos_runs = $(wildcard chaos-tests/chaos/schedules/*.json) 6
chaos_packages = nftables iproute2 mount util-linux e2fsprogs xfsprogs bind9-dnsutils

chaos:
	$(need) $(chaos_packages)
	$(build) --bin verbund --bin verbund-chaos
	$(debug)/verbund-chaos $(ACCESS:%=--access %) $(or $(RUNS),$(chaos_runs))

chaos-controls:
	$(need) $(chaos_packages) git patch
	@chaos-tests/chaos/controls/run $(ONLY)

# Takes hours. PARTS: chaos, fuzz, tests; without it all of them.
soak:
	$(need) g++
	@.ci/soak $(or $(ROUNDS),10) $(or $(MINUTES),60) $(PARTS)

check:
	.ci/run

advisories:
	linters=$$(.ci/install/linters) && $$linters/cargo-deny check --config .deny.toml advisories

# Benchmarks run the released binary, without backtraces. With them, they would measure the backtraces.
$(bench_names:%=bench-%): export VERBUND_BIN = $(CARGO_TARGET_DIR)/dist/verbund
$(bench_names:%=bench-%): export RUST_BACKTRACE = 0

bench-etcd: dist
	$(need) python3
	@.ci/install/kubernetes etcd
	cargo build --locked --release --package verbund-kit --bin verbund-bench
	@.ci/bench

conditions = $(TIMINGS:%=--timings %) $(DELAYS:%=--delays %)

bench-failover: dist kubernetes postgres
	$(need) unbound
	$(with_e2e) --bin verbund-bench
	$(debug)/verbund-bench failover $(conditions) --runs $(or $(RUNS),5)
	$(e2e) failover $(conditions) --runs $(or $(RUNS),10) --with $(CARGO_TARGET_DIR)/bench/verbund-bench-failover.json

# A quarter of the sites have slow links.
bench-exclusion: SITES ?= 20
bench-exclusion: dist
	$(build) --bin verbund-bench
	@$(debug)/verbund-bench exclusion \
	  --sites $(SITES) --delayed $$(($(SITES) / 4)) --runs $(or $(RUNS),10)

.PHONY: copier
copier:
	$(need) rsync stunnel4
	cargo build --locked --profile dist --package verbund-files
	$(build) --example passes

passes = $(debug)/examples/passes $(CARGO_TARGET_DIR)/dist/verbund-files

bench-files: copier
	@$(passes) $(or $(SIZE),1000) $(or $(FILES),10000 100000)

bench-snapshots: copier
	@$(passes) snapshots $(or $(GIB),1)

bench-rules: dist kubernetes
	$(with_e2e)
	$(e2e) rules --only cost $(if $(PODS),--pods $(PODS))

bench-scale: WORKLOADS ?= 2000
bench-scale: dist
	$(build) --bin verbund-bench
	@$(debug)/verbund-bench scale --workloads $$((($(WORKLOADS) + 9) / 10)),$(WORKLOADS) \
	  $(SITES:%=--sites %) $(CLUSTERS:%=--clusters %) $(KIB:%=--kib %) $(IDLE:%=--idle %) $(ACCESS:%=--access %)

bench-history: dist
	$(build) --bin verbund-bench
	@$(debug)/verbund-bench history

bench-page: dist
	$(build) --bin verbund-bench
	@$(debug)/verbund-bench page

bench-state: dist
	cargo build --locked --release --package verbund-kit --bin verbund-bench
	@$(CARGO_TARGET_DIR)/release/verbund-bench state --mib $(or $(MIB),1024)

# Builds as the calling user, and uses root only if that user cannot write to the destination.
install: dist
	@to=$(DESTDIR)$(or $(PREFIX),/usr/local)/bin/verbund; from=$(CARGO_TARGET_DIR)/dist/verbund; \
	{ install -D -m 0755 $$from $$to 2>/dev/null || sudo install -D -m 0755 $$from $$to; } && echo "$$to"

# Packages contain the released binary, or the one in VERBUND.
packages = $(CARGO_TARGET_DIR)/packages
packaged = VERBUND=$(or $(VERBUND),$(CARGO_TARGET_DIR)/dist/verbund)
deb image job-image: $(if $(VERBUND),,dist)

manual:
	$(need) python3
	@deploy/manual/build $(CARGO_TARGET_DIR)/manual

deb:
	$(need) $(deb_packages)
	@$(packaged) deploy/debian/build $(packages)

image:
	$(need) $(image_packages)
	@cargo build --quiet --locked --profile dist --package verbund-files
	@guard=$$(agents/guard/static) && $(packaged) GUARD=$$guard \
	  VERBUND_FILES=$(CARGO_TARGET_DIR)/dist/verbund-files deploy/image/build $(packages)

job-image:
	$(need) umoci busybox-static python3
	@$(packaged) deploy/image/build --job $(packages) $(WITH)

chart: helm
	@$$(.ci/install/helm where) package --destination $(packages) deploy/chart

sbom_file = $(packages)/verbund-$(shell sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml).cdx.json

sbom:
	$(need) python3
	@.ci/sbom $(sbom_file) && echo $(sbom_file)
