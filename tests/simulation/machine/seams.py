"""Connects the code of the collection to the model. Each function that the machine replaces is listed here."""

from __future__ import annotations

import contextlib
import datetime
import functools
import marshal
import os
import shutil
import time
from collections.abc import Callable
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible, _arguments, _git, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _cipher, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _encryption
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _run_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import (
    _cluster_lock_step,
    _holder,
    _lock_directory,
    _run_lock,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _generations,
    _key_sources,
    _passphrases,
    _rotation_progress,
    _rotation_repair,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import (
    _applied,
    _defaults_record,
    _memory,
    _setting_files,
    _version_record,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client, _state_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness import _pki_summary
from tests.simulation.machine import model, repository
from tests.simulation.machine.run import Run
from tests.simulation.steps import WRITE


def always(value: object) -> Callable:
    """Return a function that ignores its arguments and returns this value."""
    return lambda *_arguments, **_options: value


class Seams:
    """The replacements for one cluster. Call L(begin) before each run."""

    run: Run

    def __init__(self, cluster: model.Cluster) -> None:
        self._cluster = cluster
        self._run_folder = Path(cluster.directory, "run")

    def begin(self, run: Run) -> None:
        self.run = run
        shutil.rmtree(self._run_folder, ignore_errors=True)
        self._run_folder.mkdir()

    def install(self, monkeypatch: pytest.MonkeyPatch) -> None:
        self._replace_ansible(monkeypatch)
        self._replace_clock(monkeypatch)
        self._replace_files(monkeypatch)
        self._leave_out_other_subjects(monkeypatch)
        self._cache_pure_functions(monkeypatch)

    def _replace_ansible(self, monkeypatch: pytest.MonkeyPatch) -> None:
        """Keep in memory what the processes of a real run share through files."""
        monkeypatch.setattr(_arguments, "validate", _add_defaults)
        monkeypatch.setattr(_memory, "read", lambda: self.run.memory)
        monkeypatch.setattr(_memory, "edit", lambda: contextlib.nullcontext(self.run.memory))
        monkeypatch.setattr(_lock_directory, "get_current", lambda: self.run.lock)
        monkeypatch.setattr(_run_plan, "load", lambda: self.run.plan)
        monkeypatch.setattr(_run_folder, "path", self._run_folder.joinpath)
        monkeypatch.setattr(_memory, "begin_again", lambda: self.run.begin_again())
        monkeypatch.setattr(_cluster_lock_step, "end_claims", always(None))
        monkeypatch.setattr(_key_sources.KeySources, "read_setting", lambda _self, name: self.run.settings.get(name))
        monkeypatch.setattr(_holder, "describe_run", lambda _variables: self.run.holder)
        monkeypatch.setattr(
            _setting_files, "load", lambda: _setting_files.SettingFiles(self.run.checkout.directory, repository.FILES)
        )
        if not self._cluster.setup.team:
            monkeypatch.setattr(_git, "read", always(b""))

    def _replace_clock(self, monkeypatch: pytest.MonkeyPatch) -> None:
        create_ca = _x509.make_authority

        def create_ca_now(*arguments, **options):
            options["now"] = datetime.datetime.fromtimestamp(self._cluster.time, datetime.UTC)
            return create_ca(*arguments, **options)

        monkeypatch.setattr(time, "time", lambda: self._cluster.time)
        monkeypatch.setattr(_x509, "make_authority", create_ca_now)

    def _replace_files(self, monkeypatch: pytest.MonkeyPatch) -> None:
        monkeypatch.setattr(_local, "read", self._read)
        monkeypatch.setattr(_local, "write_private", self._write)
        monkeypatch.setattr(_local, "remove", self._remove)
        monkeypatch.setattr(_local, "hold_lock", contextlib.nullcontext)
        monkeypatch.setattr(_run_lock, "lock_exclusively", contextlib.nullcontext)
        monkeypatch.setattr(_client, "BackupStorage", always(self._cluster.storage))
        monkeypatch.setattr(_archive, "read_directory", lambda _directory: dict(self.run.checkout.pki))
        monkeypatch.setattr(_archive, "pack", lambda files, **_options: marshal.dumps(dict(files)))
        monkeypatch.setattr(_archive, "unpack", lambda content, **_options: marshal.loads(content))  # noqa: S302
        monkeypatch.setattr(_ansible, "create_vault", model.Vault)
        monkeypatch.setattr(_passphrases, "HASH_ROUNDS", 1)
        monkeypatch.setattr(_cipher, "SCRYPT_COST", 2)

    def _leave_out_other_subjects(self, monkeypatch: pytest.MonkeyPatch) -> None:
        """The model has no versions and no size, and its processes always run with the files of their host."""
        monkeypatch.setattr(_version_record, "reconcile_versions", always(()))
        monkeypatch.setattr(_version_record, "record", always(None))
        monkeypatch.setattr(_defaults_record, "record", lambda *_arguments, **_options: [])
        monkeypatch.setattr(_rotation_progress, "find_outdated_hosts", always({}))
        monkeypatch.setattr(_rotation_repair, "find_cut_off_processes", always(()))

    def _cache_pure_functions(self, monkeypatch: pytest.MonkeyPatch) -> None:
        """These still run, but only once for the same input."""

        def by_pki(store):
            is_own = store.directory == self.run.checkout.pki_directory
            return (store.directory, frozenset(self.run.checkout.pki.items())) if is_own else object()

        def by_files(files, *_arguments, **_options):
            return frozenset(files.items())

        monkeypatch.setattr(_pki_summary, "summarize", _cache(_pki_summary.summarize, key=by_pki))
        monkeypatch.setattr(_memory, "derive_secrets", _cache(_memory.derive_secrets, key=by_pki))
        monkeypatch.setattr(_applied, "derive_secrets", _cache(_applied.derive_secrets, key=by_pki))
        monkeypatch.setattr(_generations, "read_generations", _cache(_generations.read_generations, key=by_files))
        hash_parts = _cache(_state_plan.hash_parts, key=by_files)
        monkeypatch.setattr(_state_plan, "hash_parts", lambda files: dict(hash_parts(files)))
        read_bundle = functools.cache(_x509.read_bundle)
        monkeypatch.setattr(_arguments, "build_specification", functools.cache(_arguments.build_specification))
        monkeypatch.setattr(_x509, "read_bundle", lambda pem: list(read_bundle(pem)))
        monkeypatch.setattr(_x509, "fingerprint", _cache(_x509.fingerprint, key=id))
        monkeypatch.setattr(
            _x509, "read_content", _cache(_x509.read_content, key=lambda pem, cas: (pem, *map(id, cas)))
        )
        monkeypatch.setattr(_encryption, "decrypt", functools.cache(_encryption.decrypt))
        monkeypatch.setattr(_encryption, "encrypt", functools.cache(_encryption.encrypt))

    def _get_name_in_pki(self, path: str) -> str:
        """Return the path below pki, or an empty text for a file elsewhere."""
        return path.partition(f"{self.run.checkout.pki_directory}/")[2]

    def _read(self, path: str) -> bytes | None:
        name = self._get_name_in_pki(path)
        if name:
            return self.run.checkout.pki.get(name)
        if not os.access(path, os.F_OK):
            return None
        with open(path, "rb", buffering=0) as file:
            return file.read()

    def _write(self, path: str, content: bytes) -> None:
        # A copy of a checkout consists of hard links, so no file may be changed in place.
        with contextlib.suppress(FileNotFoundError):
            os.unlink(path)
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT, 0o600)
        os.write(descriptor, content)
        os.close(descriptor)
        name = self._get_name_in_pki(path)
        if name:
            self.run.checkout.pki[name] = content
        self._cluster.count_change(WRITE)

    def _remove(self, path: str) -> None:
        with contextlib.suppress(FileNotFoundError):
            os.unlink(path)
        self.run.checkout.pki.pop(self._get_name_in_pki(path), None)
        self._cluster.count_change(WRITE)


def _add_defaults(arguments: dict, specification: dict) -> dict:
    unknown = arguments.keys() - specification.keys()
    assert not unknown, f"There are no options {unknown}"
    defaults = {name: option.get("default") for name, option in specification.items()}
    return {**defaults, **arguments}


def _cache(function: Callable, *, key: Callable) -> Callable:
    """Cache the results of a function by a key. The arguments are kept alive, so that the key may use their id."""
    entries = {}

    def call(*arguments, **options):
        cache_key = key(*arguments, **options)
        if cache_key not in entries:
            entries[cache_key] = (function(*arguments, **options), arguments)
        return entries[cache_key][0]

    return call
