# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: warns of a change of the issuer with which API servers refuse valid tokens."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils._problem import WARNING, Finding, show
from ._model import PreflightFacts

MANUAL = "See docs/access.md#change-the-issuer-of-tokens."


def check(facts: PreflightFacts) -> Iterator[Finding]:
    """Compare the issuers of the inventory with those of the API servers. The first of each list signs."""
    running = [issuers for observation in facts.observations.values() if (issuers := observation.get("token_issuers"))]
    if not running:
        return
    wanted = facts.topology["api"]["token_issuers"]
    # The role masters keeps the issuer that earlier versions have made of a list.
    accepted = {*wanted, ",".join(wanted)}
    if dropped := sorted({issuers[0] for issuers in running} - accepted):
        yield Finding(
            WARNING,
            f"service-account-issuer lacks {show(dropped[0])}, which has issued the tokens of all pods. "
            f"API servers will refuse these until kubelet renews them, usually within an hour. Keep it in the list. {MANUAL}",
        )
    elif len(facts.topology["masters"]) > 1 and any(wanted[0] not in issuers for issuers in running):
        yield Finding(
            WARNING,
            f"Not all API servers accept the issuer {show(wanted[0])} yet, so some refuse new tokens until all have "
            f"restarted. To avoid that, first add it to the end of service-account-issuer. {MANUAL}",
        )
