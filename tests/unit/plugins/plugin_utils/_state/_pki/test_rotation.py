"""Rotation of CAs and keys in three stages. OpenSSL verifies that old and new certificates work in each stage."""

from __future__ import annotations

import datetime
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _rotation,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki._rotation import (
    ADD,
    DROP,
    ENCRYPTION,
    NAMES,
    SERVICE_ACCOUNT,
    STAGES,
    USE,
)
from tests.company_root import CompanyRoot, openssl
from tests.signing_program import write_program

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=3650, key_type="ecdsa-p256")


class Directory:
    """A directory with CAs. Each call opens it again, like a new run."""

    def __init__(self, path: Path) -> None:
        self.path = path
        _authority_apply.AuthorityMaker(self.store(), SETTINGS, pools=True).carry_out()

    def store(self) -> _authority.AuthorityStore:
        return _authority.AuthorityStore(str(self.path))

    def rotation(self) -> _rotation.Rotation:
        return _rotation.Rotation(self.store(), SETTINGS)

    def files(self) -> dict[Path, bytes]:
        return {
            path: path.read_bytes()
            for path in self.path.rglob("*")
            if path.is_file() and path.name != _authority_apply.LOCK
        }

    def client(self) -> Peer:
        pair = self.store().issue(authority="kubernetes", common_name="alice", organizations=[], minutes=60)
        return Peer(certificate=pair.certificate, trusted=pair.trusted)


class Peer:
    """A program with a certificate and the bundle that it trusts."""

    def __init__(self, *, certificate: str, trusted: str) -> None:
        self.certificate, self.trusted = certificate, trusted

    def accepts(self, other: Peer, folder: Path) -> bool:
        (folder / "trusted.pem").write_text(self.trusted, encoding="ascii")
        # The file has the certificate of the program first, then the intermediate certificates.
        (folder / "chain.pem").write_text(other.certificate, encoding="ascii")
        command = ["openssl", "verify", "-CAfile", "trusted.pem", "-untrusted", "chain.pem", "chain.pem"]
        return subprocess.run(command, cwd=folder, capture_output=True, check=False).returncode == 0


@pytest.fixture
def directory(tmp_path: Path) -> Directory:
    return Directory(tmp_path / "pki")


def test_old_clients_and_servers_work_until_the_last_stage(directory: Directory, tmp_path: Path) -> None:
    old = directory.client()
    for stage in STAGES:
        before = directory.client()
        assert directory.rotation().carry_out(["kubernetes"], stage)
        now = directory.client()
        # During a stage, some programs already use the new files and others do not.
        assert before.accepts(now, tmp_path)
        assert now.accepts(before, tmp_path)
        assert old.accepts(now, tmp_path) is (stage != DROP)
        assert now.accepts(old, tmp_path) is (stage != DROP)
    assert directory.rotation().find_next_stage("kubernetes") == ADD
    assert directory.store().read_known("kubernetes")[1:], "certificates of the old CA must still be recognized"


@pytest.mark.parametrize("name", NAMES)
def test_next_stage_is_determined_from_the_files(name: str, directory: Directory) -> None:
    for _time in range(2):
        for stage in STAGES:
            others = set(STAGES) - {stage}
            assert [directory.rotation().carry_out([name], other) for other in others] == [[], []]
            assert directory.rotation().carry_out([name], stage)
        directory.rotation().end([name])
    assert directory.rotation().find_next_stage(name) == ADD


def test_lost_signing_key_is_in_rotation_until_it_is_dropped(directory: Directory) -> None:
    lost = directory.store().read_service_account_public_keys()
    (directory.path / _authority.SIGNING_KEY).unlink()
    _authority_apply.AuthorityMaker(directory.store(), SETTINGS).carry_out()
    both = directory.store().read_service_account_public_keys()
    assert _rotation.read_unfinished(directory.store()) == {SERVICE_ACCOUNT: USE}
    directory.rotation().carry_out([SERVICE_ACCOUNT], DROP)
    directory.rotation().end([SERVICE_ACCOUNT])
    assert lost + directory.store().read_service_account_public_keys() == both
    assert not _rotation.read_unfinished(directory.store())


