# What a developer does with this repository. `make` lists the main targets.
#
#   SUNNY_SCRATCH  where built things are kept (default .build); a folder outside the clone keeps
#                  the dependencies, which cost minutes, between clones
#   SUNNY_VENV     where the Python of the client tests is kept (default .venv)
#   COVERAGE       where `coverage` keeps its build and reports (default SUNNY_SCRATCH/coverage)
#   TEST           what `check` runs: a pattern of Swift tests' names, or a file of client tests
#   ARGS           passed on to what `demo` and `bench` run
#   PREFIX         where `install` puts the program (default /usr/local); DESTDIR goes before it

SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.DEFAULT_GOAL := help
.PHONY: help setup build install package image demo test wasm model mutants fuzz upgrade lint \
  format bench chaos chaos-all chaos-figures chaos-mixed clean web web-lint help-all

SUNNY_SCRATCH ?= .build
SUNNY_VENV ?= .venv
ARGS ?=

# There are two builds (docs/internals/decisions/code.md#builds): a quick one for `demo`, `test` and
# `check`, and the optimized one for all else. Full debug information would only cost time in
# either. So would an index for editors, and LLVM's check of what the Swift compiler hands it.
BUILD_FLAGS := -debug-info-format none -Xswiftc -gline-tables-only --disable-index-store \
  -Xswiftc -Xfrontend -Xswiftc -disable-llvm-verify
SWIFT_FLAGS := -c release --scratch-path "$(SUNNY_SCRATCH)" $(BUILD_FLAGS)
UNOPTIMIZED_FLAGS := $(BUILD_FLAGS) -Xswiftc -assert-config -Xswiftc Release
QUICK_FLAGS := --scratch-path "$(SUNNY_SCRATCH)/quick" $(UNOPTIMIZED_FLAGS)
# A first build is fastest with one job and one object for each module. With a number of threads,
# the compiler also writes the other objects that SwiftPM expects, empty.
WHOLE_MODULES := $(addprefix -Xswiftc ,-whole-module-optimization -disable-batch-mode \
  -no-emit-module-separately-wmo -num-threads 1 -gnone \
  $(addprefix -Xfrontend ,-enable-single-module-llvm-emission -disable-incremental-llvm-codegen \
    -disable-debugger-shadow-copies -sil-verify-none))
# A change is built fastest file by file. Other flags compile all Swift again, so `check` leaves
# this mark, and from then on `demo` and `test` build that way too.
BY_FILE := $(SUNNY_SCRATCH)/quick/by-file
DEMO_FLAGS = $(QUICK_FLAGS) $(shell [ -e "$(BY_FILE)" ] || echo $(WHOLE_MODULES))
# The compiler is about a tenth faster with mimalloc, on huge pages.
FAST_HEAP := LD_PRELOAD=libmimalloc.so.2 MIMALLOC_LARGE_OS_PAGES=1
SWIFT_BUILD = /usr/bin/python3 Packaging/progress.py "$(SUNNY_SCRATCH)/build.log" \
  env $(FAST_HEAP) $(SWIFT) build
# Another CC would make SwiftPM compile all C again, so all calls and clones use one copy of it.
SWIFT = $(COMPILERS) swift
COMPILERS = CC="$(shell install -D -C Packaging/clang "$(CLANG)" && echo "$(CLANG)")" \
  SUNNY_CLANG="$(TOOLCHAIN)/clang"
