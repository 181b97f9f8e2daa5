# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the nodes whose container runtime a run rebuilds, and the command that asks for it."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ....module_utils import _component_table
from ....module_utils._components import _runtime_damage
from ....module_utils._problem import Problem, show_hosts
from ..._common import _command
from .._values import _text_values

VARIABLE = "container_runtime_rebuild"

AFFECTED_COMPONENTS = (*_component_table.list_role_components("container_runtime"), "container-images", "kubelet")
"""The components that fail if the runtime's data is corrupt."""


def format_options(hosts: Collection[str]) -> str:
    """Return the options with which the playbook site rebuilds the runtime of these hosts."""
    names = ",".join(sorted(hosts))
    return f"--limit {names} -e {VARIABLE}={names}"


def advise(component: str, *, host: str, journal: str) -> str:
    """Return advice for a component that has not started. Empty unless the data of the runtime is damaged."""
    if component not in AFFECTED_COMPONENTS or not _runtime_damage.find_damage(journal):
        return ""
    return (
        f"The data of the container runtime on {host} is damaged. This command rebuilds it, and keeps all volumes: "
        f"{_command.format_playbook('site', format_options([host]))}"
    )


def read_names(variables: Mapping[str, Any]) -> list[str]:
    """Return the hosts to rebuild. A value that is not a list is ignored, because the variable check reports it."""
    names = _text_values.as_list(variables.get(VARIABLE))
    return [str(name) for name in names] if isinstance(names, list) else []


def check(
    variables: Iterable[Mapping[str, Any]], *, nodes: Collection[str], extra: Collection[str]
) -> Iterator[Problem]:
    """Check that the variable is an extra variable, and names only nodes.

    C(variables) are those of each host, and C(extra) has the names of the extra variables.
    """
    requested: set[str] = set()
    for host_variables in variables:
        requested.update(read_names(host_variables))
    if not requested:
        return
    unknown = requested.difference(nodes)
    if VARIABLE not in extra:
        what = f"{VARIABLE} is in the inventory, so every run would end the pods of these nodes"
        yield Problem(
            place="all hosts", what=what, remedy=f"Remove it, and run site once with {format_options(requested)}"
        )
    elif unknown:
        what = f"{VARIABLE} has {show_hosts(unknown)}, but the inventory has no such master or worker"
        yield Problem(place="all hosts", what=what, remedy=f"Name one of {show_hosts(nodes)}")
