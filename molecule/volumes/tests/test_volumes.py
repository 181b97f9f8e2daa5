"""A database goes from w2 to w1, then to m1, and then to a new cluster. The tests build on each other."""

from __future__ import annotations

import base64
import json
import re
import shlex
import shutil
import tarfile
import tempfile
from pathlib import Path

import yaml

from tests.cluster.database import PASSWORD
from tests.cluster.lab_command import run_lab_command
from tests.cluster.notebook import IMAGE as BUSYBOX
from tests.cluster.notebook import Notebook
from tests.cluster.playbook import assert_unchanged
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.servers import run_prometheus
from tests.cluster.wait import wait_until
from tests.cluster.workload import is_ready
from tests.manual.reader import blocks

HOOK = "pre.hook.backup.velero.io/command"
CLAIM = "shop/data-database-0"
CACHE = Path(__file__).with_name("cache.yml")
WAIT_FOR_CACHE = "kubectl rollout status deployment/cache --namespace=shop --timeout=5m"
ON_W1 = ("--all-namespaces", "--field-selector=spec.nodeName=w1", "--output=name")
# user::rw-, user:33:r--, group::r--, mask::rw-, other::---, in the format of the kernel.
ACL = "02000000 01000600ffffffff 0200040021000000 04000400ffffffff 10000600ffffffff 20000000ffffffff"
SET_ATTRIBUTES = (
    "open('marked', 'w').close(); os.setxattr('marked', 'user.colour', b'blue'); "
    f"os.setxattr('marked', 'system.posix_acl_access', bytes.fromhex('{ACL}'))"
)
SHOW_ATTRIBUTES = "print([os.getxattr('marked', name) for name in ('user.colour', 'system.posix_acl_access')])"


def run(reader, playbook, options=""):
    return reader.type(f"ansible-playbook quorate.kubernetes.{playbook} {options}")


def list_findings(reader):
    """Run status, and return what it says about the backups of volumes."""
    run(reader, "status", "-e status_wait=120")
    report = json.loads((reader.directory / "inventory/status/status.json").read_text(encoding="utf-8"))
    assert report["unchecked"] == []
    return [finding["what"] for finding in report["findings"] if finding["check"] == "volume_backups"]


def back_up(reader, *, phase="Completed"):
    """Return the name of the new backup."""
    output = reader.follow("velero-backup").output
    assert f"with status: {phase}." in output
    return re.search(r"velero-daily-\d+", output)[0]


def back_up_during_writes(reader, database):
    """Return the name of the backup, and the range for the number of its rows."""
    before = database.find_last_acknowledged()
    name = back_up(reader)
    after = database.find_last_acknowledged()
    assert after > before
    return name, range(before, after)


def list_backups_of_database(reader):
    rows = [line.split() for line in reader.follow("velero-list").output.splitlines()]
    return [row[0] for row in rows if row[1:4] == ["shop", "database-0", "data"] and row[-1] == "Completed"]


def restore_volume(reader, backup):
    output = reader.replacing({"velero-daily-20270101020000": backup}).follow("velero-restore").output
    assert "with status: Completed." in output


def move_volume(reader, real):
    """The steps share their variables, so they run in one shell."""
    mover = reader.replacing(real)
    mover.type("".join(mover.text(block) for block in blocks("volume-move")))


def run_in_volume(reader, login, code):
    """Run Python on a host, in the directory of the database's volume."""
    command = f"cd /var/lib/local-path/*database-0 && python3 -c {shlex.quote(f'import os; {code}')}"
    return reader.type(f"{login} {shlex.quote(command)}").output


def remove_worker(reader, name, options=""):
    run(reader, "remove", f"-e remove_hosts={name} {options}")
    groups = yaml.safe_load((reader.directory / "inventory/hosts.yml").read_text(encoding="utf-8"))
    del groups["workers"]["hosts"][name]
    reader.write("inventory/hosts.yml", yaml.safe_dump(groups))


def find_node(kubectl):
    return kubectl("get", "pod/database-0", "--namespace=shop", "--output=jsonpath={.spec.nodeName}")


def test_status_and_an_alert_report_a_failed_backup(reader, kubectl, tmp_path):
    pod = ("pod/database-0", "--namespace=shop")
    hook = json.loads(kubectl("get", *pod, "--output=json"))["metadata"]["annotations"][HOOK]
    run(reader, "monitoring")
    shutil.copytree(reader.directory / "inventory/monitoring", tmp_path / "monitoring")
    shorten_intervals(tmp_path / "monitoring/prometheus.yml")

    with run_prometheus(blocks("prometheus")[0].text, directory=tmp_path) as prometheus:
        wait_until("a schedule without a good backup", lambda: prometheus.query(alert("VolumeBackupOld")), within=120)
        kubectl("annotate", "--overwrite", *pod, f"{HOOK}=false")
        name = back_up(reader, phase="PartiallyFailed")
        kubectl("annotate", "--overwrite", *pod, f"{HOOK}={hook}")
        assert list_findings(reader) == [
            f"Velero's backup {name} has failed: PartiallyFailed",
            f"Velero has no backup of the claim {CLAIM}",
        ]
        wait_until("the alert of the failure", lambda: prometheus.query(alert("VolumeBackupFailed")), within=120)
        back_up(reader)
        wait_until("the end of the first alert", lambda: not prometheus.query(alert("VolumeBackupOld")), within=120)


