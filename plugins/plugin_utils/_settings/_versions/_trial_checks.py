# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the inventory against the trial of a minor version.

The rules for emulation are those of KEP-4330. Kubernetes itself only logs a warning about alpha features.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any

from ....module_utils import _go_flags, _version
from ....module_utils._problem import Problem, show_name
from ..._common._formats._unit_arguments import format_flag_value
from .._model import Inventory
from .._upstream import _schema
from . import _trial, _version_checks, _versions
from ._trial import VARIABLE
from ._versions import FILE, KUBERNETES, parse_minor

EMULATION_FLAGS = (
    "emulated-version",
    "emulation-forward-compatible",
    "min-compatibility-version",
    "runtime-config-emulation-forward-compatible",
)
"""They change which APIs an emulating binary serves, or in which version it stores objects."""

TEMPLATE_VARIABLES = (
    "masters_api_server_unit_template",
    "masters_controller_manager_unit_template",
    "masters_scheduler_unit_template",
)
TEMPLATE_NEEDS = ("cluster_topology.control_plane.directory", "cluster_topology.control_plane.flags")


def check_variable(inventory: Inventory, *, upgrades: bool, extra: Collection[str]) -> Iterator[Problem]:
    """Check that the request is meant for this run. C(extra) has the names of the extra variables."""
    if not inventory.trial.request:
        return
    if VARIABLE not in extra:
        what = f"{VARIABLE} is in the inventory, so an outdated checkout could begin or end a trial"
        yield Problem(place="all hosts", what=what, remedy="Remove it, and pass it to the playbook upgrade with -e")
    elif not upgrades:
        what = f"{VARIABLE} is set, but only the playbook upgrade begins or ends a trial"
        yield Problem(place="all hosts", what=what, remedy="Leave it out, or run upgrade")


def find_refusals(inventory: Inventory, *, read_template: Callable[[str], str], restores: bool = False) -> list[str]:
    """Return why the run must not change the cluster.

    The preflight reports them. At the first check of the inventory, the record may still be outdated.
    """
    if reason := _check_request(inventory) or _check_cluster_version(inventory, restores=restores):
        return [reason]
    refusals: list[str] = []
    if inventory.trial.keeps_nodes:
        refusals += _check_other_versions(inventory)
    if inventory.trial.version:
        for host in inventory.masters:
            refusals += _check_flags(inventory, host)
            refusals += _check_templates(inventory, host, read_template)
    return list(dict.fromkeys(refusals))


def _check_request(inventory: Inventory) -> str:
    trial = inventory.trial
    if trial.request == _trial.BEGIN:
        return _check_beginning(inventory)
    if trial.request and not trial.recorded_state:
        return f"{VARIABLE} is {trial.request}, but the cluster has no trial. To begin one, give it the new version."
    if trial.request == _trial.ROLLBACK and trial.recorded_state == _versions.COMPLETED:
        return (
            f"The trial of Kubernetes {trial.recorded_version} cannot be rolled back, because a run has begun to complete "
            "the upgrade. API servers may have stored objects that the former version cannot read. "
            f"If that run has not finished, repeat it with -e {VARIABLE}={_trial.COMPLETE}. "
            "To go back by a snapshot, see docs/recover.md#undo-a-minor-upgrade-with-a-snapshot."
        )
    if trial.request == _trial.COMPLETE and trial.recorded_state == _versions.ROLLED_BACK:
        return (
            f"The trial of Kubernetes {trial.recorded_version} was rolled back, so it cannot be completed. "
            f"Begin it again, or upgrade without {VARIABLE}."
        )
    return ""


def _check_beginning(inventory: Inventory) -> str:
    version = inventory.trial.version
    current = inventory.choice.recorded.get(KUBERNETES)
    if not current:
        return "A trial needs a running cluster. Build it with the playbook site first."
    if not _trial.is_next_minor(version, after=current):
        return (
            f"{VARIABLE} is {version}, but the cluster has Kubernetes {current}. Only the next minor version can run on "
            f"trial. For a patch version, set cluster_version and leave {VARIABLE} out."
        )
    minor = _version.find_unsupported({KUBERNETES: version}).get(KUBERNETES)
    if minor and f"{KUBERNETES}={minor}" not in inventory.get_setting(_version_checks.ACCEPTED):
        return (
            f"{VARIABLE} is {version}, which this collection does not support. Update the collection. "
            f"On a test cluster, you can add {KUBERNETES}={minor} to {_version_checks.ACCEPTED} instead."
        )
    return ""