CLANG := $(abspath $(SUNNY_SCRATCH))/clang
# `swift` on the path may be a shim that is elsewhere.
TOOLCHAIN = $(abspath $(shell swiftc -print-target-info \
  | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')/../../bin)
# SwiftPM skips Swift Testing by default where tests have an entry point of their own.
TEST_FLAGS := --disable-testable-imports --enable-swift-testing --disable-xctest
BUILT := $(abspath $(SUNNY_SCRATCH))/release
QUICK := $(abspath $(SUNNY_SCRATCH))/quick/debug
BINARY := $(BUILT)/sunny
RECORDS := $(abspath $(SUNNY_SCRATCH))/tiers
SOURCES := Package.swift Sources Tests Till
PYTEST = "$(abspath $(SUNNY_VENV))/bin/python" -m pytest -q

# Debian's packages: for the program and its demo, and what tests and tools need beyond them.
BUILD_PACKAGES := pkg-config libuv1-dev libssl-dev libsqlite3-dev libsofthsm2-dev libxgboost-dev \
  libexpat1-dev zlib1g-dev libmimalloc-dev libtcmalloc-minimal4 esbuild node-react node-react-dom \
  node-qrcode-generator python3-yaml libmodsecurity-dev modsecurity-crs libmaxminddb-dev \
  libcurl4-openssl-dev librnp-dev
TEST_PACKAGES := openssl python3 python3-venv nodejs node-typescript gcc libc6-dev iproute2 curl \
  gnupg
PDF_PACKAGES := libpango-1.0-0 libpangoft2-1.0-0 libharfbuzz-subset0 fonts-noto-core
LONG_PACKAGES := $(PDF_PACKAGES) spin debootstrap nftables gdb prometheus buildah haproxy jq socat faketime \
  libcbor0.8 libconfig9 libhoel1.4 libiddawc1.1 libldap-2.5-0 liboath0
# Servers that tests run with the libraries above. They are only unpacked: their install scripts
# would start services, and register with CrowdSec's central service.
UNPACKED := crowdsec glewlwyd glewlwyd-common
BROWSER := chromium-headless-shell fonts-noto-core
# Only `bench-payments` needs these.
RIVALS := etcd-server postgresql
REQUIREMENTS := Tests/Clients/requirements.txt
LONG_REQUIREMENTS := Tests/Clients/requirements-long.txt
# The Stripe SDK of Debian 12, which test_old_client.py runs instead of the one in REQUIREMENTS.
OLD_STRIPE := stripe==5.0.0

list = awk -F ':.* $(1) ' '/^[a-z-]+:.* $(1) / { printf "%-16s %s\n", $$1, $$2 }' Makefile

# Two marks stand before the text of a target for every day, and three before that of any other.
help:
	@$(call list,##)
	@printf '\nmake help-all lists the other targets too.\n'

help-all:
	@$(call list,###?)

# Programs that sell by Stripe, each with the SDK that it asks for.
FIRST_SHOP := $(SUNNY_VENV)/shops/djstripe/installed.txt
LONG_SHOPS := $(foreach shop,billing_e2e pretix tryton,$(SUNNY_VENV)/shops/$(shop)/installed.txt)

# The part of `setup` that `make test` needs.
PYTHON := $(SUNNY_VENV)/installed.txt $(SUNNY_VENV)/old-stripe

setup: $(PYTHON) $(SUNNY_VENV)/installed-long.txt ### Install what is missing, by apt and pip.

# Installs those of the packages that are missing. Looked at each time, as it costs nothing.
install = missing=$$(for package in $(1); do \
    [ "$$(dpkg-query -W -f '$${db:Status-Status}' $$package 2>/dev/null)" = installed ] \
      || echo $$package; done); \
  if [ -n "$$missing" ]; then echo installing $$missing; $(AS_ROOT) apt-get update -qq; \
    $(AS_ROOT) env DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends \
      $$missing >/dev/null; fi

.PHONY: build-packages system system-long browser
build-packages:
	@$(call install,$(BUILD_PACKAGES))

system: build-packages
	@$(call install,$(TEST_PACKAGES))

# After the browser, as two runs of apt cannot go side by side.
system-long: browser
	@$(call install,$(LONG_PACKAGES))

browser: system
	@$(call install,$(BROWSER))

# The lists are complete, and Python compiles the small part that is imported. Container images
# often forbid it to keep that, and then each process would compile its libraries again.
unexport PYTHONDONTWRITEBYTECODE
PIP_INSTALL := -m pip install -q --disable-pip-version-check --no-deps --no-compile

# Debian's Python is built with profile-guided optimization, which one on the path may lack.
# The copy says what was installed, so that a change of the list installs anew.
$(SUNNY_VENV)/installed.txt: $(REQUIREMENTS) | system
	@[ -x "$(SUNNY_VENV)/bin/python" ] || /usr/bin/python3 -m venv "$(SUNNY_VENV)"
	@cmp -s "$<" "$@" || "$(SUNNY_VENV)/bin/python" $(PIP_INSTALL) -r "$<"
	@cp "$<" "$@"

$(SUNNY_VENV)/installed-long.txt: $(LONG_REQUIREMENTS) | $(SUNNY_VENV)/installed.txt system-long
	@cmp -s "$<" "$@" || "$(SUNNY_VENV)/bin/python" $(PIP_INSTALL) -r "$<"
	@cp "$<" "$@"

$(SUNNY_VENV)/old-stripe: | $(SUNNY_VENV)/installed.txt
	@"$(SUNNY_VENV)/bin/python" $(PIP_INSTALL) --target "$@" $(OLD_STRIPE)

$(SUNNY_VENV)/debian: | setup
	@rm -rf "$@.new" && mkdir "$@.new"
	@cd "$@.new" && { apt-get download -qq $(UNPACKED) 2>/dev/null \
	  || { $(AS_ROOT) apt-get update -qq && apt-get download -qq $(UNPACKED); }; } \
	  && for package in *.deb; do dpkg -x "$$package" . && rm "$$package" || exit; done
	@mv "$@.new" "$@"

$(SUNNY_VENV)/shops/%/installed.txt: Tests/Clients/shops/%/requirements.txt | $(PYTHON)
	@cmp -s "$<" "$@" || { /usr/bin/python3 -m venv --clear "$(@D)" \
	  && "$(@D)/bin/python" $(PIP_INSTALL) -r "$<"; }
	@cp "$<" "$@"

# The release and the build, for `sunny version`. Only a change of it is compiled.
BUILD_INFO := Sources/System/CProcess/build.h
.PHONY: $(BUILD_INFO)
$(BUILD_INFO): VERSION
	@commit=$$(git describe --always --dirty --abbrev=12 --exclude '*' 2>/dev/null || echo unknown); \
	date=$$(git log -1 --format=%cs 2>/dev/null || echo unknown); \
	swift=$$(swift --version 2>/dev/null | sed -n 's/.*Swift version \([^ ]*\).*/\1/p'); \
	printf '#define SUNNY_%s "%s"\n' RELEASE "$$(cat $<)" COMMIT "$$commit" DATE "$$date" \
	  SWIFT "$$swift" >$@.new
	@if cmp -s $@.new $@; then rm $@.new; else mv $@.new $@; fi

web: build-packages ### Bundle the scripts and styles of the pages, for the program to contain.
	@Sources/Web/build

build: web $(BUILD_INFO) ## Build the optimized programs.
	@$(SWIFT_BUILD) $(SWIFT_FLAGS)

.PHONY: docs
docs: build-packages $(if $(SUNNY_BIN),,web $(BUILD_INFO)) ## Write the generated references; SUNNY_BIN saves the build.
	@$(if $(SUNNY_BIN),,$(SWIFT_BUILD) $(DEMO_FLAGS))
	/usr/bin/python3 Packaging/references/write.py "$(or $(SUNNY_BIN),$(QUICK)/sunny)"

PREFIX ?= /usr/local
DESTDIR ?=

install: ## Install the built binary, its manual, completions and examples.
	@test -x "$(BINARY)" || { echo "build it first: make build"; exit 1; }
	Packaging/install "$(BINARY)" "$(DESTDIR)" "$(PREFIX)"

package: build ### Make a Debian package, in the folder of built things.
	Packaging/deb "$(BINARY)" "$(abspath $(SUNNY_SCRATCH))/package"

image: build ### Make the container image sunny, in root's store of buildah.
	$(AS_ROOT) Packaging/image "$(BINARY)" sunny

# The lake's engine alone; `setup` installs it too.
DUCKDB := $(or $(SUNNY_DUCKDB),$(abspath $(SUNNY_VENV))/bin/duckdb)
.PHONY: engine
engine:
	@[ -x "$(DUCKDB)" ] || { $(call install,python3-venv); /usr/bin/python3 -m venv "$(SUNNY_VENV)"; \
	  "$(SUNNY_VENV)/bin/python" $(PIP_INSTALL) \
	    $$(grep '^duckdb-cli==' $(REQUIREMENTS)); }

# The same for the PDFs of invoices.
WEASYPRINT := $(or $(SUNNY_WEASYPRINT),$(abspath $(SUNNY_VENV))/bin/weasyprint)
.PHONY: pdf-engine
pdf-engine:
	@[ -x "$(WEASYPRINT)" ] || { $(call install,python3-venv $(PDF_PACKAGES)); \
	  [ -x "$(SUNNY_VENV)/bin/pip" ] || /usr/bin/python3 -m venv "$(SUNNY_VENV)"; \
	  "$(SUNNY_VENV)/bin/python" -m pip install -q --disable-pip-version-check --no-compile \
	    -c $(REQUIREMENTS) -c $(LONG_REQUIREMENTS) weasyprint; }

# Not before a subcommand, such as stop.
DEMO_START = $(if $(filter-out -%,$(firstword $(ARGS))),,--sample)
# A kept folder cannot change its shape, so these options get a temporary one.
DEMO_OWN := --dir --dir=% --nodes% --regions% --acquirers% --processors% --dialect% \
  --settlement% --bank% --methods --no-methods --no-card-numbers
DEMO_DIR = $(if $(filter $(DEMO_OWN),$(ARGS)),,--dir demo)

.PHONY: demo-program demo-packages demo-engines
demo-program:
	@$(SWIFT_BUILD) $(DEMO_FLAGS) --product sunny

# Before the build, whose line of progress would overwrite a question of sudo.
demo-packages:
	@[ -x "$(DUCKDB)" ] && [ -x "$(WEASYPRINT)" ] || { $(call install,python3-venv $(PDF_PACKAGES)); }

# Beside the build, whose first and last steps leave a core idle.
demo-engines:
	@nice -n 19 $(MAKE) -s -k -j1 engine pdf-engine >/dev/null 2>&1 || true

# Without DuckDB the demo starts too, and says that it has no charts.
demo: ## Run three regions with a sample business on this machine, to try out.
	@[ -x "$(QUICK)/sunny" ] || echo "The first build takes minutes. It is not optimized: to measure, use make build."
	@$(MAKE) -s web $(BUILD_INFO)
	@$(MAKE) -s demo-packages >/dev/null 2>&1 || true
	@$(MAKE) -s -j2 demo-program demo-engines
	@[ ! -x "$(DUCKDB)" ] || export SUNNY_DUCKDB="$(DUCKDB)"; \
	  [ ! -x "$(WEASYPRINT)" ] || export SUNNY_WEASYPRINT="$(WEASYPRINT)"; \
	  exec "$(QUICK)/sunny" demo $(DEMO_START) $(ARGS) $(DEMO_DIR)

# It needs no running demo: the scenario has a simulated cluster of its own.
.PHONY: demo-chaos
demo-chaos: web $(BUILD_INFO) ### Play a chaos scenario with the demo's build: ARGS names another.
	@[ -x "$(QUICK)/sunny-lab" ] || echo "The first build of sunny-lab takes minutes."
	@$(SWIFT_BUILD) $(DEMO_FLAGS)
	@"$(QUICK)/sunny" chaos run $(or $(ARGS),leader-killed)

export TEST
ifeq ($(findstring .py,$(value TEST)),)
check: web $(BUILD_INFO) ## Build quickly what has changed, and run the tests that TEST names.
	@[ -n "$$TEST" ] || { echo "name tests: make check TEST=Webhook, or TEST=test_refunds.py"; exit 64; }
	@install -D -m 644 /dev/null "$(BY_FILE)"
	@$(SWIFT_BUILD) $(QUICK_FLAGS) --product sunnyPackageTests
	@python3 Tests/run.py "$(QUICK)" --only "$$TEST"
else
check: test-long-setup
	@install -D -m 644 /dev/null "$(BY_FILE)"
	@$(SWIFT_BUILD) $(QUICK_FLAGS)
	cd Tests/Clients && SUNNY_BIN="$(QUICK)/sunny" $(PYTEST) $(TEST)
endif

test: system ## Check the format, and run the first tier of tests on the demo's build.
	@python3 Tests/run.py "$(QUICK)" --tier first --records "$(RECORDS)"

.PHONY: budget
budget: build-setup ### Record the work of a payment, to which `test-long` holds it.
	@$(MAKE) -s build-long-tests
	@SUNNY_RECORD=1 python3 Tests/run.py "$(BUILT)" --only PaymentBudgetTests

.PHONY: test-long test-tiers
test-long: system ## Run the tests that are marked long, on the optimized build.
	@python3 Tests/run.py "$(BUILT)" --tier long --records "$(RECORDS)"

test-tiers: ### Fail if a test was in neither the last `test` nor the last `test-long`.
	@python3 Tests/tiers.py "$(RECORDS)"

.PHONY: weight
weight: test-tiers ### After both tiers: keep their times and sizes as those of a release.
	@python3 Tests/weight.py "$(RECORDS)"

# Swift's threads set their own niceness, which would undo `nice` for root.
WHEN_IDLE := chrt --idle 0

# The parts that Tests/run.py calls.
.PHONY: check build-setup test-setup test-long-setup build-quick build-quick-tests \
  build-long-tests test-clients test-virtual
build-setup: web $(BUILD_INFO)

test-setup: $(PYTHON) $(FIRST_SHOP) browser build-setup

test-long-setup: test-setup setup
	@$(MAKE) -s -j2 $(LONG_SHOPS) $(SUNNY_VENV)/debian

build-quick:
	@$(SWIFT_BUILD) $(DEMO_FLAGS)

# Only the tests, as the programs are running and must not be linked again.
build-quick-tests:
	@$(WHEN_IDLE) $(SWIFT_BUILD) $(DEMO_FLAGS) --product sunnyPackageTests \
	  --explicit-target-dependency-import-check error

build-long-tests:
	@SUNNY_FIRST_TIER=$$(grep -L 'tags(.*\.long' Tests/*/*/*Tests.swift) \
	  $(SWIFT_BUILD) $(SWIFT_FLAGS) --build-tests

test-clients:
	cd Tests/Clients && SUNNY_BIN="$(BINARY)" $(PYTEST) --numprocesses auto --dist loadfile $(ARGS)

# With a folder of its own, as pytest removes those of other runs.
test-virtual:
	cd Tests/Clients && SUNNY_BIN="$(BINARY)" $(WHEN_IDLE) $(PYTEST) --tier=virtual \
	  --basetemp="$(abspath $(SUNNY_SCRATCH))/virtual" $(ARGS)

COVERAGE ?= $(SUNNY_SCRATCH)/coverage
COUNTED := $(abspath $(COVERAGE))

.PHONY: coverage coverage-report
coverage: test-long-setup ### Run every test with counters, and say which lines have run.
	@SUNNY_COVERAGE=1 $(SWIFT_BUILD) -c release --scratch-path "$(COUNTED)" $(BUILD_FLAGS) \
	  --build-tests
	@status=0; python3 Tests/run.py "$(COUNTED)/release" --profiles "$(COUNTED)/profiles" \
	  || status=$$?; $(MAKE) -s coverage-report; exit $$status

coverage-report: ### Say it again, from the counts of the last run.
	@python3 Tests/line_coverage.py "$(COUNTED)/release" "$(COUNTED)/profiles" "$(COUNTED)"

# Payments without an operating system: the golden vectors, replayed by Node.js.
SUNNY_TILL := $(abspath $(SUNNY_SCRATCH))/till
WASM := $(SUNNY_TILL)/wasm

.PHONY: till till-library till-hour
till-library: build-packages ### Build the library of offline devices, for browsers and Node.js.
	@echo "Building $(SUNNY_TILL)/sunny-till.js. The first time takes a minute."
	@Till/build "$(SUNNY_TILL)"

till: till-library ### Serve the example till for a running demo: ARGS="--key sk_test_…".
	@python3 Till/example/shop.py "$(SUNNY_TILL)" $(ARGS)

till-hour: build setup browser ### Sell offline for a real hour, and upload during a release.
	cd Tests/Clients && SUNNY_BIN="$(BINARY)" SUNNY_REAL_HOUR=1 $(PYTEST) -s test_till_hour.py

wasm: system till-library ### Compile Payments to WebAssembly, and replay the golden vectors in it.
	Till/engine/build "$(WASM)" payments Tests/WebAssembly/Exports.swift -Onone
	node Tests/WebAssembly/run.mjs "$(WASM)/payments.wasm" Tests/Core/PaymentsTests/Golden/vectors.txt

# The explorers of the tests with larger bounds; FUZZ mutations for each message handler.
FUZZ ?= 2000000

model: system-long ### Explore every order of events, within larger bounds, and print the states.
	Tests/Models/run
	SUNNY_MODEL=1 $(SWIFT) test $(SWIFT_FLAGS) $(TEST_FLAGS) --no-parallel \
	  --filter 'Explorer|Model'

mutants: build-packages ### Plant known bugs in a copy of the sources, and see that each is found.
	$(FAST_HEAP) $(COMPILERS) python3 Tests/Mutants/run.py --flags="$(BUILD_FLAGS)" \
	  --scratch "$(abspath $(SUNNY_SCRATCH))/mutants" $(ARGS)

# One each for processes, connections, disks, the acquirer and an upgrade's restarts.
PROXIED := leader-killed minority-partitioned disk-full acquirer-silent-mid-authorization \
  rolling-restart
HOSTED := leader-partitioned duplicated-packets
AS_ROOT = $$([ "$$(id -u)" = 0 ] || echo sudo)
# A cluster under a scenario's load mostly waits, so several run side by side. On one disk they
# would stall each other: each gets a gigabyte of memory, or else they run one at a time.
CHAOS_JOBS ?= 4
CHAOS_ROOM = $(shell [ "$$(df -BG --output=avail /dev/shm | tr -dc 0-9)" -gt $(CHAOS_JOBS) ] \
  && ! grep -q ' /dev/shm .*noexec' /proc/mounts && echo /dev/shm)
PLAY = env $(CHAOS_ROOM:%=TMPDIR=%) "$(BINARY)" chaos run $(if $(CHAOS_ROOM),--jobs $(CHAOS_JOBS))

chaos: build ## Play the chaos scenarios in virtual time, five by proxy and two on the host.
	"$(BINARY)" chaos run --all $(ARGS)
	$(PLAY) $(PROXIED) --backend proxy $(ARGS)
	$(AS_ROOT) $(PLAY) $(HOSTED) --backend host $(ARGS)

chaos-all: build ### Play every chaos scenario on every back-end that has its faults.
	"$(BINARY)" chaos run --all $(ARGS)
	$(PLAY) --all --backend proxy $(ARGS)
	$(AS_ROOT) $(PLAY) --all --backend host $(ARGS)

chaos-figures: build ### Measure times of recovery, and the availability of a year, in virtual time.
	@python3 Chaos/figures.py "$(BINARY)" $(ARGS)

fuzz: ### Mutate messages, FUZZ times for each handler.
	SUNNY_FUZZ_COUNT=$(FUZZ) $(SWIFT) test $(SWIFT_FLAGS) $(TEST_FLAGS) --filter Fuzz

# Releases are built from this repository's history. RELEASE takes a number or a commit.
RELEASE_LIST := Tests/Clients/released/releases.txt
commit_of = $(or $(shell awk '$$1 == "$(1)" { print $$2 }' $(RELEASE_LIST)),$(1))
LAST_RELEASE := $(shell awk 'END { print $$2 }' $(RELEASE_LIST))
RELEASE := $(LAST_RELEASE)
OLD := $(call commit_of,$(RELEASE))
RELEASES := $(abspath $(SUNNY_SCRATCH))/releases
LAST_QUICK := $(RELEASES)/$(LAST_RELEASE)/quick/sunny

# Sources are kept, so that an interrupted build continues. Early releases generate no files.
$(RELEASES)/%/checkout:
	rm -rf "$@.new" && git clone -q --no-checkout . "$@.new"
	git -C "$@.new" checkout -q --detach $*
	for target in web $(BUILD_INFO); do \
	  if make -n -C "$@.new" $$target >/dev/null 2>&1; then make -C "$@.new" $$target; fi; done
	mv "$@.new" "$@"

$(RELEASES)/%/sunny:
	@$(MAKE) -s "$(@D)/checkout"
	@$(SWIFT_BUILD) -c release --package-path "$(@D)/checkout" --scratch-path "$(@D)/build" \
	  $(BUILD_FLAGS) --product sunny
	cp "$(@D)/build/release/sunny" "$@"

$(LAST_QUICK):
	@$(MAKE) -s "$(RELEASES)/$(LAST_RELEASE)/checkout"
	@$(SWIFT_BUILD) --package-path "$(RELEASES)/$(LAST_RELEASE)/checkout" \
	  --scratch-path "$(@D)/build" $(UNOPTIMIZED_FLAGS) --product sunny
	mv "$(@D)/build/debug/sunny" "$@" && rm -rf "$(@D)/build"

.PHONY: last-release test-upgrade
last-release: $(LAST_QUICK) ### Build the last release quickly, for `test-upgrade`.

test-upgrade: ### After `test-long`: upgrade from the last release under payments, if that is built.
	@if [ -x "$(LAST_QUICK)" ]; then cd Tests/Clients \
	  && SUNNY_BIN="$(BINARY)" SUNNY_RELEASED="$(LAST_QUICK)" $(PYTEST) \
	    test_upgrade.py::test_nodes_of_a_release_are_replaced_one_at_a_time; \
	else echo "NOT TESTED: the upgrade from $(LAST_RELEASE), which make last-release builds"; fi

upgrade: $(RELEASES)/$(OLD)/sunny build setup ### Upgrade from RELEASE under payments, and go back.
	cd Tests/Clients && SUNNY_BIN="$(BINARY)" SUNNY_RELEASED="$<" \
	  $(PYTEST) test_upgrade.py test_rolling_upgrade.py \
	  $(if $(filter $(call commit_of,0.2.0),$(OLD)),test_releases.py) \
	  $(if $(filter $(call commit_of,0.4.0),$(OLD)), \
	    test_upgraded_refusals.py test_upgraded_move.py test_upgraded_controls.py \
	    test_upgraded_invoices.py) \
	  $(if $(filter $(call commit_of,0.3.0),$(OLD)), \
	    test_releases.py::test_an_older_blue_node_is_compared_too \
	    test_processor_books.py::test_a_batch_that_the_release_has_begun_is_booked_once)

.PHONY: growth
growth: $(RELEASES)/$(LAST_RELEASE)/sunny build setup ### Grow the last release's cluster; run 24 nodes.
	cd Tests/Clients && SUNNY_BIN="$(BINARY)" SUNNY_RELEASED="$<" $(PYTEST) test_growth.py

KUBERNETES := $(abspath $(SUNNY_VENV))/kubernetes

.PHONY: kubernetes-tools test-kubernetes
kubernetes-tools: setup
	@Tests/Kubernetes/tools "$(KUBERNETES)"

test-kubernetes: kubernetes-tools $(RELEASES)/$(LAST_RELEASE)/sunny build ### Run the chart in a real Kubernetes.
	cd Tests/Kubernetes && $(AS_ROOT) env PATH="$(KUBERNETES)/bin:$$PATH:/usr/sbin" \
	  SUNNY_BIN="$(BINARY)" SUNNY_RELEASED="$(RELEASES)/$(LAST_RELEASE)/sunny" \
	  python3 sandbox.py "$(abspath $(SUNNY_SCRATCH))/kubernetes" $(PYTEST) -vv -s -x $(ARGS)

chaos-mixed: $(RELEASES)/$(LAST_RELEASE)/sunny build ### Play scenarios on this and the last release.
	$(PLAY) $(PROXIED) lost-disk-rejoin all-nodes-killed --backend proxy --old-release "$<" $(ARGS)

RUFF = "$(SUNNY_VENV)/bin/ruff"

web-lint: system web
	/usr/bin/tsc --strict --project Sources/Web
	/usr/bin/tsc --strict --project Till

lint: $(PYTHON) web-lint ## Say what is not written or formatted as it should be.
	swift format lint --strict --parallel --recursive $(SOURCES)
	$(RUFF) check --quiet && $(RUFF) format --check --quiet
	"$(SUNNY_VENV)/bin/mypy" --strict --cache-dir "$(SUNNY_SCRATCH)/mypy" $$(find Sources Till -name '*.py')

format: $(PYTHON) ## Format the sources.
	swift format format --in-place --parallel --recursive $(SOURCES)
	$(RUFF) format --quiet

bench: bench-machine ## Measure this machine; `make -C Benchmarks` lists the other benchmarks.

bench-%:
	@$(MAKE) --no-print-directory -C Benchmarks $*

.PHONY: rivals
rivals:
	@type -P etcd pgbench >/dev/null || { $(call install,$(RIVALS)); }

.PHONY: screenshots
screenshots: build setup browser ### Take the pictures of the README from a demo.
	@cd Tests/Clients && SUNNY_BIN="$(BINARY)" "$(abspath $(SUNNY_VENV))/bin/python" \
	  screenshots.py ../../docs/images

clean: ## Remove what was built.
	swift package --scratch-path "$(SUNNY_SCRATCH)" clean
	rm -rf "$(SUNNY_SCRATCH)/quick"
