# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out whether AppArmor blocks signals between a container's processes."""

from __future__ import annotations

import re

from . import _files, _host

STACKS_LABELS = "/proc/sys/kernel/apparmor_restrict_unprivileged_unconfined"
LOADED_PROFILES = "/sys/kernel/security/apparmor/profiles"
RUNTIME_PROFILE = re.compile(r"(?m)^(cri-containerd\.apparmor\.d|crio-default|docker-default) \(enforce\)$")


def find_profiles_denying_signals(root: str = "") -> list[str]:
    """Return the loaded profiles of container runtimes that deny such signals.

    A runtime may have loaded its profile before the host got the rules for stacked labels. Paths are below C(root).
    """
    try:
        if (_files.read_file(root + STACKS_LABELS) or b"").strip() != b"1":
            return []
        loaded = _files.read_text(root + LOADED_PROFILES)
        return sorted(filter(_denies_signals, RUNTIME_PROFILE.findall(loaded)))
    except _host.HostError:
        # A host that is a container may not read these files.
        return []


def _denies_signals(profile: str) -> bool:
    """Let a shell with the label of a container signal itself. SIGURG is ignored by default."""
    command = ["aa-exec", f"--profile={profile}//&unconfined", "--", "sh", "-c", "kill -s URG $$ || echo denied"]
    return _host.run(command, check=False, timeout=10).out.strip() == "denied"
