# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module kubeconfig. It writes a file on the control node. No host is contacted."""

from __future__ import annotations

import os
import time
from collections.abc import Mapping
from typing import Any

from ..module_utils import _diff
from ..module_utils._pki import _model
from ..module_utils._timestamp import format_timestamp
from ..plugin_utils._action import _base
from ..plugin_utils._common import _git, _local
from ..plugin_utils._common._formats import _x509
from ..plugin_utils._common._run_files import _journal
from ..plugin_utils._define import _bans
from ..plugin_utils._settings import _record
from ..plugin_utils._state._pki import _authority, _kubeconfig

AUTHORITY = "kubernetes"
OTHER_CLUSTER = (
    "{path} was for another cluster, at {server}. Its content is kept as {backup}. "
    "Give each cluster a directory of its own."
)
ARGUMENT_SPEC: dict[str, Any] = {
    "path": {"type": "path", "required": True},
    "server": {"type": "str", "required": True},
    "cluster_name": {"type": "str", "default": "kubernetes"},
    "qualify_user": {"type": "bool", "default": False},
    "common_name": {"type": "str", "required": True},
    "organizations": {"type": "list", "elements": "str", "default": []},
    "namespace": {"type": "str", "default": ""},
    "days": {"type": "int", "default": 365},
    "renew_before_days": {"type": "int", "default": _model.RENEW_BEFORE_DAYS},
    "renew_only": {"type": "bool", "default": False},
    "keep_server": {"type": "bool", "default": False},
    "other_servers": {"type": "dict", "default": {}},
    "key_copies": {"type": "list", "elements": "path", "default": [], "no_log": False},
    "pki_directory": {"type": "path", "required": True},
    "passphrase": {"type": "str", "default": "", "no_log": True},
}


class ActionModule(_base.LocalAction):
    """Write the file if it is missing or differs, or if its certificate expires soon."""

    ARGUMENT_SPEC = ARGUMENT_SPEC

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            bans = _bans.find(task_vars, _authority.AuthorityStore(arguments["pki_directory"]))
            groups = [*arguments["organizations"], *bans.list_exempting_groups(arguments["common_name"])]
            return self._ensure({**arguments, "organizations": groups})
        except (_authority.AuthorityError, _x509.X509Error, _local.LocalError, _record.RecordError) as error:
            raise _base.Refused(f"Writing the kubeconfig {arguments['path']} failed: {error}") from error

    def _ensure(self, arguments: Mapping[str, Any]) -> dict[str, Any]:
        path = os.path.abspath(arguments["path"])
        store = _authority.AuthorityStore(arguments["pki_directory"], arguments["passphrase"])
        wanted, reasons = _plan(arguments, store, path)
        foreign_server = ""
        if reasons:
            foreign_server = _kubeconfig.find_foreign_server(wanted, _local.read(path), store.read_known(AUTHORITY))
        # Ansible does not read files as inventory whose name ends with .bak.
        backup = f"{path}.backup-{format_timestamp()}.bak"
        if (reasons or os.path.exists(path)) and not self._task.check_mode:
            for secret_file in (path, *arguments["key_copies"]):
                _git.ignore_file(secret_file)
        if reasons and not self._task.check_mode:
            store.check_signer(AUTHORITY, store.choose_client_ca_file(AUTHORITY))
            # Ansible can run this task for several hosts at once. Only the first one writes the file.
            with _local.hold_lock(store.path(".lock")):
                wanted, reasons = _plan(arguments, store, path)
                if reasons and foreign_server:
                    _git.ignore_file(backup)
                    _local.write_private(backup, _local.read(path) or b"")
                if reasons:
                    _write(wanted, store, path, days=arguments["days"])
        if reasons:
            self.notes.add(kind="kubeconfig", name=path, action="write", details=reasons, host=_journal.CONTROL_NODE)

        plan = [f"write {path}: {'; '.join(reasons)}"] if reasons else []
        is_pending = bool(reasons) and self._task.check_mode
        not_after = "" if is_pending else _kubeconfig.read_expiry_date(_local.read(path))
        result = {
            "changed": bool(plan),
            "plan": plan,
            "diff": _diff.format_plan(plan),
            "path": path,
            "not_after": not_after,
        }
        if foreign_server:
            result["warnings"] = [OTHER_CLUSTER.format(path=path, server=foreign_server, backup=backup)]
        return result


def _plan(
    arguments: Mapping[str, Any], store: _authority.AuthorityStore, path: str
) -> tuple[_kubeconfig.Kubeconfig, list[str]]:
    """Return the wanted content, and why the file has to be written. Without a reason it is up to date."""
    wanted = _build_wanted(arguments, store)
    text = _local.read(path)
    if arguments["keep_server"]:
        wanted = _kubeconfig.keep_server(wanted, text)
    options: dict[str, Any] = {
        "issuer": store.read_issuer(AUTHORITY, store.choose_client_ca_file(AUTHORITY)),
        "authorities": store.read_known(AUTHORITY),
        "renew_before_days": arguments["renew_before_days"],
        "now": time.time(),
    }
    if arguments["renew_only"]:
        renewal = _kubeconfig.plan_renewal(text, **options)
        if renewal is None:
            return wanted, []
        return renewal
    reasons = _kubeconfig.find_write_reasons(wanted, text, days=arguments["days"], **options)
    if not reasons and _local.get_mode(path) & 0o077:
        reasons.append("others can read it")
    return wanted, reasons


def _write(wanted: _kubeconfig.Kubeconfig, store: _authority.AuthorityStore, path: str, *, days: int) -> None:
    pair = store.issue(
        authority=AUTHORITY, common_name=wanted.common_name, organizations=wanted.organizations, minutes=days * 24 * 60
    )
    content = _kubeconfig.render(wanted, certificate=pair.certificate, key=pair.key)
    _local.write_private(path, content.encode())


def _build_wanted(arguments: Mapping[str, Any], store: _authority.AuthorityStore) -> _kubeconfig.Kubeconfig:
    # Convert Ansible's tagged strings, because the YAML writer rejects them.
    return _kubeconfig.Kubeconfig(
        cluster=str(arguments["cluster_name"]),
        server=str(arguments["server"]),
        others=tuple(sorted((str(name), str(server)) for name, server in arguments["other_servers"].items())),
        common_name=str(arguments["common_name"]),
        organizations=tuple(sorted(str(name) for name in arguments["organizations"])),
        trusted=store.read_trusted(AUTHORITY),
        qualify_user=arguments["qualify_user"],
        namespace=str(arguments["namespace"]),
    )
