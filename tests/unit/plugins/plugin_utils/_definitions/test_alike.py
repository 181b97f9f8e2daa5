"""Workers count as alike only if they agree in all that their roles read. tests/unit/playbooks/test_scale.py has whole runs."""

from __future__ import annotations

import re

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _alike
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._templates import ROLES
from tests.bench.played.host import Host

OF_WORKERS = ("artifacts", "container_runtime", "flannel", "load_balancer", "log_shipper", "monitoring", "node", "pki", "workers")


def test_each_part_of_the_observation_that_a_definition_reads_is_a_trait(tmp_path):
    """With the filter default, a missing part would be no error, and a worker that needs a change would count as unchanged."""
    observed = Host.create(tmp_path, "w1", "192.0.2.1").host_facts({"commands": ["haproxy"]})["ansible_facts"]["host_observation"]
    files = [path for role in OF_WORKERS for part in ("defaults", "vars", "templates") for path in (ROLES / role / part).rglob("*.*")]
    files.remove(ROLES / "load_balancer/vars/main/virtual_address.yml")  # of masters
    read = {path for file in files for path in re.findall(r"host_observation\.([\w.]+)", file.read_text())}
    assert "system.resolver.path" in read
    for path in read:
        traits = _alike._read_by_roles(observed)
        for key in path.split("."):
            assert key in traits, path
            traits = traits[key]
