# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to publish what the machines of pools need to join.

Renders the components of a worker for each pool of C(cluster_topology), and finds the URLs and checksums of its
binaries. Applies them to the cluster with the agent, the token of each pool, and the settings of the approver. New
machines get this revision at once. The module pool_nodes releases it to the others.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import os
from collections.abc import Mapping, Sequence
from typing import Any

from ....module_utils._artifacts._plan import ArtifactError
from ....module_utils._pools._definition import Definition
from ..._action import _host_action
from ..._common import _local
from ..._common._arguments import LocalPath, Secret
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Topology
from ..._common._formats import _jinja
from ..._define import _bans, _component_definitions, _placeholders
from ..._settings._hosts import _tokens
from ..._settings._variables import _expressions, _pool_settings, _templates
from ..._state._pki import _authority, _pool_secrets
from ..._state._records import _files, _memory
from . import _objects, _pool_definitions, _pool_revision, _program

RENDERING_ERRORS = (
    ArtifactError,
    _authority.AuthorityError,
    _component_definitions.DefinitionError,
    _expressions.ExpressionError,
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        certificate_days: lifetime of the certificates that the controller managers sign. An agent renews them after
            half of it.
        forget_after: seconds after which the approver deletes a silent Node, if the cluster has no cloud provider. C(0)
            for never.
        former: if this list has names of pools, the step deletes their objects and publishes nothing.
        hosts_have_left: whether the hosts that the run removes are gone. Until then no machine of a pool gets their
            names and addresses.
    """

    pki_directory: LocalPath
    certificate_days: int = 7
    flannel_prefix: str = "flannel.alpha.coreos.com/"
    forget_after: int = 3600
    former: Sequence[str] = ()
    hosts_have_left: bool = False
    pki_passphrase: Secret = ""
    server: str = "https://127.0.0.1:6443"


def run(task: _host_action.HostAction, arguments: Arguments) -> dict[str, Any]:
    manifest_arguments: dict[str, Any] = {
        "server": arguments.server,
        "pki_directory": arguments.pki_directory,
        "pki_passphrase": arguments.pki_passphrase,
    }
    revisions: dict[str, str] = {}
    if arguments.former:
        objects = []
        for pool in arguments.former:
            objects += _objects.build_pool_objects(pool, token="", definition=None, agent=b"")
        manifest_arguments.update(objects=objects, state="absent")
    else:
        try:
            objects, revisions = _render_objects(task, arguments)
        except RENDERING_ERRORS as error:
            return {"failed": True, "msg": f"The pools were not changed: {error}"}
        manifest_arguments.update(objects=objects, record="pools")
    if not task.check_mode:
        _record_tokens(_cluster_topology.get_topology(task.variables), former=arguments.former)
    return {**task.load_other("manifests", manifest_arguments).perform(), "revisions": revisions}


def _render_objects(task: _host_action.HostAction, arguments: Arguments) -> tuple[list[dict[str, Any]], dict[str, str]]:
    """Return the objects of the approver and of all pools, and the revision of each pool."""
    topology = _cluster_topology.copy_topology(task.variables)
    agent = _program.build_archive("agent") if topology["pools"] else b""
    store = _authority.AuthorityStore(arguments.pki_directory, arguments.pki_passphrase)
    if arguments.hosts_have_left:
        topology = {**topology, "leaving": {}}
    objects = [
        _objects.build_approver_config(
            topology,
            forget_after=arguments.forget_after,
            flannel_prefix=arguments.flannel_prefix,
            banned=_bans.find(task.variables, store).hosts,
        )
    ]
    revisions = {}
    for pool, settings in _pool_settings.read_settings(task.templar, task.variables).items():
        renderer = _pool_definitions.PoolRenderer(task, task.variables, store=store, pool=pool)
        _warn_of_placeholders(task, pool, settings)
        content = renderer.render(settings, certificate_days=arguments.certificate_days)
        # A preview has not made the key.
        is_new = task.check_mode and store.read(_authority.TOKEN_KEY) is None
        token = "" if is_new else _pool_secrets.derive_token(store, pool, topology["pools"][pool]["token_version"])
        revisions[pool] = _pool_revision.compute(content)
        definition: Definition = {**content, "revision": revisions[pool]}
        objects += _objects.build_pool_objects(pool, token=token, definition=definition, agent=agent)
    return objects, revisions


def _warn_of_placeholders(task: _host_action.HostAction, pool: str, settings: Mapping[str, Any]) -> None:
    """This is no error, because a test such as for the membership in a group may give the right value."""
    machine = _pool_settings.make_evaluator(task.templar, task.variables, settings)
    templates = _templates.Templates(task, dict(task.variables))
    for name in _pool_settings.list_set_variables(machine):
        paths = []
        if name.endswith(("_template", "_templates")):
            with contextlib.suppress(_expressions.ExpressionError):
                paths = list(_jinja.list_texts(machine.evaluate_for_roles(name)))
        values = [machine.given()[name], *map(templates.source, paths)]
        read_template = functools.partial(_read_included, templates, beside=paths)
        if _placeholders.depends_on_identity(values, machine.given(), read_template=read_template):
            task.display.warning(
                f"{name} depends on the name or the address of a host. The machines of the pool {pool} "
                f"all get its value for a placeholder. Give it a fixed value in settings of the pool."
            )


def _read_included(templates: _templates.Templates, name: str, *, beside: Sequence[str]) -> str | None:
    """Return the text of a template that one of these includes. Those of the collection are tested, so they count as empty."""
    for directory in [*map(os.path.dirname, beside), "", str(_templates.ROLES)]:
        path = os.path.join(directory, name)
        if templates.has(path):
            return "" if templates.is_own(path) else templates.source(path)
    return None


def _record_tokens(topology: Topology, *, former: Sequence[str]) -> None:
    """Record the lowest valid token version of each pool, before older tokens stop working."""
    if former:
        versions = {pool: _find_last_token_version(pool, topology) + 1 for pool in former}
    else:
        versions = {name: pool["token_version"] for name, pool in topology["pools"].items()}
    directory = topology.get("directory", "")
    if not directory:
        return
    # A read-only directory has to keep working. The masters still know the versions of their pools.
    with contextlib.suppress(_local.LocalError):
        old_text = _files.read(directory, _tokens.FILE)
        new_text = _tokens.raise_versions(old_text, versions)
        if new_text != old_text:
            _files.write(directory, _tokens.FILE, new_text)


def _find_last_token_version(pool: str, topology: Topology) -> int:
    """Return the highest version that a master has reported for a pool, which the inventory no longer has."""
    versions = [1]
    for report in _memory.read().reports:
        if report.host in topology["masters"]:
            reported_versions = report.pools.get("token_versions", {})
            versions.append(reported_versions.get(pool, 1))
    return max(versions)
