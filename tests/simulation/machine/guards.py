"""Ten guards of the collection, each with a function that takes it out. They measure what the search can find.

They were chosen before the first search. Do not replace one because the search misses it.
"""

from __future__ import annotations

import contextlib
import dataclasses
import shutil
from collections.abc import Iterator

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _snapshot
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _generations
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _state_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import (
    _host_findings,
    _key_findings,
    _validation,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._categories import Category
from tests.simulation.machine.seams import always


def _accept_older_keys(monkeypatch):
    accepted = {purpose: kinds | {Category.OLDER_KEYS} for purpose, kinds in _validation.ACCEPTED_BY_PURPOSE.items()}
    monkeypatch.setattr(_validation, "ACCEPTED_BY_PURPOSE", accepted)


def _ignore_recorded_rotations(monkeypatch):
    monkeypatch.setattr(_key_findings, "check_rotations", always(()))


def _accept_older_tokens(monkeypatch):
    monkeypatch.setattr(_key_findings, "check_token_versions", always(()))


def _accept_missing_masters(monkeypatch):
    monkeypatch.setattr(_host_findings, "check_peers", always(()))


def _confirm_any_pki(monkeypatch):
    decide = _validation.CheckoutValidation.decide

    def confirm(*arguments, **options):
        return dataclasses.replace(decide(*arguments, **options), is_current=True)

    monkeypatch.setattr(_validation.CheckoutValidation, "decide", confirm)


def _ignore_stored_generations(monkeypatch):
    monkeypatch.setattr(_state_plan, "compare", always(_state_plan.Comparison()))


def _believe_archive_names(monkeypatch):
    monkeypatch.setattr(
        _state_plan, "_sort_originals", lambda archives: sorted(archives, key=lambda archive: archive.name)
    )


def _keep_outdated_records(monkeypatch):
    monkeypatch.setattr(_files, "update", always(_files.UpdateResult()))


def _delete_any_expired_archive(monkeypatch):
    monkeypatch.setattr(_generations, "can_replace", always(True))


def _restore_snapshots_unchanged(monkeypatch):
    monkeypatch.setattr(_snapshot, "copy", lambda source, target, **_options: shutil.copy(source, target))


GUARDS = {
    "older_keys": _accept_older_keys,
    "recorded_rotations": _ignore_recorded_rotations,
    "token_versions": _accept_older_tokens,
    "missing_masters": _accept_missing_masters,
    "confirmed_pki": _confirm_any_pki,
    "stored_generations": _ignore_stored_generations,
    "archive_seal": _believe_archive_names,
    "record_update": _keep_outdated_records,
    "archive_retention": _delete_any_expired_archive,
    "restore_plan": _restore_snapshots_unchanged,
}


@contextlib.contextmanager
def take_out(name: str) -> Iterator[None]:
    with pytest.MonkeyPatch.context() as monkeypatch:
        GUARDS[name](monkeypatch)
        yield
