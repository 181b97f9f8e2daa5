"""An offline installation with the blocks of docs/downloads.md. Each test continues from the state that the previous one left."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
import tarfile
from pathlib import Path

import pytest
import yaml

from lab import helm, paths, red_hat, versions
from lab import inventory as lab_inventory
from tests import self_signed, web_server
from tests.cluster.hosts import run_command
from tests.cluster.playbook import Run, assert_no_warning, assert_ok, assert_unchanged, smoke_test_results
from tests.cluster.ssh import pipe_file, ssh_command
from tests.cluster.wait import wait_until
from tests.manual.reader import EXAMPLE, VARIABLES, Reader, blocks

SCENARIO = Path(__file__).resolve().parents[1]
OLD, NEW = versions.PREVIOUS["kubernetes"], versions.CURRENT["kubernetes"]
NODES = ["m1", "w1"]
ISOLATED = ["control", *NODES]
CONTROL_PYTHON = "3.13"
DIRECTORY = "/srv/cluster"
PLAYBOOK = "ansible-playbook quorate.kubernetes."
# MetalLB gives the first address to the chart. The second one is for the smoke test.
ADDRESS, LAST_ADDRESS = "192.168.77.240", "192.168.77.241"
CHART = "repository/logbook-1.0.0.tgz"
SINGLE_REPLICAS = {"default/logbook", "kube-system/local-path-provisioner", "metallb-system/metallb-controller"}
COMMANDS = ("conntrack", "haproxy", "ipset", "iptables", "nft")
LIST_PACKAGES = {"m1": "dpkg-query --show", "w1": "rpm --query --all --queryformat '%{NAME} %{EVR}\\n'"}
# What says where packages come from.
LIST_SOURCES = "find /etc/apt /var/lib/apt/lists /etc/yum.repos.d /etc/dnf -type f -size +0 -exec sha256sum {} + 2>/dev/null | sort"


@pytest.fixture(scope="session")
def addresses():
    machines = yaml.safe_load((SCENARIO / "inventory/hosts.yml").read_text(encoding="utf-8"))["machines"]["hosts"]
    return {name: machine["ansible_host"] for name, machine in machines.items()}


@pytest.fixture
def reader(inventory, addresses):
    """On the connected side."""
    real = {"debian.example.com": addresses["debian"], "rocky.example.com": addresses["rhel"]}
    return Reader(
        inventory.parent, real, {"PATH": f"{helm.install(paths.cache()).parent}{os.pathsep}{os.environ['PATH']}"}
    )


@pytest.fixture
def far_side(addresses, inventory):
    """A function that types commands on the control node, by default in a shell that has activated Ansible."""

    def type_commands(commands, *, activate=True):
        script = f"cd {DIRECTORY}\n{'. ~/ansible/bin/activate' * activate}\n{commands}"
        command = [*ssh_command(addresses["control"]), f"LC_ALL=C.UTF-8 bash -e -c {shlex.quote(script)} 2>&1"]
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        with (inventory.parents[1] / "terminal.log").open("a", encoding="utf-8") as log:
            log.write(f"control$ {commands}\n{done.stdout}\n")
        return Run(code=done.returncode, output=done.stdout + done.stderr)

    return type_commands


@pytest.fixture(scope="module")
def at_first(hosts):
    """The packages and the sources of each node before the first run."""
    return {name: (packages(hosts, name), hosts[name].check_output(LIST_SOURCES)) for name in NODES}


def packages(hosts, name):
    return dict(line.split() for line in hosts[name].check_output(LIST_PACKAGES[name]).splitlines())


def write_hosts(reader, addresses):
    groups = {"masters": "m1", "workers": "w1"}
    reader.write(
        "inventory/hosts.yml",
        yaml.safe_dump({group: {"hosts": {name: {"ansible_host": addresses[name]}}} for group, name in groups.items()}),
    )


@contextlib.contextmanager
def changed_file(host, path, command):
    """A command changes a file or a directory of a host for a while."""
    host.check_output(f"cp -aL {path} /tmp/original && {command}")
    try:
        yield
    finally:
        host.check_output(f"cp -aT /tmp/original $(realpath {path}) && rm -r /tmp/original")


@contextlib.contextmanager
def applications(reader):
    """Add two add-ons and a chart to the inventory. The repository of the chart exists only during the block."""
    reader.type(f"helm package {SCENARIO}/chart --destination=repository && helm repo index repository")
    certificate = self_signed.write_certificate(reader.directory)
    # Ansible does not read a file with this extension as an inventory.
    shutil.copy(certificate[0], reader.directory / "inventory/charts-ca.txt")
    web = web_server.Web(certificate)
    try:
        web.files |= {f"/{path.name}": path.read_bytes() for path in reader.directory.glob("repository/*")}
        # The nodes have this image, because addons_storage needs it.
        values = {"image": f"docker.io/library/busybox:{reader.variables()['cluster_versions']['busybox']}"}
        row = {
            "chart": "logbook",
            "repository": web.url,
            "version": "1.0.0",
            "ca_file": "charts-ca.txt",
            "values": values,
        }
        reader.set(
            addons_storage=True,
            addons_load_balancer_addresses=[f"{ADDRESS}-{LAST_ADDRESS}"],
            addons_extra={"logbook": row},
        )
        yield
    finally:
        web.stop()


def logbook(hosts):
    """The pods that have had the volume, as the control node reads them at the LoadBalancer address."""
    script = f"import http.client as h; c = h.HTTPConnection('{ADDRESS}', timeout=3); c.request('GET', '/pods'); print(c.getresponse().read().decode())"

    def read_pods():
        return hosts["control"].run("python3 -c %s", script).stdout.split()

    return wait_until(f"an answer at {ADDRESS}", read_pods, within=120, every=1)


def assert_untouched(hosts, at_first):
    assert {name: packages(hosts, name) for name in NODES} == {name: at_first[name][0] for name in NODES}
    assert [name for name in NODES if hosts[name].file("/opt/quorate").exists] == []


def running_versions(hosts):
    command = "/proc/$(systemctl show --property=MainPID --value %s)/exe --version"
    programs = [("m1", "kube-apiserver"), *((name, "kubelet") for name in NODES)]
    return {run_command(hosts[name], command, program).split()[-1].removeprefix("v") for name, program in programs}


def routes_out(hosts):
    """The routes of all tables that lead to a gateway, but for those to the pods of another node."""
    found = {
        name: [json.loads(hosts[name].check_output(f"ip -json -{one} route show table all")) for one in (4, 6)]
        for name in ISOLATED
    }
    return [
        (name, route)
        for name, families in found.items()
        for routes in families
        for route in routes
        if route["dst"] == "default" or ("gateway" in route and not route["dev"].startswith("flannel"))
    ]


def test_machines_are_minimal_and_have_no_route_out(hosts):
    for name in ISOLATED:
        hosts[name].check_output("ip route flush exact 0.0.0.0/0")
    hosts["w1"].check_output(f"rm -rf {red_hat.REPOSITORIES} /var/cache/dnf/*")
    # The lab masks it, but servers do not.
    hosts["m1"].check_output("systemctl unmask haproxy.service")
    assert routes_out(hosts) == []
    assert [(name, command) for name in NODES for command in COMMANDS if hosts[name].exists(command)] == []
    assert hosts["m1"].check_output("find /var/lib/apt/lists -name '*Packages*'") == ""
    control = hosts["control"]
    assert control.check_output("python3 --version").startswith(f"Python {CONTROL_PYTHON}.")
    assert [
        name
        for name in ("ansible", "ensurepip", "jinja2", "pip", "yaml")
        if control.run(f"python3 -c 'import {name}'").succeeded
    ] == []
    assert [name for name in ("git", "helm", "rsync", "skopeo") if control.exists(name)] == []


def test_bundle_refuses_a_package_without_a_signature(reader, addresses, hosts):
    shutil.rmtree(reader.directory, ignore_errors=True)
    write_hosts(reader, addresses)
    reader.set(**yaml.safe_load(lab_inventory.SETTINGS.read_text(encoding="utf-8")))
    reader.set(cluster_version=OLD, bundle_versions=[NEW], bundle_python=CONTROL_PYTHON)
    base = f"{red_hat.REPOSITORIES}/base"
    with changed_file(
        hosts["rhel"],
        base,
        f"rpmsign --delsign {base}/*/ipset-libs-*.rpm && rm -r {base}/repodata && createrepo_c {base}",
    ):
        run = reader.type(f"{PLAYBOOK}bundle -e bundle_package_hosts={addresses['rhel']}", fails=True)
    assert "is not signed" in run.flat_output, run.last_lines
    assert not (reader.directory / "bundle.tar").exists()


def test_bundle_is_written_and_checked(reader, addresses, hosts):
    reader.follow("bundle_packages")
    # The connected machines need no root.
    for name in ("debian", "rhel"):
        reader.write(f"inventory/host_vars/{addresses[name]}.yml", "ansible_user: admin\n")
    before = {name: hosts[name].check_output(LIST_SOURCES) for name in ("debian", "rhel")}
    with applications(reader):
        run = assert_no_warning(reader.follow("bundle"))
    assert {name: hosts[name].check_output(LIST_SOURCES) for name in before} == before
    assert "debian-13/amd64, rhel-9/amd64" in run.flat_output, run.last_lines


def test_check_names_a_package_that_the_inventory_has_got_since(reader):
    run = reader.type(f"{PLAYBOOK}check_bundle -e '{json.dumps({'node_packages': {'socat': 'socat'}})}'", fails=True)
    assert "it lacks the packages socat of debian-13/amd64" in run.flat_output, run.last_lines


def test_control_node_installs_ansible_from_the_bundle(reader, addresses, far_side, tmp_path):
    with tarfile.open(tmp_path / "luggage.tar", "w") as tar:
        tar.add(reader.directory / "inventory", f"{DIRECTORY}/inventory")
        for name in ("ansible.cfg", "site.yml"):
            tar.add(EXAMPLE / name, f"{DIRECTORY}/{name}")
        tar.add(paths.cache().key, f"/root/{paths.cache().key.relative_to(Path.home())}")
    pipe_file(addresses["control"], file=tmp_path / "luggage.tar", command="tar -xf - -C /")
    pipe_file(addresses["control"], file=reader.directory / "bundle.tar", command=f"cat > {DIRECTORY}/bundle.tar")
    assert_ok(far_side(blocks("air_gap")[0].text, activate=False))
    run = assert_ok(far_side(f"{PLAYBOOK}check_bundle"))
    # Ansible's own code can cause a DeprecationWarning of Python.
    assert re.findall(r"\bWarning.*", run.output) == []


def test_host_without_a_route_to_services_stops_the_run_before_any_change(hosts, far_side, at_first):
    run = far_side(f"{PLAYBOOK}site")
    assert run.code != 0
    assert "m1, w1: It has no default route" in run.flat_output, run.last_lines
    assert_untouched(hosts, at_first)


def test_host_of_another_distribution_stops_the_run_before_any_change(hosts, far_side, at_first):
    for name in NODES:
        hosts[name].check_output(blocks("service_route")[0].text)
    with changed_file(
        hosts["w1"], "/etc/os-release", "sed -i --follow-symlinks '/^VERSION_ID/s/9/10/' /etc/os-release"
    ):
        run = far_side(f"{PLAYBOOK}site")
    assert run.code != 0
    assert "the bundle has no packages for rhel-10/amd64" in run.flat_output, run.last_lines
    assert_untouched(hosts, at_first)


def test_site_builds_the_cluster(hosts, far_side, at_first):
    assert_no_warning(assert_ok(far_side("".join(block.text for block in blocks("air_gap")[1:]))))
    assert running_versions(hosts) == {OLD}
    for name, (had, sources) in at_first.items():
        assert [command for command in COMMANDS if not hosts[name].exists(command)] == []
        assert had.keys() <= packages(hosts, name).keys()
        assert hosts[name].check_output(LIST_SOURCES) == sources
    assert "libnetfilter_conntrack" in packages(hosts, "w1").keys() - at_first["w1"][0].keys()


def test_nodes_reach_a_service(hosts):
    """The first address of the Service network leads to the API server."""
    command = "curl --silent --cacert /etc/kubernetes/pki/ca.crt --max-time 10 --retry 5 --retry-all-errors https://10.96.0.1/readyz"
    assert {hosts[name].check_output(command) for name in NODES} == {"ok"}


def test_haproxy_of_the_distribution_has_never_started(hosts):
    shown = hosts["m1"].check_output(
        "systemctl show --property=UnitFileState,InactiveExitTimestampMonotonic haproxy.service"
    )
    assert set(shown.split()) == {"UnitFileState=disabled", "InactiveExitTimestampMonotonic=0"}


def test_chart_has_its_volume_and_its_address(hosts):
    pods = logbook(hosts)
    assert pods[0].startswith("logbook-")
    assert hosts["w1"].check_output("cat /var/lib/local-path/*/pods").split() == pods


def test_upgrade_takes_the_next_minor_version_from_the_bundle(hosts, far_side):
    before = logbook(hosts)
    assert_ok(far_side(f"sed -i '/^cluster_version:/s/{OLD}/{NEW}/' {VARIABLES}"))
    run = assert_ok(far_side(f"{PLAYBOOK}upgrade"))
    # The drains warn of each application that has one replica. Nothing else may warn.
    evicted = re.findall(r"\[WARNING\]: The last ready pod of Deployment (\S+) was evicted", run.flat_output)
    assert {"default/logbook"} <= set(evicted) <= SINGLE_REPLICAS, run.last_lines
    assert len(evicted) == run.output.count("WARNING]"), re.findall(r".*WARNING\].*", run.output)
    assert running_versions(hosts) == {NEW}
    after = logbook(hosts)
    assert after[: len(before)] == before
    assert after[-1] not in before, "the drain has replaced the pod"
    assert_unchanged(assert_ok(far_side(f"{PLAYBOOK}site")))


def test_smoke_test_passes(hosts, far_side):
    run = assert_ok(far_side(f"{PLAYBOOK}smoke_test"))
    assert set(smoke_test_results(run)) == {"passed"}, run.last_lines
    assert [title for title in ("Volumes", "LoadBalancer") if f"passed {title}" not in run.flat_output] == []
    assert routes_out(hosts) == []


def test_checksum_file_comes_back_with_the_binaries_of_the_lab(reader, addresses):
    """The search for secrets follows on this machine, and needs the keys in this inventory."""
    reader.type(f"{shlex.join(ssh_command(addresses['control']))} tar -cf - -C {DIRECTORY} inventory | tar -xf -")
    reader.set(artifacts_bundle="")
    pins = reader.directory / "inventory/artifacts.lock.txt"
    of_chart = f"{hashlib.sha256((reader.directory / CHART).read_bytes()).hexdigest()}  chart-default.logbook/1.0.0/all/logbook.tgz"
    assert of_chart in pins.read_text(encoding="utf-8").splitlines()
    reader.type(f"cd {paths.cache().artifacts} && grep -vxF '{of_chart}' {pins} | sha256sum --check --quiet")