def test_next_rotation_starts_only_after_the_last_one_has_ended(directory: Directory) -> None:
    for stage in STAGES:
        directory.rotation().carry_out(["etcd"], stage)
    # The run is interrupted here. The next run applies the last stage to the other hosts.
    assert [directory.rotation().carry_out(["etcd"], stage) for stage in STAGES] == [[], [], []]
    assert directory.rotation().carry_out(["front_proxy"], ADD)
    directory.rotation().end(["etcd", "front_proxy"])
    assert directory.rotation().select_due(["etcd"], ADD) == ["etcd"]
    assert directory.rotation().select_due(["etcd", "front_proxy"], USE) == ["front_proxy"], (
        "its rotation has not ended"
    )


def test_a_run_for_all_also_replaces_those_that_were_not_begun(directory: Directory) -> None:
    for stage in (ADD, USE):
        directory.rotation().carry_out(["etcd"], stage)
        directory.rotation().end(["etcd"])
    assert directory.rotation().select_due(_model.AUTHORITIES, ADD) == ["kubernetes", "front_proxy"]
    for stage in STAGES:
        directory.rotation().carry_out(_model.AUTHORITIES, stage)
    assert all(directory.store().read_certificates(f"{name}/{_authority.FORMER}") for name in _model.AUTHORITIES)
    assert [directory.rotation().find_next_stage(name) for name in _model.AUTHORITIES] == [ADD] * 3


def test_an_earlier_authority_can_be_used_again(directory: Directory) -> None:
    etcd = directory.path / "etcd"
    first = {name: (etcd / f"ca.{name}").read_bytes() for name in ("crt", "key")}
    for _time in range(2):
        for stage in STAGES:
            assert directory.rotation().carry_out(["etcd"], stage)
        directory.rotation().end(["etcd"])
        for name, content in first.items():
            (etcd / f"next.{name}").write_bytes(content)
    assert (etcd / "trusted.crt").read_bytes() == (etcd / "ca.crt").read_bytes() == first["crt"]


@pytest.mark.parametrize("finished", [0, 1, 2])
@pytest.mark.parametrize("stage", STAGES)
@pytest.mark.parametrize("name", NAMES)
def test_interrupted_stage_is_resumed(name: str, stage: str, finished: int, directory: Directory) -> None:
    """The first run is interrupted after some steps. The playbook site still works, and the next run completes the stage."""
    for earlier in STAGES[: STAGES.index(stage)]:
        directory.rotation().carry_out([name], earlier)
    for step in directory.rotation().plan_next_stage(name)[:finished]:
        step.do()
    assert _authority_apply.AuthorityMaker(directory.store(), SETTINGS).check() == []
    directory.rotation().carry_out([name], stage)
    assert directory.rotation().find_next_stage(name) == {ADD: USE, USE: DROP, DROP: ADD}[stage]
    if stage == USE and name in _model.ALL_AUTHORITIES:
        former = directory.store().read_key(f"{name}/{_authority.FORMER_KEY}")
        assert former
        assert former.public_key() == directory.store().read_certificates(f"{name}/{_authority.FORMER}")[0].public_key()


def test_prepared_authority_is_used(directory: Directory, tmp_path: Path) -> None:
    own = Directory(tmp_path / "own")
    for name in ("crt", "key"):
        (directory.path / f"etcd/next.{name}").write_bytes((own.path / f"etcd/ca.{name}").read_bytes())
    for stage in STAGES:
        directory.rotation().carry_out(["etcd"], stage)
    assert directory.store().load_signer("etcd")[0] == own.store().load_signer("etcd")[0]


# --- intermediate CAs --------------------------------------------------------------------------------------------------


@pytest.fixture
def root(directory: Directory, tmp_path: Path) -> CompanyRoot:
    company = CompanyRoot(tmp_path)
    company.certify(directory.path / "kubernetes")
    return company


