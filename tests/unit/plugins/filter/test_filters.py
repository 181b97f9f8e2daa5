"""The filters by their names in Ansible. Tests of the utilities cover their logic."""

from __future__ import annotations

import importlib
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.errors import AnsibleFilterError

PLUGINS = "ansible_collections.quorate.kubernetes.plugins.filter"
FOLDER = Path(__file__).resolve().parents[4] / "plugins/filter"
NAMES = sorted(path.stem for path in FOLDER.glob("*.py"))


def filter_of(name: str) -> Callable[..., Any]:
    function: Callable[..., Any] = importlib.import_module(f"{PLUGINS}.{name}").FilterModule().filters()[name]
    return function


@pytest.mark.parametrize("name", NAMES)
def test_each_file_has_one_filter_with_its_name(name: str) -> None:
    module = importlib.import_module(f"{PLUGINS}.{name}")
    assert list(module.FilterModule().filters()) == [name]
    documentation = yaml.safe_load(module.DOCUMENTATION)
    assert documentation["name"] == name
    assert documentation["version_added"]


@pytest.mark.parametrize(
    ("name", "value", "arguments", "options", "expected"),
    [
        pytest.param("merge_settings", {"a": 1, "b": 1}, [{"b": 2}, {"a": None}], {}, {"b": 2}, id="merge_settings"),
        pytest.param("merge_settings", {"a": None, "b": 1}, [], {}, {"b": 1}, id="merge_settings without arguments"),
        pytest.param(
            "node_object",
            {"name": "m1", "kinds": ["master"], "zone": "a", "region": "", "labels": {"b": "c"}, "taints": []},
            [],
            {},
            {
                "name": "m1",
                "labels": {"node-role.kubernetes.io/control-plane": "", "topology.kubernetes.io/zone": "a", "b": "c"},
                "taints": [],
            },
            id="node_object",
        ),
        pytest.param(
            "local_metrics",
            ["etcd"],
            [],
            {"balanced": True},
            {"etcd": "http://127.0.0.1:2381/metrics"},
            id="local_metrics",
        ),
        pytest.param(
            "reachable_master",
            {"masters": ["m1", "m2"]},
            [["w1", "m2"]],
            {},
            "m2",
            id="reachable_master",
        ),
        pytest.param(
            "reachable_master", {"masters": ["m1", "m2"]}, [{}], {}, "m1", id="reachable_master without a reachable one"
        ),
        pytest.param("to_toml", {"a": {"b": [1]}}, [], {}, "[a]\nb = [1]\n", id="to_toml"),
        pytest.param("unit_arguments", {"v": 2, "a": True}, [], {}, "  --a=true \\\n  --v=2", id="unit_arguments"),
    ],
)
def test_value(name: str, value: Any, arguments: list[Any], options: Mapping[str, Any], expected: Any) -> None:
    assert filter_of(name)(value, *arguments, **options) == expected


@pytest.mark.parametrize(
    ("name", "value", "arguments", "message"),
    [
        pytest.param("merge_settings", "text", [], "takes mappings, not str", id="merge_settings of a text"),
        pytest.param("merge_settings", {}, [["a"]], "takes mappings, not list", id="merge_settings with a list"),
        pytest.param("to_toml", [1], [], "takes a mapping, not list", id="to_toml"),
        pytest.param("unit_arguments", "--v=2", [], "takes a mapping of flags, not str", id="unit_arguments"),
        pytest.param("unit_arguments", {"a": "b\nc"}, [], "line break", id="unit_arguments with a line break"),
    ],
)
def test_invalid_arguments_are_an_error(name: str, value: Any, arguments: list[Any], message: str) -> None:
    with pytest.raises(AnsibleFilterError, match=message):
        filter_of(name)(value, *arguments)


def test_kubeconfig_refers_to_files_and_embeds_none() -> None:
    config = filter_of("kubeconfig")("https://x:1", authority="/ca.crt", directory="/c", user="kubelet")
    assert config["clusters"] == [
        {"name": "default", "cluster": {"server": "https://x:1", "certificate-authority": "/ca.crt"}}
    ]
    assert config["users"] == [
        {"name": "kubelet", "user": {"client-certificate": "/c/client.crt", "client-key": "/c/client.key"}}
    ]
    (context,) = config["contexts"]
    assert config["current-context"] == context["name"]
    assert context["context"] == {"cluster": "default", "user": "kubelet"}
    assert "data" not in str(config)


def test_kubeconfig() -> None:
    config = filter_of("kubeconfig")("https://127.0.0.1:7443", user="kubelet", directory="/etc/kubernetes/kubelet")
    assert config["clusters"][0]["cluster"] == {
        "server": "https://127.0.0.1:7443",
        "certificate-authority": "/etc/kubernetes/pki/ca.crt",
    }
    assert config["users"][0]["user"] == {
        "client-certificate": "/etc/kubernetes/kubelet/client.crt",
        "client-key": "/etc/kubernetes/kubelet/client.key",
    }
