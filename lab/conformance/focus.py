# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which tests belong to a focus, and which of them the lab cannot run."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from ..process import LabError


@dataclass(frozen=True)
class Focus:
    pattern: str
    images: tuple[str, ...] | None = None  # None: all that the lab can build

    def needs(self, reference: str) -> bool:
        return self.images is None or reference.partition(":")[0] in self.images


NAMED: Mapping[str, Focus] = {
    "conformance": Focus(r"\[Conformance\]"),
    "network-policy": Focus(r"^\[sig-network\] Netpol ", images=("agnhost", "pause")),
    "dual-stack": Focus(r"\[Feature:IPv6DualStack\]", images=("agnhost", "pause")),
}

# A part of the name of a test -> why it cannot pass in the lab, whatever the cluster does.
UNSUPPORTED: Mapping[str, str] = {
    "ImageVolume should succeed with pod and pull policy of Always": (
        "It expects 'Alpine Linux' in /etc/os-release of the image kitten. The lab builds its images from Debian."
    ),
}


def parse(text: str) -> Focus:
    """A named focus, or else a regular expression."""
    try:
        re.compile(text)
    except re.error as error:
        raise LabError(f"{text!r} is neither one of {', '.join(NAMED)}, nor a regular expression: {error}") from error
    return NAMED.get(text, Focus(text))


def select(names: Iterable[str], focus: Focus) -> list[str]:
    selected = sorted({name for name in names if re.search(focus.pattern, name)})
    if not selected:
        raise LabError(
            f"no test matches {focus.pattern!r}; use one of {', '.join(NAMED)}, or a regular expression for names of tests"
        )
    return selected


def unsupported(names: Iterable[str]) -> dict[str, str]:
    """The tests that the lab skips, with the reason for each."""
    return {name: reason for name in names for part, reason in UNSUPPORTED.items() if part in name}
