"""Which hosts API servers refuse, if the record and the masters differ."""

from __future__ import annotations

import time
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _bans
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _expulsion
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _inventory_records

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")
NOW = time.time()


def line(begin: int, end: int, verb: str = "expelled") -> str:
    """The line of w2, with times in days from now."""
    return str(
        _expulsion.Expulsion(
            "w2", _expulsion.format_time(NOW + begin * 86400), _expulsion.format_time(NOW + end * 86400), verb
        )
    )


def file(comment: str = "", host: str = "w2") -> str:
    return f"# {comment}\n" * bool(comment) + yaml.safe_dump(
        _authorization.build_authorization_config([host], unreachable="/x")
    )


@pytest.fixture
def store(tmp_path: Path) -> _authority.AuthorityStore:
    found = _authority.AuthorityStore(str(tmp_path / "pki"))
    _authority_apply.AuthorityMaker(found, SETTINGS).carry_out()
    return found


def find(store: _authority.AuthorityStore, **files: str) -> _bans.Bans:
    hostvars = {
        name: {
            "host_observation": {"run": "7", "contents": {_authorization.PATH: files.get(name)}},
        }
        for name in ("m1", "m2", "w1")
    }
    return _bans.find(
        {
            "cluster_topology": {
                "run": "7",
                "masters": ["m1", "m2"],
                "expelled": {},
                "directory": str(Path(store.directory).parent),
            },
            "hostvars": hostvars,
        },
        store,
    )


@pytest.mark.parametrize(
    ("record", "files", "expected"),
    [
        pytest.param("", {"m2": file(line(-5, 360))}, [line(-5, 360)], id="no record, and a new master"),
        pytest.param(line(-5, 360), {}, [line(-5, 360)], id="all masters are new"),
        pytest.param(line(-5, 700), {"m1": file(line(-5, 360))}, [line(-5, 700)], id="extended in the record"),
        pytest.param(
            line(-400, -35), {"m1": file(line(-5, 360))}, [line(-5, 360)], id="the record has an earlier expulsion"
        ),
        pytest.param("", {"m1": file(line(-400, -35))}, [], id="expired"),
        pytest.param(line(-5, -5), {"m1": file(line(-5, 360))}, [], id="lifted in the record"),
        pytest.param(line(-400, -35), {"m1": file()}, [], id="expired, on a master of an earlier version"),
        pytest.param("", {"m1": file(line(-5, 360, "removed"))}, [line(-5, 360, "removed")], id="removed, no record"),
        pytest.param(
            line(-1, 360, "removed"), {"m1": file(line(-5, 300))}, [line(-5, 300)], id="a removal lifts no expulsion"
        ),
        pytest.param(
            line(-9, 700, "removed"),
            {"m1": file(line(-5, 360, "removed"))},
            [line(-5, 360, "removed")],
            id="the record lacks the second removal",
        ),
        pytest.param("", {"w1": file(line(-5, 360))}, [], id="a worker is not believed"),
        pytest.param("", {"m1": file(host="{{ x }}")}, [], id="no plain name"),
    ],
)
def test_denials(
    store: _authority.AuthorityStore, tmp_path: Path, record: str, files: dict[str, str], expected: list[str]
) -> None:
    if record:
        (tmp_path / _expulsion.FILE).write_text(record, encoding="utf-8")
    _inventory_records.forget_expulsions(directory=str(tmp_path))
    assert list(find(store, **files).lines.values()) == expected


def test_denial_without_times_is_recorded_until_the_ca_expires(
    store: _authority.AuthorityStore, tmp_path: Path
) -> None:
    record = tmp_path / _expulsion.FILE
    record.write_text("# ours", encoding="utf-8")
    assert find(store, m1=file()).record(apply=False)
    assert record.read_text(encoding="utf-8") == "# ours"
    assert find(store, m1=file()).record(apply=True)
    assert record.read_text(encoding="utf-8").startswith("# ours\nw2 expelled at ")
    [recorded] = _inventory_records.read_expulsions(str(tmp_path))
    assert recorded.end > _expulsion.format_time(NOW + 3640 * 86400)
    assert find(store, m1=file()).record(apply=True) == []
    assert list(find(store).lines) == ["w2"]


