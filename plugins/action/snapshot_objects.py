# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module snapshot_objects. It writes objects of a snapshot as manifests on the control node."""

from __future__ import annotations

import base64
import functools
import json
import secrets
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..module_utils import _go_flags, _mask
from ..module_utils._artifacts._plan import ArtifactError
from ..module_utils._objects._model import Manifest, RestoreError
from ..module_utils._problem import strip_unprintable, to_one_line
from ..plugin_utils._action import _arguments, _host_action
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._common._formats import _unit_arguments, _x509
from ..plugin_utils._common._run_files import _run_folder
from ..plugin_utils._define import _artifact_settings, _binaries
from ..plugin_utils._operations._backup import (
    _backups,
    _encryption,
    _newer_snapshots,
    _progress,
    _snapshot,
    _snapshot_files,
)
from ..plugin_utils._operations._objects import _batches, _directory, _selection, _values
from ..plugin_utils._settings._variables import _expressions, _value_checks
from ..plugin_utils._state._remote import _client, _uploads

ARGUMENT_SPEC: dict[str, Any] = {
    **_backups.ARGUMENT_SPEC,
    "api_server_flags": {"type": "dict", "default": {}},
    "names": {"type": "list", "elements": "str", "default": []},
    "namespace": {"type": "str", "default": ""},
    "sha256": {"type": "str", "default": ""},
    "skip_unreadable": {"type": "bool", "default": False},
    "snapshot": {"type": "str", "default": _backups.LATEST},
    "timeout": {"type": "int", "default": 300},
}

MODULE = "quorate.kubernetes.stored_objects_info"
READING_FLAGS = ("emulated-version", "feature-gates", "runtime-config")
"""The flags of the user that decide which values an API server can read."""
MAX_SHOWN = 10
JSON_GROWTH = 2
"""An object in JSON is about twice as large as in Protocol Buffers."""


