# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads cluster_remote and cluster_remote_settings as people write them, and finds their mistakes.

rclone ignores an option that it does not know. A misspelt endpoint would send the requests to Amazon.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import os
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import closest
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import scalar

with contextlib.suppress(ImportError):  # _x509.py reports it.
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

PATH, SETTINGS = "cluster_remote", "cluster_remote_settings"
KNOWN_HOSTS = "known_hosts_file"
SECRET = re.compile("key|pass|secret|token|credentials|url")

GUESSES = {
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
PLACES = ("bucket", "bucket_name", "container", "directory", "folder", "path", "prefix")
TYPES = {"aws": "s3", "ceph": "s3", "minio": "s3", "r2": "s3", "azure": "azureblob", "gs": "gcs", "scp": "sftp", "ssh": "sftp"}

OBSCURING_KEY = bytes.fromhex("9c935b48730a554d6bfd7c63c886a92bd390198eb8128afbf4de162b8b95f638")
"""It is part of the format of C(rclone obscure), and no secret."""
BLOCK = 16


@dataclasses.dataclass(frozen=True)
class Backend:
    """A type of remote.

    Attributes:
        names: the values of C(type) that choose it. The first is the prefix of its environment variables.
        options: all that it takes.
        passwords: those that it takes only obscured.
    """

    names: Sequence[str]
    options: Collection[str]
    passwords: Collection[str] = ()

    def variable(self, option: str) -> str:
        """The environment variable that sets an option for all remotes of this type."""
        return f"RCLONE_{self.names[0]}_{option}".upper()


def backend_of(settings: Mapping[str, str], backends: Sequence[Backend]) -> Backend | None:
    return next((one for one in backends if settings.get("type") in one.names), None)


def as_text(settings: Mapping[str, Any]) -> dict[str, str]:
    """The options as rclone names them. The text is empty for one without a value. A value from a vault or a file often ends with a line break."""
    found = {str(name).lower().replace("-", "_"): "" if value is None else scalar(value).strip("\r\n") for name, value in settings.items()}
    return {name: re.sub(r"\r?\n", r"\\n", value) if name == "key_pem" else value for name, value in found.items()}


def obscured(password: str) -> str:
    """A password as rclone takes it. One that is obscured already stays as it is."""
    if re.fullmatch(r"[\w-]{23,}", password, re.ASCII) and len(password) % 4 != 1:
        data = base64.urlsafe_b64decode(password + "==")
        revealed = _applied(data[BLOCK:], nonce=data[:BLOCK]).decode("utf-8", "surrogateescape")
        if revealed.isprintable() and _encoded(data) == password:
            return password
    return _encoded((nonce := os.urandom(BLOCK)) + _applied(password.encode(), nonce=nonce))


def _applied(data: bytes, *, nonce: bytes) -> bytes:
    return Cipher(algorithms.AES(OBSCURING_KEY), modes.CTR(nonce)).encryptor().update(data)


def _encoded(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def path_problems(path: str, settings: Mapping[str, str]) -> Iterator[Problem]:
    """They do not show the path, because it may have a password."""
    options = re.findall(r",(\w+)=", path.rpartition(":")[0])
    if re.search(r"://[^/]*:[^/]*@", path) or any(
        SECRET.search(name) and not name.endswith(("_file", "_agent", "url")) for name in options
    ):
        what = "it has a key or a password, which messages and the list of processes would show"
        yield Problem(place=PATH, what=what, remedy=f"Move the options to {SETTINGS}, and keep only the directory")
    elif not path.isprintable():
        yield Problem(place=PATH, what="it has a line break or another control character", remedy="Remove it")
    elif settings and (url := re.match(r"\w+://", path)):
        remedy = f"Write only the directory, such as BUCKET/production, without {url[0]}. The server belongs in {SETTINGS}"
        yield Problem(place=PATH, what="it is a URL", remedy=remedy)


def problems(settings: Mapping[str, str], *, path: str, backends: Sequence[Backend], environment: Collection[str]) -> Iterator[Problem]:
    """C(environment) has the names of the variables of the user, which may give further options."""
    backend = backend_of(settings, backends)
    if not backend:
        yield from [_type_problem(settings.get("type", ""), backends)] if settings else []
        return
    given = {name for name in backend.options if _is_given(name, settings, backend, environment)}
    found = []
    for name in _unknown(settings, backend):
        what = f"{show_name(name)} is no option of the type {backend.names[0]}"
        if name in PLACES and settings[name].strip("/") not in path:
            found.append((what, f"Make it part of {PATH}, such as BUCKET/production"))
        elif (meant := _meant(name, backend)) and meant not in given:
            found.append((what, f"Rename it to {meant}"))
    found += [(f"{show_name(name)} has a null character", "Remove it") for name, value in settings.items() if "\0" in name + value]
    yield from (Problem(place=SETTINGS, what=what, remedy=remedy) for what, remedy in found or _lacking(settings, backend, given=given))


def _lacking(settings: Mapping[str, str], backend: Backend, *, given: Collection[str]) -> Iterator[tuple[str, str]]:
    may_be_amazon = (settings.get("provider") or ("" if "endpoint" in settings else "aws")).lower() == "aws"
    if backend.names[0] == "s3" and "endpoint" not in given and not may_be_amazon:
        yield "endpoint is missing or empty, so rclone would send the requests to Amazon", "Set endpoint, or set provider to AWS"
    if backend.names[0] == "sftp" and not {"host", "ssh"}.intersection(given):
        yield "host is missing or empty", "Set it to the name or address of the server"
    if settings.get(KNOWN_HOSTS) == "" and KNOWN_HOSTS in backend.options and KNOWN_HOSTS not in given:
        yield f"{KNOWN_HOSTS} is empty, so rclone would accept any server", "Name the file, or write none"


def warnings(settings: Mapping[str, str], *, backends: Sequence[Backend], environment: Collection[str]) -> Iterator[str]:
    """An unknown option is no error by itself, because another control node may have a newer rclone."""
    if not (backend := backend_of(settings, backends)):
        return
    if unknown := _unknown(settings, backend):
        names = ", ".join(map(show_name, unknown))
        yield f"This version of rclone ignores {names} in {SETTINGS}. 'rclone help backend {backend.names[0]}' lists the options."
    if backend.names[0] == "sftp" and not any(_is_given(name, settings, backend, environment) for name in (KNOWN_HOSTS, "ssh")):
        yield f"rclone accepts any host key of the SFTP server. Set {KNOWN_HOSTS} in {SETTINGS} to a file such as ~/.ssh/known_hosts, or to none."


def _is_given(name: str, settings: Mapping[str, str], backend: Backend, environment: Collection[str]) -> bool:
    return bool(settings.get(name)) or backend.variable(name) in environment or variable(name) in environment


def variable(option: str) -> str:
    """The environment variable that sets an option of the remote C(quorate)."""
    return f"RCLONE_CONFIG_QUORATE_{option.upper()}"


def _unknown(settings: Mapping[str, str], backend: Backend) -> list[str]:
    return [name for name, value in settings.items() if value and name != "type" and name not in backend.options]


def _meant(name: str, backend: Backend) -> str:
    known = {guess: option for option, guesses in GUESSES.items() if option in backend.options for guess in guesses.split()}
    known |= {option.replace("_", ""): option for option in backend.options}
    letters = re.sub(rf"^(rclone)?(aws|{backend.names[0]})?", "", re.sub(r"[\W_]", "", name))
    return known.get(letters) or known.get(closest(letters, known), "")


def _type_problem(written: str, backends: Sequence[Backend]) -> Problem:
    if not written:
        return Problem(place=SETTINGS, what="type is missing or empty", remedy="Add the type of rclone's backend, such as s3 or sftp")
    meant = TYPES.get(written.lower()) or closest(written.lower(), [name for one in backends for name in one.names])
    remedy = f"Write {meant}" if meant else "Use one that 'rclone help backends' lists, such as s3 or sftp"
    return Problem(place=SETTINGS, what=f"this version of rclone has no type {show_name(written)}", remedy=remedy)
