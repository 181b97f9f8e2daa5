"""The directories of kubelet and the runtimes, as their files on a host have them."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _data_directories
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions

UNIT = "[Service]\nExecStart=/opt/kubelet \\\n  --root-dir=/data/kubelet \\\n  --v=2\n"


@pytest.mark.parametrize(
    ("component", "text", "expected"),
    [
        ("containerd", 'root = "/data"\n[plugins.a]\nstate = "/a"\n', {"root": "/data", "state": "/run/containerd"}),
        ("crio", '[crio]\nrunroot = "/run/a"\n', {"crio.root": "/var/lib/crio/storage", "crio.runroot": "/run/a"}),
        ("docker", '{"data-root": "/data"}', {"data-root": "/data", "exec-root": "/run/docker"}),
        ("kubelet", UNIT, {"root-dir": "/data/kubelet"}),
    ],
)
def test_directories_of_a_component(monkeypatch, component, text, expected):
    monkeypatch.setattr(_files, "read_text", lambda _path: text)
    assert _data_directories.observe({component: {"altered": []}, "etcd": {}}) == expected


def test_file_that_was_cut_short_tells_nothing(monkeypatch):
    monkeypatch.setattr(_files, "read_text", lambda _path: "")
    assert _data_directories.observe({"containerd": {"altered": ["/etc/containerd/config.toml"]}}) == {}


@pytest.mark.parametrize("runtime", ["containerd", "crio", "docker"])
def test_defaults_are_those_of_the_role(runtime):
    config = _expressions.load_all_role_variables()[f"__container_runtime_{runtime}_config"]
    for setting, default in _data_directories.DEFAULTS[runtime].items():
        table, _dot, key = setting.rpartition(".")
        assert config.get(table, config).get(key, default) == default
