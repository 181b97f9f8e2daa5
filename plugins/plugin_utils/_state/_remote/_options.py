# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: normalizes cluster_remote and cluster_remote_settings, and finds their mistakes.

rclone ignores an option that it does not know. A misspelt endpoint would send the requests to Amazon.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import hashlib
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._names import find_closest_name
from ....module_utils._problem import Problem, show_name
from ..._common._formats._unit_arguments import format_scalar

with contextlib.suppress(ImportError):  # _x509.py reports it.
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

PATH = "cluster_remote"
SETTINGS = "cluster_remote_settings"
MEMBER_SETTINGS = "cluster_remote_member_settings"
KNOWN_HOSTS = "known_hosts_file"
SECRET_OPTION = re.compile("key|pass|secret|token|credentials|url")

OPTION_SYNONYMS = {
    "access_key_id": "accesskey accessid keyid key user username",
    "secret_access_key": "secretkey accesssecret secret pass password",
    "session_token": "token securitytoken",
    "endpoint": "endpointurl url host hostname server address",
    "region": "regionname defaultregion location",
    "force_path_style": "pathstyle usepathstyle",
    "host": "hostname server address endpoint",
    "user": "username login",
    "pass": "password",
    "key_file": "key identityfile privatekey privatekeyfile sshkey",
    "key_file_pass": "passphrase keypassphrase",
    KNOWN_HOSTS: "knownhosts userknownhostsfile hostkey",
}
"""What other tools call an option."""
PATH_SYNONYMS = ("bucket", "bucket_name", "container", "directory", "folder", "path", "prefix")
"""Options of other tools whose value rclone takes as a part of the path."""
TYPE_SYNONYMS = {
    "aws": "s3",
    "ceph": "s3",
    "minio": "s3",
    "r2": "s3",
    "azure": "azureblob",
    "gs": "gcs",
    "scp": "sftp",
    "ssh": "sftp",
}

OBSCURING_KEY = bytes.fromhex("9c935b48730a554d6bfd7c63c886a92bd390198eb8128afbf4de162b8b95f638")
"""It is part of the format of C(rclone obscure), and no secret."""
NONCE_BYTES = 16


@dataclasses.dataclass(frozen=True)
class Backend:
    """A type of storage that rclone supports, such as S3.

    Attributes:
        names: The values of C(type) that choose it.
        options: The names of all its options.
        passwords: The options whose value it takes only obscured.
    """

    names: Sequence[str]
    options: Collection[str]
    passwords: Collection[str] = ()

    @property
    def name(self) -> str:
        """The main name, which is the prefix of its environment variables."""
        return self.names[0]

    def format_variable(self, option: str) -> str:
        """Return the environment variable that sets an option for all remotes of this type."""
        return f"RCLONE_{self.name}_{option}".upper()


def format_remote_variable(option: str, *, remote: str = "quorate") -> str:
    """Return the environment variable that sets an option only for one remote."""
    return f"RCLONE_CONFIG_{remote}_{option}".upper()


def find_backend(settings: Mapping[str, str], backends: Sequence[Backend]) -> Backend | None:
    for backend in backends:
        if settings.get("type") in backend.names:
            return backend
    return None


def normalize(settings: Mapping[str, Any]) -> dict[str, str]:
    """Return the options with the names and texts that rclone takes. One without a value has an empty text."""
    normalized = {}
    for key, value in settings.items():
        name = str(key).lower().replace("-", "_")
        # A value from a vault or a file often ends with a line break.
        text = "" if value is None else format_scalar(value).strip("\r\n")
        if name == "key_pem":
            text = re.sub(r"\r?\n", r"\\n", text)
        normalized[name] = text
    return normalized


def obscure(password: str) -> str:
    """Encode a password as C(rclone obscure) does. One that is obscured already stays as it is."""
    if _is_obscured(password):
        return password
    # Not random, or the configuration of a member would change in each run.
    nonce = hashlib.sha256(password.encode()).digest()[:NONCE_BYTES]
    return _encode_base64(nonce + _apply_cipher(password.encode(), nonce=nonce))


def _is_obscured(password: str) -> bool:
    """Return whether a text is unpadded Base64 that decrypts to something printable."""
    if not re.fullmatch(r"[\w-]{23,}", password, re.ASCII) or len(password) % 4 == 1:
        return False
    data = base64.urlsafe_b64decode(password + "==")
    revealed = _apply_cipher(data[NONCE_BYTES:], nonce=data[:NONCE_BYTES])
    return revealed.decode("utf-8", "surrogateescape").isprintable() and _encode_base64(data) == password


def _apply_cipher(data: bytes, *, nonce: bytes) -> bytes:
    """Encrypt or decrypt, which is the same in counter mode."""
    cipher = Cipher(algorithms.AES(OBSCURING_KEY), modes.CTR(nonce))
    return cipher.encryptor().update(data)


