# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the drop-ins that keep software of the distribution from harming a cluster.

A host gets them even if it lacks this software, which may be installed later. Writing them restarts nothing.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from ...module_utils import _component_table
from ...module_utils._components._model import UNIT_DIRECTORY
from ...module_utils._host._files import STATE_DIRECTORY

# Not imported from _components/_observe.py, because every run would then load the code that observes a host.
RECORDS = f"{STATE_DIRECTORY}/components"

# The records name exactly the units that the collection runs on this host. A Docker of the user is not among them.
NEEDRESTART = rf"""# quorate.kubernetes restarts its units one host at a time. Its playbook status names outdated ones.
for my $name ('pool-agent', map {{ m{{([^/]+)\.json$}} }} glob '{RECORDS}/*.json') {{
    $nrconf{{override_rc}}{{qr(^\Q$name\E\.service$)}} = 0;
}}
"""

# The profiles that containerd, CRI-O and Docker generate include abstractions/base, and have no other way to add a
# rule.
# See https://github.com/containerd/containerd/issues/12886.
APPARMOR = """# With kernel.apparmor_restrict_unprivileged_unconfined, processes of containers get a stacked label.
# These rules allow for that label what abstractions/base allows for the plain one.
signal peer=@{profile_name}//&unconfined,
ptrace (read) peer=@{profile_name}//&unconfined,
"""

NFTABLES = """# An update of the package restarts this unit, which deletes all rules. These components write theirs again.
[Service]
ExecStartPost=-systemctl try-restart --no-block {units}
"""

NETWORKD = """# An update restarts systemd-networkd, which may delete the routes and routing rules of a CNI.
[Network]
ManageForeignRoutes=no
ManageForeignRoutingPolicyRules=no
"""


def list_files(kinds: Collection[str]) -> list[dict[str, Any]]:
    if "node" not in kinds:
        # Another path than on nodes, so that no file has two owners while the host becomes a node.
        return [_define_file("/etc/needrestart/conf.d/90-quorate-etcd.conf", NEEDRESTART)]
    files = [
        _define_file("/etc/needrestart/conf.d/90-quorate.conf", NEEDRESTART),
        _define_file("/etc/apparmor.d/abstractions/base.d/quorate", APPARMOR),
    ]
    if units := _list_units_with_rules(kinds):
        drop_in = NFTABLES.format(units=" ".join(units))
        files.append(_define_file(f"{UNIT_DIRECTORY}/nftables.service.d/90-quorate.conf", drop_in))
    # flannel has no routing rules, and systemd-networkd does not manage its tunnel.
    if _component_table.OWN_NETWORK in kinds:
        files.append(_define_file("/etc/systemd/networkd.conf.d/90-quorate.conf", NETWORKD))
    return files


def _define_file(path: str, content: str) -> dict[str, Any]:
    return {"path": path, "content": content, "restart": False}


def _list_units_with_rules(kinds: Collection[str]) -> list[str]:
    with_rules = _component_table.list_packet_filter_components()
    return [f"{name}.service" for name in _component_table.list_host_components(kinds) if name in with_rules]
