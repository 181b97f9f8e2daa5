"""The search for secrets in logs: it finds each encoding, and ignores public data."""

from __future__ import annotations

import base64
import datetime
import json
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from tests.cluster import secrets

KEY_TYPES = ("ecdsa-p256", "ecdsa-p384", "rsa-2048")
KEYS = {name: _x509.dump_private_key(_x509.make_key(name)).decode() for name in KEY_TYPES}
SECRETS = {
    **KEYS,
    "encryption key": base64.b64encode(bytes(range(200, 232))).decode(),
    "passphrase": 'correct "horse"/battery',
}
PATTERNS = secrets.search_patterns(SECRETS)


def base64_of(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


FORMS: dict[str, Callable[[str], str]] = {
    "plain": str,
    "json": json.dumps,
    "json-in-json": lambda text: json.dumps(json.dumps({"files": [text]})),
    "python": lambda text: repr(text.encode()),
    "base64": base64_of,
    "in-base64": lambda text: base64_of(f"a: {text}"),
    "base64-in-base64": lambda text: base64_of(f"{{{base64_of(f'key: {text}')}}}"),
}


def found_secrets(folder: Path, logs: Mapping[str, str]) -> dict[str, set[str]]:
    """The names of the secrets that the search finds in each log. ANY_PRIVATE_KEY is left out if a key was also found by its own name."""
    for name, text in logs.items():
        (folder / name).write_text(f"before {text} after\n", encoding="utf-8")
    names: dict[str, set[str]] = {name: set() for name in logs}
    for place, name in secrets.search_files(PATTERNS, str(folder)):
        names[Path(place).name].add(name)
    return {log: found - {secrets.ANY_PRIVATE_KEY} or found for log, found in names.items()}


@pytest.mark.parametrize("name", SECRETS)
def test_secret_is_found_in_each_encoding(tmp_path: Path, name: str) -> None:
    assert found_secrets(tmp_path, {form: write(SECRETS[name]) for form, write in FORMS.items()}) == {
        form: {name} for form in FORMS
    }


@pytest.mark.parametrize("name", KEYS)
def test_key_is_found_in_hexadecimal(tmp_path: Path, name: str) -> None:
    content = base64.b64decode("".join(KEYS[name].splitlines()[1:-1])).hex()
    assert found_secrets(tmp_path, {"lower": content, "upper": content.upper()}) == {"lower": {name}, "upper": {name}}


@pytest.mark.parametrize(
    ("name", "line"), [("ecdsa-p256", 1), ("ecdsa-p256", 2), ("ecdsa-p384", 2), ("rsa-2048", 9), ("rsa-2048", 10)]
)
def test_single_line_of_a_key_is_found(tmp_path: Path, name: str, line: int) -> None:
    assert found_secrets(tmp_path, {"log": KEYS[name].splitlines()[line]}) == {"log": {name}}


@pytest.mark.parametrize("key_type", KEY_TYPES)
def test_unknown_private_key_is_found(tmp_path: Path, key_type: str) -> None:
    key = _x509.dump_private_key(_x509.make_key(key_type)).decode()
    assert found_secrets(tmp_path, {form: write(key) for form, write in FORMS.items()}) == {
        form: {secrets.ANY_PRIVATE_KEY} for form in FORMS
    }


def test_public_data_is_ignored(tmp_path: Path) -> None:
    now = datetime.datetime.now(tz=datetime.timezone.utc)
    keys = [_x509.read_private_key(pem.encode()) for pem in KEYS.values()]
    certificates = _x509.dump_bundle(_x509.make_authority("any", key, days=1, now=now) for key in keys)
    public = "\n".join([certificates, *(_x509.dump_public_key(key.public_key()) for key in keys)])
    assert found_secrets(tmp_path, {form: write(public) for form, write in FORMS.items()}) == {
        form: set() for form in FORMS
    }


def test_search_in_an_output() -> None:
    assert secrets.secrets_in_text(json.dumps(KEYS["ecdsa-p256"]), SECRETS) == {"ecdsa-p256", secrets.ANY_PRIVATE_KEY}
    assert secrets.secrets_in_text("-----BEGIN PRIVATE KEY-----", SECRETS) == set()
