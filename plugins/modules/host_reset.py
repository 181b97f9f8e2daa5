#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: host_reset
short_description: Internal. Remove everything that the collection installed on a host
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Stops and removes the components, and ends all pods. Then it removes binaries, configuration, keys, certificates, users, mounts, network
    interfaces and firewall rules.
  - The records below C(/var/lib/quorate) say what to remove. They are deleted last. A host without records is not changed.
  - If a reset was interrupted, the next one finishes it.
  - Data of components, such as that of etcd, audit logs and snapshots, is backed up on the host unless O(delete_data) is set.
  - Units of the operating system that the collection only configured keep running without that configuration. Kernel settings stay until the next
    boot. Packages stay installed.
  - The module does not check the cluster. First remove an etcd member with M(quorate.kubernetes.etcd_member).
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._internal
options:
  delete_data:
    description:
      - Delete the data of components instead of backing it up. Older backups are kept.
    type: bool
    default: false
  grace_period:
    description:
      - Seconds until the processes of pods are killed.
    type: float
    default: 10
  pods_only:
    description:
      - Only end all pods, remove what they left in the network, and stop the components of the node. M(quorate.kubernetes.components) starts them again.
      - This is for a change of the container runtime or the subnet, and for outdated pods. Drain the node before.
    type: bool
    default: false
  rebuild_runtime:
    description:
      - With O(pods_only), also move the images, containers and databases of the container runtime aside.
    type: bool
    default: false
  runtime_directories:
    description:
      - Directories with data of pods and containers. Everything mounted inside is unmounted, then they are deleted.
      - A directory that is a mount point or a symbolic link is only emptied.
      - The directories of CRI-O and Docker are added if the collection has installed them.
    type: list
    elements: path
    default:
      - /var/lib/kubelet
      - /var/lib/containerd
      - /run/containerd
      - /run/flannel
      - /run/nri
      - /var/lib/cni
      - /var/log/pods
      - /var/log/containers
      - /opt/containerd
  storage_directory:
    description:
      - The directory in which local-path-provisioner creates volumes. They are never deleted.
    type: path
  volume_paths:
    description:
      - Paths of further volumes. They are kept even inside O(runtime_directories), like the local volumes that kubelet has mounted.
    type: list
    elements: str
    default: []
notes:
  - Needs systemd.
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import time
from contextlib import ExitStack
from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._components import _observe
from ..module_utils._host import _files, _host, _trust_store
from ..module_utils._reset import _host_reset, _reset_apply, _reset_plan

ARGUMENT_SPEC: dict[str, Any] = {
    "delete_data": {"type": "bool", "default": False},
    "grace_period": {"type": "float", "default": 10},
    "pods_only": {"type": "bool", "default": False},
    "rebuild_runtime": {"type": "bool", "default": False},
    "runtime_directories": {"type": "list", "elements": "path", "default": list(_reset_plan.RUNTIME_DIRECTORIES)},
    "storage_directory": {"type": "path"},
    "volume_paths": {"type": "list", "elements": "str", "default": []},
}

# Locks of all modules that change a host.
LOCKS = ("components", "certificates", "artifacts")


def reset_host(reset: _host_reset.HostReset, *, pods_only: bool, apply: bool, result: dict[str, Any]) -> None:
    """Plan and apply the reset, while no other module can change the host."""
    with ExitStack() as locks:
        if apply:
            for name in LOCKS:
                locks.enter_context(_files.hold_lock(name))
        steps = reset.plan()
        trust_steps = [] if pods_only else _trust_store.converge({}, apply=False)
        plan = [*map(str, steps), *trust_steps]
        result.update(plan=plan, changed=bool(plan), diff=_diff.format_plan(plan))
        if apply:
            try:
                reset.apply(steps)
                if trust_steps:
                    _trust_store.converge({})
            finally:
                _reset_apply.remove_locks()


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    reset = _host_reset.HostReset(module.params)
    result: dict[str, Any] = {"changed": False, "plan": [], "backed_up": reset.backed_up}
    with module.failing_on(_host.HostError, _reset_plan.ResetError, prefix="Resetting this host failed", result=result):
        reset_host(reset, pods_only=module.params["pods_only"], apply=not module.check_mode, result=result)
        if module.params["pods_only"] and not module.check_mode:
            # Otherwise the module components would take the stopped units for running.
            records = _observe.read_records()
            result["ended_at"] = time.time()
            result["observation"] = _observe.observe(records, records, _files.DigestCache().load())
    for warning in reset.warnings:
        module.warn(warning)
    for directory, names in reset.foreign.items():
        module.warn(
            f"{directory} is kept, because it has files that the collection did not create: {', '.join(names)}."
        )
    module.exit_json(foreign=reset.foreign, volumes=reset.volumes, **result)


if __name__ == "__main__":
    main()
