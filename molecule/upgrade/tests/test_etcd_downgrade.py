"""Downgrade etcd to the previous minor version while a client writes, and upgrade it again."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from lab import versions
from tests.cluster.api import Api
from tests.cluster.etcd import endpoint_status
from tests.cluster.playbook import run_playbook
from tests.cluster.probe import Probe
from tests.manual.reader import read_playbook

pytestmark = pytest.mark.long

NEWER = versions.CURRENT["etcd"]
OLDER = versions.PREVIOUS["etcd"]


@pytest.mark.parametrize("target", [pytest.param(OLDER, id="downgrade"), pytest.param(NEWER, id="upgrade")])
def test_etcd_changes_its_version_without_lost_writes(
    target: str, inventory: Path, api: Api, group_hosts: Callable[[str], list[str]], etcdctl: Callable[..., str]
) -> None:
    packages = {"flannel_cni": "0.9.1", "etcd": target}
    extra = json.dumps({"cluster_version": versions.DEFAULT["kubernetes"], "cluster_versions": packages})
    probe = Probe(api=api, name="etcd-version")
    with probe:
        run = run_playbook(*read_playbook("upgrade-etcd"), f"--extra-vars={extra}", inventory=inventory)
    assert run.code == 0, run.last_lines
    found = {endpoint_status(etcdctl, name)["version"] for name in group_hosts("etcd")}
    assert found == {target}
    probe.find_lost_writes()
    assert probe.result.lost == []
