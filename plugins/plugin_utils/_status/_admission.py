# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether the API servers admit objects."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _model as _symptoms_model
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import Symptom
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _symptoms
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    ADMISSION,
    BROKEN,
    WARNING,
    Finding,
)

DRY_RUN = (
    f"kubectl --namespace=default run {_symptoms_model.DRY_RUN_NAME} --image={_symptoms_model.DRY_RUN_IMAGE} --dry-run=server"
    f" --as={_symptoms_model.DRY_RUN_USER}"
)


def _explains(webhook: Symptom, refusal: Symptom) -> bool:
    return webhook.is_serious and f'failed calling webhook "{webhook.subject}"' in refusal.cause


def webhooks(facts: Facts) -> Iterator[Finding]:
    """One finding for the webhooks of each server."""
    refusals = _symptoms.of(facts, _symptoms_model.POD_CREATION)
    for group in _symptoms.groups(_symptoms.of(facts, _symptoms_model.WEBHOOKS), lambda one: one.cause):
        first, names = group[0], _symptoms.subjects(group)
        what = f"the {'webhook' if names == first.subject else 'webhooks'} {names} cannot be called: {first.cause}"
        if any(_explains(one, refusal) for one in group for refusal in refusals):
            what += ". So no pod can be created"
        elif first.is_serious:
            what += ". So the requests that need it fail"
        yield Finding(_symptoms.state_of(first), ADMISSION, what, _symptoms.kubectl(first))


def pod_creation(facts: Facts) -> Iterator[Finding]:
    """Refusals of the dry run, unless a webhook that is down explains them."""
    down = _symptoms.of(facts, _symptoms_model.WEBHOOKS)
    refusals = [
        one
        for one in _symptoms.of(facts, _symptoms_model.POD_CREATION)
        if not any(_explains(webhook, one) for webhook in down)
    ]
    ready = {name for name, server in facts.api.servers.items() if not server.cause}
    for group in _symptoms.groups(refusals):
        first, masters = group[0], tuple(one.subject for one in group if one.subject in ready)
        command = _symptoms.kubectl(first) if first.kind else DRY_RUN
        if not first.is_serious:
            what = f"a plain pod is denied in the namespace default, and others may be too: {first.cause}"
            yield Finding(WARNING, ADMISSION, what, command)
        elif ready <= {one.subject for one in refusals}:
            yield Finding(BROKEN, ADMISSION, f"no pod can be created: {first.cause}", command)
        else:
            yield Finding(
                BROKEN,
                ADMISSION,
                f"no pod can be created through {_symptoms.subjects(group)}: {first.cause}",
                command,
                masters,
            )
