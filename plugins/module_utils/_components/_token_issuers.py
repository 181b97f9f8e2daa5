# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the issuers of service account tokens from the unit of the API server."""

from __future__ import annotations

from .._host import _files
from . import _unit_file
from ._model import UNIT_DIRECTORY

UNIT = f"{UNIT_DIRECTORY}/kube-apiserver.service"
FLAG = "--service-account-issuer="


def observe() -> list[str]:
    """Return the section C(token_issuers) of an observation. It is empty if the unit does not tell them."""
    return find_in_unit((_files.read_file(UNIT) or b"").decode("utf-8", "replace"))


def find_in_unit(unit: str) -> list[str]:
    return [argument[len(FLAG) :] for argument in _unit_file.parse_command(unit) if argument.startswith(FLAG)]
