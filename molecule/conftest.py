"""Fixtures for the tests of all scenarios: hosts over SSH, the Kubernetes API, kubectl and etcdctl."""

from __future__ import annotations

import json
import os
import shlex
import ssl
import subprocess
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
import testinfra
import yaml
from testinfra.host import Host

from lab import paths, platform, versions
from tests.cluster.api import Api, connect
from tests.cluster.colleague import Colleague
from tests.cluster.etcd import EVENTS_CLIENT, OPERATOR, all_voters, member_roles, operator_context
from tests.cluster.history_probe import HistoryProbe
from tests.cluster.hosts import run_command
from tests.cluster.inventory import link_inventory
from tests.cluster.move import MovingCluster
from tests.cluster.playbook import inventory_source
from tests.cluster.progress import PROGRESS
from tests.cluster.ssh import SSH_OPTIONS
from tests.cluster.wait import wait_until_empty
from tests.cluster.workload import Workload, is_ready
from tests.gate.scenarios import find_scenario
from tests.manual.reader import Reader

ETCDCTL = f"etcdctl --endpoints=https://127.0.0.1:2379 --command-timeout=30s --dial-timeout=10s --cacert=/etc/etcd/pki/ca.crt {OPERATOR}"
MEASUREMENTS = pytest.StashKey[list[str]]()
CHOSEN_FILES = pytest.StashKey[list[Path]]()
ALL_LEFT_OUT = pytest.StashKey[bool]()


