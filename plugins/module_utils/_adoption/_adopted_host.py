# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the steps that move one host between kubeadm and the collection. Each plan can be resumed from any step."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from typing import Any, cast

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import (
    _containers,
    _copies,
    _credentials,
    _model,
    _services,
    _static_pods,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._model import Record, Step, step
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._reset import _reset_apply, _reset_observe

ETCD_PORT = 2379
OF_PODS = ("containerd-shim-runc-v2", "runc")
"""A pod uses these binaries until it ends, whichever containerd runs."""


def read_record() -> Record | None:
    found = _files.read_json(_model.RECORD)
    if os.path.lexists(_model.RECORD) and not (
        isinstance(found, dict) and found.keys() >= Record.__annotations__.keys()
    ):
        raise _host.HostError(
            f"{_model.RECORD} is damaged, so it is unknown how far this host was adopted. Bring it back from a backup."
        )
    return cast("Record | None", found)


class AdoptedHost:
    """This host. The options are those of the module adopted_host."""

    def __init__(self, options: Mapping[str, Any]) -> None:
        self._options, self._host, self._part = options, options["host"], options["part"]
        self.warnings: list[str] = []

    @property
    def _record(self) -> Record:
        if (found := read_record()) is None:
            raise _host.HostError(f"{_model.RECORD} is missing, so the adoption of this host has not begun.")
        return found

    def _pods(self, part: str) -> _static_pods.StaticPods:
        port = ETCD_PORT if part == _model.ETCD else self._host["api_port"]
        return _static_pods.StaticPods(part, self._host["name"], port, self._host["timeout"])

    def _note(self, words: str, **fields: Any) -> Iterator[Step]:
        if (wanted := {**self._record, **fields}) != self._record:
            yield step(f"record {words}", _files.write_json, _model.RECORD, wanted)

    def _note_owner(self, owner: str, **fields: Any) -> Iterator[Step]:
        owners = self._record["owners"]
        if self._part == _model.NODE and owner == _model.MOVING != owners[self._part]:
            fields["containers"] = _containers.steady()
        return self._note(f"the owner of {self._part}: {owner}", owners={**owners, self._part: owner}, **fields)

    def observed(self) -> _model.Observed:
        record, has_components = read_record(), bool(_observe.read_records())
        return {
            "record": record,
            "has_components": has_components,
            "down": [part for part in _model.STATIC_PODS if self._host["is_master"] and not self._pods(part).listens()],
            "expired": _credentials.expired() if record and has_components else [],
            "missing": [
                _copies.DIRECTORY + path for path in (record["copied"] if record else ()) if not _copies.exists(path)
            ],
        }

    def begun(self) -> Iterator[Step]:
        unheld, record = _services.unheld_packages(), read_record()
        if record is None:
            owners = dict.fromkeys(_model.PARTS if self._host["is_master"] else [_model.NODE], _model.KUBEADM)
            new = {
                **self._options["admission"],
                "stage": _model.BEGUN,
                "owners": owners,
                "held": unheld,
                "masks": [],
                "containers": {},
            }
            new.update(copied=list(_copies.files_in(_copies.SHARED)), directories=_copies.directory_states())
            yield step(f"copy the configuration to {_copies.DIRECTORY}", _copies.keep, *new["copied"])
            yield step("record the adoption", _files.write_json, _model.RECORD, new)
        else:
            admission = self._options["admission"] if self._options["admission"]["fixed"] else {}
            yield from self._note(
                "the adoption", **admission, stage=_model.BEGUN, held=sorted({*record["held"], *unheld})
            )
        yield from _services.mark("hold", unheld)

    def staged(self) -> Iterator[Step]:
        stage = self._options["stage"]
        if stage == _model.ADOPTED:
            self._require_owner(_model.COLLECTION)
            if self._record["stage"] != stage and (names := _containers.restarted(self._record["containers"])):
                self.warnings.append(
                    f"These containers have ended or restarted since their node was adopted: {', '.join(names)}."
                )
        return self._note(f"the stage {stage}", stage=stage)

    def _require_owner(self, wanted: str) -> None:
        if left := [part for part, owner in self._record["owners"].items() if owner != wanted]:
            raise _host.HostError(f"The run has not moved these parts of this host: {', '.join(left)}. Run again.")

    def trusted(self) -> Iterator[Step]:
        owners = self._record["owners"]
        if owners.get(_model.ETCD) == _model.KUBEADM:
            yield from _credentials.lend_to_etcd()
        if owners[_model.NODE] == _model.KUBEADM:
            yield from _credentials.lend_to_kubelet(self._host["kubelet"], timeout=self._host["timeout"])
        if owners.get(_model.CONTROL_PLANE) == _model.KUBEADM:
            yield from _credentials.detach_kubelet(self._host["endpoint"])

    def vacated(self) -> Iterator[Step]:
        if self._part == _model.NODE:
            masks = {*self._record["masks"], *(path for name in _model.SERVICES for path in _services.masks(name))}
            yield from self._note_owner(_model.MOVING, masks=sorted(masks))
            yield from (one for name in _model.SERVICES for one in _services.mask(name))
            return
        yield from self._note_owner(_model.MOVING)
        yield from self._pods(self._part).stop()
        if self._part == _model.ETCD:
            yield from _static_pods.hand_over(self._host["etcd_directory"], "etcd")

    def reinstated(self) -> Iterator[Step]:
        if self._part != _model.NODE:
            self._pods(self._part).refuse_lost_manifests()
        yield from self._note_owner(_model.MOVING)
        yield from _services.withdraw(self._part, masked=self._record["masks"])
        if self._part == _model.ETCD:
            yield from _static_pods.hand_over(self._host["etcd_directory"], "root")
        if self._part != _model.NODE:
            yield from self._pods(self._part).start()

    def settled(self) -> Iterator[Step]:
        return self._note_owner(self._options["owner"])

    def restarted(self) -> list[str]:
        return _containers.restarted(self._record["containers"]) if self._part == _model.NODE else []

    def returned(self) -> Iterator[Step]:
        """Users, snapshots and audit logs stay."""
        if read_record() is None:
            return
        self._require_owner(_model.KUBEADM)
        yield from _credentials.take_back()
        files = [path for path in _reset_observe.observe(()).files if os.path.basename(path) not in OF_PODS]
        yield from _copies.undo(files)
        yield from _copies.undo_directories(self._record["directories"])
        yield step("remove empty directories", _services.remove_empty_directories, [*files, *self._record["masks"]])
        yield from _services.mark("unhold", self._record["held"])
        yield step(f"remove the records in {_files.STATE_DIRECTORY}", _reset_apply.remove_records)
        yield from self.forgotten()

    def keyless(self) -> Iterator[Step]:
        self._require_owner(_model.COLLECTION)
        paths, used = _credentials.obsolete()
        self.warnings += [
            f"{path} stays, because the container {name} mounts it. Nothing renews it." for path, name in used.items()
        ]
        return (step(f"delete {path}", _files.remove_file, path) for path in paths)

    def forgotten(self) -> Iterator[Step]:
        if read_record() is not None:
            yield step(f"back up {_model.DIRECTORY}", _files.back_up, _model.DIRECTORY)