def shorten_intervals(path):
    """The test waits three times for a scrape, and then for the evaluation of the rules."""
    config = yaml.safe_load(path.read_text(encoding="utf-8"))
    config["global"] |= {"scrape_interval": "15s", "evaluation_interval": "5s"}
    path.write_text(yaml.safe_dump(config), encoding="utf-8")


def alert(name):
    return f'ALERTS{{alertname="{name}", schedule="velero-daily"}}'


def read_objects(reader, backup):
    """Return the files that a backup has in the bucket, by their paths."""
    with tempfile.TemporaryDirectory() as folder:
        reader.type(f"velero backup download {backup} --output={folder}/objects.tar.gz")
        with tarfile.open(f"{folder}/objects.tar.gz") as archive:
            return {member.name: archive.extractfile(member).read() for member in archive if member.isfile()}


def test_bucket_has_no_secret(reader):
    objects = b"".join(read_objects(reader, list_backups_of_database(reader)[-1]).values())
    assert b"data-database-0" in objects
    for secret in (PASSWORD.encode(), TEST_SECRET.encode()):
        assert secret not in objects
        assert base64.b64encode(secret) not in objects


def test_only_the_annotation_of_a_pod_leaves_its_volume_out(reader, kubectl):
    claim, label = ("pvc/cache", "--namespace=shop"), "velero.io/exclude-from-backup"
    kubectl("create", "--filename=-", stdin=CACHE.read_text(encoding="utf-8").replace("IMAGE", BUSYBOX))
    reader.type(WAIT_FOR_CACHE)
    reader.type("kubectl exec deployment/cache --namespace=shop -- sh -c 'echo cached > /data/file'")

    kubectl("label", *claim, f"{label}=true")
    backup = back_up(reader)
    assert has_copy_of_cache(reader, backup)
    claims = [path for path in read_objects(reader, backup) if path.startswith("resources/persistentvolumeclaims/")]
    assert {Path(path).stem for path in claims} == {"data-database-0"}

    kubectl("label", *claim, f"{label}-")
    reader.follow("velero-exclude")
    reader.type(WAIT_FOR_CACHE)
    backup = back_up(reader)
    assert not has_copy_of_cache(reader, backup)

    reader.type("kubectl delete deployment/cache pvc/cache --namespace=shop --cascade=foreground")
    output = reader.type(f"velero restore create --from-backup={backup} --selector=app=cache --wait").output
    assert "with status: Completed." in output
    assert kubectl("get", *claim, "--output=jsonpath={.status.phase}") == "Pending"
    reader.follow("velero-rebind")
    reader.type(WAIT_FOR_CACHE)
    assert reader.type("kubectl exec deployment/cache --namespace=shop -- cat /data/file").output == "cached\n"
    reader.type("kubectl delete deployment/cache pvc/cache --namespace=shop --cascade=foreground")


def has_copy_of_cache(reader, backup):
    rows = [line.split() for line in reader.follow("velero-list").output.splitlines()]
    return any(row[:2] == [backup, "shop"] and row[2].startswith("cache-") for row in rows)


def test_backup_for_leaving_has_the_secrets(reader):
    assert "with status: Completed." in reader.follow("velero-leave").output
    assert "leaving" in list_backups_of_database(reader)
    assert base64.b64encode(PASSWORD.encode()) in b"".join(read_objects(reader, "leaving").values())
    reader.type("velero backup delete leaving --confirm")
    wait_until("the deletion", lambda: "leaving" not in list_backups_of_database(reader), within=180, every=2)


def test_volumes_move_to_a_larger_disk(reader, database, login):
    """A directory stands for the disk."""
    database.create_table()
    with database.writing():
        mover = reader.replacing({"ssh root@192.0.2.22": login["w2"]})
        copy, bring_back = blocks("larger-disk")
        reader.type(f"{login['w2']} 'mkdir /mnt/new'")
        assert mover.do(copy).output.endswith("copied\n")
    volumes = "/var/lib/local-path"
    reader.type(f"{login['w2']} 'mv {volumes} {volumes}.old && mkdir {volumes} && mount --bind /mnt/new {volumes}'")
    mover.do(bring_back)
    reader.type("kubectl rollout status statefulset/database --namespace=shop --timeout=5m")
    assert database.count_rows() >= database.find_last_acknowledged()


