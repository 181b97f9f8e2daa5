# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether the API servers admit objects."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ....module_utils._problem import ERROR, WARNING, Finding
from ....module_utils._status import _model as _probes
from ....module_utils._status._model import Symptom
from . import _symptoms
from ._model import ClusterFacts
from ._terms import ADMISSION

DRY_RUN_COMMAND = (
    f"kubectl --namespace=default run {_probes.DRY_RUN_NAME} --image={_probes.DRY_RUN_IMAGE} --dry-run=server"
    f" --as={_probes.DRY_RUN_USER}"
)


def _explains(webhook: Symptom, refusal: Symptom) -> bool:
    return webhook.is_serious and f'failed calling webhook "{webhook.subject}"' in refusal.cause


def _is_caused_by(refusal: Symptom, webhooks: Iterable[Symptom]) -> bool:
    """Whether a pod was refused because one of these webhooks is down."""
    return any(_explains(webhook, refusal) for webhook in webhooks)


def check_webhooks(facts: ClusterFacts) -> Iterator[Finding]:
    """Report webhooks that cannot be called, with one finding for each backend."""
    refusals = _symptoms.get_symptoms(facts, _probes.POD_CREATION)
    webhooks = _symptoms.get_symptoms(facts, _probes.WEBHOOKS)
    blockers = _symptoms.get_symptoms(facts, _probes.WEBHOOK_PODS)
    for group in _symptoms.group_symptoms(webhooks, key=lambda webhook: webhook.cause):
        first = group[0]
        names = _symptoms.format_subjects(group)
        noun = "webhook" if names == first.subject else "webhooks"
        what = f"the {noun} {names} cannot be called: {first.cause}"
        if any(_is_caused_by(refusal, group) for refusal in refusals):
            what += ". So no pod can be created"
        elif first.is_serious:
            what += ". So the requests that need it fail"
        command = _symptoms.format_kubectl(first)
        blocker = next((blocker for blocker in blockers if first.cause.startswith(f"{blocker.cause} ")), None)
        if blocker:
            what += (
                f". It cannot start by itself, because its own pods need the webhook {blocker.subject}. "
                "See docs/maintenance.md#applications-do-not-return"
            )
            if blocker.kind:
                command = _symptoms.format_kubectl(blocker)
        yield Finding(_symptoms.get_severity(first), what, command, category=ADMISSION)


def check_pod_creation(facts: ClusterFacts) -> Iterator[Finding]:
    """Report API servers that have refused a pod in a dry run, unless a webhook that is down explains it."""
    webhooks = _symptoms.get_symptoms(facts, _probes.WEBHOOKS)
    all_refusals = _symptoms.get_symptoms(facts, _probes.POD_CREATION)
    refusals = [refusal for refusal in all_refusals if not _is_caused_by(refusal, webhooks)]
    ready_servers = {name for name, server in facts.api.servers.items() if not server.cause}
    refusing_servers = {refusal.subject for refusal in refusals}
    for group in _symptoms.group_symptoms(refusals):
        first = group[0]
        command = _symptoms.format_kubectl(first) if first.kind else DRY_RUN_COMMAND
        if not first.is_serious:
            what = f"a plain pod is denied in the namespace default, and others may be too: {first.cause}"
            yield Finding(WARNING, what, command, category=ADMISSION)
        elif ready_servers <= refusing_servers:
            yield Finding(ERROR, f"no pod can be created: {first.cause}", command, category=ADMISSION)
        else:
            what = f"no pod can be created through {_symptoms.format_subjects(group)}: {first.cause}"
            masters = tuple(refusal.subject for refusal in group if refusal.subject in ready_servers)
            yield Finding(ERROR, what, command, masters, category=ADMISSION)
