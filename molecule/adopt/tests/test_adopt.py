"""A cluster of kubeadm is adopted, given back, adopted again, and operated. Each test continues from the state that the previous one left.

What later tests need is kept in files, so that `-k` can run any of them on kept hosts.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import re
import shlex
import shutil
import ssl
import subprocess
import time
from pathlib import Path

import pytest
import yaml

from lab.inventory import SETTINGS as LAB_SETTINGS
from lab.inventory import listing_of
from lab.versions import CURRENT, OVERRIDES, PREVIOUS
from tests.cluster.api import KubeconfigApi, TokenApi, connect
from tests.cluster.etcd import all_voters, endpoint_status, member_roles
from tests.cluster.hosts import changed_items, managed_state, run_command, run_parallel
from tests.cluster.objects import CONFIG_MAPS, create_config_map
from tests.cluster.playbook import assert_ok, assert_unchanged, kill_playbook_at, kill_playbook_when, run_playbook
from tests.cluster.power import PowerSupply
from tests.cluster.secrets import TEST_SECRET, search_files, secret_patterns
from tests.cluster.ssh import pipe_file, ssh_command
from tests.cluster.traffic import traffic
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import IMAGE_COMMANDS, image_name, is_ready
from tests.manual.reader import read_playbook

MASTERS, WORKER = ["m1", "m2", "m3"], "w1"
NODES = [*MASTERS, WORKER]
CONTROL_PLANE = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
PODS = "/api/v1/namespaces/default/pods"

PLAIN = Path(os.environ["MOLECULE_SCENARIO_DIRECTORY"], "inventory")
SURVEYED = Path(os.environ["QUORATE_TEST_INVENTORY"])
KEPT = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "kept")
OLD_KUBECONFIG = KEPT / "kubeconfig.json"
NEW_KUBECONFIG = SURVEYED / "admin.kubeconfig"

OLD_FILES = (
    "/etc/kubernetes /etc/containerd /etc/cni /etc/default/kubelet /etc/systemd/system /opt/cni/bin "
    "/var/lib/kubelet/*.yaml /var/lib/kubelet/*.env /var/lib/kubelet/pki"
)
# All that can be written to, except for programs and images.
KEY_PLACES = (
    *("/etc", "/home", "/root", "/tmp", "/usr/local"),  # noqa: S108 - it is only searched
    *(f"/var/{name}" for name in ("backups", "cache", "log", "tmp", "lib/etcd", "lib/kubelet", "lib/quorate")),
)

CNI_FILE = "/etc/cni/net.d/10-flannel.conflist"
CHAINED_PLUGIN = """#!/usr/bin/python3
import json, os, sys
if os.environ["CNI_COMMAND"] == "ADD":
    print(os.environ["CNI_ARGS"] + ";", file=open("/run/mesh.log", "a"), flush=True)
    json.dump(json.load(sys.stdin)["prevResult"], sys.stdout)
