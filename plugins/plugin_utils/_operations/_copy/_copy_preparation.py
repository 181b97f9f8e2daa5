# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: turns a snapshot of one cluster into the data of its copy, or refuses to."""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Sequence
from pathlib import Path

from ....module_utils import _version
from ....module_utils._problem import show_name
from ....module_utils._smoke._objects import PREFIX as SMOKE_TEST_PREFIX
from ..._common._arguments import Secret
from ..._settings._addon_table import BUILT_IN
from ..._state._pki import _archive
from .._backup import _keys, _preparation, _progress, _snapshot
from . import _checks, _model, _plan, _policies, _preview, _source, _survey


@dataclasses.dataclass(frozen=True, kw_only=True)
class Settings(_preparation.Settings):
    """The further arguments for a copy.

    Attributes:
        copy_addresses: those that this cluster gives to Services. The original must not use them.
        copy_keeps: the objects that the copy gets although they are not known to be harmless.
        copy_passphrase: opens the archives of the original, and without C(copy_pki_passphrase) also their keys.
        copy_starts: pods may start if their C(NAMESPACE/NAME) begins with one of these texts.
    """

    copy_addresses: Sequence[str] = ()
    copy_keeps: Sequence[str] = ()
    copy_passphrase: Secret = ""
    copy_pki_passphrase: Secret = ""
    copy_starts: Sequence[str] = ()


@dataclasses.dataclass(frozen=True, kw_only=True)
class CopyPreparer(_preparation.SnapshotPreparer):
    """Prepares a snapshot of another cluster."""

    arguments: Settings = dataclasses.field(repr=False, kw_only=False)
    source: _source.Source

    def prepare(self, path: Path, *, copy: Path | None) -> _preparation.PreparedSnapshot:
        original = _source.read_keys(
            self.source,
            archive_passphrase=self.arguments.copy_passphrase,
            pki_passphrase=self.arguments.copy_pki_passphrase,
        )
        self._check_own_keys(original, are_needed=copy is not None)
        progress = _progress.Progress(self.display.display, "Finding the keys of the snapshot")
        required_keys = _snapshot.list_required_keys(_snapshot.read_values(path, progress=progress))
        search = _keys.find_keys(required_keys, original.iter_key_sources(), passphrases=[original.passphrase])
        keys = {**search.unproved, **search.keys}
        progress = _progress.Progress(self.display.display, "Reading the workloads of the snapshot")
        plan = _plan.CopyPlan(
            self._current,
            keys,
            original=original,
            survey=_survey.read_survey(path, keys, progress=progress),
            wishes=_model.Wishes(self.topology["name"], self.arguments.copy_keeps, self.arguments.copy_starts),
            addon_pods=self._list_addon_pods(),
            preview=copy is None,
        )
        if copy is None:
            self._transform_values(path, plan, copy=None)
        else:
            progress = _progress.Progress(self.display.display, "Separating the snapshot from its cluster")
            _snapshot.copy(path, copy, change=plan.transform, progress=progress, add=lambda: self._build_policies(plan))

        if search.missing and search.problems and not self.overrides.lost_keys:
            search.problems.append("If the original has a pki_passphrase, set restore_copy_pki_passphrase to it.")
        self._check_values(plan, search)
        if not original.has_certificate(plan.root_bundle):
            raise _snapshot.SnapshotError(
                f"{path} is not from the cluster {self.source.name}, or its API servers have the flag etcd-prefix."
            )
        self._check_networks(plan)
        self._check_same_version(plan)
        self._check_addresses(plan)
        notes = _preview.describe(plan, original=self.source.name, isolation=self.topology["isolation"])
        return _preparation.PreparedSnapshot(copy or path, list(notes), decrypted=plan.decrypted.total())

    def _check_own_keys(self, original: _source.SourceKeys, *, are_needed: bool) -> None:
        directory = self.backups.pki_directory
        if shared := original.find_shared(_archive.read_directory(directory), self.backups.pki_passphrase):
            raise _snapshot.SnapshotError(
                f"{directory} has CAs or keys of the cluster {self.source.name} ({', '.join(shared)}), "
                "so credentials would open both clusters. Give the copy a directory without pki, and empty hosts."
            )
        if are_needed and self._current.key is None:
            raise _snapshot.SnapshotError(f"{directory} has no encryption key for the copy.")

    def _check_same_version(self, plan: _plan.CopyPlan) -> None:
        wanted = _version.parse(self.topology["versions"]["kubernetes"])
        newest = max(plan.kubelet_versions.values(), default=wanted)
        if newest.minor_version != wanted.minor_version:
            raise _snapshot.SnapshotError(
                f"The snapshot is from Kubernetes {newest.minor_version}, but the copy would run {wanted}. "
                f"Set cluster_version to {newest}, and upgrade afterwards. If the copy has run before, reset it first."
            )

    def _check_addresses(self, plan: _plan.CopyPlan) -> None:
        """Compare what only the snapshot tells, such as the addresses of pool machines and of Services."""
        ours = [(f"The host {name}", host["address"]) for name, host in self.topology["hosts"].items()]
        ours.append(("cluster_api_virtual_address", self.topology["api"]["virtual_address"]))
        ours += [("addons_load_balancer_addresses", text) for text in self.arguments.copy_addresses]
        for owner, address in ours:
            if address and (taken := _checks.find_overlap(address, sorted(plan.addresses))):
                raise _snapshot.SnapshotError(
                    f"{owner} has {address}, but the original cluster {self.source.name} uses {show_name(taken)}. "
                    "Give the copy addresses of its own."
                )

    def _list_addon_pods(self) -> list[str]:
        enabled = [
            addon for addon in BUILT_IN.values() if not addon.is_recorded or addon.name in self.topology["addons"]
        ]
        return [prefix for addon in enabled for prefix in addon.pods]

    def _build_policies(self, plan: _plan.CopyPlan) -> dict[str, bytes]:
        created = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        values = _policies.build_hold([*plan.addon_pods, *plan.wishes.starts, SMOKE_TEST_PREFIX], created=created)
        values |= _policies.build_guards(
            cluster=plan.wishes.cluster, pods=plan.named_pods, kept=plan.kept, created=created
        )
        if plan.buckets:
            values |= _policies.build_bucket_guard(plan.buckets, original=self.source.name, created=created)
        return values
