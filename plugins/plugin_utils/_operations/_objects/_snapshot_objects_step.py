# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to write objects of an etcd snapshot as manifests.

Reads and decrypts the values of a namespace on the control node. The host, a master, decodes them with the module
stored_objects_info. Writes a manifest for each object into a private directory below C(.objects) in the cluster
directory. If this directory exists for the same snapshot and objects, it stays as it is, because the user may have
edited it. In check mode, the manifests are written into the temporary directory of the run.
"""

from __future__ import annotations

import base64
import dataclasses
import functools
import json
import secrets
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ....module_utils import _go_flags, _mask
from ....module_utils._artifacts._plan import ArtifactError
from ....module_utils._objects._model import Manifest, RestoreError
from ....module_utils._problem import strip_unprintable, to_one_line
from ..._action import _host_action
from ..._common._facts import _cluster_topology
from ..._common._formats import _unit_arguments, _x509
from ..._common._run_files import _run_folder
from ..._define import _artifact_settings, _binaries
from ..._settings import _repetition
from ..._settings._variables import _expressions, _value_checks
from ..._state._remote import _client, _uploads
from .._backup import _backups, _encryption, _newer_snapshots, _progress, _snapshot, _snapshot_files
from . import _batches, _directory, _selection, _values

MODULE = "stored_objects_info"
READING_FLAGS = ("emulated-version", "feature-gates", "runtime-config")
"""The flags of the user that decide which values an API server can read."""
MAX_SHOWN = 10
JSON_GROWTH = 2
"""An object in JSON is about twice as large as in Protocol Buffers."""
ERRORS = (
    RestoreError,
    ArtifactError,
    _expressions.ExpressionError,
    _snapshot.SnapshotError,
    _client.StorageError,
    OSError,
)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments(_backups.Settings):
    """The arguments of the task.

    Attributes:
        api_server_flags: the flags of the user for the API servers. The throwaway one gets those that decide what it
            can read.
        names: objects as C(KIND/NAME). Empty for the whole namespace.
        namespace: the namespace. Empty if all objects are cluster-scoped.
        sha256: the SHA-256 of a plain snapshot in the backup storage, which is read only with it.
        skip_unreadable: whether to go on without the objects that are damaged, or whose key is lost.
        snapshot: C(latest), or the path of a snapshot. A relative one starts at the cluster directory.
    """

    api_server_flags: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    names: Sequence[str] = ()
    namespace: str = ""
    sha256: str = ""
    skip_unreadable: bool = False
    snapshot: str = _backups.LATEST
    timeout: int = 300


def run(task: _host_action.HostAction, arguments: Arguments) -> dict[str, Any]:
    selection = _selection.Selection(arguments.namespace, sorted(arguments.names))
    backups = _backups.BackupLocations.from_task(arguments, task.variables)
    if arguments.snapshot == _backups.LATEST:
        options = _format_selection(selection)
        _newer_snapshots.require_newest(backups, playbook="restore_objects", options=options, now=time.time())
    snapshot = backups.find_snapshot(arguments.snapshot, sha256=arguments.sha256)
    upload = backups.find_upload(arguments.snapshot)
    task.display.display(f"Reading the snapshot {upload or snapshot}")
    facts = _snapshot_files.read_facts(snapshot)
    if facts["problem"]:
        raise RestoreError(f"Nothing was changed. {facts['problem']} {_suggest_snapshots(backups, snapshot)}")

    checksum = _directory.compute_checksum([facts["sha256"], selection.names, arguments.skip_unreadable])
    name = f"{_directory.PARENT}/{selection.namespace or 'cluster'}-{snapshot.stem}-{checksum[:6]}"
    directory = Path(backups.directory, name)
    if not directory.exists():
        try:
            manifests, notes = _export(task, snapshot, selection, backups=backups, arguments=arguments)
        except _selection.NotInSnapshotError as error:
            raise RestoreError(
                f"Nothing was restored from {upload or snapshot}. {strip_unprintable(str(error))} "
                f"{_suggest_snapshots(backups, snapshot)}"
            ) from None
        if upload:
            notes.insert(0, _uploads.describe_origin(upload))
        if task.check_mode:
            directory = _run_folder.path(f"{_directory.PARENT}/{secrets.token_hex(8)}")
        _directory.write(directory, manifests, [strip_unprintable(note) for note in notes])
    return {"changed": False, "directory": str(directory)}


def _export(
    task: _host_action.HostAction,
    snapshot: Path,
    selection: _selection.Selection,
    *,
    backups: _backups.BackupLocations,
    arguments: Arguments,
) -> tuple[list[Manifest], list[str]]:
    def read_values() -> Iterator[_snapshot.StoredValue]:
        progress = _progress.Progress(task.display.display, "Reading the snapshot")
        return _snapshot.read_values(snapshot, progress=progress)

    values, catalog = selection.select_values(read_values)
    selection.require_namespace(values)
    search = backups.find_keys(_snapshot.list_required_keys(values), snapshot=snapshot)
    values = selection.narrow(_values.decrypt(values, search.keys))
    decode = functools.partial(_decode, task, arguments=arguments)
    objects, unreadable = _values.read_objects(values, keys=search.keys, decode=decode)
    if unreadable and not arguments.skip_unreadable:
        source = backups.find_upload(arguments.snapshot) or snapshot
        lines = [f"Nothing was changed, because {len(unreadable)} of the objects in {source} cannot be read:"]
        lines += [f"  {to_one_line(problem)}" for problem in unreadable[:MAX_SHOWN]]
        if search.missing:
            lines += search.problems[:MAX_SHOWN]
            lines.append("Put a key archive (*.pki.vault) from that time or later beside the snapshot.")
        lines.append(_repetition.format_repetition("To restore the others", "restore_objects_skip_unreadable=true"))
        raise RestoreError("\n".join(lines))
    manifests, notes = selection.export(objects, catalog)
    return manifests, unreadable + notes


def _decode(task: _host_action.HostAction, contents: Mapping[str, bytes], *, arguments: Arguments) -> Mapping[str, Any]:
    """Decode plain and encrypted values apart, because the user's configuration may refuse plain ones."""
    flags = _go_flags.normalize(arguments.api_server_flags)
    encrypted = {path: content for path, content in contents.items() if _encryption.parse_prefix(content)}
    plain = {path: content for path, content in contents.items() if path not in encrypted}
    decode = functools.partial(_decode_in_batches, task, timeout=arguments.timeout)
    objects = decode(plain, _format_flags(flags, READING_FLAGS)) if plain else {}
    if encrypted and flags.get(_value_checks.ENCRYPTION_FLAG):
        objects.update(decode(encrypted, _format_flags(flags, [*READING_FLAGS, _value_checks.ENCRYPTION_FLAG])))
    return objects


