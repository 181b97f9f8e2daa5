"""The action plugin manifests: parsing of objects, and when they need no API request."""

from __future__ import annotations

from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultSecret
from ansible.template import trust_as_template

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _manifests_plan, _object_record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._facts import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._manifests import _manifests_action


def namespace(name: str) -> str:
    return f"{{apiVersion: v1, kind: Namespace, metadata: {{name: {name}}}}}"


@pytest.mark.parametrize(
    ("arguments", "names"),
    [
        pytest.param({}, [], id="no objects"),
        pytest.param({"objects": None, "text": None, "files": None, "relative_to": None}, [], id="null"),
        pytest.param({"text": trust_as_template(namespace("a"))}, ["a"], id="tagged text of Ansible"),
        pytest.param({"files": ["a.yml"], "text": namespace("text")}, ["text", "outer"], id="text and files"),
        pytest.param({"files": "a.yml,sub"}, ["outer", "inner"], id="list of an INI file"),
        pytest.param({"files": ["a.yml"], "relative_to": "sub"}, ["inner"], id="another directory"),
    ],
)
def test_objects_of(arguments: dict[str, Any], names: list[str], tmp_path) -> None:
    (tmp_path / "sub").mkdir()
    (tmp_path / "a.yml").write_text(namespace("outer"))
    (tmp_path / "sub/a.yml").write_text(namespace("inner"))
    assert [
        thing["metadata"]["name"] for thing in _manifests_action.read_objects(arguments, directory=str(tmp_path))
    ] == names


@pytest.mark.parametrize(
    ("arguments", "problem"),
    [
        pytest.param({"text": "a: [1"}, "text, line 2: this is not valid YAML", id="no yaml"),
        pytest.param({"text": "a: 1\n---\n" * 25}, r"(?s)text, line 1: .*line 39: .*And 5 more", id="many problems"),
        pytest.param({"objects": {"a": 1}}, "objects must be a list, but it is dict", id="no list"),
        pytest.param({"text": {"a": 1}}, "text must be text, but it is dict", id="no text"),
    ],
)
def test_invalid_objects(arguments: dict[str, Any], problem: str) -> None:
    with pytest.raises(_base.Refused, match=problem):
        _manifests_action.read_objects(arguments)


@pytest.mark.parametrize(
    ("kinds", "trusted"),
    [
        pytest.param(["master", "node"], True, id="master"),
        pytest.param(["node", "worker"], False, id="worker"),
        pytest.param(["etcd"], False, id="etcd host"),
    ],
)
def test_only_observations_of_masters_are_used(kinds: list[str], *, trusted: bool) -> None:
    observation = {"run": "1", "objects": {"access": "digest"}}
    topology = {"run": "1", "hosts": {"a": {"kinds": kinds}}}
    assert (
        _observation.get_for_masters(
            {"cluster_topology": topology, "hostvars": {"a": {"ansible_facts": {"host_observation": observation}}}}
        )
        == [observation] * trusted
    )


OBJECT = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "shop"}}
SAME = {"objects": {"addons": _object_record.compute_wanted_digest([OBJECT], manager="quorate")}}


@pytest.mark.parametrize(
    ("arguments", "observed", "applied"),
    [
        pytest.param({"record": "addons"}, [SAME], True, id="already applied"),
        pytest.param(
            {"record": "addons"}, [{"objects": {}}, SAME], True, id="already applied according to another master"
        ),
        pytest.param({"record": "other"}, [SAME], False, id="other record"),
        pytest.param({}, [SAME], False, id="no record"),
        pytest.param({"record": "addons", "field_manager": "me"}, [SAME], False, id="other field manager"),
        pytest.param({"record": "addons", "wait": True}, [SAME], True, id="already applied and ready"),
        pytest.param({"record": "addons", "state": "absent"}, [SAME], False, id="absent"),
        pytest.param({"record": "addons"}, [{"objects": {"addons": None}}], False, id="changed since"),
        pytest.param({"record": "addons"}, [{"objects": None}, {}], False, id="API not reachable"),
        pytest.param({"record": "addons"}, [], False, id="not observed"),
    ],
)
def test_is_applied(arguments: dict[str, Any], observed: list[dict[str, Any]], *, applied: bool) -> None:
    assert _manifests_action.is_applied(arguments, [OBJECT], observed) is applied
    assert not _manifests_action.is_applied(arguments, [{**OBJECT, "metadata": {"name": "other"}}], observed)


def test_values_of_an_encrypted_file_are_hidden_but_not_the_names_of_its_objects(tmp_path) -> None:
    text = "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}}}, data: {{key: value-of-{name}}}}}"
    (tmp_path / "a.yml").write_bytes(_vault.encrypt(text.format(name="encrypted").encode(), "password"))
    (tmp_path / "b.yml").write_text(text.format(name="clear"))
    loader = DataLoader()
    loader.set_vault_secrets([("default", VaultSecret(b"password"))])
    objects = _manifests_action.read_objects({"files": ["."]}, directory=str(tmp_path), loader=loader)
    result = _manifests_plan.build_result(_manifests_plan.plan_without_server(objects, present=True))
    diff = _manifests_action._hide_encrypted_files(result, objects)["diff"]
    assert {part["after_header"]: part["after"].splitlines()[2] for part in diff} == {
        "ConfigMap clear": "  key: value-of-clear",
        "ConfigMap encrypted": "  key: (secret)",
    }
