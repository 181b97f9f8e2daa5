"""The encrypted archive of CAs and keys, which ansible-vault can decrypt."""

from __future__ import annotations

import gzip
import io
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _archive, _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki._archive import ArchiveError
from tests import keys

FILES = {"etcd/ca.crt": b"certificate", "etcd/ca.key": b"\x00\xffkey", "encryption/keys.json": b"[]"}


@pytest.fixture
def directory(tmp_path: Path) -> Path:
    for name, content in FILES.items():
        path = tmp_path / "pki" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
    (tmp_path / "pki/.lock").write_text("123", encoding="ascii")
    return tmp_path / "pki"


def test_archive_contains_all_files(directory: Path) -> None:
    files = _archive.read_directory(str(directory))
    assert files == FILES
    encrypted = _archive.create_archive(files, "secret")
    assert b"certificate" not in encrypted
    assert _archive.open_archive(encrypted, "secret") == FILES


def test_symlinks_are_archived_with_their_content(directory: Path, tmp_path: Path) -> None:
    (tmp_path / "company.crt").write_bytes(b"company")
    (directory / "kubernetes").mkdir()
    (directory / "kubernetes/ca.crt").symlink_to(tmp_path / "company.crt")
    assert _archive.read_directory(str(directory))["kubernetes/ca.crt"] == b"company"


def test_external_signer_is_executable_after_tar(tmp_path: Path) -> None:
    subprocess.run(["tar", "-xz"], input=_archive.pack({**FILES, "kubernetes/sign": b""}), cwd=tmp_path, check=True)
    modes = {path.name: path.stat().st_mode & 0o777 for path in tmp_path.glob("pki/*/*")}
    assert (modes.pop("sign"), set(modes.values())) == (0o700, {0o600})


@pytest.mark.parametrize("passphrase", ["secret", " secret \n"])
def test_ansible_vault_and_tar_can_extract_the_archive(tmp_path: Path, passphrase: str) -> None:
    (tmp_path / "x.pki.vault").write_bytes(_archive.create_archive(FILES, passphrase))
    (tmp_path / "password").write_text(f"{passphrase}\n", encoding="ascii")
    vault = Path(sys.executable).with_name("ansible-vault")
    subprocess.run(
        [vault, "decrypt", "--vault-password-file=password", "--output=pki.tar.gz", "x.pki.vault"],
        cwd=tmp_path,
        check=True,
        capture_output=True,
    )
    subprocess.run(["tar", "-xzf", "pki.tar.gz"], cwd=tmp_path, check=True)
    assert _archive.read_directory(str(tmp_path / "pki")) == FILES
    assert {path.stat().st_mode & 0o077 for path in (tmp_path / "pki").rglob("*") if path.is_file()} == {0}


@pytest.mark.parametrize(
    ("then", "now"),
    [("secret\n", "secret\n"), (" secret ", " secret "), ("secret\n", "secret"), ("secret", "secret\r\n")],
)
def test_what_an_earlier_version_has_encrypted_opens(then: str, now: str) -> None:
    assert _archive.open_archive(bytes(_ansible.create_vault(then).encrypt(_archive.pack(FILES))), now) == FILES
    assert _x509.read_private_key(_x509.dump_private_key(_x509.make_key("ecdsa-p256"), then), now)


def test_everything_in_the_format_of_vault_has_the_passphrase_as_vault_reads_it() -> None:
    assert _ansible.create_vault("secret").decrypt(_vault.encrypt(b"keys", " secret\n")) == b"keys"


def test_white_space_alone_is_no_passphrase() -> None:
    with pytest.raises(ArchiveError, match="only white space"):
        _archive.create_archive(FILES, " " * 16)


def tar(name: str) -> bytes:
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        archive.addfile(tarfile.TarInfo(name))
    return gzip.compress(buffer.getvalue())


@pytest.mark.parametrize(
    ("content", "passphrase", "words"),
    [
        pytest.param(
            _archive.create_archive(FILES, "secret"),
            "wrong",
            "passphrase is wrong, or the file is damaged",
            id="wrong passphrase",
        ),
        pytest.param(
            _archive.create_archive(FILES, "secret")[:-200],
            "secret",
            "passphrase is wrong, or the file is damaged",
            id="truncated",
        ),
        pytest.param(b"", "secret", "cannot be unpacked", id="empty"),
        pytest.param(tar("../outside"), "secret", "not a file below pki", id="path outside the archive"),
    ],
)
def test_invalid_archive_is_an_error(content: bytes, passphrase: str, words: str) -> None:
    with pytest.raises(ArchiveError, match=words):
        _archive.open_archive(content, passphrase)


def test_only_archives_expire() -> None:
    names = ["20261121T120000Z.pki.vault", "20261120T120000Z.pki.vault", "20261119T120000Z.db", "mine.pki.vault"]
    assert _archive.select_expired(names, 1) == ["20261120T120000Z.pki.vault"]
    assert _archive.select_expired(names, 0) == []
    assert _archive.select_expired(names, 1, new=names[1]) == [names[0]]


def test_last_archive_with_a_key_stays() -> None:
    forgetful = keys.without(keys.rotated(keys.made(), "encryption"), _authority.FORMER_ENCRYPTION_KEYS)
    archives = {"1": keys.made("other"), "2": keys.made(), "3": keys.made(), "4": forgetful, "5": forgetful}
    assert _archive.select_deletable(archives, among=["0", "1", "2", "3", "4"], pki_passphrase="") == ["2", "4"]


def test_small_archive_with_a_huge_content_is_refused():
    with pytest.raises(_archive.ArchiveError, match="more than 64 MiB"):
        _archive.unpack(_archive.pack({"ca.key": bytes(65 << 20)}))
