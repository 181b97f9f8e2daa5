# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The image of virtual machines."""

from __future__ import annotations

import subprocess

import pytest

from lab import image, machine
from lab.inventory import Host
from tests.cluster.secrets import TEST_SECRET


def test_tag_depends_on_the_content_of_the_image(monkeypatch: pytest.MonkeyPatch) -> None:
    names = {machine.tag(public_key="one"), machine.tag(public_key="one"), machine.tag(public_key="two")}
    names.add(machine.tag(public_key="one", kind="arm64"))
    names.add(machine.tag(public_key="one", kind="selinux"))
    for module, name in ((image, "SERVER_PACKAGES"), (machine, "QEMU_PACKAGES")):
        monkeypatch.setattr(module, name, (*getattr(module, name), "vim"))
        names.add(machine.tag(public_key="one"))
    assert len(names) == 6


@pytest.mark.parametrize(
    ("kind", "emulator", "console"),
    [("machine", "qemu-system-x86_64", "ttyS0"), ("arm64", "qemu-system-aarch64", "ttyAMA0")],
)
def test_container_starts_the_emulator_of_the_processor(kind: str, emulator: str, console: str) -> None:
    script, name, *arguments = machine.command(Host(name="w1", address="192.168.77.21", kind=kind))[2:]
    assert (script, name) == (machine.START, "start-machine")
    assert arguments[:4] == ["192.168.77.21", "192.168.77.1", console, emulator]


def test_start_script_has_valid_syntax() -> None:
    subprocess.run(["sh", "-n"], input=machine.START, text=True, check=True)


def test_password_is_found_by_the_search_for_secrets() -> None:
    assert machine.PASSWORD == TEST_SECRET
