"""Renewers of runs on different workers store their records on the same host. The host is a folder, and the shell is real."""

from __future__ import annotations

import os
import shutil

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host._host import wait_until
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _claim, _lock_directory, _renewer
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _document, _revision
from tests import claims

NAME = "node_addresses.txt"
FIRST = _revision.advance("m1 has the address 192.0.2.1\n")


def signed(text):
    return _document.sign(_document.Document({NAME: text}), secret="team")


def join(*texts):
    return _document.sign(_document.merge(*(_document.verify(one, secrets=["team"]) for one in texts)), secret="team")


def test_no_line_is_lost_if_two_runs_find_an_address_each(tmp_path):
    def ask(script):
        return _claim.parse_answer(claims.run(script, root=tmp_path).decode(), "")

    claims.history(tmp_path).with_name("components").mkdir(parents=True)
    (stored := tmp_path / _claim.RECORDS.lstrip("/")).write_text(signed(FIRST) + "\n")
    folders = {worker: _lock_directory.LockDirectory(tmp_path / worker) for worker in ("w1", "w2")}
    for worker, folder in folders.items():
        folder.begin(claim := _claim.Claim(worker, {}, [worker]), hosts=["m1"])
        records = ask(_claim.build_script(claim)).records
        renewer = _renewer.LockRenewer(claim, host="m1", directory=folder, run_script=ask, merge=join, records=records)
        renewer.start(process=os.getpid())
    for number, (worker, folder) in enumerate([*folders.items()] * 2):
        folder.offer(
            signed(_revision.advance(f"{FIRST}{worker} has the address 192.0.2.1{number % 2}\n")), replaces_foreign=True
        )
        assert wait_until(lambda folder=folder: folder.has_seen_offer("m1"), timeout=120, poll=0.05)
    for folder in folders.values():
        shutil.rmtree(folder.path)
    record = _document.verify(stored.read_text(), secrets=["team"]).records[NAME]
    assert sorted(line.split()[0] for line in _revision.list_entries(record)) == ["m1", "w1", "w2"]
    assert not _revision.is_edited(record)


@pytest.mark.parametrize(
    ("answering", "storing", "is_safe"),
    [
        pytest.param(["m1", "m2", "m3"], ["m1", "m2"], True, id="one host cannot store it"),
        pytest.param(["m1", "m2", "m3"], ["m1"], False, id="most hosts cannot store it"),
        pytest.param(["m1"], ["m1"], True, id="the only host that answers has it"),
        pytest.param([], [], False, id="no host answers"),
    ],
)
def test_offer_is_safe_if_other_runs_will_read_it(answering, storing, is_safe, tmp_path):
    folder = _lock_directory.LockDirectory(tmp_path / "lock")
    claim = _claim.Claim("run", {})
    folder.begin(claim, hosts=["m1", "m2", "m3"])
    for host in answering:
        root = tmp_path / host
        # A host stores records only once it has a component.
        claims.history(root).with_name("components" if host in storing else "other").mkdir(parents=True)

        def ask(script, root=root):
            return _claim.parse_answer(claims.run(script, root=root).decode(), "")

        ask(_claim.build_script(claim))
        _renewer.LockRenewer(claim, host=host, directory=folder, run_script=ask, merge=join, records="").start(
            process=os.getpid()
        )
    folder.offer(signed(FIRST), replaces_foreign=True)
    assert wait_until(lambda: all(map(folder.has_seen_offer, answering)), timeout=120, poll=0.05)
    found = folder.is_offer_safe()
    shutil.rmtree(folder.path)
    assert found == is_safe
