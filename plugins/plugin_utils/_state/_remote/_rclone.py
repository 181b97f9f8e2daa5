# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: starts rclone so that it does the same for every user, and asks it what it can do."""

from __future__ import annotations

import functools
import json
import os
import re
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from typing import IO, Any, cast

from ..._common import _local
from . import _options

MIN_VERSION = (1, 57)
"""The first version with SHA-256."""

MAX_OUTPUT_BYTES = _local.MAX_FILE_BYTES + 1
"""The reader of a file needs one more byte to tell that it is too large."""

UMASK = 0o007
"""A team may share a mounted directory through its group."""

CONNECTION_VARIABLE = re.compile(
    r"RCLONE_(CONFIG(_.+)?|PASSWORD_COMMAND|(CA|CLIENT)_\w+|NO_CHECK_CERTIFICATE|HEADER\w*|HTTP_PROXY|BIND|DSCP"
    r"|USER_AGENT|USE_COOKIES|DISABLE_HTTP\w+|NO_GZIP_ENCODING|(BW|TPS)LIMIT\w*|(CACHE|TEMP)_DIR)"
)
"""The variables that say how a storage is reached. Others change the output, filter files, or make a dry run."""

VERSIONING_OPTIONS = ("versions", "version_at", "version_deleted")
"""Options of a backend that show other files than the current ones."""

DEFAULT_ENVIRONMENT = {
    # Otherwise an upload first tries to create the bucket, which a key for one bucket may not do.
    "RCLONE_S3_NO_CHECK_BUCKET": "true",
    "RCLONE_GCS_NO_CHECK_BUCKET": "true",
    "RCLONE_OOS_NO_CHECK_BUCKET": "true",
    "RCLONE_AZUREBLOB_NO_CHECK_CONTAINER": "true",
    # Otherwise rclone reads each upload back by its version, which needs the right s3:GetObjectVersion.
    "RCLONE_S3_NO_HEAD": "true",
    # Otherwise rclone tries commands on the server, and writes what it finds to rclone.conf. Each upload is read back
    # anyway.
    "RCLONE_SFTP_SHELL_TYPE": "none",
    "RCLONE_SFTP_DISABLE_HASHCHECK": "true",
}

KNOWN_HOSTS = "~/.ssh/known_hosts"
"""For an SFTP server whose settings name no such file. Without one, rclone accepts any server."""
POLICY_OPTIONS = (_options.KNOWN_HOSTS, "host_keys", "ssh")
"""With one of these, the user says how an SFTP server is verified."""
KNOWN_HOSTS_OF_MEMBER = "/root/.ssh/known_hosts"

ENCRYPTED_REMOTE = "quorate_crypt"


class StorageError(Exception):
    """The backup storage cannot be used. The message says why."""


class Unavailable(StorageError):
    """The backup storage is down, or not mounted."""


def run(arguments: Sequence[str], *, environment: Mapping[str, str]) -> subprocess.CompletedProcess[bytes]:
    """Run rclone with exactly this environment. The caller checks the exit code."""
    try:
        with tempfile.TemporaryFile() as log:
            process = subprocess.Popen(
                ["rclone", *arguments],
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=log,
                umask=UMASK,
            )
            output = _read_output(process)
            log.seek(0)
            return subprocess.CompletedProcess(arguments, process.returncode, output, log.read())
    except FileNotFoundError:
        raise Unavailable(
            "cluster_remote needs rclone on the control node. Install it, as with 'apt install rclone'."
        ) from None
    except OSError as error:
        raise Unavailable(f"rclone cannot be started: {error.strerror}.") from None


def _read_output(process: subprocess.Popen[bytes]) -> bytes:
    """Return what rclone has printed when it ends. Whoever can write to the storage decides how long a listing is."""
    with process:
        try:
            output = cast(IO[bytes], process.stdout).read(MAX_OUTPUT_BYTES + 1)
            if len(output) > MAX_OUTPUT_BYTES:
                raise StorageError(
                    f"The listing of the backup storage is larger than {MAX_OUTPUT_BYTES >> 20} MiB. "
                    "Give the cluster a directory of its own in cluster_remote, or move other files out of it."
                )
            process.wait()
        finally:
            # It still runs only after an error or an interruption.
            process.kill()
    return output


