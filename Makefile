# Every target installs what it needs. `make` lists the common ones, and `make help` all.
.DEFAULT_GOAL := introduction
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.ONESHELL:
MAKEFLAGS += --no-print-directory

# Examples: make hosts INVENTORY=path, make binaries KUBERNETES=1.36.8 ETCD=3.6.18, make molecule SCENARIO=default
INVENTORY ?= inventories/lab
KUBERNETES ?=
ETCD ?=
SCENARIO ?=
# For the target molecule: only these test files; KEPT=yes runs them on the hosts that a failure has left;
# RELEASE=no leaves out the tests that are marked as release.
FILE :=
KEPT :=
RELEASE := yes
# More arguments for the program that the target runs, such as ansible-playbook or pytest.
ARGS ?=
# For the target conformance: conformance, network-policy, dual-stack or a regular expression; and how many tests run at once.
FOCUS ?= conformance
PROCESSES ?=
# How long test-next, simulate and soak run; the scenarios to leave out; and the seed of simulate and soak.
MINUTES ?= 60
SKIP ?=
SEED ?=
# The versions of ansible-core for the targets playbook-tests, interface-tests and older-sanity: oldest, all, or a list such as "2.19 2.20".
ANSIBLE ?= all
# The tests of the target playbook-tests. `make test-lab` takes only those that run the plays of site, heal and status from end to end.
SHORT_PLAYBOOK_TESTS := test_lock.py::test_runs_on_different_workers_go_side_by_side test_status.py::test_healthy_cluster \
    test_status.py::test_unreachable_hosts_are_findings test_heal.py::test_recovered_member_is_removed_from_the_record
PLAYBOOK_TESTS := $(if $(QUORATE_TEST_SHORT),$(addprefix tests/unit/playbooks/,$(SHORT_PLAYBOOK_TESTS)),tests/unit/playbooks)
# One worker runs all tests of a file, so that it builds their shared cluster once. In the order of the files, the slow ones are not last.
BY_FILE := --numprocesses auto --maxprocesses 8 --dist loadfile --no-loadscope-reorder

VENV ?= .venv
# ansible-test and Molecule must find the programs of the virtual environment before those of pyenv.
export PATH := $(CURDIR)/$(VENV)/bin:$(PATH)
export ANSIBLE_CONFIG := $(CURDIR)/ansible.cfg
# Many images for CI set it. Each of the hundreds of runs in the tests would then compile the collection again.
unexport PYTHONDONTWRITEBYTECODE
# With this one, Python on the control node reads each module from its standard input byte by byte.
unexport PYTHONUNBUFFERED
# The clusters of the tests may have their keys in the workspace of a CI job.
unexport CI_PROJECT_DIR GITHUB_WORKSPACE JENKINS_URL
LAB := $(VENV)/bin/python -m lab
SCENARIOS := $(VENV)/bin/python -m tests.gate.scenarios

# A default version of the component table: $(call version,CURRENT or PREVIOUS,PACKAGE).
version = $(shell python3 -c 'from lab import versions; print(versions.$(1)["$(2)"])')

# The versions of etcd for the integration tests.
TESTED_ETCD = $(call version,CURRENT,etcd) $(call version,PREVIOUS,etcd)

# It takes long to build, and only long tests run it.
LOG_SHIPPER := $(if $(QUORATE_TEST_SHORT),,otelcol_contrib)

# The version of Kubernetes that the upgrade scenarios start from. Some other scenarios use it, too.
UPGRADE_FROM = $(call version,PREVIOUS,kubernetes)

##@ A cluster on this machine

.PHONY: cluster
cluster: setup ## build the cluster of INVENTORY in containers (default: inventories/lab)
	@ansible-playbook --version | sed -n 1p
	$(LAB) hosts --inventory "$(INVENTORY)"
	$(MAKE) binaries
	ANSIBLE_STDOUT_CALLBACK=quorate.kubernetes.quiet ansible-playbook -i "$(INVENTORY)" site.yml -e cluster_start_empty=true $(ARGS)
	lab/welcome.sh "$(INVENTORY)"