def answer_request(directory: Directory, root: CompanyRoot, subject: str = "") -> None:
    directory.rotation().write_requests(["kubernetes"])
    certificate = root.sign((directory.path / "kubernetes/next.csr").read_text(), subject=subject)
    (directory.path / "kubernetes/next.crt").write_text(certificate)


@pytest.mark.parametrize("finished", range(4))
@pytest.mark.parametrize("interrupted", STAGES)
@pytest.mark.parametrize("path_length", [0, 1])
def test_intermediate_stays_below_its_root_wherever_the_run_is_killed(
    directory: Directory, root: CompanyRoot, tmp_path: Path, path_length: int, interrupted: str, finished: int
) -> None:
    root.certify(directory.path / "kubernetes", path_length=path_length)
    old = directory.client()
    answer_request(directory, root)
    company = Peer(certificate="", trusted=root.certificate.read_text())
    for stage in STAGES:
        # What the load balancers have until they are updated.
        haproxy = Peer(certificate="", trusted=directory.store().read_chain("kubernetes"))
        if stage == interrupted:
            for step in directory.rotation().plan_next_stage("kubernetes")[:finished]:
                step.do()
        directory.rotation().carry_out(["kubernetes"], stage)
        assert company.accepts(directory.client(), tmp_path)
        assert haproxy.accepts(directory.client(), tmp_path)
    new, *ancestors = directory.store().read_certificates("kubernetes/ca.crt")
    assert new.subject.rfc4514_string().endswith(",O=Example")
    assert ancestors == _x509.read_bundle(company.trusted)
    assert directory.store().read_trusted_certificates("kubernetes") == [new] != _x509.read_bundle(old.trusted)
    assert list(directory.path.glob("*/next.*")) == []


@pytest.mark.usefixtures("root")
@pytest.mark.parametrize("lost", ["", "next.csr", "next.key"])
def test_request_is_always_for_the_next_key(directory: Directory, lost: str) -> None:
    ca = directory.path / "kubernetes"
    directory.rotation().write_requests(["kubernetes"])
    before = (ca / "next.key").read_bytes()
    if lost:
        (ca / lost).unlink()
    assert bool(directory.rotation().write_requests(["kubernetes"])) is bool(lost)
    assert ((ca / "next.key").read_bytes() == before) is (lost != "next.key")
    requested = openssl("req", "-verify", "-noout", "-pubkey", "-in", ca / "next.csr")
    assert requested.endswith(openssl("pkey", "-pubout", "-in", ca / "next.key"))


@pytest.mark.usefixtures("root")
def test_intermediate_of_an_unknown_root_needs_its_chain(directory: Directory, tmp_path: Path) -> None:
    other = CompanyRoot(tmp_path, "other-root")
    answer_request(directory, other)
    with pytest.raises(_authority.AuthorityError, match="lacks the certificate of CN=other-root"):
        directory.rotation().carry_out(["kubernetes"], ADD)
    with (directory.path / "kubernetes/next.crt").open("a") as file:
        file.write(other.certificate.read_text())
    [step] = directory.rotation().carry_out(["kubernetes"], ADD)
    assert "signed by CN=other-root" in step.description


@pytest.mark.parametrize(("subject", "can"), [("", True), ("/O=Example/CN=kubernetes", False)])
def test_intermediate_cannot_cross_sign_one_of_its_own_name(
    directory: Directory, root: CompanyRoot, subject: str, can: bool
) -> None:
    root.certify(directory.path / "kubernetes", path_length=1)
    answer_request(directory, root, subject)
    assert directory.rotation().can_cross_sign("kubernetes") is can


def test_trusted_root_causes_a_warning(directory: Directory, root: CompanyRoot) -> None:
    assert _authority_apply.AuthorityMaker(directory.store(), SETTINGS).check() == []
    (directory.path / "kubernetes/trusted.crt").write_text(root.certificate.read_text())
    [warning] = _authority_apply.AuthorityMaker(directory.store(), SETTINGS).check()
    assert "CN=example-root" in warning


# --- authorities that cannot sign --------------------------------------------------------------------------------------