"""

# Each run is killed when this task has changed its first host.
KILLS = {
    "record": "Keep copies of kubeadm's files",
    "certificates": "Give kubeadm's etcd and kubelet new certificates",
    "control_plane": "Prepare the adoption of the control plane",
    "etcd": "Prepare the adoption of etcd",
    "daemon_sets": "Stop the pods of kube-proxy and flannel",
    "units": "Start or restart the components of the node",
}


def keep(name, value):
    KEPT.mkdir(mode=0o700, exist_ok=True)
    (KEPT / f"{name}.json").write_text(json.dumps(value), encoding="utf-8")


def kept(name):
    return json.loads((KEPT / f"{name}.json").read_text(encoding="utf-8"))


def run(playbook, *arguments):
    return assert_ok(run_playbook(playbook, *arguments, inventory=SURVEYED))


def kill(playbook, *arguments, task):
    kill_playbook_at(playbook, *arguments, inventory=SURVEYED, task=task, line="changed")


@contextlib.contextmanager
def edit_settings(name=None):
    """By default those of all hosts, whose file the end of the adoption renames."""
    surveyed = "group_vars/all/cluster.yml"
    path = SURVEYED / (name or (surveyed if (SURVEYED / surveyed).exists() else "group_vars/all.yml"))
    settings = yaml.safe_load(path.read_text(encoding="utf-8"))
    yield settings
    path.write_text(yaml.safe_dump(settings), encoding="utf-8")


def old_api():
    return connect(OLD_KUBECONFIG)


def old_clients():
    return {"kubeconfig": old_api(), "token": TokenApi(OLD_KUBECONFIG, kept("token"))}


def pods(selector):
    return old_api().get("/api/v1/pods", query={"labelSelector": selector})["items"]


def nodes_with_ready(selector):
    return sorted(pod["spec"]["nodeName"] for pod in pods(selector) if is_ready(pod))


def containers(*selectors):
    """Node and container ID of each pod."""
    return {
        pod["metadata"]["name"]: [
            pod["spec"]["nodeName"],
            pod["status"]["containerStatuses"][0]["containerID"].partition("://")[2],
        ]
        for selector in selectors
        for pod in pods(selector)
    }


def daemon_sets():
    return {one["metadata"]["name"]: one["spec"] for one in old_api().get("/apis/apps/v1/daemonsets")["items"]}


def secret_of(api):
    return base64.b64decode(api.get("/api/v1/namespaces/default/secrets/shop")["data"]["word"]).decode()


def write_file(host, path, text):
    run_command(host, "echo %s >/etc/new && mv /etc/new %s", text, path)


def start_pod(api, name, node=WORKER, **settings):
    """Run a pod on a worker, and let it reach the Service by its name."""
    spec = api.get("/apis/apps/v1/namespaces/default/deployments/shop")["spec"]["template"]["spec"]
    spec |= {
        "nodeSelector": {"kubernetes.io/hostname": node},
        "topologySpreadConstraints": [],
        "terminationGracePeriodSeconds": 1,
        **settings,
    }
    del spec["containers"][0]["lifecycle"]
    response = api.request(
        PODS, method="POST", body={"metadata": {"name": name, "labels": {"app": name}}, "spec": spec}
    )
    assert response.status in (201, 409), response.text
    wait_until(f"the pod {name}", lambda: is_ready(api.get(f"{PODS}/{name}")), within=120)
    query = {"host": "shop.default.svc.cluster.local.", "port": "80", "request": "hostname"}
    wait_until(
        "the Service",
        lambda: api.get(f"{PODS}/{name}:8080/proxy/dial", query=query)["responses"][0].startswith("shop-"),
        within=60,
    )


def running_containers(host):
    return re.findall(r"^(\w+) +\d+ +RUNNING", run_command(host, "ctr --namespace=k8s.io tasks list"), re.M)


def installation(host):
    """Lines that describe what kubeadm and the packages have put on a host."""
    commands = (
        f"find {OLD_FILES} -printf '%p %y %m %u:%g %l\\n'",
        f"find {OLD_FILES} -type f -exec sha256sum {{}} +",
        "echo held: $(apt-mark showhold)",
        *(
            f"echo $(systemctl show --property=FragmentPath,DropInPaths,UnitFileState {unit} | sort)"
            for unit in ("kubelet", "containerd")
        ),
        *(
            f"readlink /proc/$(systemctl show --value --property=MainPID {unit})/exe"
            for unit in ("kubelet", "containerd")
        ),
    )
    return run_command(host, " && ".join(commands)).splitlines()


def active_units(host):
    """Which of the programs that kubeadm runs in pods are systemd units."""
    names = (*CONTROL_PLANE, "kube-proxy", "flanneld")
    states = host.run(f"systemctl is-active {' '.join(names)}").stdout.split()
    return {name for name, state in zip(names, states, strict=True) if state in ("active", "activating")}


def ca_keys_on_hosts(addresses):
    """The control node may store the keys in another format than kubeadm."""
    keys = [*kept("ca_keys"), *(path.read_text(encoding="ascii") for path in SURVEYED.glob("pki/*/ca.key"))]
    patterns = {text: "the key of a CA" for key in keys for text in secret_patterns(key)}
    found = run_parallel(lambda name: search_files(patterns, *KEY_PLACES, address=addresses[name]), NODES)
    return {(name, place) for name in NODES for place, _what in found[name]}


@pytest.fixture(scope="session")
def inventory_data():
    """The tests need the hosts before the survey has written its inventory."""
    listing = listing_of(PLAIN / "hosts.yml")
    listing["_meta"]["hostvars"].update(listing_of(PLAIN / "later.yml")["_meta"]["hostvars"])
    return listing


@pytest.fixture
def reader(reader, addresses):
    """Has only the kubeconfig of kubeadm."""
    reader.environment["KUBECONFIG"] = str(OLD_KUBECONFIG)
    logins = {name: shlex.join(ssh_command(addresses[name])) for name in ("m1", WORKER)}
    real = {
        "old/": f"{PLAIN}/",
        "=inventory": f"={SURVEYED}",
        "ssh root@192.0.2.11": logins["m1"],
        "ssh -t root@192.0.2.21": logins[WORKER],
    }
    return reader.replacing(real)


@pytest.fixture
def old_kubectl(find_program):
    def kubectl(*words, stdin=""):
        command = [str(find_program("kubernetes", "kubectl")), f"--kubeconfig={OLD_KUBECONFIG}", *words]
        done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False, timeout=180)
        assert done.returncode == 0, f"kubectl {' '.join(words)}: {done.stderr}"
        return done.stdout

    return kubectl


@pytest.fixture
def probed(addresses, report):
    """A function that probes the API, DNS and the Service during a `with` block. No write may be lost. The last test judges the failures."""

    @contextlib.contextmanager
    def probe(phase, *, clients=None, source=WORKER):
        with traffic(clients or old_clients(), service="shop", source=addresses[source]) as results:
            started = time.monotonic()
            yield
            report(f"{phase}: {time.monotonic() - started:.0f} s")
        keep("phases", {**kept("phases"), phase: results})
        for name, one in results.items():
            report(
                f"  {name}: {len(one['failures'])} of {one['requests']} requests failed, longest gap {one['longest_gap']:.1f} s"
            )
            for failure in one["failures"][:3]:
                report(f"    {failure}")
        assert {name: one["lost"] for name, one in results.items() if one.get("lost")} == {}

    return probe


@pytest.fixture
def untouched(hosts):
    """A function that asserts that a `with` block changes no file, service or DaemonSet."""

    def state():
        return {**run_parallel(lambda name: managed_state(hosts[name]), NODES), "API": daemon_sets()}

    @contextlib.contextmanager
    def compare(*, but=()):
        before = state()
        yield
        assert {(name, item) for name, item in changed_items(before, state()) if not item.startswith(but)} == set()

    return compare


@pytest.fixture
def assert_refused(untouched):
    def check(*command, reason):
        # The history also has refused runs, and the digests are caches.
        with untouched(
            but=tuple(f"/var/lib/quorate/{name}" for name in ("history/", "digests.json", "artifact_digests.json"))
        ):
            refused = run_playbook(*command, inventory=SURVEYED)
            assert refused.code != 0, refused.last_lines
            assert re.search(f"Nothing was changed.*{reason}", refused.flat_output), refused.last_lines

    return check


@pytest.fixture
def assert_same_containers(hosts, old_kubectl):
    """A function that asserts that the API and containerd have the kept containers, and that logs and exec work on each node."""

    def check(*names):
        expected = {pod: container for name in names for pod, container in kept(name).items()}
        assert containers(*names) == expected
        running = run_parallel(lambda node: running_containers(hosts[node]), NODES)
        assert [pod for pod, (node, identity) in expected.items() if identity not in running[node]] == []
        for pod in kept("app=shop"):
            assert "Started" in old_api().request(f"{PODS}/{pod}/log", query={"limitBytes": "1000"}).text
            assert "svc.cluster.local" in old_kubectl("exec", pod, "--", "/agnhost", "dns-suffix")

    return check


@pytest.fixture
def assert_adopted(hosts, etcdctl, assert_same_containers):
    def check():
        expected = {name: {"kube-proxy", "flanneld", *(CONTROL_PLANE if name in MASTERS else ())} for name in NODES}
        assert run_parallel(lambda name: active_units(hosts[name]), NODES) == expected
        for name in NODES:
            programs = run_command(
                hosts[name], "for pid in $(pgrep -x 'kubelet|containerd'); do readlink /proc/$pid/exe; done"
            ).split()
            assert [program.startswith("/opt/quorate/") for program in programs] == [True, True], programs
        assert member_roles(etcdctl, "m1") == all_voters(MASTERS)
        old = ("tier=control-plane", "k8s-app=kube-proxy", "app=flannel")
        wait_until_empty(
            "the end of kubeadm's pods",
            lambda: [pod["metadata"]["name"] for one in old for pod in pods(one)],
            within=60,
        )
        assert_same_containers("app=shop", "k8s-app=kube-dns")

    return check


def assert_kubeadm_runs_it(hosts):
    wait_until(
        "the static pods",
        lambda: nodes_with_ready("tier=control-plane") == sorted(MASTERS * len(CONTROL_PLANE)),
        within=120,
    )
    wait_until(
        "the DaemonSets",
        lambda: nodes_with_ready("k8s-app=kube-proxy") == nodes_with_ready("app=flannel") == NODES,
        within=120,
    )
    assert run_parallel(lambda name: active_units(hosts[name]), NODES) == {name: set() for name in NODES}
    kubeadm = "kubeadm --kubeconfig=/etc/kubernetes/admin.conf"
    for name in MASTERS:
        certificates = json.loads(run_command(hosts[name], f"{kubeadm} certs check-expiration --output=json"))
        listed = [*certificates["certificates"], *certificates["certificateAuthorities"]]
        # Only the first master has this file.
        assert {one["name"] for one in listed if one["missing"] or one["externallyManaged"]} <= {"super-admin.conf"}
        assert "@@" not in run_command(hosts[name], f"{kubeadm} upgrade diff v{PREVIOUS['kubernetes']}")
    # The controller manager signs cluster-info for each token, which a joining node checks.
    token = run_command(hosts["m1"], f"{kubeadm} token create").partition(".")[0]
    public = "/api/v1/namespaces/kube-public/configmaps/cluster-info"
    wait_until(
        "a signature for the new token", lambda: f"jws-kubeconfig-{token}" in old_api().get(public)["data"], within=60
    )


def test_application_runs_on_kubeadm(hosts, addresses, find_program, old_kubectl):
    keep("kubeconfig", yaml.safe_load(run_command(hosts["m1"], "cat /etc/kubernetes/admin.conf")))
    archive = find_program("agnhost", "agnhost.tar")
    run_parallel(lambda name: pipe_file(addresses[name], file=archive, command=IMAGE_COMMANDS["containerd"][1]), NODES)
    manifest = Path(__file__).with_name("shop.yml").read_text(encoding="utf-8")
    manifest = manifest.replace("IMAGE", image_name(archive)).replace("TEST_SECRET", TEST_SECRET)
    old_kubectl("apply", "--server-side", "--validate=false", "--filename=-", stdin=manifest)
    static_pod = Path(__file__).with_name("vip.yml").read_text(encoding="utf-8").replace("IMAGE", image_name(archive))
    write_file(hosts["m1"], "/etc/kubernetes/manifests/vip.yaml", static_pod)
    start_pod(old_api(), "before")
    wait_until("a pod on each node", lambda: nodes_with_ready("app=shop") == NODES, within=120)
    keep("token", old_kubectl("create", "token", "pipeline", "--duration=24h").strip())
    keep(
        "ca_keys",
        [
            run_command(hosts["m1"], f"cat /etc/kubernetes/pki/{name}.key")
            for name in ("ca", "etcd/ca", "front-proxy-ca")
        ],
    )
    keep("installation", run_parallel(lambda name: installation(hosts[name]), NODES))
    keep("daemon_sets", daemon_sets())
    keep("phases", {})
    for selector in ("app=shop", "app=before", "k8s-app=kube-dns"):
        keep(selector, containers(selector))


def test_checks_of_later_tests_work_on_kubeadm(hosts, addresses, probed, assert_same_containers):
    with probed("kubeadm"):
        assert_kubeadm_runs_it(hosts)
        assert_same_containers("app=shop", "app=before", "k8s-app=kube-dns")
    assert len(ca_keys_on_hosts(addresses)) == len(MASTERS) * len(kept("ca_keys"))


def test_survey_writes_an_inventory_and_changes_no_host(reader, untouched):
    with untouched():
        reader.follow("adopt-survey")
    report = (SURVEYED / "report.md").read_text(encoding="utf-8")
    assert "default/etcd-backup" in report
    assert "default/vip-m1" in report
    of_lab = yaml.safe_load(LAB_SETTINGS.read_text(encoding="utf-8"))
    with edit_settings() as settings:
        assert settings["cluster_version"] == PREVIOUS["kubernetes"]
        assert "vendor" not in str(settings)
        assert old_api().host in settings["cluster_api_endpoint"]
        # The survey has to find the lab's settings for kubelet, kube-proxy and containerd itself. No container can load kernel modules.
        for name, value in of_lab.items():
            if name.startswith(("ansible_", "artifacts_", "node_modules")):
                settings.setdefault(name, value)
        settings.setdefault("cluster_versions", {}).setdefault("flannel_cni", OVERRIDES["flannel_cni"])


def test_preview_changes_nothing(untouched):
    with untouched():
        preview = run("adopt", "--check", "--diff")
    assert any(preview.changed.values()), preview.last_lines
    assert not list(SURVEYED.glob("pki/**/*.key"))


def test_killed_in_the_import_of_keys(probed):
    with probed("adopt, killed in the import of keys"):
        kill_playbook_when("adopt", inventory=SURVEYED, condition=lambda: any(SURVEYED.glob("pki/*/ca.key")))


def adopt_with_unknown_flag(variable, **settings):
    # With a build of the user, the inventory check cannot refuse the flag.
    settings |= {variable: {"no-such-flag": "1"}, "artifacts_extra": {"kubernetes": {"official": False}}}
    failed = run_playbook("adopt", "-e", json.dumps(settings), inventory=SURVEYED)
    assert failed.code != 0
    # The inventory check warns of the flag too. Only the journal has its dashes.
    assert re.search("--no-such-flag.*runs again as it did before", failed.flat_output), failed.last_lines


@pytest.mark.parametrize("step", list(KILLS)[:3])
def test_killed_before_etcd_moves(step, probed):
    if step == "certificates":
        # As if another control node went on. New CAs would take the cluster down.
        shutil.rmtree(SURVEYED / "pki")
    with probed(f"adopt, killed in {step}"):
        kill("adopt", task=KILLS[step])


def test_control_plane_that_fails_goes_back_to_kubeadm(hosts, probed):
    with probed("adopt, with a wrong flag of the scheduler"):
        adopt_with_unknown_flag("masters_scheduler_flags", masters_ready_timeout=20)
    assert_kubeadm_runs_it(hosts)


@pytest.mark.parametrize("step", list(KILLS)[3:])
def test_killed_later(step, probed):
    with probed(f"adopt, killed in {step}"):
        kill("adopt", task=KILLS[step])


def test_node_that_fails_goes_back_to_kubeadm(hosts, probed, assert_same_containers):
    with probed("adopt, with a wrong flag of kubelet"):
        adopt_with_unknown_flag("workers_kubelet_flags")
    assert nodes_with_ready("k8s-app=kube-proxy") == nodes_with_ready("app=flannel") == NODES
    assert active_units(hosts["m1"]) == set(CONTROL_PLANE)
    assert_same_containers("app=shop", "k8s-app=kube-dns")


def test_next_run_completes_the_adoption(probed):
    with probed("adopt, resumed"):
        run("adopt")


def test_old_containers_run_and_a_new_one_starts(assert_adopted):
    assert_adopted()
    start_pod(old_api(), "between")
    keep("app=between", containers("app=between"))


def test_rollback_is_killed(probed):
    with probed("adopt_rollback, killed"):
        kill("adopt_rollback", task="Roll back etcd")


def test_no_master_moves_while_another_api_server_is_down(hosts):
    run_command(hosts["m3"], "systemctl kill --signal=STOP kube-apiserver")
    try:
        refused = run_playbook("adopt_rollback", "-e", "adopt_timeout=5", inventory=SURVEYED)
    finally:
        run_command(hosts["m3"], "systemctl kill --signal=CONT kube-apiserver")
    assert (refused.code != 0, "other API servers is not ready (m3" in refused.flat_output) == (True, True), (
        refused.last_lines
    )
    assert "kube-apiserver" in active_units(hosts["m1"])


def test_rollback_completes(reader, probed):
    with probed("adopt_rollback, resumed"):
        assert "kube-proxy-" in reader.follow("adopt-rollback").output


def test_kubeadm_has_its_cluster_back(hosts):
    assert_kubeadm_runs_it(hosts)
    assert daemon_sets() == kept("daemon_sets")
    now = run_parallel(lambda name: installation(hosts[name]), NODES)
    assert [
        (name, line) for name, lines in kept("installation").items() for line in lines if line not in now[name]
    ] == []


def test_pods_of_both_times_run_and_can_be_deleted(hosts, old_kubectl, assert_same_containers):
    assert_same_containers("app=shop", "app=before", "app=between", "k8s-app=kube-dns")
    old_kubectl("delete", "pod", "before", "between", "--timeout=90s")
    deleted = {kept(f"app={name}")[name][1] for name in ("before", "between")}
    assert deleted.isdisjoint(running_containers(hosts[WORKER]))


def test_adoption_in_one_piece(reader, hosts, probed, assert_adopted):
    # Only now, because the pod of flannel writes this file anew in a rollback.
    write_file(hosts[WORKER], "/opt/cni/bin/mesh", CHAINED_PLUGIN)
    run_command(hosts[WORKER], "chmod 755 /opt/cni/bin/mesh")
    config = json.loads(hosts[WORKER].file(CNI_FILE).content_string)
    config["plugins"].append({"type": "mesh"})
    write_file(hosts[WORKER], CNI_FILE, json.dumps(config))
    with probed("adopt"):
        reader.follow("adopt")
    assert_adopted()


def test_drop_in_of_containerd_and_chained_plugin_still_work(hosts, old_kubectl):
    start_pod(old_api(), "extended", runtimeClassName="vendor")
    assert "K8S_POD_NAME=extended;" in hosts[WORKER].file("/run/mesh.log").content_string
    old_kubectl("delete", "pod", "extended", "--timeout=90s")


def test_adopted_cluster_is_healthy_and_keeps_its_way_back(reader, assert_refused):
    assert_unchanged(run("adopt"))
    status = reader.follow("adopt-check").flat_output
    assert "adopt_finish" in status
    assert "credentials-of-kubeadm" not in status
    assert_refused("adopt", "-e", "masters_encryption=true", reason="masters_encryption")


def test_finish_refuses_without_a_drill(assert_refused):
    assert_refused(*read_playbook("adopt-finish"), reason="drill")


def test_backup_passes_the_drill(reader, probed):
    with edit_settings() as settings:
        settings["pki_archive_passphrase"] = TEST_SECRET
    with probed("backup and drill"):
        assert "The drill has passed." in reader.follow("adopt-backup").output


def test_finish_needs_a_confirmation_and_has_a_preview(assert_refused, hosts):
    assert_refused("adopt_finish", reason="adopt_confirmed")
    assert "delete /etc/kubernetes/pki/ca.key" in run("adopt_finish", "--check", "--diff").output
    assert hosts["m1"].file("/etc/kubernetes/pki/ca.key").exists


def test_finish_refuses_if_its_backup_would_have_no_keys(assert_refused):
    no_passphrase = ("-e", '{"pki_archive_passphrase": ""}')
    assert_refused(*read_playbook("adopt-finish"), *no_passphrase, reason="pki_archive_passphrase")


def test_finish_is_killed(probed):
    with probed("adopt_finish, killed"):
        kill(*read_playbook("adopt-finish"), task="Delete the CA keys")


def test_finish_completes(reader, probed):
    with probed("adopt_finish, resumed"):
        reader.follow("adopt-finish")


def test_only_the_backup_of_the_finish_has_no_secret_in_plain_text():
    *_earlier, before, after = sorted(SURVEYED.glob("snapshots/*.db"))
    assert [TEST_SECRET.encode() in path.read_bytes() for path in (before, after)] == [True, False]


def test_ca_keys_and_objects_of_kubeadm_are_gone(addresses, assert_same_containers):
    assert ca_keys_on_hosts(addresses) == set()
    assert daemon_sets() == {}
    system = "/api/v1/namespaces/kube-system"
    names = [
        one["metadata"]["name"]
        for kind in ("secrets", "configmaps")
        for one in old_api().get(f"{system}/{kind}")["items"]
    ]
    assert [name for name in names if name.startswith(("kubeadm-", "bootstrap-token-"))] == []
    assert_same_containers("app=shop")


def test_credentials_of_the_cron_job_stay_and_open_etcd(hosts):
    options = "--cacert=etcd/ca.crt --cert=apiserver-etcd-client.crt --key=apiserver-etcd-client.key"
    for name in MASTERS:
        run_command(
            hosts[name], f"cd /etc/kubernetes/pki && etcdctl --endpoints=https://127.0.0.1:2379 {options} member list"
        )
        assert not hosts[name].file("/etc/kubernetes/pki/apiserver-kubelet-client.key").exists


def test_site_changes_nothing_with_the_usual_layout_of_the_inventory(reader):
    reader.follow("adopt-layout")
    assert [path for path in SURVEYED.glob("*_vars/*") if path.is_dir()] == []
    assert_unchanged(run("site"))


def test_old_credentials_read_the_old_secret():
    assert {name: secret_of(api) for name, api in old_clients().items()} == {
        "kubeconfig": TEST_SECRET,
        "token": TEST_SECRET,
    }


def test_upgrade(probed, etcdctl):
    with edit_settings() as settings:
        settings["cluster_version"] = CURRENT["kubernetes"]
        assert settings["cluster_versions"].keys().isdisjoint({"containerd", "coredns", "etcd"})
    with probed("upgrade"):
        run("upgrade")
    kubelets = {node["status"]["nodeInfo"]["kubeletVersion"] for node in old_api().get("/api/v1/nodes")["items"]}
    assert {*kubelets, old_api().get("/version")["gitVersion"]} == {f"v{CURRENT['kubernetes']}"}
    assert {endpoint_status(etcdctl, name)["version"] for name in MASTERS} == {CURRENT["etcd"]}
    coredns = old_api().get("/apis/apps/v1/namespaces/kube-system/deployments/coredns")
    assert f":v{CURRENT['coredns']}" in coredns["spec"]["template"]["spec"]["containers"][0]["image"]


def test_worker_returns_after_its_packages_are_removed(reader, hosts, probed):
    with probed("removal of the packages", source="m1"):
        reader.replacing({"apt-get remove": "apt-get remove --yes"}).follow("remove-old-packages")
        assert not hosts[WORKER].file("/usr/bin/kubelet").exists
        with PowerSupply([WORKER]):
            reader.follow("return-without-packages")
    start_pod(old_api(), "without-packages")


def test_rotation_refuses_while_the_files_of_kubeadm_are_used(assert_refused):
    trusted = {path: path.read_bytes() for path in SURVEYED.glob("pki/*/*.crt")}
    assert_refused("rotate_ca", reason="default/vip-m1.*default/etcd-backup")
    assert {path: path.read_bytes() for path in SURVEYED.glob("pki/*/*.crt")} == trusted


def test_rotation_ends_the_old_kubeconfig(reader, probed, old_kubectl):
    old_kubectl("delete", "cronjob", "etcd-backup", "--ignore-not-found")
    with probed("rotate_ca", clients={"kubeconfig": KubeconfigApi(NEW_KUBECONFIG)}):
        reader.follow("adopt-rotate")
        assert secret_of(old_api()) == TEST_SECRET
        # A later test wants a file that expires soon.
        reader.replacing({"=365": "=3"}).follow("adopt-credentials")
        run("rotate_ca")
    assert secret_of(connect(SURVEYED / "vip.kubeconfig")) == TEST_SECRET
    with pytest.raises(ssl.SSLCertVerificationError):
        old_api().get("/version")
    assert secret_of(TokenApi(NEW_KUBECONFIG, kept("token"))) == TEST_SECRET


def test_status_lists_the_hardening_that_is_off_and_the_file_that_expires():
    status = run("status")
    assert re.search(r"Note: hardening .*masters_pod_security_level", status.output), status.last_lines
    assert "masters_encryption" not in status.output
    assert re.search(r"default/vip-m1 .{,20}/admin.conf.{,20} expires", status.flat_output), status.last_lines


def test_restore(etcdctl):
    """It has no probes, because it stops the API and discards writes. The rotation has ended with a backup."""
    api, name = connect(NEW_KUBECONFIG), f"after-the-backup-{time.time_ns()}"
    create_config_map(api, name)
    run("restore", "-e", "restore_snapshot=latest", "-e", "restore_confirmed=kubernetes")
    assert wait_until("the load balancer", lambda: secret_of(api), within=30) == TEST_SECRET
    assert api.request(f"{CONFIG_MAPS}/{name}").status == 404
    assert member_roles(etcdctl, "m1") == all_voters(MASTERS)
    start_pod(api, "restored")


def test_learner_that_crashes_shows_its_cause(addresses):
    with edit_settings("hosts.yml") as groups:
        groups["masters"]["hosts"]["m4"] = {"ansible_host": addresses["m4"]}
        groups["workers"]["hosts"]["w2"] = {"ansible_host": addresses["w2"]}
    with edit_settings() as settings:
        settings["cluster_allow_even_etcd"] = True
    wrong = SURVEYED / "host_vars/m4.yml"
    wrong.write_text(f"etcd_flags: {{listen-metrics-urls: 'http://{old_api().host}:2381'}}", encoding="utf-8")
    failed = run_playbook("site", inventory=SURVEYED)
    wrong.unlink()
    assert failed.code != 0
    assert "cannot assign requested address" in failed.flat_output, failed.last_lines


def test_new_master_and_worker_get_no_value_of_another_host(hosts, addresses, etcdctl, find_program):
    run("site")
    api = connect(NEW_KUBECONFIG)
    assert member_roles(etcdctl, "m4") == all_voters([*MASTERS, "m4"])
    assert hosts["m4"].socket(f"tcp://{addresses['m4']}:2381").is_listening
    nodes = [node for node in api.get("/api/v1/nodes")["items"] if is_ready(node)]
    provider_ids = {node["metadata"]["name"]: node["spec"].get("providerID") for node in nodes}
    assert provider_ids == {"m4": None, "w2": None, **{name: f"lab://{name}" for name in NODES}}
    pipe_file(addresses["w2"], file=find_program("agnhost", "agnhost.tar"), command=IMAGE_COMMANDS["containerd"][1])
    start_pod(api, "on-the-new-worker", "w2")


def test_only_root_reads_the_snapshots_with_unencrypted_secrets(hosts):
    """The cluster still stores Secrets as kubeadm did. The snapshots are then deleted, so that the search for secrets needs no exception."""
    command = "find /var/lib/quorate -path '*/snapshots/*.db' -printf '%u:%m\\n' -delete"
    assert {line for name in (*MASTERS, "m4") for line in run_command(hosts[name], command).split()} == {"root:600"}


def test_clients_were_served_in_every_phase():
    """A request to the API may need a retry, because kubeadm's API servers stop without a delay. DNS and the Service get none."""
    results = {(phase, name): one for phase, clients in kept("phases").items() for name, one in clients.items()}
    assert ("adopt", "DNS") in results
    assert {key: failed for key, one in results.items() if (failed := one.get("abandoned", one["failures"]))} == {}
