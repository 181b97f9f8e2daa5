"""The Corefile of an isolated cluster, with the real CoreDNS."""

from __future__ import annotations

import re
import subprocess

import jinja2
import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _dns
from tests.integration.smoke.test_coredns import unpack
from tests.unit.plugins.plugin_utils._settings.test_topology import fact

from . import harness

ADDRESS, NAME_SERVER, PORT = "127.79.0.1", "127.79.0.2", 1053
OUTSIDE = f".:53 {{\nbind {NAME_SERVER}\nhosts {{\n192.0.2.1 db.example.com\n}}\n}}\n"


def ask(name):
    return _dns.check_query(_dns.DnsQuery(ADDRESS, PORT, name, False, "192.0.2.1", _dns.A))


@pytest.mark.parametrize(("allows", "answer"), [([], "NXDOMAIN"), ([f"{NAME_SERVER}:53"], "")], ids=["none", "named"])
def test_other_names_exist_only_with_a_named_server(cluster, tmp_path, allows, answer):
    template = jinja2.Template((harness.ROOT / "roles/addons/templates/Corefile.j2").read_text(), trim_blocks=True)
    topology = fact(cluster_isolation="enforce", cluster_isolation_allows=allows)
    corefile = template.render(cluster_topology=topology, addons_coredns_port=PORT)
    # A pod would have a network and a ServiceAccount.
    corefile = re.sub(r" :(?=\d)", f" {ADDRESS}:", corefile).replace("errors", f"bind {ADDRESS}")
    corefile = corefile.replace("pods insecure", f"kubeconfig {cluster.kubeconfig}")
    (tmp_path / "Corefile").write_text(f"{corefile}\n{OUTSIDE}")
    with subprocess.Popen([unpack(tmp_path), "-conf", tmp_path / "Corefile"]) as process:
        try:
            own = "kubernetes.default.svc.cluster.local"
            harness.wait_for(lambda: "10.96.0.1" in ask(own), description="the address of the API")
            problem = ask("db.example.com")
            assert answer in problem if answer else not problem
        finally:
            process.kill()