def pytest_configure(config: pytest.Config) -> None:
    """Choose the files for `make molecule FILE=...`. Molecule itself can only run directories."""
    names = os.environ.get("QUORATE_TEST_FILES", "").split()
    if not names:
        return
    scenario = find_scenario(Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"]).name)
    files = scenario.find_test_files(names)
    if os.environ.get("QUORATE_TEST_KEPT") == "yes":
        config.args = [str(path) for path in files]
    else:
        always = ("fresh", *scenario.setup, "secrets")
        config.stash[CHOSEN_FILES] = files + [path for path in scenario.list_test_files() if path.parent.name in always]


def is_left_out(item: pytest.Item) -> bool:
    if os.environ.get("QUORATE_TEST_RELEASE") == "no" and item.get_closest_marker("release"):
        return True
    return CHOSEN_FILES in item.config.stash and item.path.resolve() not in item.config.stash[CHOSEN_FILES]


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Apply FILE and RELEASE. Run the upgrade first, so that all other tests check the upgraded cluster."""
    left_out = [item for item in items if is_left_out(item)]
    config.hook.pytest_deselected(items=left_out)
    items[:] = [item for item in items if item not in left_out]
    config.stash[ALL_LEFT_OUT] = bool(left_out) and not items
    items.sort(key=lambda item: not item.path.name.startswith("test_upgrade"))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Iterator[None]:
    # pytest redirects the standard output while a test runs, but not this copy.
    with os.fdopen(os.dup(1), "w") as output, PROGRESS.show(item.name, output=output):
        return (yield)


def pytest_sessionfinish(session: pytest.Session, exitstatus: int) -> None:
    """A step of the sequence does not fail because FILE or RELEASE has left out all its tests."""
    if exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and session.config.stash.get(ALL_LEFT_OUT, False):
        session.exitstatus = pytest.ExitCode.OK


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    """Print the measurements. They depend on the machine, so no test asserts them."""
    if lines := config.stash.get(MEASUREMENTS, []):
        terminalreporter.section("measurements")
        terminalreporter.line("\n".join(lines))


@pytest.fixture(scope="session")
def inventory() -> Path:
    """The inventory folder of the current scenario. If its tests write another one, QUORATE_TEST_INVENTORY names that."""
    return Path(
        os.environ.get("QUORATE_TEST_INVENTORY") or Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"], "inventory")
    )


@pytest.fixture(scope="session")
def final_inventory() -> Path:
    """The folder for the current inventory, if the last tests of a scenario make its own one outdated."""
    return Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "final-inventory")


@pytest.fixture(scope="session")
def fresh_state_file() -> Path:
    """The file with the state of the hosts before the first run."""
    return Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "fresh.json")


@pytest.fixture(scope="session")
def check_mode_output_file() -> Path:
    """The file with the output of check mode before the first run."""
    return Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "fresh.txt")


@pytest.fixture(scope="session")
def report(pytestconfig: pytest.Config) -> Callable[[str], None]:
    """A function that adds a line to the measurements, which are printed after the tests."""
    return pytestconfig.stash.setdefault(MEASUREMENTS, []).append


@pytest.fixture(scope="session")
def inventory_data(inventory: Path) -> Mapping[str, Any]:
    """The output of `ansible-inventory --list`."""
    done = subprocess.run(
        ["ansible-inventory", "-i", str(inventory_source(inventory)), "--list"],
        capture_output=True,
        text=True,
        check=True,
    )
    return dict(json.loads(done.stdout))


@pytest.fixture(scope="session")
def variables(inventory_data: Mapping[str, Any]) -> Mapping[str, Mapping[str, Any]]:
    """The variables of each host, without those that contain templates."""
    return {
        name: {key: value for key, value in values.items() if "{{" not in str(value)}
        for name, values in inventory_data["_meta"]["hostvars"].items()
    }


@pytest.fixture(scope="session")
def group_hosts(inventory_data: Mapping[str, Any]) -> Callable[[str], list[str]]:
    """A function that returns the hosts of a group, or an empty list. Without a group `etcd`, etcd runs on the masters."""

    def names(group: str) -> list[str]:
        found = sorted(inventory_data.get(group, {}).get("hosts", []))
        return names("masters") if group == "etcd" and not found else found

    return names


@pytest.fixture(scope="session")
def hosts(addresses: Mapping[str, str]) -> Mapping[str, Host]:
    """All hosts by name. The SSH connections stay open, so a command takes only milliseconds."""
    cache = paths.cache()

    def connect(address: str) -> Host:
        # Share the control socket of Ansible. The lab closes it when it removes a host.
        socket = str(cache.sockets / f"root@{address}")
        return testinfra.get_host(
            f"ssh://root@{address}",
            ssh_identity_file=str(cache.key),
            ssh_extra_args=SSH_OPTIONS,
            controlpath=socket,
            controlpersist=60,
            timeout=60,
        )

    return {name: connect(address) for name, address in addresses.items()}


@pytest.fixture(scope="session")
def etcd_client(hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]) -> ssl.SSLContext:
    """A TLS context with the client certificate of the etcd operator."""
    return operator_context(hosts[group_hosts("etcd")[0]])


@pytest.fixture(scope="session")
def find_program() -> Callable[..., Path]:
    """A function that returns a program of a package in the cache, in the default version of the lab. By default, it is one for this machine."""
    default_versions = dict(versions.packages_to_build({}))

    def find(package: str, name: str, architecture: str = platform.architecture()) -> Path:
        path = paths.cache().artifacts / package / default_versions[package] / architecture / name
        assert path.exists(), f"{path} does not exist: run make tested-binaries"
        return path

    return find


@pytest.fixture(scope="session")
def workload_image(workload: Workload) -> str:
    """The image of the workload, which is on every node."""
    return workload.image


@pytest.fixture(scope="session")
def kubectl(inventory: Path, find_program: Callable[[str, str], Path]) -> Callable[..., str]:
    """A function that runs kubectl with the admin kubeconfig, and returns its output."""

    def run(*arguments: str, stdin: str | None = None) -> str:
        command = [
            str(find_program("kubernetes", "kubectl")),
            f"--kubeconfig={inventory / 'admin.kubeconfig'}",
            "--request-timeout=20s",
            *arguments,
        ]
        done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False, timeout=120)
        assert done.returncode == 0, f"kubectl {' '.join(arguments)}: {done.stderr}"
        return done.stdout

    return run


@pytest.fixture
def reader(inventory: Path, find_program: Callable[[str, str], Path], tmp_path: Path) -> Reader:
    """A reader of the manual, who types its commands for the cluster of the scenario."""
    shell = {
        "PATH": f"{find_program('kubernetes', 'kubectl').parent}{os.pathsep}{os.environ['PATH']}",
        "KUBECONFIG": str(inventory / "admin.kubeconfig"),
        "no_proxy": "*",
    }
    directory = tmp_path / "reader"
    directory.mkdir()
    return Reader(directory, {}, shell).with_inventory(inventory)


@pytest.fixture
def editing_reader(reader: Reader, inventory: Path) -> Reader:
    """A reader with a copy of the inventory in the layout of the manual, who may write files and variables into it."""
    link_inventory(inventory, reader.directory / "inventory", exclude=["group_vars"])
    editor = Reader(reader.directory, {}, reader.environment)
    for path in sorted(inventory.glob("group_vars/all/*.yml")):
        editor.set(**yaml.safe_load(path.read_text(encoding="utf-8")))
    return editor


@pytest.fixture
def anna(tmp_path: Path, inventory: Path) -> Iterator[Colleague]:
    """An operator with her own copy of the inventory. Her run ends with the test."""
    colleague = Colleague(tmp_path / "anna", inventory)
    yield colleague
    colleague.crash()


@pytest.fixture
def bert(tmp_path: Path, inventory: Path) -> Iterator[Colleague]:
    """A second operator, like `anna`."""
    colleague = Colleague(tmp_path / "bert", inventory)
    yield colleague
    colleague.crash()


@pytest.fixture(scope="session")
def api(inventory: Path) -> Api:
    """A client for the API server in the admin kubeconfig."""
    return connect(inventory / "admin.kubeconfig")


@pytest.fixture(scope="session")
def etcdctl(hosts: Mapping[str, Host]) -> Callable[..., str]:
    """A function that runs etcdctl as operator on the host of a member, and returns its output."""
    return lambda name, *words: run_command(hosts[name], f"{ETCDCTL} {shlex.join(words)}")


@pytest.fixture(scope="session")
def eventsctl(hosts: Mapping[str, Host]) -> Callable[..., str]:
    """Like `etcdctl`, for the separate etcd for Events."""
    return lambda name, *words: run_command(hosts[name], f"{EVENTS_CLIENT} {OPERATOR} {shlex.join(words)}")


@pytest.fixture(scope="session")
def nodes(kubectl: Callable[..., str]) -> Mapping[str, Any]:
    """The Node objects by name."""
    return {node["metadata"]["name"]: node for node in json.loads(kubectl("get", "nodes", "--output=json"))["items"]}


@pytest.fixture(scope="session")
def addresses(variables: Mapping[str, Mapping[str, Any]]) -> Mapping[str, str]:
    """The IP address of each host."""
    return {name: str(values["ansible_host"]) for name, values in variables.items()}


@pytest.fixture(scope="session")
def node_names(group_hosts: Callable[[str], list[str]]) -> list[str]:
    """The names of all masters and workers."""
    return sorted({*group_hosts("masters"), *group_hosts("workers")})


@pytest.fixture(scope="session")
def workload(
    kubectl: Callable[..., str],
    api: Api,
    hosts: Mapping[str, Host],
    addresses: Mapping[str, str],
    node_names: list[str],
    find_program: Callable[..., Path],
) -> Iterator[Workload]:
    """The workload, deployed on all nodes and removed after the last test."""
    chosen = {name: hosts[name] for name in node_names}
    nodes = api.get("/api/v1/nodes")["items"]
    architectures = {node["metadata"]["name"]: node["status"]["nodeInfo"]["architecture"] for node in nodes}
    archives = {name: find_program("agnhost", "agnhost.tar", architectures[name]) for name in node_names}
    workload = Workload(api=api, kubectl=kubectl, hosts=chosen, addresses=addresses, archives=archives)
    workload.deploy()
    yield workload
    workload.remove()


@pytest.fixture(scope="module")
def moving_cluster(
    inventory: Path, addresses: Mapping[str, str], group_hosts: Callable[[str], list[str]], workload: Workload
) -> Iterator[MovingCluster]:
    """The cluster, for tests that change the addresses of its hosts. The inventory is reverted after the file."""
    cluster = MovingCluster(inventory, addresses, group_hosts, workload)
    yield cluster
    cluster.revert_inventory()


@pytest.fixture(scope="module")
def history(
    request: pytest.FixtureRequest,
    api: Api,
    addresses: Mapping[str, str],
    group_hosts: Callable[[str], list[str]],
    report: Callable[[str], None],
) -> Iterator[HistoryProbe]:
    """A probe for the consistency of all API servers. The test starts it."""
    masters = group_hosts("masters")
    servers = {name: api.at_server(f"https://{addresses[name]}:{api.port}", timeout=10) for name in masters}
    probe = HistoryProbe(servers, report=lambda line: report(f"{request.path.name}: {line}"))
    yield probe
    probe.stop()


@pytest.fixture(scope="session")
def playbook_runs() -> list[dict[str, Any]]:
    """The modules that each playbook run of this scenario executed, in order. See the callback count_executions."""
    lines = Path(os.environ["QUORATE_EXECUTIONS_PATH"]).read_text(encoding="utf-8").splitlines()
    return [json.loads(line) for line in lines]


@pytest.fixture(scope="module")
def healthy_cluster(
    request: pytest.FixtureRequest,
    inventory: Path,
    addresses: Mapping[str, str],
    node_names: list[str],
    group_hosts: Callable[[str], list[str]],
    etcdctl: Callable[..., str],
) -> Iterator[None]:
    """Before and after the tests of a file, the cluster has the nodes and members of the inventory, and all work."""

    def check() -> None:
        for name in group_hosts("etcd"):
            assert member_roles(etcdctl, name) == all_voters(group_hosts("etcd"))
        # The file may have rotated the CAs.
        client = connect(inventory / "admin.kubeconfig")
        for name in group_hosts("masters"):
            assert client.at_server(f"https://{addresses[name]}:{client.port}").request("/readyz").status == 200, name
        ready = [node for node in client.get("/api/v1/nodes")["items"] if is_ready(node)]
        assert sorted(node["metadata"]["name"] for node in ready if not node["spec"].get("unschedulable")) == node_names
        assert client.get("/api/v1/namespaces", query={"fieldSelector": "status.phase=Terminating"})["items"] == []

    wait_until_empty("a healthy cluster before the file", check, within=180, every=2)
    failures = request.session.testsfailed
    yield
    if request.session.testsfailed == failures:
        wait_until_empty("a healthy cluster after the file", check, within=180, every=2)
