"""One host gets a setting of its own, and keeps those of its group: docs/settings.md."""

from __future__ import annotations

import pytest
import yaml

from tests.manual.reader import PLAYBOOK, blocks

pytestmark = pytest.mark.usefixtures("healthy_cluster")


def test_preview_adds_one_key_on_one_host_and_drops_none(editing_reader):
    of_group, of_host = blocks("one-host")
    shared = yaml.safe_load(of_group.text)["shared_kubelet_config"]
    of_lab = editing_reader.variables()["workers_kubelet_config"]
    editing_reader.do(of_group, of_host)
    # The hosts of the lab need these settings.
    editing_reader.set(shared_kubelet_config={**shared, **of_lab})
    run = editing_reader.type(f"{PLAYBOOK}site --check --diff --limit w1,w2")
    changed = [line for line in run.output.splitlines() if line[:1] in ("+", "-") and line[:3] not in ("+++", "---")]
    assert changed == ["+maxPods: 150"], run.last_lines
    assert "  w1: restart kubelet" in run.output, run.last_lines
