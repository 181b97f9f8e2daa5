"""The script of a claim, run by a real shell."""

from __future__ import annotations

import concurrent.futures
import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._lock import _claim
from tests import claims

ANNA = {"user": "anna", "machine": "laptop", "playbook": "site", "since": "2026-03-02T09:15:00Z"}


@pytest.fixture
def ask(tmp_path):
    def run(name, *workers, holder=None, **options):
        return _claim.parse_answer(
            claims.run(
                _claim.build_script(_claim.Claim(name, ANNA if holder is None else holder, workers), **options),
                root=tmp_path,
            ).decode(),
            "",
        )

    return run


def age(root, name, seconds):
    path = claims.directory(root) / name
    renewed, _newline, rest = path.read_text().partition("\n")
    path.write_text(f"{int(renewed) - seconds}\n{rest}")


@pytest.mark.parametrize(
    ("first", "second", "granted"),
    [
        ((), (), False),
        ((), ("w1",), False),
        (("w1",), (), False),
        (("w1", "w2"), ("w3", "w2"), False),
        (("w1", "w2"), ("w3", "w10"), True),
        (("*",), ("w1",), True),
    ],
)
def test_claims_exclude_each_other_unless_they_have_other_workers(ask, first, second, granted):
    assert ask("a", *first) == _claim.Answer()
    assert ask("b", *second).holder == ("" if granted else "site of anna on laptop, since 2026-03-02T09:15:00Z")


def test_one_of_many_gets_it(ask):
    with concurrent.futures.ThreadPoolExecutor(16) as pool:
        assert [answer.error for answer in pool.map(ask, map(str, range(16)))].count("") == 1


def test_claim_ends_unless_it_is_renewed(ask, tmp_path):
    ask("a")
    age(tmp_path, "a", _claim.LIFE_SECONDS - 20)
    before = ask("b")
    assert ask("a") == _claim.Answer()
    assert (after := ask("b")).holder == before.holder != ""
    assert after.renewed != before.renewed
    age(tmp_path, "a", _claim.LIFE_SECONDS)
    assert ask("b") == _claim.Answer()
    assert ask("a").holder


def test_release_deletes_the_oldest_history_records(ask, tmp_path, monkeypatch):
    monkeypatch.setattr(_claim, "KEPT_HISTORY_RECORDS", 2)
    (claims.history(tmp_path).parent / "components").mkdir(parents=True)
    for name in "abc":
        ask(name)
        ask(name, verb="release", record={"run": name})
    assert sorted(path.name for path in claims.history(tmp_path).iterdir()) == ["b.json", "c.json"]


def test_release_leaves_only_other_claims(ask, tmp_path):
    ask("a", "w1")
    ask("b", "w2")
    ask("a", "w1", verb="release")
    assert ask("c", "w2").holder
    ask("b", "w2", verb="release", record={"run": "b"})
    assert [path.name for path in tmp_path.rglob("*")] == ["run"]


def test_text_of_users_stays_text(ask, tmp_path):
    text = f"it's $(touch {tmp_path}/run/a) `id` \\n %s"
    claims.history(tmp_path).with_name("components").mkdir(parents=True)
    ask("a", holder={**ANNA, "user": text}, record={"limit": f"{text}\n"})
    assert text in ask("b").holder
    assert json.loads((claims.history(tmp_path) / "a.json").read_text()) == {"limit": f"{text}\n"}
    assert not (tmp_path / "run/a").exists()


@pytest.mark.parametrize(
    ("output", "cause"),
    [
        ("Welcome\r\nclaim granted\r\n", ""),
        ("", "sh: Permission denied"),
        ("claim", "sh: Permission denied"),
        ("claim held", "it is held for unknown of unknown on unknown, since unknown"),
        ('claim held 5 {"user": ["\\u001b"]}', "it is held for unknown of ['\\x1b'] on unknown, since unknown"),
    ],
)
def test_only_a_clear_answer_grants(output, cause):
    assert _claim.parse_answer(output, "sh: Permission denied\n").error == cause


def test_only_a_host_of_a_cluster_keeps_the_records(ask, tmp_path):
    assert ask("a", verb="renew", document="it's 1").records == ask("b", verb="read").records == ""
    claims.history(tmp_path).with_name("components").mkdir(parents=True)
    assert ask("a", verb="renew", document="it's 1").records == _claim.SAVED
    assert ask("a").records == ask("b", verb="read").records == "it's 1"
    assert [path.name for path in claims.directory(tmp_path).iterdir()] == ["a"]


@pytest.fixture
def ask_member(ask, tmp_path):
    claims.history(tmp_path).with_name("components").mkdir(parents=True)
    return ask


def list_unfinished(ask):
    return [json.loads(holder)["user"] for holder in ask("reader", verb="read").unfinished]


def test_run_is_recorded_with_its_claim_and_forgotten_if_it_changes_nothing(ask_member, tmp_path):
    ask_member("a", record={"state": "running"})
    assert ask_member("refused", record={"state": "running"}).holder
    assert [path.name for path in claims.history(tmp_path).glob("*.json")] == ["a.json"]
    assert list_unfinished(ask_member) == []
    ask_member("a", verb="release")
    assert list(claims.history(tmp_path).iterdir()) == []


@pytest.mark.parametrize("is_released", [True, False])
def test_run_is_unfinished_until_its_playbook_has_finished(ask_member, tmp_path, is_released):
    ask_member("a", record={"state": "running"})
    if is_released:
        ask_member("a", verb="release", record={"state": "failed"})
    else:
        age(tmp_path, "a", _claim.LIFE_SECONDS)
    ask_member("b", holder={**ANNA, "playbook": "backup"}, verb="release", has_finished=True)
    ask_member("c", verb="release")
    assert list_unfinished(ask_member) == ["anna"]
    ask_member("d", verb="release", has_finished=True)
    assert list_unfinished(ask_member) == []
