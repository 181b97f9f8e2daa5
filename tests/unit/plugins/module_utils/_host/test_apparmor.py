"""The probe for denied signals. A script stands in for aa-exec, because no kernel of the lab has the fault."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _apparmor

ALLOWS = 'shift 2; exec "$@"'
DENIES = 'kill() { return 1; }; eval "$5"'


@pytest.mark.parametrize(
    ("setting", "aa_exec", "profiles"),
    [
        pytest.param("1", DENIES, ["cri-containerd.apparmor.d"], id="denied"),
        pytest.param("1", ALLOWS, [], id="allowed"),
        pytest.param("0", DENIES, [], id="containers get no stacked label"),
        pytest.param("1", "exit 1", [], id="probe does not start"),
    ],
)
def test_profiles(tmp_path, monkeypatch, setting, aa_exec, profiles):
    files = {
        _apparmor.STACKS_LABELS: f"{setting}\n",
        _apparmor.LOADED_PROFILES: "tcpdump (enforce)\ncri-containerd.apparmor.d (enforce)\ndocker-default (complain)\n",
        "/aa-exec": f"#!/bin/sh\n{aa_exec}\n",
    }
    for name, content in files.items():
        path = Path(f"{tmp_path}{name}")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(content, encoding="utf-8")
        path.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    assert _apparmor.find_profiles_denying_signals(str(tmp_path)) == profiles
