"""What make catalog tries, and where it gets it."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from lab.versions import CURRENT
from tests.catalog import entries, sources

GROUPS = entries.read_groups()


def build(name, *, previous):
    (group,) = entries.select(GROUPS, [name])
    return entries.build_variables(group, previous=previous)


def test_each_official_file_is_tried():
    packages = {entry["package"] for group in GROUPS for entry in group.values() if "package" in entry}
    assert packages == set(_component_table.list_control_node_packages())


def test_selection_brings_what_it_needs():
    groups = entries.select(GROUPS, ["keda", "opentelemetry-operator"])
    assert [list(group) for group in groups] == [["cert-manager", "opentelemetry-operator"], ["keda"]]
    with pytest.raises(ValueError, match="certmanager"):
        entries.select(GROUPS, ["certmanager"])


def test_upgrade_from_upstream_ends_at_the_pinned_file(monkeypatch):
    monkeypatch.delenv(sources.VARIABLE, raising=False)
    variables = build("ingress", previous=False)
    assert variables["cluster_versions"] == {"gateway_api": CURRENT["gateway_api"]}
    assert "artifacts_accept_unpinned" not in variables


def test_directory_replaces_upstream(monkeypatch, tmp_path):
    monkeypatch.setenv(sources.VARIABLE, str(tmp_path))
    for name in ("previous/keda", "gateway_api/1.9.0", "gateway_api/1.10.0"):
        (tmp_path / name).mkdir(parents=True)
    assert build("keda", previous=True)["addons_extra"]["keda"] == {
        "chart": f"{tmp_path}/previous/keda",
        "namespace": "keda",
    }
    assert build("ingress", previous=False)["cluster_versions"] == {"gateway_api": "1.10.0"}
    with pytest.raises(FileNotFoundError):
        build("keda", previous=False)
