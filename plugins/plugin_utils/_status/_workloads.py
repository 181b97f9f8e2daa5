# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the add-ons, of DNS, and of whether the pods of applications start and end."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _runtime_damage
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _model as _symptoms_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import Symptom
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _runtime_rebuild
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _dns_path, _symptoms
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    ADDONS,
    ADMISSION,
    API,
    BROKEN,
    DNS,
    NETWORK,
    NODES,
    WARNING,
    WORKLOADS,
    Finding,
    playbook,
)


def addons(facts: Facts) -> Iterator[Finding]:
    for addon in facts.api.addons:
        if addon.reason:
            command = f"kubectl --namespace=kube-system describe {addon.kind.lower()} {addon.name}"
            yield Finding(BROKEN, category_of(addon.name), f"{addon.name} is not ready: {addon.reason}", command)
    if (
        facts.settings.coredns
        and facts.api.complete
        and not any(category_of(addon.name) == DNS for addon in facts.api.addons)
    ):
        yield Finding(BROKEN, DNS, "there is no Deployment coredns", playbook(facts, "site"))
    # Until the next site, an add-on of an earlier version has only its Deployment.
    installed = {*facts.api.addon_records, *(addon.name for addon in facts.api.addons)}
    if facts.api.complete and (missing := set(facts.topology.get("addons", ())) - installed):
        yield Finding(
            WARNING, ADDONS, f"in the inventory, but not installed: {show_hosts(missing)}", playbook(facts, "site")
        )
    reported = {(addon.kind.lower(), "kube-system", addon.name) for addon in facts.api.addons if addon.reason}
    for one in _symptoms.of(facts, _symptoms_model.ADDONS):
        if (one.kind, one.namespace, one.name) not in reported:
            command = _symptoms.kubectl(one) if one.kind else playbook(facts, "site")
            yield Finding(_symptoms.state_of(one), ADDONS, f"{one.subject} is not ready: {one.cause}", command)


def category_of(addon: str) -> str:
    return DNS if addon == "coredns" else ADDONS


def _on_sound_nodes(facts: Facts, question: str) -> list[Symptom]:
    """The symptoms that no broken node explains."""
    reported = facts.reported(NODES, NETWORK)
    return [one for one in _symptoms.of(facts, question) if one.node not in reported]


def dns(facts: Facts) -> Iterator[Finding]:
    if not facts.settings.coredns:
        return
    # The queries come from a master. They say nothing if its network is broken, and little if a CNI of the user may forbid them.
    is_cut_off = bool(facts.reported(NETWORK).intersection(facts.topology["masters"]))
    is_guarded = facts.topology["network"]["is_own"]
    for group in _symptoms.groups(_on_sound_nodes(facts, _symptoms_model.DNS)):
        first, nodes = group[0], _symptoms.nodes_of(group)
        if first.cause.startswith(_symptoms_model.OTHER_ADDRESS) and not _dns_path.is_usual_address_used(facts):
            continue
        if first.kind != "pod":
            if DNS not in facts.broken:
                yield Finding(
                    _symptoms.state_of(first),
                    DNS,
                    f"{first.subject} {first.cause}",
                    _symptoms.kubectl(first) if first.kind else playbook(facts, "site"),
                )
            continue
        what = f"CoreDNS on {show_hosts(nodes)} {first.cause}"
        if not first.cause.startswith(_symptoms_model.SILENT):
            yield Finding(
                BROKEN, DNS, what, f"kubectl --namespace=kube-system logs --tail=20 {first.name}", since=first.since
            )
        elif not is_cut_off:
            yield Finding(
                WARNING if is_guarded else _symptoms.state_of(first),
                DNS,
                f"{what}, asked from a master",
                playbook(facts, "smoke_test"),
            )


def _findings(symptoms: Iterable[Symptom], words: str) -> Iterator[Finding]:
    for group in _symptoms.groups(symptoms):
        first, nodes = group[0], _symptoms.nodes_of(group)
        what = f"{words.format(subjects=_symptoms.subjects(group), nodes=show_hosts(nodes))}: {first.cause}"
        yield Finding(_symptoms.state_of(first), WORKLOADS, what, _symptoms.kubectl(first), nodes, since=first.since)


def controllers(facts: Facts) -> Iterator[Finding]:
    symptoms = _symptoms.of(facts, _symptoms_model.CONTROLLERS)
    if API in facts.broken:
        symptoms = [one for one in symptoms if not one.is_serious]
    if ADMISSION in facts.broken:
        symptoms = [one for one in symptoms if "webhook" not in one.cause and "AdmissionPolicy" not in one.cause]
    return _findings(symptoms, "no pods are created for {subjects}")


def scheduling(facts: Facts) -> Iterator[Finding]:
    symptoms = [
        one
        for one in _symptoms.of(facts, _symptoms_model.SCHEDULING)
        if (API if one.is_serious else NODES) not in facts.broken
    ]
    return _findings(symptoms, "no node is found for the pod {subjects}")


def sandboxes(facts: Facts) -> Iterator[Finding]:
    for finding in _findings(
        _on_sound_nodes(facts, _symptoms_model.SANDBOXES), "pods get no sandbox on {nodes}, such as {subjects}"
    ):
        hosts = [name for name in finding.hosts if name in facts.hosts]
        if hosts and _runtime_damage.find_in(finding.what):
            yield dataclasses.replace(
                finding, command=playbook(facts, "site", _runtime_rebuild.format_options(hosts[:1]))
            )
        else:
            yield finding


def terminating(facts: Facts) -> Iterator[Finding]:
    # Each finalizer is a cause of its own, also if its name has a digit.
    for group in _symptoms.groups(
        _on_sound_nodes(facts, _symptoms_model.TERMINATING), lambda one: (one.kind, one.cause)
    ):
        first = group[0]
        what = f"{_symptoms.subjects(group)} {'hangs' if len(group) == 1 else 'hang'} in Terminating: {first.cause}"
        # describe hides the finalizers of most kinds, and shows who uses a claim.
        command = _symptoms.kubectl(
            first, "describe" if first.node or first.kind == "persistentvolumeclaim" else "get --output=yaml"
        )
        yield Finding(WARNING, WORKLOADS, what, command, _symptoms.nodes_of(group), since=first.since)
