# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what a new version of Kubernetes would refuse, and what would block a drain.

A finding is an error only if the upgrade itself would fail on it. What breaks for others, or may pass, is a warning.
Its name is what upgrade_accept takes. One without a name cannot be accepted.
"""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._problem import ERROR, WARNING, Finding, show, show_hosts, to_one_line
from ....module_utils._version import Version
from ..._settings._programs._schema_checks import DroppedSetting
from ..._settings._upstream import _apis
from . import _kube_version

MAX_SHOWN = 30
"""For each check and severity, unless the user asks for all."""

Result = Mapping[str, Any]


@dataclasses.dataclass(frozen=True)
class UpgradeFacts:
    """What a run has read about an upgrade.

    Attributes:
        target: the new version of Kubernetes.
        risks: the result of the module upgrade_info.
        settings: those that it has dropped, of the hosts and pools that get a new minor version.
        addons: the result of the step addons; empty if it did not run.
        audit_logs: the result of the module audit_log_info on each master.
        blocked_pods: as the module cluster_info returns them.
        strict_nodes: the Nodes on which a pod that prevents the drain is sure to stop this run.
    """

    target: Version
    risks: Result
    settings: Sequence[DroppedSetting] = ()
    addons: Result = dataclasses.field(default_factory=dict)
    audit_logs: Mapping[str, Result] = dataclasses.field(default_factory=dict)
    blocked_pods: Sequence[Result] = ()
    strict_nodes: Collection[str] = ()


def run_checks(facts: UpgradeFacts) -> list[Finding]:
    """Run all checks. The errors come first."""
    checks = (_check_settings, _check_apis, _check_charts, _check_clients, _check_drains, _list_unread)
    findings = dict.fromkeys(itertools.chain.from_iterable(check(facts) for check in checks))
    return sorted(findings, key=lambda finding: finding.severity is not ERROR)


def _check_settings(facts: UpgradeFacts) -> Iterator[Finding]:
    for setting in facts.settings:
        where = f"pool {setting['pool']}" if setting["pool"] else show_hosts(setting["hosts"])
        remedy = "Remove it from the inventory. The release notes of Kubernetes say what replaces it"
        yield Finding(
            ERROR if setting["is_error"] else WARNING,
            f"{where}: {setting['what']}",
            remedy,
            name=f"setting:{setting['name']}",
        )


def _check_apis(facts: UpgradeFacts) -> Iterator[Finding]:
    table = _apis.load(str(facts.target))
    if not table:
        for api_version in sorted({api["api_version"] for api in facts.risks["unstable_apis"]}):
            what = f"The cluster serves {api_version}, and the collection does not know whether {facts.target} does"
            yield Finding(WARNING, what, "Look it up in the release notes of Kubernetes", name=f"api:{api_version}")
        return
    removed = {(api["api_version"], api["kind"]) for api in facts.risks["removed_apis"]}
    for api_version in sorted({version for version, _kind in removed if version not in table.kinds}):
        what = f"The cluster serves {api_version}, which is removed. The API server may not start if a flag names it"
        remedy = "Delete the objects that no other version serves, and take it out of runtime-config in masters_api_server_flags"
        yield Finding(WARNING, what, remedy, name=f"api:{api_version}")
    for entry in facts.addons.get("types", ()):
        api_version, kind = entry["api_version"], entry["kind"]
        if (api_version, kind) not in removed:
            continue
        successor = table.find_successor(api_version, kind)
        remedy = f"Convert it to {successor}" if successor else "Remove it, because no other version has this kind"
        for place in entry["places"]:
            yield Finding(
                ERROR, f"{kind} of {api_version} is removed, and is in {place}", remedy, name=f"api:{api_version}"
            )
    yield from _check_release_apis(facts, table, removed=removed)


def _check_release_apis(
    facts: UpgradeFacts, table: _apis.ApiTable, *, removed: Collection[tuple[str, str]]
) -> Iterator[Finding]:
    """Helm cannot upgrade a release whose stored manifest has a kind that is not served."""
    for release in facts.risks["releases"]:
        name = release["name"]
        for api_version, kind in release["types"]:
            what = (
                f"The Helm release {name} has {kind} of {api_version}, which is removed, so Helm could not upgrade it"
            )
            if (api_version, kind) in removed:
                remedy = "First upgrade the release to a chart without it, on the running version of Kubernetes"
                yield Finding(
                    ERROR if name in facts.addons.get("kube_versions", ()) else WARNING,
                    what,
                    remedy,
                    name=f"release:{name}",
                )
            elif table.is_built_in(api_version) and not table.has(api_version, kind):
                yield Finding(
                    WARNING,
                    what,
                    "Correct its stored manifest with the Helm plugin mapkubeapis",
                    name=f"release:{name}",
                )


def _check_charts(facts: UpgradeFacts) -> Iterator[Finding]:
    deployed = {release["name"]: release["kube_version"] for release in facts.risks["releases"]}
    changing = facts.addons.get("kube_versions", {})
    for name, constraint in {**deployed, **changing}.items():
        if not _kube_version.excludes(constraint, facts.target):
            continue
        effect = "Helm would refuse it in this run" if name in changing else "Helm would refuse later changes with it"
        what = f"The chart of the release {name} has the kubeVersion {show(constraint)}. {effect}"
        remedy = f"Use a version of the chart that supports Kubernetes {facts.target}"
        yield Finding(ERROR if name in changing else WARNING, what, remedy, name=f"release:{name}")


def _check_clients(facts: UpgradeFacts) -> Iterator[Finding]:
    calls = [call for log in facts.audit_logs.values() for call in log["clients"]]
    calls.sort(key=lambda call: str(call["last"]))
    last_calls = {(call["user"], call["agent"], call["api"]): call["last"] for call in calls}
    for (user, agent, api), last in sorted(last_calls.items()):
        what = f"The removed API {api} was last called at {last} by {show(user)} with {show(agent)}"
        yield Finding(WARNING, what, "Update this client, or its manifests", name=f"client:{user}")


def _check_drains(facts: UpgradeFacts) -> Iterator[Finding]:
    for entry in facts.risks["refused_pods"]:
        cause, _semicolon, setting = entry["cause"].partition("; ")
        what = f"Pod {entry['pod']} prevents the drain of {entry['node']}: {cause}"
        action = "Wait until it has finished" if entry["may_finish"] else "Move it"
        # The brackets have the settings of other playbooks.
        remedy = f"{action}. Or, {setting.partition(' (')[0]}"
        is_error = entry["node"] in facts.strict_nodes and not entry["may_finish"]
        yield Finding(ERROR if is_error else WARNING, what, remedy, name=f"pod:{entry['pod']}")
    # Never an error: operators of databases move their primary, and so free its budget, once the node is cordoned.
    for entry in facts.blocked_pods:
        if entry["node"] in facts.risks["drained_nodes"]:
            what = f"Pod {entry['pod']} on {entry['node']} cannot be evicted now: {entry['cause']}"
            yield Finding(
                WARNING, what, "Add or repair replicas, or change the PodDisruptionBudget", name=f"pod:{entry['pod']}"
            )


def _list_unread(facts: UpgradeFacts) -> Iterator[Finding]:
    lines = [*facts.risks["unread"], *facts.addons.get("unread", ())]
    lines += [f"{master}: {line}" for master, log in facts.audit_logs.items() for line in log["unread"]]
    for line in lines:
        yield Finding(
            WARNING, f"Could not be checked: {line.removesuffix('.')}", "Remove the cause, or check it yourself"
        )


def build_report(
    facts: UpgradeFacts, *, accepted: Collection[str], shows_all: bool = False
) -> tuple[list[str], list[Finding]]:
    """Return the lines of the report, and the findings that are not accepted."""
    found = run_checks(facts)
    findings = [finding for finding in found if to_one_line(finding.name) not in accepted]
    errors = sum(finding.severity is ERROR for finding in findings)
    counts = {"errors": errors, "warnings": len(findings) - errors, "accepted": len(found) - len(findings)}
    summary = ", ".join(f"{word}: {count}" for word, count in counts.items() if count) or "no findings"
    lines = [f"Checked the upgrade for Kubernetes {facts.target} ({summary})."]
    for _key, group in itertools.groupby(findings, lambda one: (one.severity, one.name.partition(":")[0])):
        similar = list(group)
        shown = similar if shows_all else similar[:MAX_SHOWN]
        for finding in shown:
            lines += _format_finding(finding)
        if len(shown) < len(similar):
            lines.append(f"  Add -v to see {len(similar) - len(shown)} more of these.")
    for master, log in facts.audit_logs.items():
        if log["since"]:
            lines.append(to_one_line(f"The audit log of {master} was read back to {log['since']}."))
    if any(finding.name for finding in findings):
        lines.append("To accept a finding, add the name in its brackets to upgrade_accept.")
    return lines, findings


def _format_finding(finding: Finding) -> list[str]:
    """Its texts may come from any user of the cluster."""
    name = f" [{to_one_line(finding.name)}]" if finding.name else ""
    return [f"  {finding.severity.name}{name} {to_one_line(finding.what)}.", f"    -> {to_one_line(finding.remedy)}."]
