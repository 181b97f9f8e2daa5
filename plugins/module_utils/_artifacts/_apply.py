# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: installs artifacts on a host, from a bundle of the control node or from URLs."""

from __future__ import annotations

import functools
import os
import tarfile
import zlib
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .. import _disk_space
from .._host import _files, _host, _platform
from . import _compression, _download, _image, _observe, _old_versions, _plan


class _FailedDownloadError(_host.HostError):
    """A server did not hand out a file, or handed out another one."""

    def __init__(self, reason: str, remedy: str) -> None:
        super().__init__(f"{reason}. Nothing was installed. {remedy}.")
        self.reason = reason


class ArtifactInstaller:
    """Installs the files and links of one task. No file is replaced until all have the right checksum.

    With the parameter C(quick), a failed download is no error, because the control node can send the file. The other
    files then keep their temporary names for the next call.

    Attributes:
        retries: a sentence for each download that was tried again.
        failed_downloads: the reason for each file that the control node has to send, by path.
    """

    def __init__(
        self,
        params: Mapping[str, Any],
        digests: _files.DigestCache,
        *,
        open_url: Callable[..., Any],
        download_remedy: str,
    ) -> None:
        """Take the parameters of the module artifacts. A file with C(member) is in the archive at its URL."""
        self._open_url = open_url
        self._download_remedy = download_remedy
        self._is_quick = bool(params.get("quick"))
        self._archives: dict[str, str] = {}
        self._files = {file["path"]: file for file in params["files"]}
        self._links = [_plan.Symlink(**link) for link in params["symlinks"]]
        self._destination = params["destination"]
        self._bundle = params["bundle"]
        self._digests = digests
        self.retries: list[str] = []
        self.failed_downloads: dict[str, str] = {}
        self.modes = {path: file["mode"] for path, file in self._files.items()}
        self.modes.update({link.path: _observe.LINK for link in self._links})

    def observe(self) -> dict[str, str]:
        """Return the current digest of each file and the target of each link, by path."""
        return _observe.read_states(self.modes, self._digests)

    def apply(self) -> bool:
        """Install files and links that differ from what is wanted. Return whether there were any."""
        observed = self.observe()
        files = [file for path, file in self._files.items() if observed.get(path) != file["sha256"]]
        links = _plan.find_missing_links(self._links, observed, self._destination)
        if files:
            _old_versions.delete_unused(self._files)
            self._check_space(sum(file["size"] for file in files if self._has_source(file)))
        self._install(files)
        if self.failed_downloads:
            return False
        for link in links:
            _files.make_parent_directory(link.path)
            _files.make_link(link.path, link.target)
        _observe.record_installed_digests({path: file["sha256"] for path, file in self._files.items()})
        # Write the record last, so that it never names a file that was not installed.
        _observe.add_to_record(self.modes)
        return bool(files or links)

    def find_conflicting_links(self) -> list[str]:
        """Return the paths where a link is wanted, but a file that this collection did not create exists."""
        observed = self.observe()
        return [link.path for link in self._links if _plan.is_foreign(observed.get(link.path), self._destination)]

    def _has_source(self, file: dict[str, Any]) -> bool:
        return bool(file["url"]) or (self._bundle is not None and file["offset"] is not None)

    def _check_space(self, needed: int) -> None:
        problem = _plan.describe_space_shortage(
            path=self._destination,
            free=_files.get_free_bytes(self._destination),
            needed=needed,
            eviction_threshold=_disk_space.compute_eviction_threshold(_files.find_existing_ancestor(self._destination)),
        )
        if problem:
            raise _host.HostError(problem)

    def _install(self, files: list[dict[str, Any]]) -> None:
        directories = _observe.list_parent_directories(file["path"] for file in files)
        for directory in directories:
            _files.make_directory(directory)
        leftovers = files
        try:
            self._stage(files)
            if self.failed_downloads:
                leftovers = [file for file in files if file["path"] in self.failed_downloads]
                return
            for file in files:
                _files.rename_file(_get_temporary_path(file["path"]), file["path"])
                self._digests.remember(file["path"], file["sha256"])
        finally:
            for archive in self._archives.values():
                _files.remove_file(archive)
            for file in leftovers:
                _files.remove_file(_get_temporary_path(file["path"]))
        for directory in directories:
            _files.sync_directory(directory)

    def _stage(self, files: list[dict[str, Any]]) -> None:
        """Write all files to their temporary names, and verify them."""
        files_by_server: dict[str, list[dict[str, Any]]] = {}
        for file in files:
            if file["url"]:
                files_by_server.setdefault(_download.get_server(file["url"]), []).append(file)
        # All servers at once, so that a host without a route waits only once.
        with ThreadPoolExecutor(len(files_by_server) or 1) as executor:
            list(executor.map(self._stage_downloads, files_by_server.values()))
        # Decompression and hashing release the GIL, so threads run in parallel.
        with ThreadPoolExecutor(min(4, os.cpu_count() or 1)) as executor:
            list(executor.map(self._stage_local_file, [file for file in files if not file["url"]]))

    def _stage_downloads(self, files: list[dict[str, Any]]) -> None:
        """Download the files of one server. After a failure it is not asked for the others."""
        for index, file in enumerate(files):
            try:
                self._stage_download(file)
            except _FailedDownloadError as error:
                if not self._is_quick:
                    raise
                self.failed_downloads.update({remaining["path"]: error.reason for remaining in files[index:]})
                return

    def _stage_download(self, file: dict[str, Any]) -> None:
        digest = self._extract(file) if file.get("member") else self._download_file(file)
        if digest != file["sha256"]:
            mismatch = _describe_mismatch(file, found=digest, source=_download.redact_url(file["url"]))
            raise _FailedDownloadError(mismatch, "Put the file that is pinned on the mirror")

    def _stage_local_file(self, file: dict[str, Any]) -> None:
        """Unpack a file that the control node has sent, or verify one that the previous call has left."""
        if not self._has_source(file):
            path = _get_temporary_path(file["path"])
            if not os.path.isfile(path) or _files.hash_file(path) != file["sha256"]:
                raise _host.HostError(f"{file['path']} is not as it was when the host was observed. Run again.")
            return
        compressed = _files.read_blocks(self._bundle, offset=file["offset"], length=file["length"])
        digest = _write_temporary(file, _decompress(compressed))
        if digest != file["sha256"]:
            mismatch = _describe_mismatch(file, found=digest, source="What the control node sent")
            raise _host.HostError(f"{mismatch}. Nothing was installed. Run again.")

    def _download_archive(self, file: dict[str, Any]) -> str:
        """Return the path of the archive of a file. It is downloaded once, however many of the files it contains."""
        if file["url"] not in self._archives:
            archive = {"path": f"{file['path']}.archive", "url": file["url"], "mode": "0600", "sha256": ""}
            self._archives[file["url"]] = _get_temporary_path(archive["path"])
            self._download_file(archive)
        return self._archives[file["url"]]

    def _extract(self, file: dict[str, Any]) -> str:
        """Write a member of an archive to its temporary name. Returns its SHA-256."""
        path = self._download_archive(file)
        url = _download.redact_url(file["url"])
        try:
            with tarfile.open(path, "r|*") as archive:
                for entry in archive:
                    if not entry.isfile() or os.path.normpath(entry.name) != file["member"]:
                        continue
                    content = archive.extractfile(entry)
                    if content:
                        self._check_space(entry.size)
                        blocks = iter(functools.partial(content.read, _download.BLOCK_SIZE), b"")
                        return _write_temporary(file, blocks)
        except (tarfile.TarError, EOFError, OSError, zlib.error) as error:
            raise _FailedDownloadError(f"Unpacking {url} failed: {error}", self._download_remedy) from error
        raise _FailedDownloadError(f"{url} has no file {file['member']}", self._download_remedy)

    def _download_file(self, file: dict[str, Any]) -> str:
        """Download a file to its temporary name. Returns its SHA-256."""

        def write(body: _download.ResponseBody) -> str:
            # The control node may not know the size of a file that it has not downloaded.
            self._check_space(body.length)
            digest = _write_temporary(file, body.blocks)
            if file["sha256"] not in ("", digest) and not body.delimited:
                raise _download.TransientError(
                    f"the response has no length and may have ended early: its SHA-256 is not {file['sha256']}"
                )
            return digest

        limits = _download.QUICK_LIMITS if self._is_quick else _download.DEFAULT_LIMITS
        client = _download.Downloader(self._open_url, on_retry=self.retries.append, limits=limits)
        url = file["url"]
        try:
            if _download.is_image(url):
                url, _digest = _image.find_top_layer(client, url, architecture=_platform.describe()["architecture"])
            return client.download(url, write)
        except _download.DownloadError as error:
            reason = f"Downloading {_download.redact_url(file['url'])} failed: {error}"
            raise _FailedDownloadError(reason, self._download_remedy) from error


def _describe_mismatch(file: dict[str, Any], *, found: str, source: str) -> str:
    return f"{source} for {file['path']} has SHA-256 {found}, but {file['sha256']} is expected"


def _write_temporary(file: dict[str, Any], blocks: Iterable[bytes]) -> str:
    return _files.write_blocks(_get_temporary_path(file["path"]), blocks, mode=file["mode"])


def _get_temporary_path(path: str) -> str:
    # A constant name: the next run overwrites what a killed run left behind.
    return os.path.join(os.path.dirname(path), f".{os.path.basename(path)}.new")


def _decompress(blocks: Iterator[bytes]) -> Iterator[bytes]:
    try:
        yield from _compression.decompress(blocks)
    except _compression.CompressionError as error:
        raise _host.HostError(
            f"Unpacking what the control node sent failed: {error}. Nothing was installed; run again."
        ) from error
