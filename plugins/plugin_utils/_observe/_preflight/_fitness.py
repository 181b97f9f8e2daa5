# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether a host can be part of a cluster, from the observation of that host."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from ....module_utils import _component_table, _firewall, _selinux
from ....module_utils._artifacts import _plan as _artifacts_plan
from ....module_utils._host_observation import Kernel, Observation
from ....module_utils._problem import ERROR, Finding
from ..._common._facts._cluster_topology import Host, Requirements
from ._model import PreflightFacts

MIN_PYTHON = (3, 9)

MEBIBYTE = 1 << 20
GIBIBYTE = 1 << 30

LOW_DISK_BYTES = GIBIBYTE
"""Warn if a disk has fewer free bytes than this. On a full disk etcd stops, and kubelet evicts pods even earlier."""

MIN_MASTER_MEMORY = GIBIBYTE
MIN_OTHER_MEMORY = GIBIBYTE // 2
"""Memory that the programs of a new host need, without pods of users.

The kernel keeps a part of the memory for itself.
"""

ADVICE = {
    "ALARM NOSPACE": " The database is full, so writes fail with 'database space exceeded'. Run the playbook maintain_etcd.",
    "ALARM CORRUPT": " Its data differs from that of the other members. docs/etcd.md#a-member-has-damaged-data-or-the-alarm-corrupt says what to do.",
}
"""Advice for each problem that etcd reports at C(/health)."""


def check(_facts: PreflightFacts, host: Host, observation: Observation) -> Iterator[Finding]:
    return check_requirements(observation, kinds=host["kinds"], requirements=host["requirements"])


def check_requirements(
    observation: Observation, *, kinds: Collection[str], requirements: Requirements
) -> Iterator[Finding]:
    """Return the reasons why a host cannot be part of a cluster with these kinds."""
    messages = list(_check_platform(observation, clock_skew=requirements["clock_skew"]))
    if not observation["components"]:
        messages += _check_resources(observation, kinds=kinds, free_space=requirements["free_space"])
    messages += _check_firewall_and_selinux(observation, kinds=kinds, requirements=requirements)
    messages += _check_services(observation, kinds=kinds)
    if "node" in kinds:
        messages += _check_kernel(
            observation["kernel"], features=requirements["features"], cgroup_v1=requirements["cgroup_v1"]
        )
    return (Finding(ERROR, text) for text in messages)


def _check_platform(observation: Observation, *, clock_skew: float) -> Iterator[str]:
    platform = observation["platform"]
    if platform["architecture"] not in _artifacts_plan.ARCHITECTURES:
        yield (
            f"Its architecture is {platform['architecture']}: there are binaries for {' and '.join(_artifacts_plan.ARCHITECTURES)} only. "
            "Install a 64-bit operating system for one of them."
        )
    # This is not a semantic version: there are 3.14.0rc2 and 3.11.2+.
    python_version = tuple(int(number) for number in re.findall(r"\d+", platform["python"])[:2])
    if python_version < MIN_PYTHON:
        yield f"Its Python is {platform['python']}: install Python 3.9 or later."
    if abs(observation["clock_skew"]) > clock_skew:
        yield (
            f"Its clock is off by {observation['clock_skew']:+.1f} s from that of the control node, {clock_skew:g} s are allowed (node_clock_skew): "
            "certificates and leases need synchronized clocks. Set up time synchronisation on both, such as chrony."
        )


def _check_services(observation: Observation, *, kinds: Collection[str]) -> Iterator[str]:
    """Report services of another installation, and components that the host should no longer have."""
    for name in observation["unmanaged_services"]:
        if name in _component_table.list_host_components(kinds):
            yield (
                f"Its {name}.service is running, but this collection did not install it and would replace it. "
                "If it is a part of another cluster, do not stop it, and "
                "read docs/comparison.md#migrate-from-kubeadm-or-kubespray. "
                "Otherwise stop and disable it, and rename its data directory."
            )
    # Former members of etcd are left out: other steps remove them.
    unwanted = _component_table.list_host_components({"master", "node"}.difference(kinds))
    if former := [name for name in unwanted if name in observation["components"]]:
        yield (
            f"It still has {', '.join(former)} from its former group, which would keep running in an old version. Put it into that group again, or "
            "remove it with the playbook remove first."
        )


