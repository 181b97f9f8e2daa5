# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: starts rclone so that it does the same for every user, and asks it what it can do."""

from __future__ import annotations

import contextlib
import functools
import json
import os
import re
import subprocess
from collections.abc import Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _options

OLDEST = (1, 57)
"""The first version with SHA-256."""

UMASK = 0o007
"""A team may share a mounted folder through its group."""

ACCESS = re.compile(
    r"RCLONE_(CONFIG(_.+)?|PASSWORD_COMMAND|(CA|CLIENT)_\w+|NO_CHECK_CERTIFICATE|HEADER\w*|HTTP_PROXY|BIND|DSCP|USER_AGENT|USE_COOKIES"
    r"|DISABLE_HTTP\w+|NO_GZIP_ENCODING|(BW|TPS)LIMIT\w*|(CACHE|TEMP)_DIR)"
)
"""Each flag of rclone has a variable. These say how a remote is reached. Others change the output, filter files, or make a dry run."""

OTHER_VIEWS = ("versions", "version_at", "version_deleted")
"""Options of a backend that show other files than the current ones."""

DEFAULTS = {
    # Otherwise an upload first tries to create the bucket, which a key for one bucket may not do.
    **{f"RCLONE_{backend}_NO_CHECK_BUCKET": "true" for backend in ("S3", "GCS", "OOS")},
    "RCLONE_AZUREBLOB_NO_CHECK_CONTAINER": "true",
    # Otherwise rclone tries commands on the server, and writes what it finds to rclone.conf. Each upload is read back anyway.
    "RCLONE_SFTP_SHELL_TYPE": "none",
    "RCLONE_SFTP_DISABLE_HASHCHECK": "true",
}


class RemoteError(Exception):
    """The remote cannot be used. The message says why."""


class Unavailable(RemoteError):
    """The remote is down, or not mounted."""


def run(words: Sequence[str], *, variables: Mapping[str, str]) -> subprocess.CompletedProcess[bytes]:
    try:
        return subprocess.run(["rclone", *words], env=variables, stdin=subprocess.DEVNULL, capture_output=True, check=False, umask=UMASK)
    except FileNotFoundError:
        raise Unavailable("cluster_remote needs rclone on the control node. Install it, as with 'apt install rclone'.") from None
    except OSError as error:
        raise Unavailable(f"rclone cannot be started: {error.strerror}.") from None


def check_version() -> None:
    """An older version can read the remote, so a run would fail only when it has something to send."""
    found = re.match(rb"rclone v?(\d+)\.(\d+)", _ask("version"))
    if found and (int(found[1]), int(found[2])) < OLDEST:
        raise RemoteError(
            f"It needs rclone {OLDEST[0]}.{OLDEST[1]} or later, but the control node has {int(found[1])}.{int(found[2])}. "
            "Install a current version from https://rclone.org/downloads/."
        )


@functools.cache
def backends() -> list[_options.Backend]:
    try:
        return [
            _options.Backend(
                names=(one["Prefix"], one["Name"], one["Name"].replace(" ", ""), *(one.get("Aliases") or ())),
                options={option["Name"] for option in one["Options"] or ()},
                passwords={option["Name"] for option in one["Options"] or () if option["IsPassword"]},
            )
            for one in json.loads(_ask("config", "providers"))
        ]
    except (ValueError, KeyError, TypeError):
        raise Unavailable("'rclone config providers' does not list the backends. Check the installation of rclone.") from None


def _ask(*words: str) -> bytes:
    return run(words, variables={**_without_rclone(), "RCLONE_CONFIG": os.devnull}).stdout


def _without_rclone() -> dict[str, str]:
    return {name: value for name, value in os.environ.items() if not name.startswith("RCLONE_")}


def environment(path: str, settings: Mapping[str, str]) -> dict[str, str]:
    """The variables for a remote. Its settings are among them, because every user of the machine can read arguments."""
    own = {name: value for name, value in settings.items() if value and (name, value) != (_options.KNOWN_HOSTS, "none")}
    found = {**DEFAULTS, **_without_rclone(), **_of_user()}
    # With this variable, rclone 1.60 of Debian 12 fails for every bucket.
    if (bundle := found.pop("AWS_CA_BUNDLE", "")) and own.get("type", "s3") == "s3":
        found.setdefault("RCLONE_CA_CERT", bundle)
    # Only a remote that names another one needs rclone.conf.
    if not ({"remote", "upstreams"} & own.keys() if own else not os.path.isabs(path)):
        found["RCLONE_CONFIG"] = os.devnull
    if own.get("type", "s3") != "s3" and (backend := _options.backend_of(own, backends())):
        own |= {name: _options.obscured(own[name]) for name in backend.passwords if name in own}
    if own.get("type") == "sftp" and _options.KNOWN_HOSTS in own:
        own = {**_known_algorithms(own), **own}
    # Some versions let the variable of a backend win over that of a remote.
    hidden = {f"RCLONE_{own.get('type')}_{name}".upper() for name in own}
    return {name: value for name, value in found.items() if name not in hidden} | {_options.variable(name): own[name] for name in own}


def _of_user() -> dict[str, str]:
    """The variables of the user that have credentials or remotes, or say how to reach them."""
    names = [name for name in os.environ if name.startswith("RCLONE_")]
    known = () if all(map(ACCESS.fullmatch, names)) else backends()
    options = {backend.variable(option) for backend in known for option in backend.options if option not in OTHER_VIEWS}
    return {name: os.environ[name] for name in names if ACCESS.fullmatch(name) or name in options}


def _known_algorithms(settings: Mapping[str, str]) -> dict[str, str]:
    """Unlike ssh, rclone chooses the type of host key without a look at the known hosts. Older versions ignore this option."""
    host, port = settings.get("host", ""), settings.get("port", "22")
    file = os.path.expandvars(os.path.expanduser(settings[_options.KNOWN_HOSTS]))
    types = []
    with contextlib.suppress(OSError):
        command = ["ssh-keygen", "-F", host if port == "22" else f"[{host}]:{port}", "-f", file]
        lines = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", check=False).stdout
        if "@cert-authority" not in lines:
            types = re.findall(r"(?m)^[^#@\s]\S*[ \t]+(\S+)", lines)
    return {"host_key_algorithms": " ".join(types).replace("ssh-rsa", "rsa-sha2-512 rsa-sha2-256 ssh-rsa")} if types else {}