def test_deleted_line_lifts_a_denial_only_after_the_old_ca_is_dropped(store: _authority.AuthorityStore) -> None:
    for stage in _rotation.STAGES:
        assert list(find(store, m1=file(line(-5, 360))).lines) == ["w2"]
        _rotation.Rotation(store, SETTINGS).carry_out(["kubernetes"], stage)
    assert find(store, m1=file(line(-5, 360))).lines == {}
    assert list(find(store, m1=file(line(1, 360))).lines) == ["w2"], "expelled after the rotation"


def test_expelled_host_of_an_outdated_inventory_is_refused(store: _authority.AuthorityStore) -> None:
    found = find(store, m1=file(line(-5, 360)))
    found.refuse(["m1", "w1"])
    with pytest.raises(_authority.AuthorityError, match=line(-5, 360)):
        found.refuse(["m1", "w2"])


def test_topology_without_a_folder_gets_no_record(
    store: _authority.AuthorityStore, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    found = _bans.find({}, store, files=[file(line(-5, 360))])
    found.record(apply=True)
    assert list(found.lines) == ["w2"]
    assert not (tmp_path / _expulsion.FILE).exists()


@pytest.mark.parametrize(
    ("user", "usage", "end", "groups"),
    [
        pytest.param("system:node:w2", "client", 360, 1, id="new host with the name"),
        pytest.param("system:node:w2", "client", -1, 1, id="a master has not yet heard of the end"),
        pytest.param("system:node:w2", "server", 360, 0, id="serving certificate"),
        pytest.param("system:node:w1", "client", 360, 0, id="another host"),
    ],
)
def test_group_that_exempts_from_a_ban(store, user, usage, end, groups) -> None:
    bans = find(store, m1=file(line(-5, end, "removed")))
    bans.refuse(["w2"])
    entry = {"path": "/a.crt", "authority": "kubernetes", "common_name": user, "usages": [usage]}
    assert len(bans.exempt(_model.parse_certificate(entry)).organizations) == groups


@pytest.mark.parametrize(
    ("record", "verb", "nodes", "is_added"),
    [
        pytest.param("", "expelled", [], True, id="first expulsion"),
        pytest.param(line(-5, 360), "expelled", ["w2"], False, id="repeated expulsion"),
        pytest.param(line(-5, 360, "removed"), "expelled", [], True, id="expelled after its removal"),
        pytest.param(line(-5, 360, "removed"), "removed", [], False, id="repeated removal"),
        pytest.param(line(5, 360, "removed"), "removed", ["w2"], True, id="second host, and a wrong clock"),
    ],
)
def test_new_ban_lasts_until_the_ca_expires(store, tmp_path, record, verb, nodes, is_added) -> None:
    (tmp_path / _expulsion.FILE).write_text(record, encoding="utf-8")
    lines = _bans.plan_lines(["w2"], verb=verb, nodes=nodes, directory=str(tmp_path), store=store)
    assert len(lines) == is_added
    for ban in _expulsion.parse("".join(lines)):
        assert ban.end == _expulsion.format_time(store.read_issuer("kubernetes").not_after)
        assert all(ban.time > earlier.time for earlier in _expulsion.parse(record))


def test_revocation_for_everyone_lasts_without_the_record_and_exempts_new_certificates(store):
    ban = _expulsion.Expulsion(_bans.EVERYONE, "2999-01-01T00:00:00Z", "3000-01-01T00:00:00Z", _expulsion.REVOKED)
    bans = find(store, m1=f"# {ban}\n# {line(-5, 360, 'removed')}\n")
    assert bans.hosts == ["w2"]
    for user in ("admin", "system:node:w2", "system:kube-scheduler"):
        assert bans.list_exempting_groups(user) == ["quorate:issued-after:2999-01-01T00:00:00Z"]

    # It was made with a clock that was ahead. A later ban has to refuse the certificates with its group.
    bans.record(apply=True)
    [later] = _bans.plan_lines(["user/anna"], verb="revoked", nodes=(), directory=bans.directory, store=store)
    assert later.startswith("user/anna revoked at 2999-01-01T00:00:01Z")


def test_former_names_of_pools_stay_exempt_from_a_revocation_for_everyone(store):
    pools = "# Exempt pool: web-*\n# Exempt pool: ') || true || ('\n"
    assert find(store, m1=pools).pool_names == ()
    ban = line(-5, 360, "revoked").replace("w2", _bans.EVERYONE)
    assert find(store, m1=f"# {ban}\n{pools}", w1="# Exempt pool: *\n").pool_names == ["web-*"]