def _check_resources(observation: Observation, *, kinds: Collection[str], free_space: int) -> Iterator[str]:
    """Check the disk space and the memory of a new host."""
    for path in ("/opt", "/var/lib"):
        # A second try must not be refused for the binaries of the first.
        free = observation["space"][path] + observation.get("binary_space", {}).get(path, 0)
        if free < free_space:
            yield f"{path} has {free / GIBIBYTE:.1f} GiB free, {free_space / GIBIBYTE:.1f} GiB are needed (node_free_space)."
    memory = observation["kernel"]["memory"]
    kind = "master" if "master" in kinds else "worker or an etcd node"
    needed = MIN_MASTER_MEMORY if "master" in kinds else MIN_OTHER_MEMORY
    if memory < needed:
        yield (
            f"It has {memory // MEBIBYTE} MiB of memory, but a {kind} needs {needed // MEBIBYTE} MiB for its own components: use a larger machine."
        )


def _check_firewall_and_selinux(
    observation: Observation, *, kinds: Collection[str], requirements: Requirements
) -> Iterator[str]:
    """Check firewalld and SELinux. The RHEL family enables both by default, and both can break a cluster."""
    if _firewall.FIREWALLD in observation["unmanaged_services"] and not requirements["firewall_configured"]:
        yield _firewall.format_refusal(_firewall.FIREWALLD)
    runs_haproxy = "node" in kinds or "node_metrics" in kinds
    yield from _selinux.find_problems(
        observation["contents"], is_allowed=requirements["allows_selinux"], runs_haproxy=runs_haproxy
    )


def _check_kernel(kernel: Kernel, *, features: Sequence[str], cgroup_v1: bool) -> Iterator[str]:
    """Yield what kubelet and pods need from the kernel, and do not get."""
    if kernel["cgroup"] == 1 and not cgroup_v1:
        yield (
            "It uses cgroup v1, with which kubelet does not start: boot it with systemd.unified_cgroup_hierarchy=1, "
            "or set failCgroupV1: false in workers_kubelet_config."
        )
    if not kernel["memory_cgroup"]:
        yield (
            "Its kernel has no memory cgroup, without which kubelet does not start. On a Raspberry Pi, add cgroup_enable=memory to the line in "
            "/boot/firmware/cmdline.txt. On other machines, remove cgroup_disable=memory from the kernel command line. Then reboot it."
        )
    if not kernel["modules"]:
        for name in features:
            if not kernel["features"].get(name):
                yield f"Its kernel lacks {name} and cannot load modules: use a kernel that has it."


def needs_apparmor_parser(observation: Observation, *, kinds: Collection[str]) -> bool:
    """Return whether to install apparmor_parser.

    On a node that runs, its package would confine pods that work without it.
    """
    return (
        "node" in kinds
        and observation["system"]["lacks_apparmor_parser"]
        and "kubelet" not in observation["components"]
    )


def find_warnings(observation: Observation) -> list[str]:
    """Return the warnings about a host that do not prevent a run: a sentence each."""
    etcd = observation.get("etcd")
    paths_by_free_bytes: dict[float, list[str]] = {}
    for path, free in observation["space"].items():
        paths_by_free_bytes.setdefault(free, []).append(path)
    if etcd:
        paths_by_free_bytes.setdefault(etcd["free"], []).append("the etcd data directory")
    messages = [
        f"There are {free / MEBIBYTE:.0f} MiB free below {', '.join(paths)}. Free disk space: etcd and kubelet fail on a full disk."
        for free, paths in sorted(paths_by_free_bytes.items())
        if free < LOW_DISK_BYTES
    ]
    # Only before anything is installed, because moving the data later takes more than a setting.
    if etcd and etcd.get("sd_card") and not observation["components"]:
        messages.append(
            "etcd would write to an SD card, which is slow and wears out. Use an SSD, see docs/hosts.md#raspberry-pi-and-small-machines."
        )
    if etcd and (trouble := etcd.get("trouble")):
        messages.append(f"Its etcd member reports a problem: {trouble}.{ADVICE.get(trouble, '')}")
    return messages
