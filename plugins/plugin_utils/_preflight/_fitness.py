# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether a host can be part of a cluster, from the observation of that host."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _firewall, _selinux
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan as _artifacts_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Kernel, Observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Host, Requirements
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._model import ERROR, Facts, Finding

OLDEST_PYTHON = (3, 9)

MEBIBYTE, GIBIBYTE = 1 << 20, 1 << 30

NEARLY_FULL = GIBIBYTE
"""Warn if a disk has fewer free bytes than this. On a full disk etcd stops, and kubelet evicts pods even earlier."""

MASTER_MEMORY, OTHER_MEMORY = GIBIBYTE, GIBIBYTE // 2
"""Memory that the programs of a new host need, without pods of users. The kernel keeps a part of the memory for itself."""

ADVICE = {
    "ALARM NOSPACE": " The database is full, so writes fail with 'database space exceeded'. Run the playbook maintain_etcd.",
    "ALARM CORRUPT": " Its data differs from that of the other members. docs/etcd.md#a-member-has-damaged-data-or-the-alarm-corrupt says what to do.",
}
"""Advice for each problem that etcd reports at C(/health)."""


def check(_facts: Facts, host: Host, observation: Observation) -> Iterator[Finding]:
    return findings(observation, kinds=host["kinds"], requirements=host["requirements"])


def findings(observation: Observation, *, kinds: Collection[str], requirements: Requirements) -> Iterator[Finding]:
    """Reasons why a host cannot be part of a cluster with these kinds."""
    platform, clock_skew = observation["platform"], requirements["clock_skew"]
    found = []
    if platform["architecture"] not in _artifacts_plan.ARCHITECTURES:
        found.append(
            f"Its architecture is {platform['architecture']}: there are binaries for {' and '.join(_artifacts_plan.ARCHITECTURES)} only. "
            "Install a 64-bit operating system for one of them."
        )
    # This is not a semantic version: there are 3.14.0rc2 and 3.11.2+.
    if tuple(int(number) for number in re.findall(r"\d+", platform["python"])[:2]) < OLDEST_PYTHON:
        found.append(f"Its Python is {platform['python']}: install Python 3.9 or later.")
    if abs(observation["clock_skew"]) > clock_skew:
        found.append(
            f"Its clock is off by {observation['clock_skew']:+.1f} s, {clock_skew:g} s are allowed (node_clock_skew): "
            "certificates and leases need synchronized clocks. Set up time synchronisation, such as chrony."
        )
    if not observation["components"]:
        found += _missing_resources(observation, kinds=kinds, free_space=requirements["free_space"])
    found += _firewall_and_selinux_problems(observation, kinds=kinds, requirements=requirements)
    found += [
        f"Its {name}.service is running, but this collection did not install it and would replace it. If it is a part of another cluster, do not stop it, and "
        "read docs/comparison.md#migrate-from-kubeadm-or-kubespray. Otherwise stop and disable it, and rename its data directory."
        for name in observation["unmanaged_services"]
        if name in _component_table.on_host(kinds)
    ]
    # Former members of etcd are left out: other steps remove them.
    unwanted = _component_table.on_host({"master", "node"}.difference(kinds))
    if former := [name for name in unwanted if name in observation["components"]]:
        found.append(
            f"It still has {', '.join(former)} from its former group, which would keep running in an old version. Put it into that group again, or "
            "remove it with the playbook remove first."
        )
    if "node" in kinds:
        found += _kernel_problems(
            observation["kernel"], features=requirements["features"], cgroup_v1=requirements["cgroup_v1"]
        )
    return (Finding(text, ERROR) for text in found)


def _missing_resources(observation: Observation, *, kinds: Collection[str], free_space: int) -> Iterator[str]:
    """What a new host has too little of."""
    for path in ("/opt", "/var/lib"):
        free = observation["space"][path]
        if free < free_space:
            yield f"{path} has {free / GIBIBYTE:.1f} GiB free, {free_space / GIBIBYTE:.1f} GiB are needed (node_free_space)."
    memory = observation["kernel"]["memory"]
    kind, needed = ("master", MASTER_MEMORY) if "master" in kinds else ("worker or an etcd node", OTHER_MEMORY)
    if memory < needed:
        yield (
            f"It has {memory // MEBIBYTE} MiB of memory, but a {kind} needs {needed // MEBIBYTE} MiB for its own components: use a larger machine."
        )


def _firewall_and_selinux_problems(
    observation: Observation, *, kinds: Collection[str], requirements: Requirements
) -> Iterator[str]:
    """What the RHEL family starts by default, and what breaks a cluster."""
    if _firewall.FIREWALLD in observation["unmanaged_services"] and not requirements["firewall_configured"]:
        yield _firewall.refusal(_firewall.FIREWALLD)
    runs_haproxy = "node" in kinds or "node_metrics" in kinds
    yield from _selinux.problems(
        observation["contents"], is_allowed=requirements["allows_selinux"], runs_haproxy=runs_haproxy
    )


def _kernel_problems(kernel: Kernel, *, features: Sequence[str], cgroup_v1: bool) -> Iterator[str]:
    """What kubelet and pods need from the kernel, and do not get."""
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
        known = kernel["features"]
        yield from (
            f"Its kernel lacks {name} and cannot load modules: use a kernel that has it."
            for name in features
            if not known.get(name)
        )


def needs_apparmor_parser(observation: Observation, *, kinds: Collection[str]) -> bool:
    """Whether to install it. On a node that runs, its package would confine pods that work without it."""
    return (
        "node" in kinds
        and observation["system"]["lacks_apparmor_parser"]
        and "kubelet" not in observation["components"]
    )


def warnings(observation: Observation) -> list[str]:
    """Warnings about a host that do not prevent a run: a sentence each."""
    etcd = observation.get("etcd")
    space: dict[float, list[str]] = {}
    for path, free in [*observation["space"].items(), *([("the etcd data directory", etcd["free"])] if etcd else [])]:
        space.setdefault(free, []).append(path)
    found = [
        f"There are {free / MEBIBYTE:.0f} MiB free below {', '.join(paths)}. Free disk space: etcd and kubelet fail on a full disk."
        for free, paths in sorted(space.items())
        if free < NEARLY_FULL
    ]
    # Only before anything is installed, because moving the data later takes more than a setting.
    if etcd and etcd.get("sd_card") and not observation["components"]:
        found.append(
            "etcd would write to an SD card, which is slow and wears out. Use an SSD, see docs/hosts.md#raspberry-pi-and-small-machines."
        )
    if etcd and (trouble := etcd.get("trouble")):
        found.append(f"Its etcd member reports a problem: {trouble}.{ADVICE.get(trouble, '')}")
    return found
