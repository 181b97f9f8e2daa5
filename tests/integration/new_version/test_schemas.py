"""The binaries of Kubernetes refuse exactly those settings that the check against their schema refuses."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Effect
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats._unit_arguments import (
    format_flag_value,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._upstream import (
    _partial_settings,
    _schema,
    _validation,
)
from lab import paths, platform
from lab.versions import CURRENT
from tests.new_version import schemas, trial

pytestmark = pytest.mark.long

VERSION = CURRENT["kubernetes"]
BINARIES = paths.cache().artifact(package="kubernetes", version=VERSION, architecture=platform.architecture())
VALUES = (True, "False", "no", "n", 1, -1, 2.0, 0.5, 2**31, "7", "0x1", "1Gi", "a<1", ["a"], [1], {"a": "1"}, {"a": 1})
HEADERS = {
    "kubelet": {"apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration"},
    "kube-proxy": {"apiVersion": "kubeproxy.config.k8s.io/v1alpha1", "kind": "KubeProxyConfiguration"},
}


def make_validator(name: str) -> _validation.Validator:
    [program] = [program for program in _schema.PROGRAMS if program.name == name]
    return _validation.Validator(program, schema=_schema.load("kubernetes", VERSION), version=VERSION)


def run(name: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [BINARIES / name, *arguments], capture_output=True, text=True, env={}, timeout=trial.TIMEOUT, check=False
    )


def read_config(name: str, config: dict[str, Any], directory: Path, *flags: str) -> str:
    """The log of a program that reads this configuration, and stops before it touches the machine."""
    path = directory / "config.yaml"
    path.write_text(yaml.safe_dump({**HEADERS[name], **config}), encoding="utf-8")
    stop = {
        "kubelet": [
            f"--tls-cipher-suites={trial.LAST_CIPHER_SUITE}",
            "--tls-cert-file=none",
            "--tls-private-key-file=none",
        ],
        "kube-proxy": [f"--write-config-to={directory}/written.yaml"],
    }
    return run(name, f"--config={path}", *stop[name], *flags).stderr


def test_schema_has_all_that_the_help_documents() -> None:
    assert list(schemas.compare_with_help(VERSION, BINARIES)) == []


@pytest.mark.parametrize(
    "flag", ["fail-swap-on", "max-pods", "max_open_files", "eviction-hard", "kube-reserved", "feature-gates"]
)
def test_types_of_flags(flag: str) -> None:
    for value in VALUES:
        is_refused = any(
            mistake.effect is Effect.NO_START for mistake in make_validator("kubelet").validate_flags({flag: value})
        )
        done = run("kubelet", f"--{flag}={format_flag_value(value)}", "--help")
        assert is_refused == (done.returncode != 0), value


@pytest.mark.parametrize(
    ("name", "path"),
    [
        ("kubelet", "failSwapOn"),
        ("kubelet", "maxPods"),
        ("kubelet", "memoryThrottlingFactor"),
        ("kubelet", "providerID"),
        ("kubelet", "clusterDNS"),
        ("kubelet", "cpuManagerPolicyOptions"),
        ("kubelet", "MaxPods"),
        ("kube-proxy", "conntrack"),
        ("kube-proxy", "logging.verbosity"),
        ("kube-proxy", "logging.options.json.infoBufferSize"),
    ],
)
def test_types_of_keys(name: str, path: str, tmp_path: Path) -> None:
    for value in VALUES:
        config: Any = value
        for key in reversed(path.split(".")):
            config = {key: config}
        mistakes = list(make_validator(name).validate_config(config))
        log = read_config(name, config, tmp_path)
        assert any(mistake.effect is Effect.NO_START for mistake in mistakes) == bool(
            re.search("cannot unmarshal|quantities must", log)
        ), (value, log)
        assert any(mistake.effect is Effect.INEFFECTIVE for mistake in mistakes) == ("unknown field" in log), (
            value,
            log,
        )


@pytest.mark.parametrize(
    ("merges", "flags", "expected"),
    [
        (False, [], ["memory.available"]),
        (True, [], _partial_settings.DEFAULT_THRESHOLDS),
        (True, ["--eviction-hard=nodefs.available<1%"], ["nodefs.available"]),
    ],
)
def test_thresholds_that_kubelet_keeps(merges: bool, flags: list[str], expected: list[str], tmp_path: Path) -> None:
    config = {"evictionHard": {"memory.available": "500Mi"}, _partial_settings.MERGE: merges}
    log = read_config("kubelet", config, tmp_path, *flags)
    assert set(re.findall(r"\w+\.(?:available|inodesFree)", log)) == set(expected)
