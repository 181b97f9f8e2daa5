# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks of the add-ons."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    ADDONS,
    BROKEN,
    DNS,
    Finding,
    playbook,
)


def addons(facts: Facts) -> Iterator[Finding]:
    for addon in facts.api.addons:
        if addon.reason:
            command = f"kubectl --namespace=kube-system describe {addon.kind.lower()} {addon.name}"
            yield Finding(BROKEN, category_of(addon.name), f"{addon.name} is not ready: {addon.reason}", command)
    if facts.settings.coredns and facts.api.complete and not any(category_of(addon.name) == DNS for addon in facts.api.addons):
        yield Finding(BROKEN, DNS, "there is no Deployment coredns", playbook(facts, "site"))


def category_of(addon: str) -> str:
    return DNS if addon == "coredns" else ADDONS
