# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says how a copy differs from the original, and what it can still reach."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ....module_utils._problem import show
from ..._common._facts._cluster_topology import Destination, Isolation
from ..._settings._network._isolation import ENFORCE
from . import _plan, _policies
from ._reasons import Reason

_MOST_EXAMPLES = 5


def describe(plan: _plan.CopyPlan, *, original: str, isolation: Isolation) -> Iterator[str]:
    """Yield the paragraphs of the preview."""
    yield (
        f"This makes a COPY of the cluster {original}, which this run does not contact. "
        "The copy has CAs and keys of its own, and none of the data in volumes."
    )
    yield from _describe_differences(plan)
    yield from _describe_wishes(plan)
    yield from _describe_operators(plan, original=original)
    yield from _describe_start(plan, original=original, isolation=isolation)


def _describe_differences(plan: _plan.CopyPlan) -> Iterator[str]:
    unreadable = [*plan.list_damaged(), *(path for paths in plan.without_key.values() for path in paths)]
    differences = {**plan.differences, Reason.UNREADABLE: [path.removeprefix("/registry/") for path in unreadable]}
    for reason in Reason:
        heading, remedy = reason.value
        if names := differences.get(reason):
            yield f"{heading}: {_join(names)}. {remedy}"
    counts = [f"{resource} ({count})" for resource, count in plan.transient.items()]
    if counts:
        yield f"LEFT OUT, because they have ended, or the copy creates its own: {_join(counts)}."
    if plan.buckets:
        yield f"Velero cannot write to these buckets: {_join(plan.buckets)}."


def _describe_wishes(plan: _plan.CopyPlan) -> Iterator[str]:
    if plan.kept:
        yield f"KEPT, because you have named them. They can act outside of any isolation: {_join(plan.kept)}."
    if plan.readers:
        yield f"Custom resources are left out because these may read them: {_join(plan.readers)}."
    used = {entry for name in plan.kept for entry in plan.wishes.find_entries(name)}
    # An operator may create such a pod later.
    unused = [entry for entry in plan.wishes.keeps if entry not in used and not entry.startswith("pods/")]
    if unused:
        yield (
            "These entries of restore_copy_keeps have NO EFFECT, because their objects do not exist, need no entry, "
            f"or cannot be kept: {_join(unused)}."
        )


def _describe_operators(plan: _plan.CopyPlan, *, original: str) -> Iterator[str]:
    workloads = [workload for workload in plan.workloads if not workload.pods.startswith(plan.addon_pods)]
    accounts = {workload.account for workload in workloads}
    resources_by_operators: dict[str, list[str]] = {}
    for resource, keys in sorted(plan.custom_resources.items()):
        allowed = {account for account in accounts if plan.survey.access.allows(account, resource)}
        operators = _join(workload.name for workload in workloads if workload.account in allowed)
        examples = _join(sorted(keys)[:_MOST_EXAMPLES])
        rest = f" and {len(keys) - _MOST_EXAMPLES} more" if len(keys) > _MOST_EXAMPLES else ""
        resources_by_operators.setdefault(operators, []).append(f"{resource} ({examples}{rest})")
    if resources_by_operators:
        yield (
            f"These OPERATORS have the credentials of the cluster {original}. "
            "If they reach the systems behind their custom resources, they change and delete the real ones:"
        )
    for operators, resources in sorted(resources_by_operators.items()):
        yield f"- {operators or 'none of your workloads'}: {', '.join(resources)}"


def _describe_start(plan: _plan.CopyPlan, *, original: str, isolation: Isolation) -> Iterator[str]:
    if namespaces := {workload.namespace for workload in plan.workloads}:
        yield f"The workloads in these namespaces are HELD: {_join(namespaces)}."
    yield f"Only the pods whose names begin like this start: {_join([*plan.addon_pods, *plan.wishes.starts])}."
    yield f"All workloads have the passwords and addresses of the cluster {original}."
    if isolation["mode"] == ENFORCE:
        allowed = _join(map(_format_destination, isolation["allowed"]))
        others = f"the API, and {allowed}" if allowed else "and the API"
        yield f"The copy is ISOLATED: its pods reach only each other, {others}."
        if isolation["name_servers"]:
            yield "All pods reach the name servers. If these accept updates, external-dns changes the real records."
    else:
        yield (
            "The copy is NOT ISOLATED: once they start, they use the real databases, mail servers and clouds. "
            "To prevent that, remove cluster_isolation: none from its inventory."
        )
    yield f"Start them afterwards with: {_policies.RELEASE_COMMAND}"


def _format_destination(destination: Destination) -> str:
    return f"{destination['network']} port {destination['port']}" if destination["port"] else destination["network"]


def _join(names: Iterable[str]) -> str:
    """List all names, however many there are."""
    return ", ".join(name if name.isprintable() else show(name) for name in sorted(names))
