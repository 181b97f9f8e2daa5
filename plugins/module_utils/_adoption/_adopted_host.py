# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the steps that move one host between kubeadm and the collection.

Each plan can be resumed from any step.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from typing import Any, Optional, cast

from .._components import _observe
from .._host import _files, _host
from .._reset import _reset_apply, _reset_observe
from . import _containers, _copies, _credentials, _model, _services, _static_pods
from ._model import AdoptionRecord, AdoptionStep, make_step

ETCD_PORT = 2379
POD_BINARIES = ("containerd-shim-runc-v2", "runc")
"""A pod uses these binaries until it ends, whichever containerd runs."""


def read_record() -> AdoptionRecord | None:
    """Read the adoption record of this host. Return None if no adoption has begun."""
    stored = _files.read_json(_model.RECORD)
    is_complete = isinstance(stored, dict) and stored.keys() >= AdoptionRecord.__annotations__.keys()
    if os.path.lexists(_model.RECORD) and not is_complete:
        raise _host.HostError(
            f"{_model.RECORD} is damaged, so it is unknown how far this host was adopted. Restore it from a backup."
        )
    return cast(Optional[AdoptionRecord], stored)


class AdoptedHost:
    """Plans the steps for each state of the module adopted_host, from the options of that module.

    Planning changes nothing. The module collects all steps of a plan before it runs the first one.
    """

    def __init__(self, options: Mapping[str, Any]) -> None:
        self._options = options
        self._host = options["host"]
        self._part = options["part"]
        self.warnings: list[str] = []

    @property
    def _record(self) -> AdoptionRecord:
        record = read_record()
        if record is None:
            raise _host.HostError(f"{_model.RECORD} is missing, so the adoption of this host has not begun.")
        return record

    def _get_static_pods(self, part: str) -> _static_pods.StaticPods:
        port = ETCD_PORT if part == _model.ETCD else self._host["api_port"]
        return _static_pods.StaticPods(part, self._host["name"], port, self._host["timeout"])

    def _plan_record_update(self, description: str, **fields: Any) -> Iterator[AdoptionStep]:
        updated = {**self._record, **fields}
        if updated != self._record:
            yield make_step(f"record {description}", _files.write_json, _model.RECORD, updated)

    def _plan_owner_update(self, owner: str, **fields: Any) -> Iterator[AdoptionStep]:
        owners = self._record["owners"]
        if self._part == _model.NODE and owner == _model.MOVING and owners[self._part] != _model.MOVING:
            # The IDs show later whether the move has restarted containers.
            fields["containers"] = _containers.find_steady()
        return self._plan_record_update(
            f"the owner of {self._part}: {owner}", owners={**owners, self._part: owner}, **fields
        )

    def observe(self) -> _model.AdoptionObservation:
        """Report how far the adoption has come, and what would prevent a move or a rollback."""
        record = read_record()
        has_components = bool(_observe.read_records())
        down = []
        if self._host["is_master"]:
            down = [part for part in _model.STATIC_PODS if not self._get_static_pods(part).is_listening()]
        expired = _credentials.find_expired() if record and has_components else []
        copied = record["copied"] if record else []
        missing = [_copies.DIRECTORY + path for path in copied if not _copies.exists(path)]
        return {
            "record": record,
            "has_components": has_components,
            "down": down,
            "expired": expired,
            "missing": missing,
        }

    def plan_begin(self) -> Iterator[AdoptionStep]:
        """Copy the configuration, write the record, and put the packages of kubeadm on hold."""
        unheld = _services.find_unheld_packages()
        record = read_record()
        admission = self._options["admission"]
        if record is None:
            parts = _model.PARTS if self._host["is_master"] else [_model.NODE]
            to_copy = list(_copies.find_files(_copies.SHARED))
            new_record = {
                **admission,
                "stage": _model.BEGUN,
                "owners": dict.fromkeys(parts, _model.KUBEADM),
                "held": unheld,
                "masks": [],
                "containers": {},
                "copied": to_copy,
                "directories": _copies.read_directory_states(),
            }
            yield make_step(f"copy the configuration to {_copies.DIRECTORY}", _copies.save, *to_copy)
            yield make_step("record the adoption", _files.write_json, _model.RECORD, new_record)
        else:
            surveyed_fields = admission if admission["fixed"] else {}
            held = sorted({*record["held"], *unheld})
            yield from self._plan_record_update("the adoption", **surveyed_fields, stage=_model.BEGUN, held=held)
        yield from _services.plan_apt_mark("hold", unheld)

    def plan_record_stage(self) -> Iterator[AdoptionStep]:
        """Record a stage. A host counts as adopted only if all its parts have moved."""
        stage = self._options["stage"]
        if stage == _model.ADOPTED:
            self._require_owner(_model.COLLECTION)
            if self._record["stage"] != stage:
                self._warn_of_restarts()
        return self._plan_record_update(f"the stage {stage}", stage=stage)

    def _warn_of_restarts(self) -> None:
        names = _containers.find_restarted(self._record["containers"])
        if names:
            self.warnings.append(
                f"These containers have ended or restarted since their node was adopted: {', '.join(names)}."
            )

    def _require_owner(self, wanted: str) -> None:
        unmoved = [part for part, owner in self._record["owners"].items() if owner != wanted]
        if unmoved:
            raise _host.HostError(f"The run has not moved these parts of this host: {', '.join(unmoved)}. Run again.")

    def plan_mutual_trust(self) -> Iterator[AdoptionStep]:
        """Prepare the components that kubeadm still runs to work with those of the collection."""
        owners = self._record["owners"]
        if owners.get(_model.ETCD) == _model.KUBEADM:
            yield from _credentials.plan_etcd_certificate()
        if owners[_model.NODE] == _model.KUBEADM:
            yield from _credentials.plan_kubelet_certificate(self._host["kubelet"], timeout=self._host["timeout"])
        if owners.get(_model.CONTROL_PLANE) == _model.KUBEADM:
            yield from _credentials.plan_kubelet_endpoint(self._host["endpoint"])

    def plan_release_from_kubeadm(self) -> Iterator[AdoptionStep]:
        """Make room for the units of a part: mask the drop-ins of a node, or stop the static pods of a master."""
        if self._part == _model.NODE:
            masks = set(self._record["masks"])
            for name in _model.SERVICES:
                masks.update(_services.find_drop_ins_to_mask(name))
            yield from self._plan_owner_update(_model.MOVING, masks=sorted(masks))
            for name in _model.SERVICES:
                yield from _services.plan_masking(name)
            return
        yield from self._plan_owner_update(_model.MOVING)
        yield from self._get_static_pods(self._part).plan_stop()
        if self._part == _model.ETCD:
            yield from _static_pods.plan_data_owner(self._host["etcd_directory"], "etcd")

    def plan_return_to_kubeadm(self) -> Iterator[AdoptionStep]:
        """Remove the units of a part, and start what kubeadm ran in their place."""
        if self._part != _model.NODE:
            self._get_static_pods(self._part).refuse_lost_manifests()
        yield from self._plan_owner_update(_model.MOVING)
        yield from _services.plan_removal(self._part, masked=self._record["masks"])
        if self._part == _model.ETCD:
            yield from _static_pods.plan_data_owner(self._host["etcd_directory"], "root")
        if self._part != _model.NODE:
            yield from self._get_static_pods(self._part).plan_start()

    def plan_record_owner(self) -> Iterator[AdoptionStep]:
        """Record that a part has arrived at its new owner."""
        return self._plan_owner_update(self._options["owner"])

    def find_restarted_containers(self) -> list[str]:
        return _containers.find_restarted(self._record["containers"]) if self._part == _model.NODE else []

    def plan_finish_rollback(self) -> Iterator[AdoptionStep]:
        """Remove what is left of the collection once kubeadm runs all parts. Users, snapshots and audit logs stay."""
        if read_record() is None:
            return
        self._require_owner(_model.KUBEADM)
        yield from _credentials.plan_restore()
        files = [path for path in _reset_observe.observe(()).files if os.path.basename(path) not in POD_BINARIES]
        yield from _copies.plan_restore(files)
        yield from _copies.plan_restore_directories(self._record["directories"])
        yield make_step(
            "remove empty directories", _services.remove_empty_directories, [*files, *self._record["masks"]]
        )
        yield from _services.plan_apt_mark("unhold", self._record["held"])
        yield make_step(f"remove the records in {_files.STATE_DIRECTORY}", _reset_apply.remove_records)
        yield from self.plan_archive_record()

    def plan_delete_credentials(self) -> Iterator[AdoptionStep]:
        """Delete the keys and kubeconfigs of kubeadm. No rollback is possible afterwards."""
        self._require_owner(_model.COLLECTION)
        to_delete, mounted = _credentials.find_obsolete(self._options["keep"])
        for path, container in mounted.items():
            self.warnings.append(f"{path} stays, because the container {container} mounts it. Nothing renews it.")
        for path in to_delete:
            yield make_step(f"delete {path}", _files.remove_file, path)

    def plan_archive_record(self) -> Iterator[AdoptionStep]:
        """Move the record and the copies aside, which ends the adoption of this host."""
        if read_record() is not None:
            yield make_step(f"back up {_model.DIRECTORY}", _files.back_up, _model.DIRECTORY)
