# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks a machine of a pool and opens its firewall, as a run does for other hosts."""

from __future__ import annotations

from collections.abc import Iterator

from .. import _fapolicyd, _firewall, _kernel_modules, _selinux
from .._components import _observe
from .._host import _abilities, _files, _host, _system, _units
from ._definition import SystemSettings


def prepare(system: SystemSettings) -> None:
    """Refuse a new machine that is unfit, or else open its firewall.

    A machine that runs already only logs its problems, because a refusal would also keep upgrades and new CAs from it.
    """
    is_new = not _observe.read_records()
    firewall = (
        _firewall.FIREWALLD
        if _units.find_running_services([_firewall.FIREWALLD])
        else _system.detect_firewall(new=is_new)
    )
    if problems := " ".join(_find_problems(system, firewall=firewall)):
        if is_new and system["refuses"]:
            raise _host.HostError(f"This machine does not start kubelet. {problems}")
        _host.log(f"Warning about this machine: {problems}")
    if system["firewall_networks"]:
        for _network, command in _find_missing_rules(system, firewall=firewall):
            _host.log(f"Running {' '.join(command)}.")
            _host.run(command)


def _find_problems(system: SystemSettings, *, firewall: str) -> Iterator[str]:
    if firewall and system["firewall_networks"] is None and not _accepts_pods(system, firewall=firewall):
        yield _firewall.format_refusal(firewall)
    selinux_files = {path: _files.read_text(path) for path in _selinux.FILES}
    directory = system["programs_directory"]
    yield from _selinux.find_problems(selinux_files, is_allowed=system["allows_selinux"])
    if system["allows_selinux"]:
        label = _system.inspect_directory(directory, user="")["label"]
        yield from _selinux.find_directory_problems(selinux_files, directory=directory, label=label)
    yield from _fapolicyd.find_problems(_system.read_fapolicyd_rules(), programs_directory=directory)
    for name in system["abilities"]:
        reason = _abilities.observe(name)
        if reason:
            yield _abilities.format_problem(name, reason)
    yield from _kernel_modules.describe_problems(_system.find_unloadable_modules(system["modules"]))


def _accepts_pods(system: SystemSettings, *, firewall: str) -> bool:
    """Whether the image of the machine already has the firewall rules that the cluster needs."""
    return firewall in (_firewall.FIREWALLD, _firewall.UFW) and not _find_missing_rules(system, firewall=firewall)


def _find_missing_rules(system: SystemSettings, *, firewall: str) -> list[_firewall.Rule]:
    contents = {path: _files.read_text(path) for path in _firewall.FILES}
    return _firewall.find_missing_rules(
        firewall, hosts=system["firewall_networks"] or (), pods=system["pod_networks"], contents=contents
    )
