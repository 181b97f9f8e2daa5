"""The archive of a cluster with a stopped unit, whose journal is huge and has secrets."""

from __future__ import annotations

import json
import uuid

import pytest

from tests.cluster.diagnosis import texts
from tests.cluster.hosts import run_command, start_times
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.secrets import control_node_secrets, host_secrets, secrets_in_text
from tests.manual.reader import read_playbook

pytestmark = pytest.mark.usefixtures("healthy_cluster")

DROP_IN = "/run/systemd/system/kube-proxy.service.d/test.conf"
VOLUME = "/var/lib/kubelet/pods/test"
# As the unit itself would log them.
LOG = """
import socket, sys
journal = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
for line in ["x" * 3000] * 200 + ["y" * 50000] + sys.argv[1:]:
    journal.sendto(f"MESSAGE={line}\\nOBJECT_SYSTEMD_UNIT=kube-proxy.service\\n".encode(), "/run/systemd/journal/socket")
"""


def test_archive_has_the_cause_and_no_secret(hosts, inventory, tmp_path):
    # Not the secret of the tests, because no journal may have that.
    own = {name: uuid.uuid4().hex for name in ("environment", "file", "proxy", "variable", "mounted")}
    unit = f"[Service]\nEnvironment=A={own['environment']} ALL_PROXY=http://a:{own['proxy']}@proxy.invalid\nEnvironmentFile={DROP_IN}.env\n"
    files = {
        DROP_IN: unit,
        f"{DROP_IN}.env": f"B={own['file']}\n",
        f"{VOLUME}/volumes/kubernetes.io~secret/a/key": own["mounted"],
    }
    settings = {"diagnose_directory": str(tmp_path), "database_password": own["variable"]}
    (tmp_path / "settings.json").write_text(json.dumps(settings))
    command = [*read_playbook("diagnose"), f"--extra-vars=@{tmp_path / 'settings.json'}"]
    try:
        for path, text in files.items():
            run_command(hosts["w2"], "printf %s %s | install -D -m 0600 /dev/stdin %s", "%s", text, path)
        run_command(hosts["w2"], "systemctl daemon-reload && systemctl stop kube-proxy")
        run_command(hosts["w2"], "python3 -c %s %s 'the cause' && journalctl --sync", LOG, " ".join(own.values()))
        before = start_times(hosts["w2"])
        run = assert_unchanged(assert_ok(run_playbook(*command, inventory=inventory)))
        assert start_times(hosts["w2"]) == before
    finally:
        run_command(
            hosts["w2"],
            f"rm -rf {DROP_IN} {DROP_IN}.env {VOLUME}; systemctl daemon-reload && systemctl start kube-proxy",
        )
    found = texts(tmp_path)
    assert (
        secrets_in_text("\n".join(found.values()), {**own, **control_node_secrets(inventory), **host_secrets(hosts)})
        == set()
    )
    assert "It lacks" not in found["README.txt"], run.last_lines
    assert {"hosts/w1/kubelet.log", "hosts/m1/etcd.log", "history.txt", "versions.json"} <= found.keys()
    journal = found["hosts/w2/kube-proxy.log"]
    assert ("the cause" in journal, "(secret) " * 4 in journal, len(journal) <= 256 * 1024) == (True, True, True)
    assert "Environment=A=(secret) ALL_PROXY=(secret)" in found["hosts/w2/units.txt"]
    assert "component kube-proxy" in found["plan.md"]
