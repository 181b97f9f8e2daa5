"""Effects of a component that something else has undone."""

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _effects
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _drift
from ansible_collections.quorate.kubernetes.plugins.module_utils._effects import Difference
from lab import archive

KERNEL = {
    "net/ipv4/ip_forward": "0",
    "net/ipv4/tcp_rmem": "1\t2\t3",
    "net/ipv4/conf/eth0.7/rp_filter": "1",
    "net/netfilter/nf_conntrack_max": "9",
}


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("-net.ipv4.ip_forward = 1", [Difference("net.ipv4.ip_forward is 0 instead of 1", _effects.CUT_OFF)]),
        ("net.ipv4.ip_forward=0", []),
        ("-net.ipv4.tcp_rmem = 1  2 3", []),
        ("net.ipv4.conf.eth0/7.rp_filter = 0", [Difference("net.ipv4.conf.eth0/7.rp_filter is 1 instead of 0")]),
        ("net/ipv4/conf/eth0.7/rp_filter = 0", [Difference("net/ipv4/conf/eth0.7/rp_filter is 1 instead of 0")]),
        ("-net.bridge.of-another-kernel = 1", []),
        ("net.ipv4.conf.*.rp_filter = 0", []),
        ("net.netfilter.nf_conntrack_max = 1", []),
    ],
)
def test_kernel_settings(tmp_path, line, expected):
    for name, value in KERNEL.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(value + "\n")
    assert list(_drift.compare_kernel_settings([line], str(tmp_path))) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        pytest.param("# -net.ipv4.ip_forward = 1\n-a.b = 2\n", ["-net.ipv4.ip_forward = 1", "-a.b = 2"], id="OpenSCAP"),
        pytest.param("# A leading - is fine\n# a.b = 2\n# - a.b = 2\n", [], id="comments of a template"),
    ],
)
def test_setting_that_a_remediation_has_turned_into_a_comment_is_still_wanted(text, expected):
    assert _drift.list_wanted_settings(text) == expected


def test_difference_that_survives_a_start_is_no_drift_unless_pods_need_it():
    forwarding, printed = Difference("net.ipv4.ip_forward is 0 instead of 1"), Difference("a.b is 16 instead of 0x10")
    with mock.patch.dict(_drift.CHECKS, {"systemd-sysctl": lambda _files: iter([forwarding, printed])}):
        assert _drift.find_drift("systemd-sysctl", {}) == [forwarding, printed]
        assert _drift.find_drift(
            "systemd-sysctl", {"settled": _drift.find_settled_differences("systemd-sysctl", [])}
        ) == [forwarding]


@pytest.mark.parametrize(
    ("name", "checked"),
    [("registry.example.com/pause:3.10", True), ("pause:3.10", False), ("docker.io/library/a:1", True)],
)
def test_names_in_an_archive(tmp_path, name, checked):
    (tmp_path / "image.tar").write_bytes(archive.docker_archive(archive.Image(name, "pause", "amd64"), b""))
    assert _drift.read_image_names(str(tmp_path / "image.tar")) == [name] * checked
    assert _drift.read_image_names(__file__) == []


@pytest.mark.parametrize(
    ("listed", "is_missing"), [("docker.io/library/a:1", False), ("a:1", False), ("a:2 quay.io/a:1", True)]
)
def test_image_of_docker_hub_is_found_under_the_name_of_each_runtime(tmp_path, monkeypatch, listed, is_missing):
    (tmp_path / "a.tar").write_bytes(archive.docker_archive(archive.Image("docker.io/library/a:1", "a", "amd64"), b""))
    (tmp_path / "runtime").write_text(f"#!/bin/sh\necho {listed}\n")
    (tmp_path / "runtime").chmod(0o755)
    monkeypatch.setattr(
        _drift, "_read_lines", lambda *_any: [f"ExecStart={tmp_path}/runtime --option value load {tmp_path}/a.tar"]
    )
    missing = Difference("the image docker.io/library/a:1 is missing")
    assert _drift.find_drift("container-images", {}) == [missing] * is_missing


@pytest.mark.parametrize(
    ("component", "effects"),
    [("systemd-modules-load", [_effects.CUT_OFF, _effects.NOT_ON_NETWORK]), ("kube-proxy", [_effects.NO_SERVICES])],
)
def test_drift_names_its_effect_on_pods(monkeypatch, component, effects):
    monkeypatch.setattr(_drift._system, "find_unloaded_modules", lambda _wanted: ["br_netfilter", "overlay"])
    monkeypatch.setattr(_drift._rules, "find_missing_proxy_rules", lambda _settings: ["rules are missing"])
    assert [difference.effect for difference in _drift.find_drift(component, {})] == effects
