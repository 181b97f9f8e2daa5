"""The playbook restore_objects refuses bad input, with played hosts. tests/integration/objects has a real API server."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.long


def test_bad_input_reaches_no_master(build_cluster):
    cluster = build_cluster(masters=3, workers=1, backups=True)
    cluster.playbook("backup").ok()
    for setting, reason in (
        ("namespace=", "-e restore_objects_namespace=NAME"),
        ("names=web", "a kind and a name"),
        ("namespace=typo", "no namespace typo"),
    ):
        run = cluster.playbook("restore_objects", f"--extra-vars=restore_objects_{setting}")
        assert (run.code, reason in run.output, run.changed) == (2, True, []), run.output
        assert [module for _host, module, _arguments in run.calls if "objects" in module] == []
    assert not (cluster.inventory / ".objects").exists()
