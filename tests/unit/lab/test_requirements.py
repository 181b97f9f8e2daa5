# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The check with which `make cluster` begins."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.lab import paths, requirements
from ansible_collections.quorate.kubernetes.lab.process import LabError


@pytest.mark.parametrize(
    ("memory", "disk", "expected"),
    [
        pytest.param(7.6, 20, [], id="a machine with 8 GiB"),
        pytest.param(3.8, 20, ["3.8 GiB of memory"], id="little memory"),
        pytest.param(2, 5, ["2.0 GiB of memory", "5.0 GiB of disk"], id="both at once"),
    ],
)
def test_small_machine_gets_warnings(memory, disk, expected):
    warnings = requirements.list_warnings(requirements.Resources(memory * 2**30, disk * 2**30))
    assert len(warnings) == len(expected)
    assert all(text in warning for text, warning in zip(expected, warnings))


@pytest.mark.parametrize(("user", "reason"), [(0, "Operation not permitted"), (1000, "sudo is not installed")])
def test_machine_without_privileges_is_refused(user, reason, tmp_path, monkeypatch):
    unshare = tmp_path / "unshare"
    unshare.write_text("#!/bin/sh\necho 'unshare: unshare failed: Operation not permitted' >&2\nexit 1\n")
    unshare.chmod(0o700)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr("os.geteuid", lambda: user)
    with pytest.raises(LabError, match=reason):
        requirements.check(paths.Cache(tmp_path / "cache"))