.PHONY: check-machine
check-machine: ## say whether this machine can run a cluster, and what the lab changes; it installs nothing
ifeq ($(MAKELEVEL),0)
	@$(or $(PYTHON),python3) -m lab check $(FOR_TESTS)
	lab/keep_sudo.sh $$PPID
else
	@:
endif

.PHONY: check-test-machine
check-test-machine: FOR_TESTS := --tests
check-test-machine: check-machine ## the same for the tests, which need more packages

.PHONY: demo
demo: setup ## run an application on inventories/lab: a Helm chart with a volume, HTTPS and autoscaling
	@$(LAB) binaries --addons
	helm=$$(python -m lab.helm)
	{ cat lab/group_vars/demo.yml; echo "addons_helm: $$helm"; } >inventories/lab/group_vars/all/demo.yml
	$(MAKE) cluster INVENTORY=inventories/lab
	lab/demo.sh

.PHONY: destroy
destroy: venv ## remove all hosts of the lab, and the generated files of its inventories and of INVENTORY
	$(LAB) destroy
	lab/clean.sh inventories/lab molecule/*/inventory "$(INVENTORY)"

.PHONY: hosts
hosts: setup ## replace the hosts of INVENTORY with empty ones
	$(LAB) hosts --inventory "$(INVENTORY)" --fresh
	@# As after a reset, so that site builds a new cluster.
	if [ -d "$(INVENTORY)" ]; then touch "$(INVENTORY)/.quorate-build"; fi

.PHONY: binaries
binaries: setup ## download or build the binaries for KUBERNETES= and ETCD= (default: the versions of the lab)
	$(LAB) binaries $(if $(KUBERNETES),--kubernetes $(KUBERNETES)) $(if $(ETCD),--etcd $(ETCD))

.PHONY: kubeconfig
kubeconfig: ## print the path of the admin kubeconfig of INVENTORY (with make -s)
	@path=$$(realpath -m "$(INVENTORY)")/admin.kubeconfig
	if [ ! -e "$$path" ]; then
	    echo "$$path does not exist: run make cluster first." >&2
	    exit 1
	fi
	echo "$$path"

##@ Tests

.PHONY: test
test: newest-ansible venv ## the linters and the unit tests; it needs no root, and changes only the checkout and the cache
	@QUORATE_TEST_SHORT=yes tests/gate/without_lab.sh $(BY_FILE) $(ARGS)

.PHONY: test-lab
test-lab: check-test-machine newest-ansible venv ## the tests with real binaries, and the main scenarios in containers; it needs root or sudo
	@QUORATE_TEST_SHORT=yes tests/gate/all.sh gate

.PHONY: fast
fast: venv ## ruff and the quickest unit tests
	@ruff check .
	ruff format --check .
	pytest tests/unit/plugins -m "fast and not long and not lab" --quiet $(BY_FILE) $(ARGS)

.PHONY: test-long
test-long: check-test-machine ## the scenarios of the tier long, without the tests that are marked as release
	@$(MAKE) molecule SCENARIO=long RELEASE=no

.PHONY: test-release
test-release: check-test-machine ## the scenarios of the tier release
	@$(MAKE) molecule SCENARIO=release

.PHONY: test-all
test-all: check-test-machine newest-ansible venv ## all checks and tests
	@tests/gate/all.sh gate long release

.PHONY: test-next
test-next: check-test-machine venv ## the parts of test-all whose last pass is the oldest: MINUTES=60 SKIP="policies arm64"
	@names=$$($(SCENARIOS) list long release gate --skip="$(filter-out checks,$(SKIP))")
	python -m tests.gate.next_scenarios --minutes="$(MINUTES)" $$names $(filter-out $(SKIP),checks)

.PHONY: checks
checks: check-test-machine newest-ansible venv ## all of test-all except the scenarios
	@tests/gate/all.sh

.PHONY: newest-ansible
newest-ansible: ## say which ansible-core the tests use; with STRICT=yes, fail if it is not the newest
	@tests/gate/newest_ansible.sh

.PHONY: lint
lint: venv ## check style and types: ruff, mypy, yamllint, changelog, documentation
	@tests/gate/lint.sh

# It starts Ansible for each playbook and role, which takes longer than all of `make test`. So `make test-lab` runs it.
.PHONY: ansible-lint
ansible-lint: venv ## run ansible-lint
	@ansible-lint -q

.PHONY: unit
unit: venv ## unit tests
	@pytest tests/unit -m "not lab" $(BY_FILE) $(ARGS)

.PHONY: root-tests
root-tests: integrated-binaries ## the unit tests that need root or a program of the lab
	@# Collecting all unit tests would take longer than running these.
	files=$$(grep --recursive --files-with-matches --include='test_*.py' 'pytest\.mark\.lab\b' tests/unit)
	tests/gate/as_root.sh -m lab $$files $(BY_FILE) $(ARGS)

.PHONY: playbook-tests
playbook-tests: ## the unit tests of playbooks that are not long, with other versions of ansible-core: ANSIBLE=2.19 (default: all)
	@tests/gate/with_ansible.sh "$(if $(QUORATE_TEST_SHORT),oldest,$(ANSIBLE))" pytest -m "not long and not lab" $(PLAYBOOK_TESTS) $(BY_FILE) $(ARGS)

.PHONY: interface-tests
interface-tests: ## test the private interfaces of ansible-core that the collection needs, with each other version
	@tests/gate/with_ansible.sh "$(ANSIBLE)" pytest tests/unit/plugins/plugin_utils/_common/test_ansible.py tests/unit/playbooks/test_vault_origins.py $(ARGS)

# The newest version runs the linters among these tests. Each one has its own rules for modules and their documentation.
.PHONY: older-sanity
older-sanity: ## run ansible-test sanity of other versions of ansible-core on what users install: ANSIBLE=2.19 (default: all)
	@tests/gate/with_ansible.sh "$(ANSIBLE)" tests/gate/ansible_test.sh sanity --venv --skip-test=pylint meta/ playbooks/ plugins/ roles/ $(ARGS)

# `make test-lab` leaves pylint, the lab and the tests to the target lint. It also leaves out import, which loads each file on its own.
.PHONY: sanity
sanity: venv ## run ansible-test sanity
	@tests/gate/ansible_test.sh sanity --venv $(if $(QUORATE_TEST_SHORT),--skip-test=pylint --skip-test=import --exclude=lab/ --exclude=molecule/ --exclude=tests/) $(ARGS)

.PHONY: importer
importer: collection ## check the built collection with the importer of Galaxy and Automation Hub
	@tests/gate/importer.sh

.PHONY: test-packages
test-packages: check-test-machine venv ## install the Debian packages that the lab and the tests need
	@$(LAB) setup --tests

.PHONY: common-binaries
common-binaries: test-packages ## download or build the binaries that all scenarios may use
	@$(LAB) binaries --etcd $(TESTED_ETCD)
	$(LAB) binaries --only agnhost porcupine

.PHONY: tested-binaries
tested-binaries: common-binaries ## download or build the binaries for all tests
	@$(if $(QUORATE_TEST_SHORT),,$(LAB) binaries --tests)

.PHONY: upgrade-binaries
upgrade-binaries: setup ## download or build the binaries that the upgrade scenarios start from
	@$(LAB) binaries --kubernetes $(UPGRADE_FROM)

.PHONY: host-image
host-image: setup ## build the image of the containers
	@$(LAB) image

.PHONY: integrated-binaries
integrated-binaries: test-packages ## download or build the binaries for the integration tests
	@$(LAB) binaries --only etcd kubernetes flannel cni_plugins containerd coredns porcupine $(LOG_SHIPPER) --etcd $(TESTED_ETCD)
	python -m lab.helm >/dev/null

.PHONY: integration
integration: integrated-binaries ## test modules with real etcd, API server and systemd, as root
	@tests/gate/integration.sh $(ARGS)

# The two parts of integration. The second one would slow the first one down.
.PHONY: timed-integration untimed-integration
timed-integration: integrated-binaries
	@tests/gate/integration.sh -m "not untimed"
untimed-integration: integrated-binaries
	@tests/gate/integration.sh -m untimed --numprocesses 2

.PHONY: molecule
molecule: check-test-machine venv ## test whole clusters: SCENARIO=name or tier (default: gate) FILE=test_name.py KEPT=yes
	@names=$$($(SCENARIOS) list $(or $(SCENARIO),gate) --skip="$(filter-out checks,$(SKIP))" --files="$(FILE)")
	$(MAKE) common-binaries
	$(SCENARIOS) build $$names
	export QUORATE_TEST_FILES="$(FILE)" QUORATE_TEST_KEPT="$(KEPT)" QUORATE_TEST_RELEASE="$(RELEASE)"
	tests/gate/molecule.sh $$names

.PHONY: catalog
catalog: setup ## try popular charts and official files against a real API server: ARGS="cert-manager keda" (default: all)
	@$(LAB) binaries --only etcd kubernetes
	PYTHONPATH=collections python -u -m tests.catalog $(ARGS)

.PHONY: manual-output
manual-output: ## run the scenario manual, and write the real output into the pages
	@QUORATE_TEST_RECORD=yes $(MAKE) molecule SCENARIO=manual

.PHONY: simulate
simulate: test-packages ## search for faults between the features, on simulated hosts: MINUTES=60 SEED=1
	@PYTHONPATH=collections python -m tests.simulation --minutes="$(MINUTES)" $(if $(SEED),--seed="$(SEED)") $(ARGS)

.PHONY: simulate-decisions
simulate-decisions: venv ## search the decisions about keys, records and backups, without Ansible: SEED=1 ARGS=--steps=100000
	@PYTHONPATH=collections python -m tests.simulation.machine $(if $(SEED),--seed="$(SEED)") $(ARGS)

.PHONY: soak
soak: test-packages binaries ## run such sequences on the lab, under the probe: MINUTES=60 SEED=1
	@PYTHONPATH=collections python -m tests.simulation.soak --minutes="$(MINUTES)" $(if $(SEED),--seed="$(SEED)") $(ARGS)

# Neither make nor the shell may expand the regular expression.
.PHONY: conformance
conformance: export QUORATE_FOCUS := $(value FOCUS)
conformance: setup ## run or resume Kubernetes' end-to-end tests on the cluster of INVENTORY: FOCUS=conformance PROCESSES=8
	@exec $(LAB) conformance --inventory "$(INVENTORY)" --focus="$$QUORATE_FOCUS" $(if $(PROCESSES),--processes $(PROCESSES)) $(ARGS)

.PHONY: bench
bench: venv ## compare the run time of a playbook with ansible -m ping, for the cluster of INVENTORY
	@python -m tests.bench --inventory "$(INVENTORY)" $(ARGS)

.PHONY: bench-scale
bench-scale: venv ## measure the control node with 50, 200 and 2,000 simulated workers: ARGS="--workers 50 --runs unchanged status"
	@PYTHONPATH=collections python -m tests.bench.scale $(ARGS)

.PHONY: bench-growth
bench-growth: venv ## time playbooks with ten times the objects, bytes, history and backups, on the cluster of make cluster; it needs root
	@python -m tests.bench.growth --inventory "$(INVENTORY)" $(ARGS)

.PHONY: bench-kubeadm
bench-kubeadm: binaries upgrade-binaries ## compare a build, a patch release and a minor upgrade with kubeadm: ARGS="--workers 10"; it needs root, and replaces hosts of the lab
	@PYTHONPATH=collections python -m tests.bench.kubeadm $(ARGS)

.PHONY: bench-power
bench-power: venv ## measure requests to the other API servers while a master of INVENTORY is cut off
	@python -m tests.bench.power "$(INVENTORY)"

.PHONY: bench-restore
bench-restore: binaries ## measure how soon the API answers in a restore on empty masters; it replaces the hosts of INVENTORY
	@PYTHONPATH=collections python -m tests.bench.restore "$(INVENTORY)"

.PHONY: bench-fitting
bench-fitting: venv ## measure the CPU time of a restore for a snapshot from before a key rotation
	@PYTHONPATH=collections python -m tests.bench.fitting $(ARGS)

.PHONY: bench-joins
bench-joins: tested-binaries ## measure how long 200 simulated machines of a pool take to join at once (ARGS=number)
	@PYTHONPATH=collections python -m tests.bench.joins $(ARGS)

.PHONY: bench-throughput
bench-throughput: integrated-binaries ## measure the traffic between two pods with and without the rules for pods; it needs root
	@PYTHONPATH=collections python -m tests.bench.throughput $(ARGS)

.PHONY: bench-bans
bench-bans: integrated-binaries ## measure the latency of the API with and without the bans of 1,000 removed hosts
	@PYTHONPATH=collections python -m tests.bench.bans $(ARGS)

.PHONY: bench-waits
bench-waits: integrated-binaries ## measure what membership changes of etcd add to the waits that are required
	@PYTHONPATH=collections python -m tests.bench.waits

##@ Development

.PHONY: venv
venv: ## install the newest ansible-core and the pinned tools into .venv (PYTHON=path selects the interpreter)
	@tests/gate/venv.sh "$(VENV)" requirements-dev.txt

.PHONY: setup
setup: check-machine venv ## install the Debian packages that the lab needs
	@$(LAB) setup

.PHONY: format
format: venv ## format the Python code with ruff
	ruff check --fix-only --quiet .
	ruff format .

.PHONY: docs
docs: venv ## generate the reference pages, and build the documentation site
	@PYTHONPATH=collections python -m tests.gate.pages
	tests/gate/site.sh

.PHONY: confirm-refactoring
confirm-refactoring: venv ## record that running nodes of pools can do without your change of their code
	@PYTHONPATH=collections python -m tests.gate.pool_code confirm

.PHONY: raise-revision
raise-revision: venv ## record that a run has to update the nodes of pools for your change of their code
	@PYTHONPATH=collections python -m tests.gate.pool_code raise $(ARGS)

.PHONY: digests
digests: venv ## add checksums of official files, as published upstream: ARGS="kubernetes=1.37.4 etcd=3.7.5"
	PYTHONPATH=collections python -m tests.gate.digests $(ARGS)

.PHONY: check-downloads
check-downloads: venv ## check each default file and image at upstream; it needs Internet access, and no root
	@PYTHONPATH=collections python -u -m tests.gate.downloads $(ARGS)

.PHONY: new-version
new-version: setup ## prepare a version of Kubernetes, and try the settings of the collection with it: KUBERNETES=1.39.0
	@PYTHONPATH=collections python -u -m tests.new_version $(or $(KUBERNETES),$(error name the version, such as KUBERNETES=1.39.0)) $(if $(ETCD),--etcd $(ETCD)) $(ARGS)

.PHONY: collection
collection: venv ## build the collection into dist/
	@rm -rf dist
	ansible-galaxy collection build --output-path dist

.PHONY: clean
clean: ## remove virtual environments, caches and test results
	rm -rf $(VENV) .cache dist .ansible .mypy_cache .pytest_cache .ruff_cache tests/output

.PHONY: introduction
introduction:
	@echo "usage: make TARGET [NAME=value ...]"
	echo
	for target in cluster demo destroy fast test test-lab format; do
	    awk -v target=$$target 'BEGIN {FS = ":.*## "} $$1 == target {printf "  %-9s %s\n", $$1, $$2}' Makefile
	done
	echo
	echo "make help lists all targets."

.PHONY: help
help: ## list all targets
	@echo "usage: make TARGET [NAME=value ...]"
	awk 'BEGIN {FS = ":.*## "} /^##@/ {printf "\n%s\n", substr($$0, 5)} /^[a-z-]+:.*## / {printf "  %-19s %s\n", $$1, $$2}' Makefile
