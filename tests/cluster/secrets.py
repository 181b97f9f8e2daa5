"""Find the secrets of a cluster in logs and in other output."""

from __future__ import annotations

import base64
import json
import re
import shlex
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path

from cryptography.hazmat.primitives.asymmetric import ec, rsa
from testinfra.host import Host

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _snapshot_keys

from . import ssh
from .api import decode_field, load_kubeconfig
from .hosts import SCRIPTS, run_parallel, run_script

# The value of every Secret and passphrase that a test creates. The search for secrets includes it.
TEST_SECRET = "quorate-test-value-that-is-not-for-a-log"
# The beginning of every private key in PKCS #8 after its length: version 0 and the algorithm. Public keys and certificates do not contain
# it. So the search also finds private keys that no host has any more.
PRIVATE_KEY_PREFIXES = (
    "020100301306072a8648ce3d0201",
    "020100301006072a8648ce3d0201",
    "020100300d06092a864886f70d0101",
)
ANY_PRIVATE_KEY = "a private key"
# A random string of this length does not occur by chance.
MIN_PATTERN_LENGTH = 16


def base64_patterns(value: bytes) -> Iterator[str]:
    """The characters that a value contributes to the base64 of a longer text.

    They depend on the position of the value modulo 3, so there are three results. Characters that also encode neighbouring bytes are left
    out.
    """
    for before in range(3):
        characters = base64.b64encode(bytes(before) + value).decode()
        yield characters[-(-before * 8 // 6) : (before + len(value)) * 8 // 6]


def json_escaped(text: str) -> str:
    return json.dumps(text)[1:-1]


def encodings(text: str) -> set[str]:
    """A text as it may appear in a log: plain, escaped for JSON, and in base64 once or twice.

    A key in a kubeconfig in the arguments of a module is in base64 twice.
    """
    once = set(base64_patterns(text.encode()))
    twice = {characters for fragment in once for characters in base64_patterns(fragment.encode())}
    return {text, json_escaped(text), json_escaped(json_escaped(text)), text.replace("/", "\\/")} | once | twice


def private_number(key: _x509.PrivateKey) -> bytes:
    """The bytes of a private key that its public key does not contain."""
    if isinstance(key, ec.EllipticCurvePrivateKey):
        return key.private_numbers().private_value.to_bytes((key.key_size + 7) // 8, "big")
    assert isinstance(key, rsa.RSAPrivateKey)
    return key.private_numbers().d.to_bytes((key.private_numbers().d.bit_length() + 7) // 8, "big")


def key_patterns(pem: str) -> set[str]:
    """Strings that reveal a private key: its private number in hexadecimal, and each line of base64 that holds a part of it."""
    secret = private_number(_x509.read_private_key(pem.encode()))
    lines = [line for line in pem.splitlines() if line and not line.startswith("-----")]
    start = base64.b64decode("".join(lines)).index(secret)
    first, last = -(-start * 8 // 6), (start + len(secret)) * 8 // 6
    parts = []
    for line in lines:
        parts.append(line[max(first, 0) : max(last, 0)])
        first, last = first - len(line), last - len(line)
    return {secret.hex(), secret.hex().upper(), *(part for part in parts if len(part) >= MIN_PATTERN_LENGTH)}


def secret_patterns(secret: str) -> set[str]:
    """All strings that reveal a secret, in every encoding."""
    found = {secret}
    if "PRIVATE KEY" in secret:
        found = key_patterns(secret)
    elif re.fullmatch(r"[A-Za-z0-9+/]{43}=", secret):
        raw = base64.b64decode(secret).hex()
        found |= {raw, raw.upper()}
    return {form for text in found for form in encodings(text)}


def control_node_secrets(inventory: Path, *, passphrase: str = "") -> dict[str, str]:
    """The secrets in an inventory folder by name: CA keys, encryption keys, and the keys in kubeconfigs."""
    store = _authority.AuthorityStore(str(inventory / "pki"), passphrase)
    keys = {
        path.relative_to(inventory): store.read_key(str(path.relative_to(inventory / "pki")))
        for path in inventory.glob("pki/**/*.key")
    }
    found = {str(path): _x509.dump_private_key(key).decode() for path, key in keys.items() if key}
    assert len(found) > 3, found.keys()
    found |= {f"pki/{_authority.ENCRYPTION_KEYS}: {key['name']}": key["secret"] for key in store.read_encryption_keys()}
    for keys in _snapshot_keys.read(store.directory, passphrase):
        found[f"pki/{_authority.SNAPSHOT_KEYS}: backup, {keys.created}"] = keys.backup
        found[f"pki/{_authority.SNAPSHOT_KEYS}: members, {keys.created}"] = keys.members
    return found | {
        path.name: decode_field(load_kubeconfig(path)["user"], "client-key-data")
        for path in inventory.glob("*.kubeconfig")
    }


def host_secrets(hosts: Mapping[str, Host]) -> dict[str, str]:
    """The secrets of the cluster on its hosts, by host and path."""
    found = run_parallel(lambda name: run_script(hosts[name], "secrets"), hosts)
    return {
        f"{name}:{path}": secret
        for name, files in found.items()
        for path, secrets in files.items()
        for secret in secrets
    }


def search_patterns(secrets: Mapping[str, str]) -> dict[str, str]:
    """The name of a secret for each string that reveals it."""
    any_key = {
        text
        for prefix in PRIVATE_KEY_PREFIXES
        for form in (prefix, prefix.upper(), *base64_patterns(bytes.fromhex(prefix)))
        for text in encodings(form)
    }
    return {
        **dict.fromkeys(any_key, ANY_PRIVATE_KEY),
        **{text: name for name, secret in secrets.items() for text in secret_patterns(secret)},
    }


def secrets_in_text(text: str, secrets: Mapping[str, str]) -> set[str]:
    """The names of the secrets that a text contains."""
    return {name for pattern, name in search_patterns(secrets).items() if pattern in text}


def search_files(patterns: Mapping[str, str], *places: str, address: str | None = None) -> set[tuple[str, str]]:
    """Search files and folders of this machine, or all logs of a host, for patterns. Returns places and names.

    The patterns are sent through standard input, so that they are not in the process list.
    """
    script_command = ["python3", "-c", (SCRIPTS / "search.py").read_text(encoding="utf-8"), *places]
    command = [*ssh.ssh_command(address), shlex.join(script_command)] if address else script_command
    result = subprocess.run(
        command, input=json.dumps(patterns), capture_output=True, text=True, check=False, timeout=300
    )
    assert result.returncode == 0, f"the search failed: {result.stderr[-2000:]}"
    return {tuple(found) for found in json.loads(result.stdout)}
