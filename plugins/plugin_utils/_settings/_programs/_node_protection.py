# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the defaults of kubelet that protect a host and its pods.

Each gives way to a setting of the user.
"""

# Defaults of Talos and kubeadm that are left out:
#
# Reserved ephemeral-storage  kubelet already evicts pods when a tenth of the disk is left.
# protectKernelDefaults       kubelet would exit where it can repair a kernel setting. The role node sets the same
# values.
# serializeImagePulls: false  Parallel pulls compete with etcd for the disk.
# rotateCertificates          No master has the key of the CA. The playbooks and the agent of a pool renew certificates.

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Any

from ....module_utils import _duration, _go_flags, _reservations
from ....module_utils._pools._model import MEBIBYTES_PLACEHOLDER, MILLICORES_PLACEHOLDER
from ..._common._formats._unit_arguments import format_scalar

GRACE_PERIODS = {"shutdownGracePeriod": "30s", "shutdownGracePeriodCriticalPods": "10s"}
"""unattended-upgrades limits the delay of a shutdown to 30 s, and kubelet turns the feature off if it cannot get the whole period."""
PROCESS_IDS = 1000


def build_settings(
    reservation: Mapping[str, str], *, graceful_shutdown: bool, config: Mapping[str, Any], flags: Mapping[str, Any]
) -> dict[str, Any]:
    """Build the part of a KubeletConfiguration that the user's configuration is merged over."""
    flags = _go_flags.normalize(flags)
    settings: dict[str, Any] = {}
    # kubelet adds all reservations up, and does not start if they exceed the host.
    reserved_by_user = find_reserved(config=config, flags=flags)
    amounts = {resource: amount for resource, amount in reservation.items() if resource not in reserved_by_user}
    key = _choose_key(config=config, flags=flags)
    if key == "systemReserved":
        amounts = _omit_enforced(amounts, config=config, flags=flags)
    if amounts:
        settings[key] = amounts
    if graceful_shutdown and not _decides_shutdown(config=config, flags=flags):
        settings.update(GRACE_PERIODS)
    return settings


def find_reserved(*, config: Mapping[str, Any], flags: Mapping[str, Any]) -> set[str]:
    """Return the names of the resources that the user reserves."""
    flags = _go_flags.normalize(flags)
    values = [
        config.get("kubeReserved"),
        config.get("systemReserved"),
        flags.get("kube-reserved"),
        flags.get("system-reserved"),
    ]
    resources = set(re.findall(r"([\w-]+)=", format_scalar(values)))
    if config.get("reservedSystemCPUs") or "reserved-cpus" in flags:
        resources.add("cpu")
    if config.get("reservedMemory") or "reserved-memory" in flags:
        resources.add("memory")
    return resources


def _choose_key(*, config: Mapping[str, Any], flags: Mapping[str, Any]) -> str:
    """Choose the key of the configuration that gets the reservation.

    The flag would replace all of kubeReserved. With a cgroup, its amounts could become the limits of the user's
    services.
    """
    is_taken = flags.get("kube-reserved") or flags.get("kube-reserved-cgroup") or config.get("kubeReservedCgroup")
    return "systemReserved" if is_taken else "kubeReserved"


def _omit_enforced(
    amounts: Mapping[str, str], *, config: Mapping[str, Any], flags: Mapping[str, Any]
) -> dict[str, str]:
    """Leave out the amounts of systemReserved that kubelet would apply to the cgroup of all system services."""
    setting = flags.get("enforce-node-allocatable", config.get("enforceNodeAllocatable"))
    enforced = re.findall(r"[\w-]+", format_scalar([setting]))
    if "system-reserved" in enforced:
        return {}
    if "system-reserved-compressible" in enforced:
        return {resource: amount for resource, amount in amounts.items() if resource != "cpu"}
    return dict(amounts)


def _decides_shutdown(*, config: Mapping[str, Any], flags: Mapping[str, Any]) -> bool:
    """Return whether the user has configured graceful shutdown.

    The kubelet refuses grace periods that contradict each other, or whose feature gate is off.
    """
    if "shutdownGracePeriod" in config or "shutdownGracePeriodByPodPriority" in config:
        return True
    if "shutdownGracePeriodCriticalPods" in config:
        critical = _duration.parse_seconds(str(config["shutdownGracePeriodCriticalPods"]))
        # kubelet runs with zero and without the other period. Such nodes must not restart.
        if not critical:
            return True
    gates = format_scalar([config.get("featureGates"), flags.get("feature-gates")])
    return re.search(r"\b(GracefulNodeShutdown|AllBeta)=[fF0]", gates) is not None


def compute_reservation(kinds: Collection[str], *, memory_class: int | None, cpus: int | None) -> dict[str, str]:
    """Return what a node keeps from pods. A pool has no sizes, because its machines fill in their own amounts."""
    mebibytes = (
        MEBIBYTES_PLACEHOLDER
        if memory_class is None
        else _reservations.reserve_mebibytes(kinds, memory_class=memory_class)
    )
    millicores = MILLICORES_PLACEHOLDER if cpus is None else _reservations.reserve_millicores(kinds, cpus=cpus)
    return {"cpu": f"{millicores}m", "memory": f"{mebibytes}Mi", "pid": str(PROCESS_IDS)}
