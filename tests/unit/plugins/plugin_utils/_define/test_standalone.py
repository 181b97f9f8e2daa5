"""One entry in the table gives a program its files and its identity."""

from __future__ import annotations

import dataclasses
import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _standalone

IDENTITY = _component_table.ApiIdentity("system:probe:", "quorate:probes", reads={"": ("services",)})
PROBE = _component_table.ComponentRow(
    "probe", kinds=("node",), package="probe", user="probe", identity=IDENTITY, files=("config.yaml",)
)


@pytest.fixture
def _only_probe(monkeypatch):
    monkeypatch.setattr(_component_table, "COMPONENTS", (PROBE,))


@pytest.mark.usefixtures("_only_probe")
def test_kubeconfig_names_the_certificate_of_the_node():
    [definition] = _standalone.build_definitions(["node"], present=[], templates={}, server="https://api")
    config, kubeconfig = definition["files"]
    other, certificate = _standalone.with_certificates({"node": ["kubelet"]}, node="w1")["node"]
    assert (config["path"], config["template"]) == ("/etc/kubernetes/probe/config.yaml", "probe.config.yaml.j2")
    assert json.loads(kubeconfig["content"])["users"][0]["user"]["client-certificate"] == certificate["path"]
    assert (other, certificate["common_name"]) == ("kubelet", "system:probe:w1")
    assert {one["owner"] for one in (config, kubeconfig, certificate)} == {"probe"}


@pytest.mark.usefixtures("_only_probe")
@pytest.mark.parametrize(
    ("of_pools", "groups"),
    [([], ["quorate:probes"]), (["node"], ["quorate:probes", "system:nodes"])],
)
def test_only_those_that_run_it_have_its_rights(of_pools, groups):
    role, binding = _standalone.build_rbac_objects(of_pools=of_pools)
    assert role["rules"] == [{"apiGroups": [""], "resources": ["services"], "verbs": ["list", "watch"]}]
    assert [one["name"] for one in binding.get("subjects", ())] == groups


def test_pools_have_the_rights_of_an_option(monkeypatch):
    option = dataclasses.replace(PROBE, kinds=("node_probe",))
    monkeypatch.setattr(_component_table, "COMPONENTS", (option,))
    _role, binding = _standalone.build_rbac_objects(of_pools=["node"])
    assert "system:nodes" in [one["name"] for one in binding["subjects"]]