def expire(directory: Directory, authority: str) -> None:
    """Replace the certificate of an authority with one that has expired."""
    now = datetime.datetime.now(tz=datetime.timezone.utc)
    _certificate, key = directory.store().load_signer(authority)
    expired = _x509.make_authority(f"{authority}-expired", key, days=10, now=now - datetime.timedelta(days=11))
    for name in ("ca.crt", "trusted.crt"):
        (directory.path / authority / name).write_text(_x509.dump_bundle([expired]), encoding="ascii")


@pytest.mark.parametrize("begun", [0, 1, 2, 3])
def test_first_stage_replaces_an_expired_authority(directory: Directory, tmp_path: Path, begun: int) -> None:
    """An earlier rotation may have been interrupted after any stage."""
    for stage in STAGES[:begun]:
        directory.rotation().carry_out(["kubernetes"], stage)
    expire(directory, "kubernetes")
    assert list(directory.store().problems()) == [], "otherwise the playbook rotate_ca would refuse the inventory"
    with pytest.raises(_authority.AuthorityError, match="Replace it with the playbook rotate_ca"):
        directory.client()
    assert (
        directory.rotation().select_due(["kubernetes"], USE)
        == directory.rotation().select_due(["kubernetes"], DROP)
        == []
    )
    assert directory.rotation().carry_out(["kubernetes"], ADD)
    assert _authority_apply.AuthorityMaker(directory.store(), SETTINGS).check() == []
    new = directory.client()
    assert new.accepts(new, tmp_path)
    assert directory.rotation().carry_out(["kubernetes"], USE) == []
    assert directory.rotation().carry_out(["kubernetes"], DROP)
    assert len(directory.store().read_trusted_certificates("kubernetes")) == 1
    assert directory.client().accepts(new, tmp_path)


@pytest.mark.parametrize("finished", range(8))
def test_interrupted_replacement_of_an_expired_authority_is_resumed(directory: Directory, finished: int) -> None:
    expire(directory, "etcd")
    for step in directory.rotation().plan_next_stage("etcd")[:finished]:
        step.do()
    for stage in STAGES:
        directory.rotation().carry_out(["etcd"], stage)
        assert _authority_apply.AuthorityMaker(directory.store(), SETTINGS).check() == []
    assert directory.rotation().find_next_stage("etcd") == ADD
    assert [path.name for path in (directory.path / "etcd").glob("next.*")] == []
    directory.store().check_signer("etcd")


def test_authority_without_a_key_is_replaced(directory: Directory, tmp_path: Path) -> None:
    before = directory.client()
    (directory.path / "kubernetes/ca.key").unlink()
    for stage in STAGES:
        assert directory.rotation().can_cross_sign("kubernetes") is False if stage == USE else True
        directory.rotation().carry_out(["kubernetes"], stage)
        # Tasks of the run need a client certificate in each stage.
        now = directory.client()
        assert now.accepts(now, tmp_path)
        # Programs that have applied the last stage trust both.
        assert now.accepts(before, tmp_path) is (stage != DROP)
    assert directory.rotation().find_next_stage("kubernetes") == ADD
    assert not directory.store().is_without_key("kubernetes")


@pytest.mark.parametrize(
    "linked", [pytest.param(True, id="signed by the old CA"), pytest.param(False, id="not signed by the old CA")]
)
def test_authority_with_its_key_elsewhere_is_replaced(directory: Directory, tmp_path: Path, linked: bool) -> None:
    kubernetes, keys = directory.path / "kubernetes", tmp_path / "keys"
    keys.mkdir()
    old, old_key = directory.store().load_signer("kubernetes")
    (kubernetes / "ca.key").rename(keys / "old.key")
    write_program(kubernetes / "sign", keys=keys)
    with pytest.raises(_authority.AuthorityError, match=r"put its certificate here as .*/kubernetes/next\.crt"):
        directory.rotation().carry_out(["kubernetes"], ADD)

    new_key = _x509.make_key("ecdsa-p256")
    new = _x509.make_authority("new", new_key, days=100, now=datetime.datetime.now(tz=datetime.timezone.utc))
    link = _x509.cross_sign(new, issuer=old, key=old_key)
    assert link
    (keys / "new.key").write_bytes(_x509.dump_private_key(new_key))
    (kubernetes / "next.crt").write_text(_x509.dump_bundle([new, link] if linked else [new]), encoding="ascii")
    before = directory.client()
    for stage in STAGES:
        assert directory.rotation().can_cross_sign("kubernetes") is linked if stage == USE else True
        assert directory.rotation().carry_out(["kubernetes"], stage)
        now = directory.client()
        assert before.accepts(now, tmp_path) is (stage == ADD or (stage == USE and linked))
        assert now.accepts(before, tmp_path) is (stage != DROP)
        assert link not in _x509.read_bundle(directory.store().read_chain("kubernetes"))
    assert directory.store().read_certificates("kubernetes/ca.crt") == [new]