def check_version() -> None:
    """Refuse an old rclone early. It can read the storage, so a run would fail only when it has something to send."""
    match = re.match(rb"rclone v?(\d+)\.(\d+)", _query("version"))
    if not match:
        return
    major = int(match[1])
    minor = int(match[2])
    if (major, minor) < MIN_VERSION:
        raise StorageError(
            f"It needs rclone {MIN_VERSION[0]}.{MIN_VERSION[1]} or later, but the control node has {major}.{minor}. "
            "Install a current version from https://rclone.org/downloads/."
        )


@functools.cache
def list_backends() -> list[_options.Backend]:
    """Return the types of storage that the installed rclone supports."""
    try:
        providers = json.loads(_query("config", "providers"))
        return [_parse_backend(provider) for provider in providers]
    except (ValueError, KeyError, TypeError):
        raise Unavailable(
            "'rclone config providers' does not list the backends. Check the installation of rclone."
        ) from None


def _parse_backend(provider: Mapping[str, Any]) -> _options.Backend:
    name = provider["Name"]
    aliases = provider.get("Aliases") or ()
    options = provider["Options"] or ()
    return _options.Backend(
        names=(provider["Prefix"], name, name.replace(" ", ""), *aliases),
        options={option["Name"] for option in options},
        passwords={option["Name"] for option in options if option["IsPassword"]},
    )


def _query(*arguments: str) -> bytes:
    """Ask rclone about itself, without any configuration of the user."""
    environment = {**_get_general_variables(), "RCLONE_CONFIG": os.devnull}
    return run(arguments, environment=environment).stdout


def build_environment(path: str, settings: Mapping[str, str]) -> dict[str, str]:
    """Return the environment for rclone. It has the settings, because every user of the machine can read arguments."""
    environment = {**DEFAULT_ENVIRONMENT, **_get_general_variables(), **_get_allowed_rclone_variables()}
    known_hosts = _get_user_option(environment, "quorate", _options.KNOWN_HOSTS) or KNOWN_HOSTS
    # rclone would ignore host_keys beside that file. A version without this option must not do without both.
    if settings.get("host_keys") and _knows_host_keys():
        known_hosts = "none"
    options = _select_given_options(settings, known_hosts=known_hosts)

    # With this variable, rclone 1.60 of Debian 12 fails for every bucket.
    ca_bundle = environment.pop("AWS_CA_BUNDLE", "")
    may_be_s3 = options.get("type", "s3") == "s3"
    if ca_bundle and may_be_s3:
        environment.setdefault("RCLONE_CA_CERT", ca_bundle)
    if _needs_config_file(path, options):
        environment.update(_require_known_hosts(path, environment))
    else:
        environment["RCLONE_CONFIG"] = os.devnull

    if not may_be_s3:
        options.update(_obscure_passwords(options))
    if options.get("type") == "sftp" and _options.KNOWN_HOSTS in options:
        algorithms = _find_host_key_algorithms(options)
        if algorithms:
            options.setdefault("host_key_algorithms", algorithms)

    for name, value in options.items():
        # Some versions let the variable of a backend win over that of a remote.
        backend_variable = f"RCLONE_{options.get('type')}_{name}".upper()
        environment.pop(backend_variable, None)
        environment[_options.format_remote_variable(name)] = value
    return environment


def build_host_environment(settings: Mapping[str, str]) -> dict[str, str]:
    """Return the variables for the rclone of a host. Nothing of the environment of the user is among them."""
    options = _select_given_options(settings, known_hosts=KNOWN_HOSTS_OF_MEMBER)
    if options.get("type") != "s3":
        options.update(_obscure_passwords(options))
    variables = {_options.format_remote_variable(name): value for name, value in options.items()}
    return {**DEFAULT_ENVIRONMENT, "RCLONE_CONFIG": os.devnull, **variables}


def build_crypt_environment(directory: str, *, password: str) -> dict[str, str]:
    """Return the variables that define ENCRYPTED_REMOTE, which encrypts the content of the files in a directory."""
    options = {
        "type": "crypt",
        "remote": directory,
        "filename_encryption": "off",
        "password": _options.obscure(password),
    }
    return {_options.format_remote_variable(name, remote=ENCRYPTED_REMOTE): value for name, value in options.items()}


def _knows_host_keys() -> bool:
    backend = _options.find_backend({"type": "sftp"}, list_backends())
    return backend is not None and "host_keys" in backend.options


