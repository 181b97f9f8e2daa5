"""A change of node_trusted_cas on simulated hosts."""

from __future__ import annotations

import ssl

import pytest

from tests.bench.played.cluster import Cluster
from tests.company_root import make_ca

pytestmark = pytest.mark.long

HOSTS = ["e1", "m1", "w0001", "w0002"]
NODES = HOSTS[1:]


def list_restarts(calls):
    return [(name, answer["actions"]) for name, module, answer in calls if module == "components" and answer["changed"]]


def test_change_is_previewed_rolled_out_and_taken_back(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    cluster.groups["etcd"] = {}
    cluster.add("etcd", "e1")
    cluster.add_workers(2)
    cluster.variables["node_trusted_cas"] = [make_ca("old")]
    built = cluster.playbook("site").ok()
    for host in HOSTS:
        modules = [module for name, module, _arguments in built.calls if name == host]
        assert modules.index("trust_store") < modules.index("artifacts")

    file = cluster.inventory / "company-ca.crt"
    cluster.variables["node_trusted_cas"] = ["{{ lookup('ansible.builtin.file', inventory_dir ~ '/company-ca.crt') }}"]
    file.write_bytes(ssl.PEM_cert_to_DER_cert(make_ca("new")))
    refused = cluster.playbook("site")
    assert (refused.code, refused.calls, "Convert DER" in refused.output) == (2, [], True), refused.output[-3000:]

    file.write_text(make_ca("new"))
    plan = tmp_path / "plan.json"
    before = cluster.host("e1").state["trusted_cas"]
    assert cluster.playbook("site", "--check", f"--extra-vars=cluster_plan_json={plan}").ok().changed == HOSTS
    assert cluster.host("e1").state["trusted_cas"] == before
    calls = []
    cluster.watch = lambda name, module, _arguments, answer: calls.append((name, module, answer))
    changed = cluster.playbook("site", f"--extra-vars=cluster_plan_approved={plan}").ok()
    assert "change the trusted CAs" in changed.output
    assert sorted(list_restarts(calls)) == [(name, {"containerd": "restart"}) for name in NODES]

    again = cluster.playbook("site").ok()
    assert again.changed == []
    assert {module for _name, module, _arguments in again.calls} == {"host_facts", "witness"}

    calls.clear()
    del cluster.variables["node_trusted_cas"]
    cluster.playbook("site").ok()
    assert sorted(list_restarts(calls)) == [(name, {"containerd": "restart"}) for name in NODES]
    assert [cluster.host(name).state["trusted_cas"] for name in HOSTS] == [{}] * len(HOSTS)
