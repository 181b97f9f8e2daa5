"""Whether a host has to reboot, from files and from the output of dnf."""

from __future__ import annotations

import platform
import time
from collections.abc import Mapping
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _reboot_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _processes

DNF_REBOOT = """Core libraries or services have been updated since boot-up:
  * glibc
  * kernel

Reboot is required to fully utilize these updates.
"""


@pytest.fixture
def no_dnf(monkeypatch: pytest.MonkeyPatch) -> None:
    def run(*_arguments: object, **_options: object) -> _host.CommandResult:
        raise _host.HostError("There is no program dnf on this host.")

    monkeypatch.setattr(_host, "run", run)


@pytest.mark.usefixtures("no_dnf")
@pytest.mark.parametrize(
    ("files", "reasons"),
    [
        pytest.param({}, [], id="no reason"),
        pytest.param(
            {"run/reboot-required": "*** System restart required ***\n"},
            ["/run/reboot-required exists"],
            id="Debian, no packages",
        ),
        pytest.param(
            {"run/reboot-required": "", "run/reboot-required.pkgs": "libssl3\nlibc6\nlibssl3\n"},
            ["updated packages need it: libc6, libssl3"],
            id="Debian, packages",
        ),
        pytest.param({"boot/vmlinuz-99.1": ""}, ["kernel 99.1 was installed after the last boot"], id="new kernel"),
        pytest.param({f"boot/vmlinuz-{platform.release()}": ""}, [], id="running kernel"),
    ],
)
def test_reasons(files: Mapping[str, str], reasons: list[str], tmp_path: Path) -> None:
    for name, content in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(content, encoding="utf-8")
    assert _reboot_observe.observe(str(tmp_path))["reasons"] == reasons


@pytest.mark.usefixtures("no_dnf")
def test_kernel_from_before_the_last_boot_is_no_reason(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The host may be configured to boot another kernel than the newest one."""
    (tmp_path / "boot").mkdir()
    (tmp_path / "boot/vmlinuz-99.1").touch()
    monkeypatch.setattr(time, "clock_gettime", lambda _clock: -60.0)
    assert _reboot_observe.observe(str(tmp_path))["reasons"] == []


@pytest.mark.parametrize(
    ("code", "output", "reasons"),
    [
        pytest.param(1, DNF_REBOOT, ["updated packages need it: glibc, kernel"], id="reboot needed"),
        pytest.param(0, "Reboot should not be necessary.\n", [], id="no reboot needed"),
        pytest.param(1, "", [], id="error, such as a missing plugin"),
    ],
)
def test_packages_of_dnf(
    code: int, output: str, reasons: list[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    dnf = tmp_path / "dnf"
    dnf.write_text(f"#!/bin/sh\ncat <<'END'\n{output}END\nexit {code}\n", encoding="utf-8")
    dnf.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    assert _reboot_observe.observe(str(tmp_path))["reasons"] == reasons


@pytest.mark.usefixtures("no_dnf")
@pytest.mark.parametrize(
    ("record", "planned", "rebooted"),
    [
        pytest.param(None, False, False, id="no record"),
        pytest.param(_processes.read_boot_id(), True, False, id="record of this boot"),
        pytest.param("8ff1a2c4 12", False, True, id="record of an earlier boot"),
    ],
)
def test_host_that_an_interrupted_run_has_left(
    record: str | None, planned: bool, rebooted: bool, tmp_path: Path
) -> None:
    if record:
        (tmp_path / "var/lib/quorate").mkdir(parents=True)
        (tmp_path / "var/lib/quorate/reboot").write_text(f"{record}\n", encoding="utf-8")
    state = _reboot_observe.observe(str(tmp_path))
    assert (state["planned"], state["rebooted"]) == (planned, rebooted)