def test_database_moves_off_a_worker_without_losing_a_row(reader, database, kubectl, login):
    assert find_node(kubectl) == "w2"
    attributes = run_in_volume(reader, login["w2"], f"{SET_ATTRIBUTES}; {SHOW_ATTRIBUTES}")
    # As with most storage drivers. The hooks of later backups have to write there.
    run_in_volume(reader, login["w2"], "os.chown('.', 0, 0); os.chmod('.', 0o755)")
    with database.writing():
        move_volume(reader, {"ssh root@192.0.2.22": login["w2"], "ssh root@192.0.2.21": login["w1"]})
    remove_worker(reader, "w2")

    assert run_in_volume(reader, login["w1"], SHOW_ATTRIBUTES) == attributes
    assert find_node(kubectl) == "w1"
    assert database.count_rows() >= database.find_last_acknowledged()
    assert not database.has_started_from_base_backup()


def test_database_returns_on_another_node_after_its_own_is_lost(reader, database, api, kubectl, login):
    with database.writing():
        backup, rows = back_up_during_writes(reader, database)
        prepare_old_disk(reader, Notebook(api, kubectl), login)
        run_lab_command("kill", "w1")
    # remove would try to drain a node that is still Ready.
    wait_until("a NotReady node", lambda: not is_ready(api.get("/api/v1/nodes/w1")), within=120, every=1)
    remove_worker(reader, "w1", "-e remove_abandon_volumes=true")
    wait_until("the end of the pods of w1", lambda: not kubectl("get", "pods", *ON_W1), within=180, every=2)
    reader.follow("velero-restart")
    reader.type("kubectl rollout status deployment/velero --namespace=velero --timeout=5m")
    # The schedule goes on. Its backup lacks the volume, and the hook fails without a running pod.
    back_up(reader, phase="PartiallyFailed")
    assert list_backups_of_database(reader)[-1] == backup

    restore_volume(reader, backup)

    assert find_node(kubectl) == "m1"
    assert database.count_rows() in rows
    assert database.has_started_from_base_backup()


def prepare_old_disk(reader, notebook, login):
    """Start an application on w1 that has no backup. A copy of its volume on m1 stands for the disk of w1."""
    notebook.kubectl("cordon", "m1")
    notebook.deploy()
    notebook.write("only-on-the-disk")
    notebook.kubectl("uncordon", "m1")
    pack, unpack = "tar -c /var/lib/local-path/*notebook*", "mkdir -p /mnt/old && tar -x -C /mnt/old"
    reader.type(f"{login['w1']} '{pack}' | {login['m1']} '{unpack}'")


def test_volume_returns_from_the_disk_of_a_lost_host(reader, api, kubectl, login):
    real = {
        "database": "notebook",
        "shop": "default",
        'ssh root@192.0.2.22 "tar --create --sparse --numeric-owner --xattrs --directory=/': (
            f'{login["m1"]} "tar --create --sparse --numeric-owner --xattrs --directory=/mnt/old'
        ),
        "ssh root@192.0.2.21": login["m1"],
        "w2": "w1",
        "w1": "m1",
    }
    move_volume(reader, real)
    assert Notebook(api, kubectl).read() == ["only-on-the-disk"]
    reader.type("kubectl delete statefulset/notebook pvc/data-notebook-0")


def test_database_returns_after_all_hosts_and_the_control_node_are_lost(
    reader, inventory, database, kubectl, login, import_images
):
    # Velero's backup is the newer one, so the restored cluster has to find it in the bucket.
    run(reader, "backup")
    with database.writing():
        backup, rows = back_up_during_writes(reader, database)
        run_lab_command("replace", "m1")
    sources = {name: (inventory / name).read_text(encoding="utf-8") for name in ("hosts.yml", "group_vars/all.yml")}
    shutil.rmtree(inventory)
    for name, text in sources.items():
        reader.write(f"inventory/{name}", text)

    run(reader, "restore", "-e restore_snapshot=latest -e restore_confirmed=kubernetes")
    import_images("m1")
    wait_until("the backup in the new cluster", lambda: backup in list_backups_of_database(reader), within=300, every=5)
    assert "FailedMount" in kubectl("get", "events", "--namespace=shop")
    assert reader.type(f"{login['m1']} 'ls /var/lib/local-path 2>/dev/null || true'").output == ""
    restore_volume(reader, backup)

    assert database.count_rows() in rows
    assert list_findings(reader) == [f"Velero has no backup of the claim {CLAIM}"]


def test_site_keeps_the_restored_rows_and_backups_go_on_with_a_new_password(reader, database):
    rows = database.count_rows()
    entry = reader.variables()["addons_extra"]["velero"]
    entry["values"]["configuration"]["backupStorageLocation"][0]["prefix"] = "second"
    reader.set(addons_extra={"velero": entry}, vault_velero_password=f"{TEST_SECRET}-2")
    run(reader, "site")
    assert database.count_rows() == rows
    reader.follow("velero-password")
    back_up(reader)
    assert list_findings(reader) == []
    assert_unchanged(run(reader, "site"))
