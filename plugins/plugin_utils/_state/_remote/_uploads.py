# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the snapshots that etcd members upload to the backup storage themselves.

Root on any member chooses the names and the content of these files. So nothing here is trusted.
"""

from __future__ import annotations

import dataclasses
import json
import re
import time
import urllib.parse
from collections.abc import Iterable, Mapping
from typing import Any

from ....module_utils import _timestamp
from ....module_utils._etcd._snapshot_plan import SNAPSHOT_NAME
from ....module_utils._problem import Problem
from ..._common._facts._cluster_topology import Remote
from ..._settings._programs import _container_runtime
from . import _client, _options, _rclone, _snapshots, _state

NAME = re.compile(rf"{_client.MEMBERS_DIRECTORY}/(?P<member>\w[\w.-]*)/(?P<file>{SNAPSHOT_NAME.pattern})", re.ASCII)

CLOCK_SKEW_SECONDS = 15 * 60
"""S3 refuses a request from a host whose clock differs by more."""

LINK_LOCAL = "169.254.0.0/16"
"""With env_auth, rclone gets the credentials of the machine from there. A proxy would return its own."""

MAX_MEMBERS = 50
"""Each host gets the topology, so a flood of directories must not get into it."""


@dataclasses.dataclass(frozen=True)
class Upload:
    """A snapshot of a member. It is misdated if its name has a later time than its upload, or no valid time."""

    member: str
    file: str
    is_misdated: bool

    @property
    def name(self) -> str:
        return f"{_client.MEMBERS_DIRECTORY}/{self.member}/{self.file}"


def list_uploads(store: _snapshots.SnapshotStore) -> list[Upload]:
    """Return the trusted snapshots of the members, the oldest first."""
    times = store.storage.list_member_files()
    snapshots = _snapshots.identify(times, store.generations)
    trusted_times = {snapshot.name: times[snapshot.file] for snapshot in snapshots if snapshot.is_trusted}
    return parse_uploads(trusted_times, now=time.time())


def parse_uploads(upload_times: Mapping[str, float], *, now: float) -> list[Upload]:
    """Return the snapshots among the files of the members, the oldest first.

    The time of the upload counts, so that a file which was named in advance does not become the latest one later.
    """
    uploads = []
    for name, uploaded in upload_times.items():
        match = NAME.fullmatch(name)
        if match:
            saved = _timestamp.parse_timestamp(match["file"], suffix=".db")
            is_misdated = saved is None or saved > min(uploaded, now) + CLOCK_SKEW_SECONDS
            uploads.append(Upload(match["member"], match["file"], is_misdated))
    return sorted(uploads, key=lambda upload: (upload.file, upload.member))


def find_newest_files(uploads: Iterable[Upload]) -> dict[str, str]:
    """Return the newest file of each member, for at most MAX_MEMBERS with the newest ones. The uploads are sorted."""
    files = {upload.member: upload.file for upload in uploads if not upload.is_misdated}
    return dict(sorted(files.items(), key=lambda item: item[1])[-MAX_MEMBERS:])


def find_newer_upload(remote: Remote) -> str:
    """Return the path of the newest upload, if it is newer than the snapshots that control nodes have sent."""
    uploads = remote.get("uploads") or {}
    file, member = max(((file, member) for member, file in uploads.items()), default=("", ""))
    return Upload(member, file, is_misdated=False).name if file > remote.get("snapshot", "") else ""


def describe_origin(name: str) -> str:
    return f"{name} is a snapshot of a member. Root on any member could have written it."


def check_settings(member_settings: Mapping[str, Any], storage: _client.BackupStorage) -> list[Problem]:
    """Return the mistakes in the settings of the members. They get no environment variable of the user."""
    settings = _options.normalize(member_settings)
    if not storage.settings and ":" in storage.path:
        what = f"members have no rclone.conf, so they cannot find {storage.path}"
        remedy = (
            f"Move the options of that remote to {_options.SETTINGS}, and keep only the directory in {_options.PATH}"
        )
        return [Problem(place=_options.MEMBER_SETTINGS, what=what, remedy=remedy)]
    secrets = _select_secrets(settings)
    if secrets and secrets.items() <= _select_secrets(_options.normalize(storage.settings)).items():
        what = f"it has the key of {_options.SETTINGS}, with which a member could read and delete the archives of pki"
        remedy = "Create a key for the members: see docs/backup.md#let-etcd-members-upload-their-snapshots"
        return [Problem(place=_options.MEMBER_SETTINGS, what=what, remedy=remedy)]
    problems = _options.check_settings(settings, path=storage.path, backends=_rclone.list_backends(), environment=())
    return [dataclasses.replace(problem, place=_options.MEMBER_SETTINGS) for problem in problems]


def _select_secrets(settings: Mapping[str, str]) -> dict[str, str]:
    return {name: value for name, value in settings.items() if value and _options.is_secret(name)}


def can_read_archives(member_settings: Mapping[str, Any], storage: _client.BackupStorage) -> bool:
    """Try to read an archive of pki as a member. Credentials that only the members have cannot be tried."""
    if not _select_secrets(_options.normalize(member_settings)):
        return False
    newest = max(filter(_state.ARCHIVE_NAME.fullmatch, storage.list_files()), default="")
    try:
        return bool(newest and _client.BackupStorage(storage.path, member_settings).read(newest))
    except _client.StorageError:
        return False


def build_config(
    member_settings: Mapping[str, Any], *, path: str, member: str, key: str, keep: int, proxy: Mapping[str, str]
) -> dict[str, Any]:
    """Return the configuration of roles/etcd/files/upload_snapshot.py.

    C(key) encrypts the snapshots of the members. C(proxy) has environment variables.
    """
    settings = _options.normalize(member_settings)
    directory = f"{_client.MEMBERS_DIRECTORY}/{member}/"
    destination = f"quorate:{path.rstrip('/')}/{directory}"
    config: dict[str, Any] = {
        "destination": destination,
        "directory": directory,
        "environment": {
            **_rclone.build_host_environment(settings),
            **_rclone.build_crypt_environment(destination, password=key),
        },
        "key": key,
        "keep": keep,
        "secrets": sorted(_select_secrets(settings).values()),
    }
    urls = [url for name, url in proxy.items() if name != "NO_PROXY"]
    if urls:
        exceptions = filter(None, [proxy.get("NO_PROXY"), LINK_LOCAL])
        config["proxy"] = {**proxy, "NO_PROXY": ",".join(exceptions)}
        passwords = {urllib.parse.urlsplit(url).password for url in urls}
        config["secrets"] += sorted(filter(None, passwords))
    return config


def render_config(
    member_settings: Mapping[str, Any],
    *,
    path: str,
    member: str,
    key: str,
    keep: int | str,
    proxy: Mapping[str, Any] | None = None,
) -> str:
    """Return the configuration file of the unit etcd-upload. C(proxy) is that of the container runtime."""
    environment = _container_runtime.build_proxy_environment(proxy or {})
    config = build_config(member_settings, path=path, member=member, key=key, keep=int(keep), proxy=environment)
    return f"# It has the key of the members.\n{json.dumps(config, indent=2, sort_keys=True)}\n"
