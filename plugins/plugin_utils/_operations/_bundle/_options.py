# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the arguments that say what a bundle is for."""

from __future__ import annotations

import dataclasses
from collections.abc import Sequence
from typing import Annotated

from ....module_utils._artifacts._plan import ARCHITECTURES
from ..._common._arguments import Choices, LocalPath


@dataclasses.dataclass(frozen=True, kw_only=True)
class BundleOptions:
    """The hosts and the control node behind the air gap.

    Attributes:
        architectures: those of the hosts. Pools have their own.
        control_architecture: empty for that of this machine. The same holds for C(python).
        programs: further binaries for the control node.
        versions: further versions of Kubernetes.
    """

    architectures: Annotated[Sequence[str], Choices(ARCHITECTURES)] = ("amd64",)
    control_architecture: str = ""
    programs: Sequence[LocalPath] = ()
    python: str = ""
    versions: Sequence[str] = ()