def _encode_base64(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def check_path(path: str, settings: Mapping[str, str]) -> Iterator[Problem]:
    """Report a mistake in cluster_remote. The message does not show the path, because it may have a password."""
    scheme = re.match(r"\w+://", path)
    if _contains_secret(path):
        what = "it has a key or a password, which messages and the list of processes would show"
        yield Problem(place=PATH, what=what, remedy=f"Move the options to {SETTINGS}, and keep only the directory")
    elif not path.isprintable():
        yield Problem(place=PATH, what="it has a line break or another control character", remedy="Remove it")
    elif settings and scheme:
        remedy = (
            f"Write only the directory, such as BUCKET/production, without {scheme[0]}. "
            f"The server belongs in {SETTINGS}"
        )
        yield Problem(place=PATH, what="it is a URL", remedy=remedy)


def _contains_secret(path: str) -> bool:
    """Return whether a path is a URL with a password, or a connection string of rclone with a secret option."""
    if re.search(r"://[^/]*:[^/]*@", path):
        return True
    connection_string = path.rpartition(":")[0]
    options = re.findall(r",(\w+)=", connection_string)
    return any(is_secret(name) for name in options)


def is_secret(option: str) -> bool:
    """Return whether the value of an option is a credential, and not the place of one."""
    return bool(SECRET_OPTION.search(option)) and not option.endswith(("_file", "_agent", "url"))


def check_settings(
    settings: Mapping[str, str], *, path: str, backends: Sequence[Backend], environment: Collection[str]
) -> list[Problem]:
    """Return the mistakes in cluster_remote_settings.

    C(environment) has the names of the environment variables of the user, which may give further options.
    """
    if not settings:
        return []
    backend = find_backend(settings, backends)
    if backend is None:
        return [_describe_unknown_type(settings.get("type", ""), backends)]
    given = {name for name in backend.options if _is_given(name, settings, backend, environment)}
    problems = list(_check_written_options(settings, backend, path=path, given=given))
    return problems or list(_check_required_options(settings, backend, given=given))


def _check_written_options(
    settings: Mapping[str, str], backend: Backend, *, path: str, given: Collection[str]
) -> Iterator[Problem]:
    for name in _list_unknown_options(settings, backend):
        what = f"{show_name(name)} is not an option of the type {backend.name}"
        if name in PATH_SYNONYMS and settings[name].strip("/") not in path:
            yield Problem(place=SETTINGS, what=what, remedy=f"Make it part of {PATH}, such as BUCKET/production")
            continue
        suggestion = _suggest_option(name, backend)
        if suggestion and suggestion not in given:
            yield Problem(place=SETTINGS, what=what, remedy=f"Rename it to {suggestion}")
    for name, value in settings.items():
        if "\0" in name or "\0" in value:
            yield Problem(place=SETTINGS, what=f"{show_name(name)} has a null character", remedy="Remove it")


def _check_required_options(
    settings: Mapping[str, str], backend: Backend, *, given: Collection[str]
) -> Iterator[Problem]:
    provider = settings.get("provider")
    may_mean_amazon = provider.lower() == "aws" if provider else "endpoint" not in settings
    if backend.name == "s3" and "endpoint" not in given and not may_mean_amazon:
        what = "endpoint is missing or empty, so rclone would send the requests to Amazon"
        yield Problem(place=SETTINGS, what=what, remedy="Set endpoint, or set provider to AWS")
    if backend.name == "sftp" and "host" not in given and "ssh" not in given:
        what = "host is missing or empty"
        yield Problem(place=SETTINGS, what=what, remedy="Set it to the name or address of the server")


def find_warnings(settings: Mapping[str, str], *, backends: Sequence[Backend]) -> Iterator[str]:
    """Warn of doubtful settings. An unknown option is not an error, as another control node may have a newer rclone."""
    backend = find_backend(settings, backends)
    if backend is None:
        return
    unknown = _list_unknown_options(settings, backend)
    if unknown:
        names = ", ".join(show_name(name) for name in unknown)
        yield (
            f"This version of rclone ignores {names} in {SETTINGS}. "
            f"'rclone help backend {backend.name}' lists the options."
        )


def _is_given(name: str, settings: Mapping[str, str], backend: Backend, environment: Collection[str]) -> bool:
    if settings.get(name):
        return True
    return backend.format_variable(name) in environment or format_remote_variable(name) in environment


def _list_unknown_options(settings: Mapping[str, str], backend: Backend) -> list[str]:
    return [name for name, value in settings.items() if value and name != "type" and name not in backend.options]


def _suggest_option(name: str, backend: Backend) -> str:
    """Return the option that the user has probably meant, or an empty text."""
    by_spelling: dict[str, str] = {}
    for option, synonyms in OPTION_SYNONYMS.items():
        if option in backend.options:
            by_spelling.update(dict.fromkeys(synonyms.split(), option))
    for option in backend.options:
        by_spelling[option.replace("_", "")] = option
    letters = re.sub(r"[\W_]", "", name)
    spelling = re.sub(rf"^(rclone)?(aws|{backend.name})?", "", letters)
    return by_spelling.get(spelling) or by_spelling.get(find_closest_name(spelling, by_spelling), "")


def _describe_unknown_type(written: str, backends: Sequence[Backend]) -> Problem:
    if not written:
        remedy = "Add the type of rclone's backend, such as s3 or sftp"
        return Problem(place=SETTINGS, what="type is missing or empty", remedy=remedy)
    known_types: list[str] = []
    for backend in backends:
        known_types.extend(backend.names)
    suggestion = TYPE_SYNONYMS.get(written.lower()) or find_closest_name(written.lower(), known_types)
    remedy = f"Write {suggestion}" if suggestion else "Use one that 'rclone help backends' lists, such as s3 or sftp"
    return Problem(place=SETTINGS, what=f"this version of rclone has no type {show_name(written)}", remedy=remedy)
