# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the files of a master from which a lost pki is rebuilt, and the form of its answer."""

from __future__ import annotations

import dataclasses
import hashlib
import secrets
from collections.abc import Mapping
from typing import Any

from ....module_utils import _component_table, _mask
from ....module_utils._problem import to_one_line
from ..._action import _base, _host_action
from ..._common._facts import _cluster_topology
from ..._common._facts._observation_shape import TEXT, allow_none, expect_fields, expect_mapping
from ..._common._run_files import _run_folder
from ..._settings._network._network import SETTINGS_FILE
from ..._state._lock import _claim
from ..._state._pki import _authority, _host_files, _pool_secrets
from ..._state._witness._host_report import BUNDLES, CERTIFICATES

POOL_KEY = "/etc/kubernetes/kube-controller-manager/pool-ca.key"
API_SERVER_UNIT = "/etc/systemd/system/kube-apiserver.service"
POLICY_UNIT = f"/etc/systemd/system/{_component_table.POLICY_ENGINE}.service"
KUBELET_CONFIG = "/etc/kubernetes/kubelet/config.yaml"
KUBE_PROXY_CONFIG = "/etc/kubernetes/kube-proxy/config.yaml"
FLANNEL_NFTABLES = "/etc/kubernetes/flanneld/nftables-mode.sh"
LOG_SHIPPER_CONFIG = "/etc/kubernetes/log-shipper/config.yaml"

REQUIRED = (*BUNDLES.values(), *CERTIFICATES.values(), _host_files.SIGNING_KEY, _host_files.ENCRYPTION_CONFIG)
PATHS = (
    *REQUIRED,
    _host_files.KUBERNETES_CHAIN,
    _host_files.KUBELET_CA,
    _host_files.POOL_SIGNER,
    POOL_KEY,
    _pool_secrets.RECORD,
    _claim.RECORDS,
    SETTINGS_FILE,
    API_SERVER_UNIT,
    POLICY_UNIT,
    KUBELET_CONFIG,
    KUBE_PROXY_CONFIG,
    FLANNEL_NFTABLES,
    LOG_SHIPPER_CONFIG,
)

_SHAPE = expect_fields({"contents": expect_mapping(TEXT), "corefiles": allow_none(expect_mapping(TEXT))})


@dataclasses.dataclass(frozen=True, repr=False)
class MasterFiles:
    """What a master has answered.

    Attributes:
        contents: its files, by path.
        corefiles: the Corefile in each ConfigMap of CoreDNS, by its name. None if the API has not answered.
    """

    host: str
    contents: Mapping[str, str]
    corefiles: Mapping[str, str] | None = None

    def read(self, path: str) -> str:
        return self.contents.get(path, "")


def create_mask(host: str) -> str:
    """Return a new mask for the answer of a host. It stays out of all results, and the answer off the disk."""
    mask = secrets.token_hex(32)
    _run_folder.write(_name_mask(host), mask)
    return mask


def parse(host: str, masked: object) -> MasterFiles:
    """Unmask and check an answer. No error quotes it, because it has keys."""
    try:
        answer = _mask.remove_mask(str(masked), _run_folder.read(_name_mask(host), ""))
    except (RecursionError, ValueError):
        answer = None
    if any(_SHAPE("its answer", answer)):
        raise _authority.AuthorityError(f"{host} has returned invalid data. It may be compromised.")
    return MasterFiles(host, answer["contents"], answer["corefiles"])


def _name_mask(host: str) -> str:
    return f"mask-{hashlib.sha256(host.encode()).hexdigest()}"


def read_masked(task: _host_action.HostAction) -> dict[str, Any]:
    """Run the module master_keys_info. Its result stays masked until the step rebuilt_pki reads it."""
    arguments = {
        "mask": create_mask(task.variables["inventory_hostname"]),
        "paths": list(PATHS),
        "port": _cluster_topology.get_topology(task.variables)["api"]["port"],
    }
    result = task.run_module("master_keys_info", arguments)
    if result.get("failed"):
        raise _base.Refused(to_one_line(str(result.get("msg", ""))))
    return {"changed": False, "masked": result.get("masked")}
