"""The check of the inventory takes exactly those flags for durations that the programs of Kubernetes do."""

from __future__ import annotations

import re
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _program_settings

from . import harness


@pytest.mark.parametrize(
    "name", ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy"]
)
def test_duration_flags(name: str) -> None:
    text = subprocess.run(
        [harness.program("kubernetes", name), "--help"], capture_output=True, text=True, check=True
    ).stdout
    flags = dict(re.findall(r"(?m)^ {2,6}(?:-\w, )?--([\w-]+) ?(\w*)", text))
    assert "duration" in flags.values()
    assert [
        flag for flag, kind in flags.items() if _program_settings.is_duration_flag(flag) != (kind == "duration")
    ] == []
