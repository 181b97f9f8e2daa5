# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module drill."""

from __future__ import annotations

import shlex
import tempfile
import time
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _drill_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _arguments, _host_action, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import (
    _backups,
    _keys,
    _snapshot,
    _snapshot_files,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._drill import _proof
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._drill._proof import DrillError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client, _remote_state
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import newest_snapshot
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import count

ARGUMENT_SPEC: dict[str, Any] = {
    **_backups.ARGUMENT_SPEC,
    "etcd": {"type": "dict", "default": {}},
    "own_encryption": {"type": "bool", "default": False},
    "snapshot": {"type": "str", "default": _backups.LATEST},
}

MODULE = "quorate.kubernetes.etcd_drill"
PART_BYTES = 32 << 20
"""The host syncs after each part, so that its member never waits for gigabytes of dirty pages."""


class ActionModule(_host_action.HostAction):
    """Check a backup on the control node, and then have the host restore its snapshot."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result: dict[str, Any] = {"changed": False}
        arguments = _arguments.validate(self, ARGUMENT_SPEC)
        backups = _backups.Backups.of(arguments, task_vars)
        try:
            self._display.display("Reading the snapshot and the keys")
            with tempfile.TemporaryDirectory(dir=_run_folder.path("drill").parent) as scratch:
                path, source = find_snapshot(backups, arguments["snapshot"], scratch=Path(scratch))
                result.update(snapshot=path.name, source=source)
                result.update(
                    self._drill(path, source=source, backups=backups, arguments=arguments, task_vars=task_vars)
                )
        except (DrillError, _snapshot.SnapshotError, _authority.AuthorityError, _client.StorageError, OSError) as error:
            which = f" of {result['snapshot']} from {result['source']}" if "snapshot" in result else ""
            return {**result, "failed": True, "msg": f"The drill{which} has failed. {error}"}
        return result

    def _drill(
        self,
        path: Path,
        *,
        source: str,
        backups: _backups.Backups,
        arguments: Mapping[str, Any],
        task_vars: dict[str, Any],
    ) -> dict[str, Any]:
        file, host = _snapshot_files.facts(path), str(self._task.delegate_to or task_vars["inventory_hostname"])
        if file["problem"]:
            # A download is gone by the time somebody reads this.
            raise DrillError(file["problem"].replace(str(path), path.name))
        content, current = _proof.content_of(path), _authority.AuthorityStore(backups.pki_directory)
        keys = _proof.keys_for(
            content,
            archives(backups),
            current=current,
            passphrase=backups.pki_passphrase,
            own_encryption=arguments["own_encryption"],
        )
        options = arguments["etcd"]
        prepared = self._call(options, task_vars, state="prepared", size=file["size"])
        age = _proof.age(time.time() - (newest_snapshot([path.name]) or path.stat().st_mtime))
        snapshot = f"The snapshot {path.name} from {source} is {age} old."
        if self._task.check_mode:
            lines = [
                "Check mode has restored nothing, so no drill has passed.",
                snapshot,
                f"{host} has room to restore it.",
            ]
        else:
            if problem := self._send(
                path, directory=options.get("directory", _drill_plan.DIRECTORY), size=file["size"], host=host
            ):
                self._call(options, task_vars, state="absent")
                raise DrillError(f"Sending the snapshot to {host} failed: {problem}")
            self._display.display(f"Restoring it into a throwaway etcd on {host}")
            answer = self._call(options, task_vars, state="drilled", sha256=file["sha256"], names=list(content.digests))
            _proof.check_answer(content, answer, host=host)
            lines = [
                "The drill has passed.",
                snapshot,
                f"A throwaway etcd on {host} has served its {count(content.objects, 'object')}.",
            ]
        return {
            **{name: prepared[name] for name in ("changed", "diff") if name in prepared},
            **({"warnings": warnings} if (warnings := _proof.unproved(keys)) else {}),
            "objects": content.objects,
            "statement": [*lines, *_proof.statement(content, keys)],
        }

    def _call(self, options: Mapping[str, Any], task_vars: dict[str, Any], **arguments: Any) -> dict[str, Any]:
        answer = self._execute_module(MODULE, module_args={**options, **arguments}, task_vars=task_vars)
        if answer.get("failed"):
            raise DrillError(one_line(str(answer.get("msg"))))
        return answer

    def _send(self, path: Path, *, directory: str, size: int, host: str) -> str:
        """Write the snapshot straight into the directory of the drill. Return why that failed, or an empty text.

        A copy in remote_tmp would outlast a killed run, on a disk whose free space nobody has checked.
        """
        target = shlex.quote(f"{directory}/{_drill_plan.SNAPSHOT}")
        with path.open("rb") as file:
            for start in range(0, size, PART_BYTES):
                self._display.display(f"Sending the snapshot to {host}: {start >> 20} of {-(-size >> 20)} MiB")
                # With an offset, because a connection may repeat a command.
                command = f"dd of={target} bs=1M seek={start >> 20} conv=nocreat,notrunc,fsync status=none"
                done = self._low_level_execute_command(command, in_data=file.read(PART_BYTES))
                if done["rc"]:
                    return one_line(done["stderr"]) or "it gave no reason"
        return ""


def find_snapshot(backups: _backups.Backups, name: str, *, scratch: Path) -> tuple[Path, str]:
    """The file of a snapshot, and where it is from. A file on the control node says nothing about that of the remote, so this is always downloaded."""
    if name != _backups.LATEST:
        return (path := backups.snapshot(name)), str(path.parent)
    if backups.remote is None:
        if not backups.snapshot_directory:
            raise DrillError(
                "The control node has no snapshots, because etcd_snapshot_destination is empty. Remove it, and run backup."
            )
        if not (newest := backups.newest_local()):
            raise DrillError(f"There is no snapshot in {backups.snapshot_directory}. Run backup.")
        return newest, str(newest.parent)
    if not (latest := max(_remote_state.select_snapshots(backups.remote.list_files()), default="")):
        raise DrillError(f"There is no snapshot in {backups.remote.path}. Run backup.")
    backups.remote.download(_remote_state.SNAPSHOTS + latest, scratch / latest)
    return scratch / latest, backups.remote.path


def archives(backups: _backups.Backups) -> Iterator[_keys.Place]:
    """The copies of the keys that a disaster leaves, the newest first. The folder pki is never one of them."""
    if backups.remote:
        return _keys.in_remote(backups.remote, passphrase=backups.archive_passphrase)
    return _keys.in_archives([backups.archive_directory], passphrase=backups.archive_passphrase)