def _require_known_hosts(path: str, environment: Mapping[str, str]) -> dict[str, str]:
    """Return the variables that give KNOWN_HOSTS to each SFTP remote of the user that names no such file."""
    result = run(["config", "dump", "--ask-password=false"], environment=environment)
    if result.returncode:
        raise Unavailable("'rclone config dump' cannot read rclone.conf. If it is encrypted, set RCLONE_CONFIG_PASS.")
    remotes = json.loads(result.stdout)
    for variable, value in environment.items():
        if match := re.fullmatch(r"RCLONE_CONFIG_(.+)_TYPE", variable):
            remotes.setdefault(match[1], {})["type"] = value

    variables = {}
    for remote, options in remotes.items():
        given = {name for name in POLICY_OPTIONS if options.get(name) or _get_user_option(environment, remote, name)}
        has_policy = bool(given - {"host_keys"}) or (bool(given) and _knows_host_keys())
        if options.get("type") == "sftp" and not has_policy:
            variables[_options.format_remote_variable(_options.KNOWN_HOSTS, remote=remote)] = KNOWN_HOSTS
    if path.startswith(":sftp"):
        # A connection string has no name. Its own options win over this one.
        variable = "RCLONE_SFTP_KNOWN_HOSTS_FILE"
        variables[variable] = environment.get(variable) or KNOWN_HOSTS
    return variables


def _get_user_option(environment: Mapping[str, str], remote: str, name: str) -> str:
    """Return what the variables of the user set for an option of an SFTP remote."""
    for_all_remotes = environment.get(f"RCLONE_SFTP_{name.upper()}", "")
    return environment.get(_options.format_remote_variable(name, remote=remote)) or for_all_remotes


def _select_given_options(settings: Mapping[str, str], *, known_hosts: str) -> dict[str, str]:
    options = {name: value for name, value in settings.items() if value}
    if options.get("type") == "sftp" and "ssh" not in options:
        options.setdefault(_options.KNOWN_HOSTS, known_hosts)
    if options.get(_options.KNOWN_HOSTS) == "none":
        del options[_options.KNOWN_HOSTS]
    return options


def _needs_config_file(path: str, options: Mapping[str, str]) -> bool:
    """Return whether the options or the path name a remote of rclone.conf."""
    if options:
        return "remote" in options or "upstreams" in options
    return not os.path.isabs(path)


def _obscure_passwords(options: Mapping[str, str]) -> dict[str, str]:
    backend = _options.find_backend(options, list_backends())
    if backend is None:
        return {}
    return {name: _options.obscure(options[name]) for name in backend.passwords if name in options}


def _get_general_variables() -> dict[str, str]:
    return {name: value for name, value in os.environ.items() if not name.startswith("RCLONE_")}


def _get_allowed_rclone_variables() -> dict[str, str]:
    """Return the variables of the user that have credentials or remotes, or say how to reach them."""
    # Those of the backend crypt would also change how snapshots are encrypted, or turn that off.
    names = [name for name in os.environ if name.startswith("RCLONE_") and not name.startswith("RCLONE_CRYPT_")]
    allowed = {name for name in names if CONNECTION_VARIABLE.fullmatch(name)}
    # Listing the backends starts rclone, so do it only if a variable is left.
    if not allowed.issuperset(names):
        for backend in list_backends():
            options = set(backend.options).difference(VERSIONING_OPTIONS)
            allowed.update(backend.format_variable(option) for option in options)
    return {name: os.environ[name] for name in names if name in allowed}


def _find_host_key_algorithms(options: Mapping[str, str]) -> str:
    """Return the algorithms of the known keys of an SFTP server, or an empty text.

    Unlike ssh, rclone chooses the type of host key without a look at the known hosts. Older versions ignore the option
    that takes this value.
    """
    host = options.get("host", "")
    port = options.get("port", "22")
    server = host if port == "22" else f"[{host}]:{port}"
    known_hosts = os.path.expandvars(os.path.expanduser(options[_options.KNOWN_HOSTS]))
    command = ["ssh-keygen", "-F", server, "-f", known_hosts]
    try:
        result = subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace", check=False
        )
    except OSError:
        return ""
    if "@cert-authority" in result.stdout:
        return ""
    key_types = re.findall(r"(?m)^[^#@\s]\S*[ \t]+(\S+)", result.stdout)
    return " ".join(key_types).replace("ssh-rsa", "rsa-sha2-512 rsa-sha2-256 ssh-rsa")