@pytest.mark.parametrize(
    ("damage", "error"),
    [
        pytest.param(
            lambda etcd: (etcd / "next.key").write_bytes((etcd / "ca.key").read_bytes()),
            "next.key in .* is not the key of the first certificate in next.crt",
            id="another key",
        ),
        pytest.param(
            lambda etcd: (etcd / "next.key").unlink(), "Put the key of next.crt there as next.key", id="no key"
        ),
        pytest.param(
            lambda etcd: write_program(etcd / "sign", keys=etcd / "keys"),
            "sign did not sign .*: no key for CN=etcd-ca",
            id="program without its key",
        ),
    ],
)
def test_invalid_prepared_authority_is_an_error_before_any_change(
    damage: Callable[[Path], None], error: str, directory: Directory, tmp_path: Path
) -> None:
    own = Directory(tmp_path / "own")
    for name in ("crt", "key"):
        (directory.path / f"etcd/next.{name}").write_bytes((own.path / f"etcd/ca.{name}").read_bytes())
    damage(directory.path / "etcd")
    before = directory.files()
    with pytest.raises(_authority.AuthorityError, match=error):
        directory.rotation().carry_out(["kubernetes", "etcd"], ADD)
    assert directory.files() == before


def test_tokens_of_both_keys_are_accepted_until_the_last_stage(directory: Directory) -> None:
    keys = [directory.store().read_service_account_public_keys()]
    for stage in STAGES:
        directory.rotation().carry_out([SERVICE_ACCOUNT], stage)
        keys.append(directory.store().read_service_account_public_keys())
    old, both, still_both, new = keys
    assert both == still_both == old + new


@pytest.mark.parametrize("clock", [pytest.param(0, id="right"), pytest.param(-86400, id="behind")])
def test_order_of_encryption_keys_in_each_stage(
    clock: float, directory: Directory, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = time.time() + clock
    monkeypatch.setattr(time, "time", lambda: now)
    names = []
    for stage in STAGES:
        directory.rotation().carry_out([ENCRYPTION], stage)
        names.append([key["name"] for key in directory.store().read_encryption_keys()])
        assert directory.rotation().list_old_encryption_keys() == (names[0][:1] if stage == USE else [])
    old, new = names[0]
    assert names == [[old, new], [new, old], [new]]
    assert [key["name"] for key in directory.store().read_encryption_entries(_authority.FORMER_ENCRYPTION_KEYS)] == [
        old
    ]


def test_own_root_without_its_key_is_not_replaced_silently(directory: Directory) -> None:
    now = datetime.datetime.now(tz=datetime.timezone.utc)
    own = _x509.make_authority("example-root", _x509.make_key("ecdsa-p256"), days=100, now=now)
    (directory.path / "etcd/ca.crt").write_text(_x509.dump_bundle([own]))
    (directory.path / "etcd/ca.key").unlink()
    before = directory.files()
    with pytest.raises(_authority.AuthorityError, match="your own: CN=example-root"):
        directory.rotation().carry_out(["kubernetes", "etcd"], "add")
    assert directory.files() == before
    _rotation.Rotation(directory.store(), SETTINGS, self_signed=True).carry_out(["etcd"], "add")
    assert directory.rotation().find_next_stage("etcd") == "use"
