"""Names the CAs, keys and tokens in files. It uses no code of the collection, whose decisions are under test."""

from __future__ import annotations

import functools
import hashlib
import io
import re
import tarfile
from collections.abc import Iterable

import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from cryptography import x509
from cryptography.hazmat.primitives import serialization

from tests import stored_snapshots
from tests.simulation import view

PASSPHRASE = "only a test of passphrases"
ENCRYPTION, TOKEN, HOST = "the encryption key", "the token", "the host"
_PEM = re.compile(r"-----BEGIN ([A-Z ]+)-----.+?-----END \1-----", re.DOTALL)


def _short(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()[:8]


@functools.lru_cache(maxsize=4096)
def name_pem_keys(text: str, kind: str) -> tuple[str, ...]:
    """A name for each PEM block of a kind. A certificate, its public key and its private key have the same name."""
    readers = {
        "CERTIFICATE": lambda pem: x509.load_pem_x509_certificate(pem).public_key(),
        "PUBLIC KEY": serialization.load_pem_public_key,
        "PRIVATE KEY": lambda pem: serialization.load_pem_private_key(
            pem, None, unsafe_skip_rsa_key_validation=True
        ).public_key(),
    }
    found = [readers[kind](block[0].encode()) for block in _PEM.finditer(text) if block[1].endswith(kind)]
    encoded = [
        key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo) for key in found
    ]
    return tuple(f"the key {_short(one)}" for one in encoded)


def _entries(data: object) -> Iterable[dict]:
    if isinstance(data, dict) and {"name", "secret"} <= data.keys():
        return [data]
    parts = data.values() if isinstance(data, dict) else data if isinstance(data, list) else ()
    return [entry for part in parts for entry in _entries(part)]


@functools.cache
def _encryption_keys(text: str) -> tuple[str, ...]:
    return tuple(
        f"{ENCRYPTION} {one['name']} ({_short(one['secret'].encode())})" for one in _entries(yaml.safe_load(text))
    )


def in_files(host: view.Host) -> dict[str, tuple[str, ...]]:
    """The keys that each file of a host names, in their order."""
    kinds = {
        **dict.fromkeys(view.BUNDLES, "CERTIFICATE"),
        view.PUBLIC_KEYS: "PUBLIC KEY",
        view.SIGNING_KEY: "PRIVATE KEY",
    }
    found = {path: name_pem_keys(host.files[path], kind) for path, kind in kinds.items() if path in host.files}
    return {
        **found,
        **({view.ENCRYPTION: _encryption_keys(host.files[view.ENCRYPTION])} if view.ENCRYPTION in host.files else {}),
    }


def trusted(host: view.Host, others: Iterable[str]) -> dict[str, str]:
    """All that a host accepts, each with where that shows. An API server accepts the other hosts unless it denies them."""
    found = {key: path for path, named in in_files(host).items() for key in named}
    found.update({f"{TOKEN} {_short(token.encode())}": "the API" for token in host.tokens})
    if denials := host.files.get(view.AUTHORIZATION):
        found.update(
            {f"{HOST} {name}": view.AUTHORIZATION for name in others if not re.search(rf"\b{name}\b", denials)}
        )
    return found


def used(masters: Iterable[view.Host]) -> dict[str, str]:
    """The keys that sign or encrypt, each with its file. That is the first one of each file."""
    return {
        named[0]: path
        for host in masters
        for path, named in in_files(host).items()
        if named and path != view.PUBLIC_KEYS
    }


def secret(files: view.Files) -> set[str]:
    """The private keys and encryption keys in plain files."""
    texts = {path: content.decode() for path, content in files.items() if path.endswith((".key", ".json"))}
    return {
        key
        for path, text in texts.items()
        for key in (name_pem_keys(text, "PRIVATE KEY") if path.endswith(".key") else _encryption_keys(text))
    }


@functools.cache
def _opened(archive: bytes) -> view.Files:
    """As the documentation tells people to open it: with ansible-vault and tar."""
    packed = VaultLib([("default", VaultSecret(PASSPHRASE.encode()))]).decrypt(archive)
    with tarfile.open(fileobj=io.BytesIO(packed)) as tar:
        return {entry.name: tar.extractfile(entry).read() for entry in tar if entry.isfile()}


def archives(files: view.Files) -> list[view.Files]:
    """The content of each archive of a checkout or the remote. The newest is the last."""
    return [_opened(content) for path, content in sorted(view.below(files, "").items()) if path.endswith(".vault")]


def archived(files: view.Files) -> set[str]:
    return {key for one in archives(files) for key in secret(one)}


def kept(files: view.Files) -> set[str]:
    """The keys in the plain files of a checkout, and in the hidden archives that a run keeps of a pki that it replaces."""
    copies = [_opened(content) for path, content in files.items() if path.startswith(".") and path.endswith(".vault")]
    return {key for one in (files, *copies) for key in secret(one)}


def decrypt_snapshots(remote: view.Files) -> view.Files:
    """The files of the remote, with each snapshot under its name. It is empty if the newest archive lacks its key."""
    found = {path: content for path, content in remote.items() if not path.endswith(".bin")}
    available = [
        key for one in archives(remote)[-1:] for content in one.values() for key in stored_snapshots.find_keys(content)
    ]
    for path in remote.keys() - found.keys():
        found[stored_snapshots.get_name(path)] = stored_snapshots.decrypt(path, remote[path], available) or b""
    return found


def lacking(snapshot: bytes, available: Iterable[str]) -> list[str]:
    """The names of the encryption keys that a snapshot needs, and that are not among these keys."""
    needed = {name.decode() for name in re.findall(rb"k8s:enc:secretbox:v1:([\w.-]+):", snapshot)}
    return sorted(name for name in needed if not any(key.startswith(f"{ENCRYPTION} {name} (") for key in available))
