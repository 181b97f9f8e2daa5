# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks a machine of a pool and opens its firewall, as a run does for the hosts of the inventory."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _firewall, _kernel_modules, _selinux
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _abilities, _files, _host, _system, _units


def prepare(wanted: Mapping[str, Any]) -> None:
    """Refuse a new machine that is unfit, or else open its firewall. C(wanted) is the part C(system) of a definition.

    A machine that runs already only logs its problems, because a refusal would also keep upgrades and new CAs from it.
    """
    is_new = not _observe.read_records()
    firewall = _firewall.FIREWALLD if _units.running_services([_firewall.FIREWALLD]) else _system.firewall(new=is_new)
    if problems := " ".join(_problems(wanted, firewall=firewall)):
        if is_new and wanted["refuses"]:
            raise _host.HostError(f"This machine does not start kubelet. {problems}")
        _host.say(f"Warning about this machine: {problems}")
    if wanted["firewall_networks"]:
        for _network, command in _missing_rules(wanted, firewall=firewall):
            _host.say(f"Running {' '.join(command)}.")
            _host.run(command)


def _problems(wanted: Mapping[str, Any], *, firewall: str) -> Iterator[str]:
    if firewall and wanted["firewall_networks"] is None and not _accepts_pods(wanted, firewall=firewall):
        yield _firewall.refusal(firewall)
    selinux, directory = {path: _text(path) for path in _selinux.FILES}, wanted["programs_directory"]
    yield from _selinux.problems(selinux, is_allowed=wanted["allows_selinux"])
    if wanted["allows_selinux"]:
        yield from _selinux.directory_problems(
            selinux, directory=directory, label=_system.folder(directory, user="")["label"]
        )
    yield from (
        _abilities.problem(name, reason) for name in wanted["abilities"] if (reason := _abilities.observe(name))
    )
    yield from _kernel_modules.problems(_system.unloadable(wanted["modules"]))


def _accepts_pods(wanted: Mapping[str, Any], *, firewall: str) -> bool:
    """Whether its image was prepared for the cluster."""
    return firewall in (_firewall.FIREWALLD, _firewall.UFW) and not _missing_rules(wanted, firewall=firewall)


def _missing_rules(wanted: Mapping[str, Any], *, firewall: str) -> list[_firewall.Rule]:
    contents = {path: _text(path) for path in _firewall.FILES}
    return _firewall.missing_rules(
        firewall, hosts=wanted["firewall_networks"] or (), pods=wanted["pod_networks"], contents=contents
    )


def _text(path: str) -> str:
    return (_files.read_file(path) or b"").decode("utf-8", "replace")
