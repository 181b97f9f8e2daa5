# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module kubeconfig.

It writes a file on the control node.
"""

from __future__ import annotations

import dataclasses
import os
import time
from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils import _diff
from ....module_utils._pki import _model
from ....module_utils._timestamp import format_timestamp
from ..._action import _base
from ..._common import _arguments, _git, _local
from ..._common._arguments import LocalPath, Secret
from ..._common._formats import _x509
from ..._common._run_files import _journal
from ..._define import _bans
from ..._settings import _record
from . import _authority, _kubeconfig

AUTHORITY = "kubernetes"
OTHER_CLUSTER = (
    "{path} was for another cluster, at {server}. Its content is kept as {backup}. "
    "Give each cluster a directory of its own."
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The options of the module kubeconfig."""

    path: LocalPath
    server: str
    common_name: str
    pki_directory: LocalPath
    cluster_name: str = "kubernetes"
    qualify_user: bool = False
    organizations: Sequence[str] = ()
    namespace: str = ""
    days: int = 365
    renew_before_days: int = _model.RENEW_BEFORE_DAYS
    renew_only: bool = False
    keep_server: bool = False
    other_servers: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    key_copies: Sequence[LocalPath] = ()
    passphrase: Secret = ""


def run(task: _base.Action) -> dict[str, Any]:
    """Write the file if it is missing or differs, or if its certificate expires soon."""
    arguments = _arguments.parse(task.arguments, Arguments)
    try:
        bans = _bans.find(task.variables, _authority.AuthorityStore(arguments.pki_directory))
        groups = [*arguments.organizations, *bans.list_exempting_groups(arguments.common_name)]
        return _ensure(task, dataclasses.replace(arguments, organizations=groups))
    except (_authority.AuthorityError, _x509.X509Error, _local.LocalError, _record.RecordError) as error:
        raise _base.Refused(f"Writing the kubeconfig {arguments.path} failed: {error}") from error


def _ensure(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    path = os.path.abspath(arguments.path)
    store = _authority.AuthorityStore(arguments.pki_directory, arguments.passphrase)
    wanted, reasons = _plan(arguments, store, path)
    foreign_server = ""
    if reasons:
        foreign_server = _kubeconfig.find_foreign_server(wanted, _local.read(path), store.read_known(AUTHORITY))
    # Ansible does not read files as inventory whose name ends with .bak.
    backup = f"{path}.backup-{format_timestamp()}.bak"
    if (reasons or os.path.exists(path)) and not task.check_mode:
        for secret_file in (path, *arguments.key_copies):
            _git.ignore_file(secret_file)
    if reasons and not task.check_mode:
        store.check_signer(AUTHORITY, store.choose_client_ca_file(AUTHORITY))
        # Ansible can run this task for several hosts at once. Only the first one writes the file.
        with _local.hold_lock(store.path(".lock")):
            wanted, reasons = _plan(arguments, store, path)
            if reasons and foreign_server:
                _git.ignore_file(backup)
                _local.write_private(backup, _local.read(path) or b"")
            if reasons:
                _write(wanted, store, path, days=arguments.days)
    if reasons:
        task.notes.add(kind="kubeconfig", name=path, action="write", details=reasons, host=_journal.CONTROL_NODE)

    plan = [f"write {path}: {'; '.join(reasons)}"] if reasons else []
    is_pending = bool(reasons) and task.check_mode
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
    arguments: Arguments, store: _authority.AuthorityStore, path: str
) -> tuple[_kubeconfig.Kubeconfig, list[str]]:
    """Return the wanted content, and why the file has to be written. Without a reason it is up to date."""
    wanted = _build_wanted(arguments, store)
    text = _local.read(path)
    if arguments.keep_server:
        wanted = _kubeconfig.keep_server(wanted, text)
    options: dict[str, Any] = {
        "issuer": store.read_issuer(AUTHORITY, store.choose_client_ca_file(AUTHORITY)),
        "authorities": store.read_known(AUTHORITY),
        "renew_before_days": arguments.renew_before_days,
        "now": time.time(),
    }
    if arguments.renew_only:
        renewal = _kubeconfig.plan_renewal(text, **options)
        if renewal is None:
            return wanted, []
        return renewal
    reasons = _kubeconfig.find_write_reasons(wanted, text, days=arguments.days, **options)
    if not reasons and _local.get_mode(path) & 0o077:
        reasons.append("others can read it")
    return wanted, reasons


def _write(wanted: _kubeconfig.Kubeconfig, store: _authority.AuthorityStore, path: str, *, days: int) -> None:
    pair = store.issue(
        authority=AUTHORITY, common_name=wanted.common_name, organizations=wanted.organizations, minutes=days * 24 * 60
    )
    content = _kubeconfig.render(wanted, certificate=pair.certificate, key=pair.key)
    _local.write_private(path, content.encode())


def _build_wanted(arguments: Arguments, store: _authority.AuthorityStore) -> _kubeconfig.Kubeconfig:
    return _kubeconfig.Kubeconfig(
        cluster=arguments.cluster_name,
        server=arguments.server,
        others=tuple(sorted((name, str(server)) for name, server in arguments.other_servers.items())),
        common_name=arguments.common_name,
        organizations=tuple(sorted(arguments.organizations)),
        trusted=store.read_trusted(AUTHORITY),
        qualify_user=arguments.qualify_user,
        namespace=arguments.namespace,
    )