class ActionModule(_host_action.HostAction):
    """Read a snapshot on the control node, and have a master decode the selected values."""

    ERRORS = (
        RestoreError,
        ArtifactError,
        _expressions.ExpressionError,
        _snapshot.SnapshotError,
        _client.StorageError,
        OSError,
    )

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = _arguments.validate(self, ARGUMENT_SPEC)
        selection = _selection.Selection(arguments["namespace"], sorted(arguments["names"]))
        backups = _backups.BackupLocations.from_task(arguments, task_vars)
        if arguments["snapshot"] == _backups.LATEST:
            options = _format_selection(selection)
            _newer_snapshots.require_newest(backups, playbook="restore_objects", options=options, now=time.time())
        snapshot = backups.find_snapshot(arguments["snapshot"], sha256=arguments["sha256"])
        upload = backups.find_upload(arguments["snapshot"])
        self._display.display(f"Reading the snapshot {upload or snapshot}")
        facts = _snapshot_files.read_facts(snapshot)
        if facts["problem"]:
            raise RestoreError(f"Nothing was changed. {facts['problem']} {_suggest_snapshots(backups, snapshot)}")

        checksum = _directory.compute_checksum([facts["sha256"], selection.names, arguments["skip_unreadable"]])
        name = f"{_directory.PARENT}/{selection.namespace or 'cluster'}-{snapshot.stem}-{checksum[:6]}"
        directory = Path(backups.directory, name)
        if not directory.exists():
            try:
                manifests, notes = self._export(
                    snapshot, selection, backups=backups, arguments=arguments, task_vars=task_vars
                )
            except _selection.NotInSnapshotError as error:
                raise RestoreError(
                    f"Nothing was restored from {upload or snapshot}. {strip_unprintable(str(error))} "
                    f"{_suggest_snapshots(backups, snapshot)}"
                ) from None
            if upload:
                notes.insert(0, _uploads.describe_origin(upload))
            if self._task.check_mode:
                directory = _run_folder.path(f"{_directory.PARENT}/{secrets.token_hex(8)}")
            _directory.write(directory, manifests, [strip_unprintable(note) for note in notes])
        return {"changed": False, "directory": str(directory)}

    def _export(
        self,
        snapshot: Path,
        selection: _selection.Selection,
        *,
        backups: _backups.BackupLocations,
        arguments: Mapping[str, Any],
        task_vars: dict[str, Any],
    ) -> tuple[list[Manifest], list[str]]:
        def read_values() -> Iterator[_snapshot.StoredValue]:
            progress = _progress.Progress(self._display.display, "Reading the snapshot")
            return _snapshot.read_values(snapshot, progress=progress)

        values, catalog = selection.select_values(read_values)
        selection.require_namespace(values)
        search = backups.find_keys(_snapshot.list_required_keys(values), snapshot=snapshot)
        values = selection.narrow(_values.decrypt(values, search.keys))
        decode = functools.partial(self._decode, arguments=arguments, task_vars=task_vars)
        objects, unreadable = _values.read_objects(values, keys=search.keys, decode=decode)
        if unreadable and not arguments["skip_unreadable"]:
            source = backups.find_upload(arguments["snapshot"]) or snapshot
            lines = [f"Nothing was changed, because {len(unreadable)} of the objects in {source} cannot be read:"]
            lines += [f"  {to_one_line(problem)}" for problem in unreadable[:MAX_SHOWN]]
            if search.missing:
                lines += search.problems[:MAX_SHOWN]
                lines.append("Put a key archive (*.pki.vault) from that time or later beside the snapshot.")
            lines.append("To restore the others, add -e restore_objects_skip_unreadable=true")
            raise RestoreError("\n".join(lines))
        manifests, notes = selection.export(objects, catalog)
        return manifests, unreadable + notes

    def _decode(
        self, contents: Mapping[str, bytes], *, arguments: Mapping[str, Any], task_vars: dict[str, Any]
    ) -> Mapping[str, Any]:
        """Decode plain and encrypted values apart, because the user's configuration may refuse plain ones."""
        flags = _go_flags.normalize(arguments["api_server_flags"])
        encrypted = {path: content for path, content in contents.items() if _encryption.parse_prefix(content)}
        plain = {path: content for path, content in contents.items() if path not in encrypted}
        decode = functools.partial(self._decode_in_batches, timeout=arguments["timeout"], task_vars=task_vars)
        objects = decode(plain, _format_flags(flags, READING_FLAGS)) if plain else {}
        if encrypted and flags.get(_value_checks.ENCRYPTION_FLAG):
            objects.update(decode(encrypted, _format_flags(flags, [*READING_FLAGS, _value_checks.ENCRYPTION_FLAG])))
        return objects

    def _decode_in_batches(
        self, contents: Mapping[str, bytes], flags: list[str], *, timeout: int, task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        objects: dict[str, Any] = {}
        for paths in _batches.split(contents, measure=lambda path: JSON_GROWTH * len(contents[path])):
            batch = {path: contents[path] for path in paths}
            objects.update(self._decode_on_master(batch, flags, timeout=timeout, task_vars=task_vars))
        return objects

    def _decode_on_master(
        self, contents: Mapping[str, bytes], flags: list[str], *, timeout: int, task_vars: dict[str, Any]
    ) -> dict[str, Any]:
        topology = _cluster_topology.get_topology(task_vars)
        host = str(self._task.delegate_to or task_vars["inventory_hostname"])
        kinds = topology["hosts"][host]["kinds"]
        if "master" not in kinds:
            raise RestoreError(f"Nothing was sent to {host}: only a master may see Secrets. Run the task on a master.")

        self._display.display(f"Decoding the objects with a throwaway etcd and API server on {host}")
        mask = secrets.token_hex(32)
        key = _x509.make_key("ecdsa-p256")
        module_args = {
            "api_server": f"{topology['binaries']['kubernetes']}/kube-apiserver",
            "contents": json.dumps({path: base64.b64encode(content).decode() for path, content in contents.items()}),
            "etcd": f"{topology['binaries']['etcd']}/etcd" if "etcd" in kinds else self._send_etcd(host, task_vars),
            "flags": flags,
            "mask": mask,
            "signing_key": _x509.dump_private_key(key).decode() + _x509.dump_public_key(key.public_key()),
            "timeout": timeout,
        }
        answer = self._execute_module(MODULE, module_args=module_args, task_vars=task_vars)
        if answer.get("failed"):
            cause = strip_unprintable(str(answer.get("msg")))
            raise RestoreError(f"Nothing was changed, because {host} cannot decode the objects. {cause}")
        try:
            return dict(_mask.remove_mask(answer["masked"], mask))
        except (KeyError, TypeError, ValueError):
            raise RestoreError(f"Nothing was changed, because {host} has returned invalid data.") from None

    def _send_etcd(self, host: str, task_vars: dict[str, Any]) -> str:
        """Lend the etcd binary to a master that is no member, until the task ends. Return its path there."""
        variables = {**task_vars, **_artifact_settings.evaluate_variables(self._templar, task_vars)}
        settings = _artifact_settings.build_arguments(self._templar, variables, kinds=["etcd"])
        architecture = self._low_level_execute_command("uname -m", sudoable=False)["stdout"].strip()
        settings.update(packages={"etcd": settings["packages"]["etcd"]}, architecture=architecture)
        wanted, everything = _binaries.expand(settings, {})
        wanted = tuple(artifact for artifact in wanted if artifact.file == "etcd")
        resolver = _binaries.build_resolver(self, settings, host=host, check=bool(self._task.check_mode))
        [binary] = resolver.resolve(wanted, everything=everything, observed={})
        if not Path(binary.source).is_file():
            raise RestoreError(
                f"{host} needs the etcd binary, which check mode does not download. "
                "Run without --check. That changes nothing until you confirm it."
            )
        path = self.remote_path("etcd")
        self.send(binary.source, to=path)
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
