# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to write the user data with which machines join pools.

The files have the token of the pool, so the diff shows only their names.
"""

from __future__ import annotations

import dataclasses
import os
from collections.abc import Mapping
from typing import Any

from ....module_utils import _diff
from ..._action import _base
from ..._common import _git, _local
from ..._common._arguments import LocalPath, Secret
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Topology
from ..._common._run_files import _journal
from ..._settings._variables import _templates
from ..._state._pki import _authority, _pool_secrets
from . import _user_data

NO_POOLS = (
    "The inventory has no pools. Set cluster_pools, such as {web: {network: 10.0.1.0/24, maximum: 10}}, "
    "and run site. See docs/pools.md."
)
NO_ENDPOINT = (
    "The user data has the addresses of the masters, and works as long as one of them stays. "
    "To be able to replace all masters, set cluster_api_endpoint."
)

ERRORS = (_authority.AuthorityError,)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    directory: LocalPath
    pki_directory: LocalPath
    pki_passphrase: Secret = ""
    unit_template: str = "pool-agent.service.j2"


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    topology = _cluster_topology.copy_topology(task.variables)
    if not topology["pools"]:
        return {"failed": True, "msg": NO_POOLS}
    unit = _templates.Templates(task, task.variables).text(arguments.unit_template)
    wanted = _render_files(arguments, topology, unit=unit)
    refusal = _check_sizes(wanted)
    if refusal:
        return {"failed": True, "msg": refusal}
    outdated = [path for path, content in wanted.items() if _local.read(path) != content]
    if not task.check_mode:
        _local.make_private_directory(arguments.directory)
        for path in wanted:
            _git.ignore_file(path)
        for path in outdated:
            _local.write_private(path, wanted[path])

    for path in outdated:
        task.notes.add(kind="file", name=path, action="write", host=_journal.CONTROL_NODE)
    diff = _diff.format_plan([f"write {path}" for path in outdated])
    result = {"changed": bool(outdated), "diff": diff, "paths": list(wanted), "outdated": outdated}
    if not topology["api"]["has_own_endpoint"] and not task.check_mode:
        result["warnings"] = [NO_ENDPOINT]
    return result


def _render_files(arguments: Arguments, topology: Topology, *, unit: str) -> dict[str, bytes]:
    """Return both forms of the user data of each pool, by their paths on the control node."""
    store = _authority.AuthorityStore(arguments.pki_directory, arguments.pki_passphrase)
    loader = (_templates.ROLES / "pools/files/load_agent.py").read_text(encoding="utf-8")
    ca_bundle = _sort_certificates(store.read_trusted("kubernetes"))
    files = {}
    for name, pool in topology["pools"].items():
        token = _pool_secrets.derive_token(store, name, pool["token_version"])
        join = {"pool": name, "servers": _user_data.list_api_servers(topology), "token": token, "ca": ca_bundle}
        machine_files = _user_data.build_files(join, loader=loader, unit=unit)
        stem = os.path.join(arguments.directory, name)
        # Ansible would read files with other endings as inventories, or run them.
        files[f"{stem}.cloud-init.txt"] = _user_data.format_cloud_config(machine_files).encode()
        files[f"{stem}.script.txt"] = _user_data.format_script(machine_files).encode()
    return files


def _sort_certificates(bundle: str) -> str:
    """Sort a PEM bundle, because its order changes within a rotation."""
    end = "-----END CERTIFICATE-----\n"
    certificates = [body + end for body in bundle.split(end)[:-1]]
    return "".join(sorted(certificates))


def _check_sizes(files: Mapping[str, bytes]) -> str:
    """Return an error message if a file is too large, or an empty string."""
    for path, content in files.items():
        if len(content) > _user_data.MAX_BYTES:
            return (
                f"Nothing was written: {path} would have {len(content)} bytes, "
                f"but some clouds take only {_user_data.MAX_BYTES}. Shorten the template of the unit."
            )
    return ""
