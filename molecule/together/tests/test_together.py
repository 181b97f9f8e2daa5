"""The life of a cluster with all options. Each test continues from the state that the previous one left.

Until the disaster, the control node is a copy of the inventory. Afterwards it is the folder of the scenario, which no run has used before.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import shutil
import ssl
import subprocess
import urllib.parse
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model, _request
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki._authority import AuthorityStore
from lab import helm, paths, platform
from lab.cloud import Cloud
from lab.podman import Lab
from tests import stored_snapshots
from tests.cluster.api import Api, connect
from tests.cluster.availability import assert_available
from tests.cluster.etcd import all_voters, encryption_keys_in_use, find_leader, member_roles
from tests.cluster.hosts import changed_items, managed_state, run_command, run_parallel
from tests.cluster.lab_command import run_lab_command
from tests.cluster.objects import CONFIG_MAPS, assert_watch_expired, create_config_map, new_event
from tests.cluster.playbook import (
    assert_no_warning,
    assert_ok,
    assert_unchanged,
    read_objects_confirmation,
    run_playbook,
    smoke_test_results,
)
from tests.cluster.pools import Pools
from tests.cluster.power import shut_down
from tests.cluster.probe import Probe
from tests.cluster.secrets import TEST_SECRET, search_files, search_patterns
from tests.cluster.ssh import pipe_file
from tests.cluster.stolen_token import Machine, Target
from tests.cluster.wait import wait_until
from tests.cluster.window import WINDOW_ENDED, write_window

MASTERS = ["m1", "m2", "m3"]
WORKER, SPARE, MACHINE = "w1", "e4", "web-1"
NETWORK = "192.168.77"
SETTINGS = "group_vars/all/cluster.yml"
SECRETS = "/api/v1/namespaces/default/secrets"
LATEST = ("-e", "restore_snapshot=latest")
CONFIRMED = ("-e", "restore_confirmed=kubernetes")

WORK = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"])
REMOTE = WORK / "remote"
UPLOADS = REMOTE / "members"
FIRST_CONTROL_NODE = WORK / "first_control_node"
# Copies of the first control node that nobody has updated.
WITH_FIRST_TOKEN = WORK / "with_first_token"
BEFORE_ROTATION = WORK / "before_rotation"


def run(folder, playbook, *arguments):
    """Run a playbook, which has to succeed without a warning."""
    return assert_no_warning(assert_ok(run_playbook(playbook, *arguments, inventory=folder)))


@contextlib.contextmanager
def edit(path):
    content = yaml.safe_load(path.read_text(encoding="utf-8"))
    yield content
    path.write_text(yaml.safe_dump(content), encoding="utf-8")


def set_token_version(folder, version):
    with edit(folder / SETTINGS) as settings:
        settings["cluster_pools"]["web"]["token_version"] = version


def files_in(*folders):
    """Without the uploads of members, which a timer may add at any time."""
    paths = [path for folder in folders for path in folder.rglob("*") if UPLOADS not in path.parents]
    return {path: path.read_bytes() for path in paths if path.is_file()}


def snapshots():
    """The names of the snapshots on the remote, as snapshots/TIME.db, oldest first."""
    return [Path(name) for name in stored_snapshots.list_names(REMOTE)]


def first_api():
    return connect(FIRST_CONTROL_NODE / "admin.kubeconfig")


def assert_chart_is_installed(api):
    namespace = "/api/v1/namespaces/notes"
    assert api.get(f"{namespace}/configmaps/note")["data"] == {"text": "from the chart"}
    assert api.get(namespace)["metadata"]["labels"]["pod-security.kubernetes.io/enforce"] == "restricted"
    assert api.request("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/notes.example.com").status == 200


def ready_nodes(api):
    return {
        node["metadata"]["name"]
        for node in api.get("/api/v1/nodes")["items"]
        if any((one["type"], one["status"]) == ("Ready", "True") for one in node["status"]["conditions"])
    }


def upload_snapshot(hosts, name):
    """Have a member save and upload a snapshot. Return its name in the storage."""
    run_command(hosts[name], "systemctl start etcd-snapshot && systemctl restart etcd-upload")
    saved = run_command(hosts[name], "ls /var/lib/quorate/snapshots").split()[-1]
    assert f"members/{name}/{saved}" in stored_snapshots.list_names(REMOTE, f"members/{name}")
    return f"members/{name}/{saved}"


@pytest.fixture(scope="module", autouse=True)
def _storage_of_members():
    UPLOADS.mkdir(parents=True, exist_ok=True)
    command = ["rclone", "serve", "webdav", "--quiet", f"--addr={NETWORK}.1:18078", f"--baseurl={UPLOADS}", UPLOADS]
    with subprocess.Popen(command, env={**os.environ, "RCLONE_USER": "uploader", "RCLONE_PASS": TEST_SECRET}) as server:
        yield
        server.kill()


@pytest.fixture(scope="module")
def cloud(inventory):
    return Cloud(Lab(cache=paths.cache(), architecture=platform.architecture()), inventory=inventory)


@pytest.fixture
def first_token(cloud, addresses):
    """A function that returns a client with the first token of the pool. Its name fits no pool, so it gets no Node."""

    def holder(api):
        join = Pools(WITH_FIRST_TOKEN, cloud=cloud).join_file()
        return Machine(Target(api, join["ca"], {"web": join["token"]}, NETWORK, ("m1", addresses["m1"])), "other-1")

    return holder


def status_of(holder):
    return holder.request(f"/api/v1/namespaces/{_model.NAMESPACE}/secrets/{_model.get_secret_name('web')}").status


@pytest.fixture
def current_key(variables):
    """A function that returns the name of the key that encrypts Secrets, according to a control node."""
    return lambda folder: AuthorityStore(str(folder / "pki"), variables["m1"]["pki_passphrase"]).read_encryption_keys()[
        0
    ]["name"]


@pytest.fixture
def available(addresses):
    """A function that asserts during a `with` block that the API works through the load balancer of the worker and at the virtual address."""

    @contextlib.contextmanager
    def both_ways(api, *, host_killed=False):
        retry_seconds = 30 if host_killed else 0
        virtual = Probe(api=api, name="virtual", reads=1, writes=1, retry_seconds=retry_seconds)
        with (
            assert_available(
                api, addresses, through=WORKER, servers=MASTERS, host_killed=host_killed, retry_seconds=retry_seconds
            ),
            virtual,
        ):
            yield
        virtual.find_lost_writes()
        assert virtual.result.acknowledged_writes
        assert (virtual.result.failed, virtual.result.lost) == ([], [])

    return both_ways


@pytest.fixture
def assert_events_are_separate(etcdctl, eventsctl):
    def check(api):
        key = f"/registry/events/default/{new_event(api)}"
        assert [key in client("m1", "get", key, "--keys-only") for client in (eventsctl, etcdctl)] == [True, False]

    return check


@pytest.fixture
def assert_secret_has_current_key(etcdctl, hosts, current_key):
    def check(api, folder):
        assert base64.b64decode(api.get(f"{SECRETS}/survivor")["data"]["word"]).decode() == TEST_SECRET
        assert encryption_keys_in_use(etcdctl, "m1") == {current_key(folder)}
        for name in MASTERS:
            assert (
                not hosts[name]
                .file("/etc/kubernetes/kube-apiserver/encryption.yaml")
                .contains(current_key(BEFORE_ROTATION))
            )

    return check


def test_site_builds_the_cluster(inventory, variables, assert_events_are_separate):
    shutil.copytree(inventory, FIRST_CONTROL_NODE)
    set_token_version(FIRST_CONTROL_NODE, 1)
    with edit(FIRST_CONTROL_NODE / SETTINGS) as settings:
        settings["addons_extra"]["note"] = {
            "objects": [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "note"}}],
            "namespace": "notes",
        }
        # A later test takes it away, so that each node restarts.
        settings["workers_kubelet_flags"] = {"v": 1}
    run(FIRST_CONTROL_NODE, "site")
    api = first_api()
    assert api.host == variables["m1"]["cluster_api_virtual_address"]
    assert ready_nodes(api) == {*MASTERS, WORKER}
    assert_events_are_separate(api)
    assert files_in(REMOTE / "state")
    assert all(
        path.read_bytes().startswith(b"-----BEGIN ENCRYPTED") for path in FIRST_CONTROL_NODE.glob("pki/*/ca.key")
    )


def test_machine_joins_after_a_request_with_an_odd_name(cloud, variables, first_token):
    run(FIRST_CONTROL_NODE, "user_data")
    shutil.copytree(FIRST_CONTROL_NODE, WITH_FIRST_TOKEN)
    pools = Pools(FIRST_CONTROL_NODE, cloud=cloud)
    holder = first_token(pools.api)
    request, name = holder.signing_request(), "a b ü"
    request["metadata"]["name"] = name
    holder.send(request)
    assert "does not match web-*" in holder.answer(f"{_request.PATH}/{urllib.parse.quote(name)}")
    with cloud.served(port=urllib.parse.urlsplit(variables["m1"]["artifacts_mirror"]).port):
        script = pools.user_data_file(kind="script")
        pipe_file(cloud.ensure(MACHINE)["address"], file=script, command="cat >join.sh && sh join.sh && rm join.sh")
        pools.wait_for(MACHINE)


def test_upgrade_leaves_the_pool_to_the_next_window(cloud, tmp_path):
    pools, result = Pools(FIRST_CONTROL_NODE, cloud=cloud), tmp_path / "window.json"
    revision = _model.get_annotation(pools.nodes()[MACHINE], _model.REVISION)
    with edit(FIRST_CONTROL_NODE / SETTINGS) as settings:
        del settings["workers_kubelet_flags"]
    arguments = ("-e", f"@{write_window(tmp_path, ends_at=WORKER)}", "-e", f"cluster_window_file={result}")
    first = run_playbook("upgrade", *arguments, inventory=FIRST_CONTROL_NODE)
    assert first.code == WINDOW_ENDED, first.last_lines
    assert json.loads(result.read_text(encoding="utf-8"))["left"] == [MACHINE]
    assert _model.get_annotation(pools.nodes()[MACHINE], _model.REVISION) == revision

    write_window(tmp_path, ends_at=WORKER)
    assert_ok(run_playbook("upgrade", *arguments, inventory=FIRST_CONTROL_NODE))
    node = pools.nodes()[MACHINE]
    assert _model.get_annotation(node, _model.REVISION) != revision
    assert not node["spec"].get("unschedulable")


def read_findings(folder):
    """The check and the hosts of each finding of status. The cluster has no backup yet."""
    assert_ok(run_playbook("status", "-e", "status_wait=120", inventory=folder))
    findings = json.loads((folder / "status/status.json").read_text(encoding="utf-8"))["findings"]
    return [(finding["check"], finding["hosts"]) for finding in findings if finding["category"] != "backups"]


def test_master_with_the_virtual_address_comes_back_from_maintenance_with_an_empty_disk(
    hosts, available, etcdctl, eventsctl, tmp_path
):
    """A checkout from before brings it back."""
    api = first_api()
    [master] = [name for name in MASTERS if f" {api.host}/" in run_command(hosts[name], "ip -oneline address")]
    other_checkout = shutil.copytree(FIRST_CONTROL_NODE, tmp_path / "checkout")
    with available(api):
        run(FIRST_CONTROL_NODE, "maintenance", "-e", f"maintenance_take_out={master}")
        shut_down(hosts[master], master)
        assert read_findings(FIRST_CONTROL_NODE) == [("maintenance", [master])]
        assert_unchanged(run(FIRST_CONTROL_NODE, "site"))
        run_lab_command("replace", master)
        run(other_checkout, "maintenance", "-e", f"maintenance_bring_back={master}")
    assert [member_roles(client, master) for client in (etcdctl, eventsctl)] == [all_voters(MASTERS)] * 2
    assert not api.get(f"/api/v1/nodes/{master}")["spec"].get("unschedulable")
    assert read_findings(FIRST_CONTROL_NODE) == []


def test_worker_is_off_for_maintenance(hosts):
    api = first_api()
    run(FIRST_CONTROL_NODE, "maintenance", "-e", f"maintenance_take_out={WORKER}")
    shut_down(hosts[WORKER], WORKER)
    wait_until("a NotReady node", lambda: WORKER not in ready_nodes(api), within=120, every=1)
    assert read_findings(FIRST_CONTROL_NODE) == [("maintenance", [WORKER])]
    assert_unchanged(run(FIRST_CONTROL_NODE, "site"))
    run_lab_command("start", WORKER)
    run(FIRST_CONTROL_NODE, "maintenance", "-e", f"maintenance_bring_back={WORKER}")
    assert WORKER in ready_nodes(api)
    assert not api.get(f"/api/v1/nodes/{WORKER}")["spec"].get("unschedulable")
    assert_unchanged(run(FIRST_CONTROL_NODE, "site"))


def test_removed_worker_returns_without_its_former_key(hosts, tmp_path):
    api, key = first_api(), tmp_path / "kubelet.pem"
    key.write_text(run_command(hosts[WORKER], "cd /etc/kubernetes/kubelet && cat client.crt client.key"))
    context = ssl.create_default_context(cafile=FIRST_CONTROL_NODE / "pki/kubernetes/trusted.crt")
    context.load_cert_chain(key)
    key.unlink()
    former = Api(server=f"https://{api.host}:{api.port}", context=context)
    assert former.request("/api/v1/services").status == 200
    assert_ok(run_playbook("remove", "-e", f"remove_hosts={WORKER}", inventory=FIRST_CONTROL_NODE))
    assert "revoked" in former.request("/api/v1/services").text
    assert_ok(run_playbook("site", inventory=FIRST_CONTROL_NODE))
    assert WORKER in ready_nodes(api)
    assert "revoked" in former.request("/api/v1/services").text


def test_backup_passes_the_drill(hosts):
    api = first_api()
    assert (
        api.request(
            SECRETS, method="POST", body={"metadata": {"name": "survivor"}, "stringData": {"word": TEST_SECRET}}
        ).status
        == 201
    )
    run(FIRST_CONTROL_NODE, "backup")
    assert len(snapshots()) == 1
    drill = assert_unchanged(run(FIRST_CONTROL_NODE, "drill"))
    assert "decrypts a Secret" in drill.flat_output, drill.last_lines
    assert [name for name in MASTERS if hosts[name].file("/var/lib/quorate/drill").exists] == []


def test_approved_plan_replaces_the_token_and_an_add_on(inventory, first_token, tmp_path):
    holder, plan = first_token(first_api()), tmp_path / "plan.json"
    helm.install(paths.cache())
    shutil.copy(inventory / SETTINGS, FIRST_CONTROL_NODE / SETTINGS)
    run(FIRST_CONTROL_NODE, "site", "--check", "-e", f"cluster_plan_json={plan}")
    assert json.loads(plan.read_text(encoding="utf-8"))["result"] == "drift"
    assert status_of(holder) == 200
    run(FIRST_CONTROL_NODE, "site", "-e", f"cluster_plan_approved={plan}")
    assert status_of(holder) == 401
    assert_chart_is_installed(first_api())


def test_rotation_keeps_the_api_and_ends_with_a_backup(available, assert_secret_has_current_key):
    shutil.copytree(FIRST_CONTROL_NODE, BEFORE_ROTATION)
    api = first_api()
    create_config_map(api, "between-the-backups")
    with available(api):
        run(FIRST_CONTROL_NODE, "rotate_keys")
    assert_secret_has_current_key(api, FIRST_CONTROL_NODE)
    assert len(snapshots()) == 2


def test_old_checkout_gets_the_new_keys_and_the_status(current_key, tmp_path):
    folder, remote = shutil.copytree(BEFORE_ROTATION, tmp_path / "checkout"), files_in(REMOTE)
    assert_ok(run_playbook("status", inventory=folder))
    report = json.loads((folder / "status/status.json").read_text(encoding="utf-8"))
    # The old key for tokens stays until they have expired.
    assert [finding["what"] for finding in report["findings"]] == ["the rotation of service_account has not ended"]
    assert report["last_passed_drill"]["snapshot"] == snapshots()[0].name
    assert current_key(folder) == current_key(FIRST_CONTROL_NODE)
    assert files_in(REMOTE) == remote


def test_status_with_a_limit_asks_a_master():
    assert_ok(run_playbook("status", f"--limit={WORKER}", inventory=FIRST_CONTROL_NODE))
    report = json.loads((FIRST_CONTROL_NODE / "status/status.json").read_text(encoding="utf-8"))
    assert (report["categories"]["api"], report["categories"]["etcd"]) == ("healthy", "healthy")
    assert {host["state"] for host in report["hosts"] if host["name"] in MASTERS} == {"unknown"}


def lacks_masters(folder):
    with edit(folder / "hosts.yml") as groups:
        del groups["masters"]["hosts"]["m2"], groups["masters"]["hosts"]["m3"]


def has_old_keys(folder):
    """A remote would update them, and so would an archive."""
    for archive in folder.glob("snapshots/*.pki.vault"):
        archive.unlink()
    shutil.rmtree(folder / "pki")
    shutil.copytree(BEFORE_ROTATION / "pki", folder / "pki")
    with edit(folder / SETTINGS) as settings:
        del settings["cluster_remote"]


def has_lower_token_version(folder):
    set_token_version(folder, 1)


def is_current(_folder):
    pass


@pytest.mark.parametrize(
    ("change", "command", "reason"),
    [
        pytest.param(
            lacks_masters, ("site",), "lacks masters and etcd members that are running", id="site without two masters"
        ),
        pytest.param(
            has_old_keys, ("site", "--limit", WORKER), "is older than the cluster", id="old keys with a limit"
        ),
        pytest.param(has_old_keys, ("backup",), "is older than the cluster", id="backup of old keys"),
        pytest.param(
            has_lower_token_version,
            ("restore", *LATEST, *CONFIRMED),
            "has token_version 1 in the inventory, but 2",
            id="restore with a replaced token",
        ),
        pytest.param(
            is_current, ("restore", *LATEST), "-e restore_confirmed=kubernetes", id="restore without a confirmation"
        ),
    ],
)
def test_refused_run_changes_nothing(hosts, tmp_path, change, command, reason):
    folder = shutil.copytree(FIRST_CONTROL_NODE, tmp_path / "checkout")
    change(folder)
    kept = (folder / "pki", folder / "snapshots", REMOTE)
    files, state = files_in(*kept), run_parallel(lambda name: managed_state(hosts[name]), hosts)
    refused = run_playbook(*command, inventory=folder)
    assert refused.code != 0, refused.last_lines
    assert reason in refused.flat_output, refused.last_lines
    after = files_in(*kept)
    assert [path for path in {*files, *after} if files.get(path) != after.get(path)] == []
    changed = changed_items(state, run_parallel(lambda name: managed_state(hosts[name]), hosts))
    # The history also has refused runs.
    assert {(name, item) for name, item in changed if "/quorate/history/" not in item} == set()


def test_checkout_without_the_chart_does_not_uninstall_it(tmp_path):
    """Its keys are current, so unlike the runs above it notes the new place of its pki first."""
    folder = shutil.copytree(FIRST_CONTROL_NODE, tmp_path / "checkout")
    with edit(folder / SETTINGS) as settings:
        del settings["addons_extra"]
    refused = assert_unchanged(run_playbook("site", inventory=folder))
    assert (refused.code, "addons_remove=note" in refused.flat_output) == (2, True), refused.last_lines
    assert_chart_is_installed(first_api())


def test_cluster_comes_back_without_its_masters_and_control_node(inventory, current_key, assert_secret_has_current_key):
    lost_version, rotated_key = create_config_map(first_api(), "after-the-backups"), current_key(FIRST_CONTROL_NODE)
    former_administrator = first_api()
    run_lab_command("replace", *MASTERS)
    shutil.rmtree(FIRST_CONTROL_NODE)
    assert sorted(path.name for path in inventory.iterdir()) == ["group_vars", "hosts.yml"]

    refused = assert_unchanged(run_playbook("site", inventory=inventory))
    assert (refused.code, "the hosts no longer have the cluster" in refused.flat_output) == (2, True), (
        refused.last_lines
    )
    assert "restore -e restore_snapshot=latest" in run_playbook("status", inventory=inventory).flat_output

    run(inventory, "restore", *LATEST, *CONFIRMED)
    smoke_test = run(inventory, "smoke_test")

    assert smoke_test_results(smoke_test) == ["passed"] * 9, smoke_test.last_lines
    api = connect(inventory / "admin.kubeconfig")
    assert [client.request(SECRETS).status for client in (former_administrator, api)] == [500, 200]
    assert current_key(inventory) == rotated_key
    assert_secret_has_current_key(api, inventory)
    assert [api.request(f"{CONFIG_MAPS}/{name}").status for name in ("between-the-backups", "after-the-backups")] == [
        200,
        404,
    ]
    assert_watch_expired(api, lost_version)


def test_restored_cluster_has_all_its_options(
    inventory, api, first_token, etcdctl, eventsctl, assert_events_are_separate
):
    assert [member_roles(client, "m1") for client in (etcdctl, eventsctl)] == [all_voters(MASTERS)] * 2
    assert_events_are_separate(api)
    assert ready_nodes(api) == {*MASTERS, WORKER, MACHINE}
    assert status_of(first_token(api)) == 401
    assert_unchanged(run(inventory, "site"))


@pytest.mark.long
def test_one_secret_returns_from_the_backup_storage_and_from_before_the_rotation(
    inventory, api, assert_secret_has_current_key
):
    snapshot = f"snapshots/{snapshots()[0].name}"
    assert not (inventory / snapshot).exists()
    assert api.request(f"{SECRETS}/survivor", method="DELETE").status == 200
    selection = f"restore_snapshot={snapshot} restore_objects_namespace=default restore_objects_names=secret/survivor"
    preview = assert_unchanged(run_playbook("restore_objects", "-e", selection, inventory=inventory))
    # As in a pipeline, whose second job has a fresh checkout.
    shutil.rmtree(inventory / ".objects")
    run(inventory, "restore_objects", "--limit", "m2", "-e", selection, "-e", read_objects_confirmation(preview))
    assert_secret_has_current_key(api, inventory)


@pytest.mark.long
def test_snapshot_from_before_the_rotation_brings_no_old_key_or_token_back(
    inventory, api, hosts, first_token, current_key, assert_secret_has_current_key
):
    rotated_key = current_key(inventory)
    restore = assert_ok(
        run_playbook("restore", "-e", f"restore_snapshot={snapshots()[0]}", *CONFIRMED, inventory=inventory)
    )
    # The snapshot is from before the chart.
    assert (restore.output.count("[WARNING]"), "leaves them to site: note" in restore.flat_output) == (1, True), (
        restore.last_lines
    )
    assert api.request(f"{CONFIG_MAPS}/between-the-backups").status == 404
    assert current_key(inventory) == rotated_key
    assert_secret_has_current_key(api, inventory)
    assert status_of(first_token(api)) == 401
    assert run_command(hosts["m1"], "ls -d /var/lib/etcd/member.backup-*/wal")


@pytest.mark.long
def test_survivor_brings_its_last_write_to_two_empty_masters(
    inventory, api, addresses, etcdctl, eventsctl, assert_events_are_separate, assert_secret_has_current_key
):
    create_config_map(api.at_server(f"https://{addresses['m3']}:{api.port}"), "in-no-backup")
    run_lab_command("replace", "m1", "m2")
    assert_ok(run_playbook("restore", "-e", "restore_from=members", *CONFIRMED, inventory=inventory))
    assert api.request(f"{CONFIG_MAPS}/in-no-backup").status == 200
    assert [member_roles(client, "m1") for client in (etcdctl, eventsctl)] == [all_voters(MASTERS)] * 2
    assert_events_are_separate(api)
    assert_secret_has_current_key(api, inventory)
    assert ready_nodes(api) == {*MASTERS, WORKER, MACHINE}


def test_upload_of_a_member_is_the_latest_backup(inventory, hosts):
    upload = upload_snapshot(hosts, "m2")
    drill = run(inventory, "drill")
    assert f"{Path(upload).name} from {UPLOADS}/m2" in drill.flat_output, drill.last_lines
    refused = assert_unchanged(run_playbook("restore", *LATEST, *CONFIRMED, inventory=inventory))
    assert (refused.code, f"-e restore_snapshot={upload}" in refused.flat_output) == (2, True), refused.last_lines


def test_spare_replaces_the_member_of_a_dead_master(inventory, api, available, etcdctl, eventsctl):
    """The master with the leader of etcd loses its power."""
    dead = find_leader(etcdctl, MASTERS)
    with available(api, host_killed=True):
        run_lab_command("kill", dead)
        assert_ok(run_playbook("heal", inventory=inventory))
    assert [member_roles(client, SPARE) for client in (etcdctl, eventsctl)] == [
        all_voters({*MASTERS, SPARE} - {dead})
    ] * 2


def test_token_is_in_no_log(cloud):
    """The search at the end of the scenario knows neither the token nor the machine of the pool."""
    pools = Pools(WITH_FIRST_TOKEN, cloud=cloud)
    patterns = search_patterns({"the token": pools.join_file()["token"].partition(".")[2]})
    assert search_files(patterns, os.environ["QUORATE_RECORDS_PATH"]) == set()
    assert search_files(patterns, address=pools.addresses()[MACHINE]) == set()
