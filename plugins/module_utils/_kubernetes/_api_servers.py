# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether one more API server may be stopped or changed."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from .. import _version


def find_stop_problem(causes: Mapping[str, str]) -> str:
    """Return why no further API server may be stopped; empty if one may.

    Args:
        causes: for each of the other API servers, why it is not ready; empty if it is ready.
    """
    down = {name: cause for name, cause in causes.items() if cause}
    if not down:
        return ""
    listed = "; ".join(f"{name}: {cause}" for name, cause in sorted(down.items()))
    ready = len(causes) - len(down)
    return (
        f"{len(down)} of the {len(causes)} other API servers {'is' if len(down) == 1 else 'are'} not ready ({listed}), "
        f"so only {ready} would be left while this one is changed. "
        "Repair the others first, and run again. The playbook status shows what is broken."
    )


def read_emulated_version(answer: Mapping[str, Any]) -> str:
    """Return the older minor version that an API server emulates, by its answer to /version; empty if none."""
    minor = answer.get("emulationMinor")
    if not minor or minor == answer["minor"]:
        return ""
    return f"{answer['emulationMajor']}.{minor}"


def read_effective_version(answer: Mapping[str, Any]) -> str:
    """Return the version that counts for the skew policy, by the answer of an API server to /version."""
    emulated = read_emulated_version(answer)
    return f"{emulated}.0" if emulated else str(answer["gitVersion"])


def find_node_version_problem(versions: Mapping[str, str], *, wanted: str) -> str:
    """Return why kubelet and kube-proxy may not get the wanted version beside these API servers; empty if they may.

    Args:
        versions: the version of each API server that answered.
        wanted: the wanted version of kubelet and kube-proxy.
    """
    target = _version.parse(wanted)
    older = {name: version for name, version in versions.items() if target.minors_ahead_of(_version.parse(version)) > 0}
    if not older:
        return ""
    listed = ", ".join(f"{name} has {version.lstrip('v')}" for name, version in sorted(older.items()))
    return (
        f"Kubernetes {wanted} would be newer than API servers ({listed}), and kubelet and kube-proxy must not be: "
        "upgrade all masters first, or set cluster_version to what they have."
    )
