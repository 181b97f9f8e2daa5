"""The copy of a cluster, with played hosts. tests/integration has a real API server, and the scenario clusters real hosts."""

from __future__ import annotations

import json

import pytest

from tests.bench.played.cluster import Cluster
from tests.cluster.checkout_secrets import read_files

pytestmark = pytest.mark.long

PASSPHRASE = "passphrase of production"


def test_empty_hosts_become_a_copy_that_gets_nothing_of_the_original(tmp_path):
    original = Cluster(tmp_path / "production", masters=1)
    del original.variables["etcd_snapshot_destination"]
    original.variables["pki_archive_passphrase"] = PASSPHRASE
    original.add_workers(1)
    original.playbook("site").ok()
    original.playbook("backup").ok()
    before = read_files(original.inventory)

    copy = Cluster(tmp_path / "staging", masters=1)
    copy.add_workers(1)
    copy.variables.update(cluster_name="staging", restore_copy_passphrase=PASSPHRASE)
    options = "--extra-vars=restore_copy_of=../../production/inventory/snapshots restore_snapshot=latest"
    refused = copy.playbook("restore", options)
    assert (refused.code, refused.calls) == (2, [])
    assert all(f"the host {name} has" in refused.output for name in ("m1", "w0001")), refused.output

    copy.move({"m1": "10.9.0.1", "w0001": "10.9.0.2"})
    run = copy.playbook("restore", f"{options} restore_confirmed=staging").ok()
    assert "Next: review the held workloads" in run.output
    assert read_files(original.inventory) == before
    sent = str(run.calls)
    public_parts = [content for name, content in before.items() if name.endswith(("ca.crt", "trusted.pub"))]
    assert len(public_parts) == 4
    assert [part for part in public_parts if part.decode().splitlines()[2] in sent] == []
    assert PASSPHRASE not in sent + run.output
    assert "is ISOLATED" in run.output

    applied = [arguments for host, module, arguments in run.calls if (host, module) == ("m1", "components")]
    started = [component["name"] for arguments in applied for component in arguments["components"]]
    assert started.index("pod-isolation") < started.index("kube-apiserver")

    copy.add_workers(1)
    copy.playbook("site").ok()
    assert all("pod-isolation" in copy.host(name).state["components"] for name in ("m1", "w0001", "w0002"))

    # An older copy has the setting in place of the record.
    record = copy.inventory / "pki/scale.json"
    record.write_text(json.dumps({**json.loads(record.read_text()), "is_copy": False}))
    refused = copy.playbook("site", "--limit=w0002")
    assert (refused.code, "Its pods are isolated" in refused.output) == (2, True), refused.output
