"""The playbooks and the uploads of members, on played hosts. components/test_upload_timer.py has the real unit."""

from __future__ import annotations

import json
import shutil
import time

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _backups
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _snapshot_keys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client
from tests import snapshots, stored_snapshots
from tests.bench.played.cluster import Cluster
from tests.cluster.secrets import TEST_SECRET

pytestmark = pytest.mark.long

CONFIG = "/etc/etcd/upload.conf"
SETTINGS = {"type": "webdav", "url": "http://127.0.0.1:1", "user": "uploader", "pass": TEST_SECRET}
CONFIRMED = "--extra-vars=restore_confirmed=kubernetes"


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    (cluster.folder / "store").mkdir()
    del cluster.variables["etcd_snapshot_destination"]
    cluster.variables.update(
        cluster_remote=str(cluster.folder / "store"),
        cluster_remote_member_settings=SETTINGS,
        pki_archive_passphrase="only a test of passphrases",
    )
    cluster.add_workers(1)
    assert "the etcd members upload their snapshots" in cluster.playbook("site").ok().output
    cluster.playbook("backup").ok()
    return cluster


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def upload(cluster, file, content=None):
    """Store the backup, or other content, as a member would."""
    [snapshot] = (cluster.inventory / "snapshots").glob("*.db")
    storage = _client.BackupStorage(str(cluster.folder / "store"))
    _backups.open_store(storage, str(cluster.inventory / "pki"), "").upload(content or snapshot, f"members/m1/{file}")


def list_changes(run):
    return [(host, module) for host, module, _arguments in run.calls if module in ("timer", "components")]


def test_key_is_replaced_and_removed_without_a_restart_or_a_trace(cluster, tmp_path):
    first = cluster.host("m1").state["files"][CONFIG]
    assert (first["mode"], CONFIG in cluster.host("w0001").state["files"]) == ("0700", False)

    cluster.variables["cluster_remote_member_settings"] = {
        "type": "s3",
        "provider": "AWS",
        "secret_access_key": TEST_SECRET,
    }
    plan = tmp_path / "plan.json"
    check = cluster.playbook("site", "--check", "--diff", "-vvv", f"--extra-vars=cluster_plan_json={plan}").ok()
    run = cluster.playbook("site", "--diff", "-vvv", f"--extra-vars=cluster_plan_approved={plan}").ok()
    assert CONFIG in plan.read_text()
    assert TEST_SECRET not in check.output + run.output + plan.read_text()
    assert set(list_changes(run)) == {("m1", "timer")}
    *_others, sent = [arguments["files"] for _host, module, arguments in run.calls if module == "timer"]
    assert f'"RCLONE_CONFIG_QUORATE_SECRET_ACCESS_KEY": "{TEST_SECRET}"' in sent[CONFIG]
    [keys] = _snapshot_keys.read(str(cluster.inventory / "pki"))
    assert (keys.members in sent[CONFIG], keys.backup in sent[CONFIG]) == (True, False)
    assert keys.members not in check.output + run.output + plan.read_text()

    # As for a copy of the cluster.
    assert "they stop uploading" in " ".join(
        cluster.playbook("site", "--extra-vars=cluster_remote=none").ok().output.split()
    )
    assert CONFIG not in cluster.host("m1").state["files"]


def test_members_get_the_next_key_in_a_rotation(cluster):
    run = cluster.playbook("rotate_keys", "--extra-vars=rotate_only=encryption").ok()
    _former, keys = _snapshot_keys.read(str(cluster.inventory / "pki"))
    *_others, sent = [arguments["files"] for _host, module, arguments in run.calls if module == "timer"]
    assert keys.members in sent[CONFIG]


def test_members_get_the_proxy(cluster):
    url = f"http://member:{TEST_SECRET}@proxy.example.com:3128"
    cluster.variables["container_runtime_proxy"] = {"https": url}
    run = cluster.playbook("site", "--diff", "--limit=m1").ok()
    *_others, sent = [arguments["files"] for _host, module, arguments in run.calls if module == "timer"]
    assert (f'"HTTPS_PROXY": "{url}"' in sent[CONFIG], TEST_SECRET in run.output) == (True, False)


def test_latest_upload_is_drilled_and_restored_only_by_its_name(cluster):
    file = time.strftime("%Y%m%dT%H%M%SZ.db", time.gmtime(time.time() + 1))
    upload(cluster, file)
    upload(cluster, "20990101T000000Z.db")
    named = f"restore_snapshot=members/m1/{file}"

    assert f"{file} from {cluster.folder}/store/members/m1" in " ".join(cluster.playbook("drill").ok().output.split())
    preview = cluster.playbook("restore", "--extra-vars=restore_snapshot=latest")
    assert f"quorate.kubernetes.restore -e {named}" in " ".join(preview.output.split())
    assert "restore_confirmed=kubernetes" in cluster.playbook("restore", f"--extra-vars={named}").output
    refused = cluster.playbook("restore", "--extra-vars=restore_snapshot=latest", CONFIRMED)
    assert (refused.code, named in refused.output, refused.changed) == (2, True, [])
    upload(
        cluster, file, snapshots.write(cluster.folder / "forged.db", {"/registry/configmaps/shop/forged": b"planted"})
    )
    forged = cluster.playbook("restore", f"--extra-vars={named}", CONFIRMED)
    assert (forged.code, "is not the snapshot that the preview" in forged.output, forged.changed) == (2, True, [])
    upload(cluster, file)
    cluster.playbook("restore", f"--extra-vars={named}", CONFIRMED).ok()
    assert not (cluster.inventory / ".quorate-preview.json").exists()
    assert list(cluster.inventory.rglob(file)) == []

    cluster.playbook("status")
    report = json.loads((cluster.inventory / "status/status.json").read_text())
    [finding] = [one["what"] for one in report["findings"] if one["category"] == "backups"]
    assert finding.endswith("are ignored: members/m1/20990101T000000Z.db")


def test_upload_hides_no_missing_backup(cluster):
    upload(cluster, time.strftime("%Y%m%dT%H%M%SZ.db", time.gmtime()))
    shutil.rmtree(cluster.folder / "store/snapshots")
    assert "there is no backup in" in cluster.playbook("status").output


def test_foreign_content_fails_the_drill_and_leaves_the_other_backups_usable(cluster):
    file = time.strftime("%Y%m%dT%H%M%SZ.db", time.gmtime(time.time() + 1))
    (foreign := cluster.folder / "foreign").write_text("all: {hosts: {}}")
    upload(cluster, file, foreign)
    drill = cluster.playbook("drill")
    assert (
        drill.code,
        f"members/m1/{file} in {cluster.folder}/store is damaged" in " ".join(drill.output.split()),
    ) == (2, True)
    [own] = stored_snapshots.list_names(cluster.folder / "store")
    cluster.playbook("drill", f"--extra-vars=drill_snapshot={own}").ok()


def test_copy_on_other_masters_gets_no_key_while_the_storage_is_down(cluster):
    cluster.playbook("status")
    (cluster.folder / "store").rename(cluster.folder / "away")
    cluster.groups = {"masters": {}, "workers": {}}
    cluster.add("masters", "m9", "198.18.1.9")
    [snapshot] = (cluster.inventory / "snapshots").glob("*.db")
    run = cluster.playbook("restore", f"--extra-vars=restore_snapshot={snapshot}", CONFIRMED)
    assert (run.code, "belongs to the cluster" in " ".join(run.output.split()), run.calls) == (2, True, [])