def _decode_in_batches(
    task: _host_action.HostAction, contents: Mapping[str, bytes], flags: list[str], *, timeout: int
) -> dict[str, Any]:
    objects: dict[str, Any] = {}
    for paths in _batches.split(contents, measure=lambda path: JSON_GROWTH * len(contents[path])):
        batch = {path: contents[path] for path in paths}
        objects.update(_decode_on_master(task, batch, flags, timeout=timeout))
    return objects


def _decode_on_master(
    task: _host_action.HostAction, contents: Mapping[str, bytes], flags: list[str], *, timeout: int
) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    host = task.contacted_host
    kinds = topology["hosts"][host]["kinds"]
    if "master" not in kinds:
        raise RestoreError(f"Nothing was sent to {host}: only a master may see Secrets. Run the task on a master.")

    task.display.display(f"Decoding the objects with a throwaway etcd and API server on {host}")
    mask = secrets.token_hex(32)
    key = _x509.make_key("ecdsa-p256")
    module_args = {
        "api_server": f"{topology['binaries']['kubernetes']}/kube-apiserver",
        "contents": json.dumps({path: base64.b64encode(content).decode() for path, content in contents.items()}),
        "etcd": f"{topology['binaries']['etcd']}/etcd" if "etcd" in kinds else _send_etcd(task, host),
        "flags": flags,
        "mask": mask,
        "signing_key": _x509.dump_private_key(key).decode() + _x509.dump_public_key(key.public_key()),
        "timeout": timeout,
    }
    answer = task.run_module(MODULE, module_args)
    if answer.get("failed"):
        cause = strip_unprintable(str(answer.get("msg")))
        raise RestoreError(f"Nothing was changed, because {host} cannot decode the objects. {cause}")
    try:
        return dict(_mask.remove_mask(answer["masked"], mask))
    except (KeyError, TypeError, ValueError):
        raise RestoreError(f"Nothing was changed, because {host} has returned invalid data.") from None


def _send_etcd(task: _host_action.HostAction, host: str) -> str:
    """Lend the etcd binary to a master that is no member, until the task ends. Return its path there."""
    variables = {**task.variables, **_artifact_settings.evaluate_variables(task.templar, task.variables)}
    settings = _artifact_settings.build_arguments(task.templar, variables, kinds=["etcd"])
    architecture = task.run_command("uname -m", as_root=False)["stdout"].strip()
    settings.update(packages={"etcd": settings["packages"]["etcd"]}, architecture=architecture)
    wanted, everything = _binaries.expand(settings, {})
    wanted = tuple(artifact for artifact in wanted if artifact.file == "etcd")
    resolver = _binaries.build_resolver(settings, host=host, check=task.check_mode)
    [binary] = resolver.resolve(wanted, everything=everything, observed={})
    if not Path(binary.source).is_file():
        raise RestoreError(
            f"{host} needs the etcd binary, which check mode does not download. "
            "Run without --check. That changes nothing until you confirm it."
        )
    path = task.remote_path("etcd")
    task.send(binary.source, to=path)
    return path


def _format_selection(selection: _selection.Selection) -> list[str]:
    """Return the arguments of ansible-playbook that select the same objects."""
    options = []
    if selection.namespace:
        options += ["-e", f"restore_objects_namespace={selection.namespace}"]
    if selection.names:
        options += ["-e", f"restore_objects_names={','.join(selection.names)}"]
    return options


def _format_flags(flags: Mapping[str, Any], names: Sequence[str]) -> list[str]:
    return [f"--{name}={_unit_arguments.format_flag_value(flags[name])}" for name in names if flags.get(name)]


def _suggest_snapshots(backups: _backups.BackupLocations, current: Path) -> str:
    others = [name for name in backups.list_snapshots() if name != current.name]
    uploads = [name for name in backups.list_uploads() if not current.match(name)]
    sentences = []
    if others:
        sentences.append("Choose another snapshot with -e restore_snapshot=snapshots/NAME.")
        sentences.append(f"The newest ones are {', '.join(reversed(others[-MAX_SHOWN:]))}.")
    if uploads:
        sentences.append(
            f"restore_snapshot also takes the uploads of members: {', '.join(reversed(uploads[-MAX_SHOWN:]))}."
        )
    return " ".join(sentences) or "There is no other snapshot."