def _check_cluster_version(inventory: Inventory, *, restores: bool) -> str:
    """The inventory has the old minor version during a trial, and the new one to complete it."""
    trial = inventory.trial
    if not trial.request and not trial.version:
        return ""
    wanted = inventory.choice.chosen[KUBERNETES]
    current = inventory.choice.recorded[KUBERNETES]
    if trial.request == _trial.COMPLETE:
        if parse_minor(wanted) == parse_minor(trial.recorded_version):
            return ""
        return f"cluster_version is {wanted}. To complete the upgrade, set it to {trial.recorded_version}."
    if parse_minor(wanted) == parse_minor(current):
        return ""
    if restores:
        return (
            f"cluster_version is {wanted}, but {FILE} has {current} with a trial of {trial.version}. "
            f"{_trial.OUTDATED_RECORD} Use {current} only if the data is from before any run with "
            f"{VARIABLE}={_trial.COMPLETE}."
        )
    refusal = (
        f"cluster_version is {wanted}, but the cluster keeps {current} until a trial is completed. Set it to {current}"
    )
    if trial.request:
        return f"{refusal}."
    return f"{refusal}, or complete the trial of {trial.version}: run upgrade with -e {VARIABLE}={_trial.COMPLETE}."


def _check_other_versions(inventory: Inventory) -> Iterator[str]:
    choice = inventory.choice
    for package, version in sorted(choice.named.items()):
        if choice.recorded.get(package, version) != version:
            yield (
                f"The inventory has {package} {version}, but the cluster has {choice.recorded[package]}. A run that "
                f"begins or rolls back a trial changes no other version. Set it back for this run."
            )


def _check_flags(inventory: Inventory, host: str) -> Iterator[str]:
    for program in _schema.PROGRAMS:
        if program.name in _trial.COMPONENTS:
            flags = inventory.get_flags(host, program.flags_variable)
            for setting in _find_unsafe_settings(flags, version=inventory.trial.version):
                yield (
                    f"{program.flags_variable} {setting}, so a trial could not be rolled back safely. "
                    "Remove it, or upgrade without a trial."
                )


def _find_unsafe_settings(flags: Mapping[str, Any], *, version: str) -> Iterator[str]:
    for name in EMULATION_FLAGS:
        if flags.get(name) and _go_flags.parse_bool(flags[name]) is not False:
            yield f"has {name}"
    for api in _list_enabled(flags.get("runtime-config")):
        if "alpha" in api or api == "api/all":
            yield f"enables alpha APIs with {show_name(api)} in runtime-config"
    for name in _list_enabled(flags.get("feature-gates")):
        # The control plane accepts a component before the name, as in kube:NAME.
        gate = name.rpartition(":")[2].strip()
        alpha_gates = _schema.load(KUBERNETES, version).former_alpha_gates
        if alpha_gates is None:
            yield f"enables the feature gate {show_name(gate)}, which may be alpha"
        elif gate in (*alpha_gates, "AllAlpha"):
            yield f"enables the alpha feature gate {show_name(gate)}"


def _list_enabled(value: Any) -> Iterator[str]:
    """Yield the names that a flag such as a=true,b=false turns on. A name without a value is on."""
    for item in format_flag_value(value or "").split(","):
        name, _equals, switch = item.partition("=")
        if name.strip() and _go_flags.parse_bool(switch.strip()) is not False:
            yield name.strip()


def _check_templates(inventory: Inventory, host: str, read_template: Callable[[str], str]) -> Iterator[str]:
    for variable in TEMPLATE_VARIABLES:
        template = inventory.get_option(host, variable)
        if template == inventory.host_defaults.get(variable):
            continue
        text = read_template(template)
        if not all(name in text for name in TEMPLATE_NEEDS):
            yield (
                f"The template in {variable} would not run the binary of the trial with emulation. "
                f"Use {' and '.join(TEMPLATE_NEEDS)} in it, as the template of the collection does."
            )
