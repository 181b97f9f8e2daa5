# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: downloads a file on the control node or a host, and retries transient errors."""

from __future__ import annotations

import dataclasses
import email.utils
import http.client
import netrc
import os
import queue
import re
import socket
import ssl
import threading
import time
import urllib.error
import urllib.parse
import zlib
from collections.abc import Callable, Iterator
from typing import Any, TypeVar

Result = TypeVar("Result")

REDIRECT_STATUSES = (301, 302, 303, 307, 308)
MAX_REDIRECTS = 10
TRANSIENT_STATUSES = (408, 429, 500, 502, 503, 504)
BLOCK_SIZE = 1 << 20

MANIFEST_TYPES = (
    "application/vnd.oci.image.index.v1+json",
    "application/vnd.oci.image.manifest.v1+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.docker.distribution.manifest.v2+json",
)
"""A registry hands out a manifest only to clients that accept its type."""


@dataclasses.dataclass(frozen=True)
class DownloadLimits:
    """The retries and timeouts of a download. Times are in seconds.

    Attributes:
        pauses: the pause before each retry.
        max_pause: the limit for a pause that a server asks for with Retry-After.
        timeout: how long a server may be silent. It is also the period over which the speed is measured.
        min_speed: bytes per second. A new connection often gets a faster server.
        progress_interval: time between two lines of progress.
        response_timeout: the limit until a response begins. Without it, name resolution has no limit, and `timeout`
            applies to each address of a server.
    """

    pauses: tuple[float, ...] = (1, 3, 9, 15)
    max_pause: float = 60
    timeout: float = 30
    min_speed: float = 5_000
    progress_interval: float = 10
    response_timeout: float | None = None


DEFAULT_LIMITS = DownloadLimits()

QUICK_LIMITS = DownloadLimits(pauses=(1,), max_pause=1, timeout=5, min_speed=500_000, response_timeout=5)
"""For requests that a run can do without, because there is another way to get the file."""


class DownloadError(Exception):
    """A download failed. The message is the reason, without the URL."""


class UnavailableError(DownloadError):
    """The server says that it does not have the file, or does not hand it out."""


class UnsafeRedirectError(DownloadError):
    """The server redirects to an address that is not followed."""


class TransientError(DownloadError):
    """A failure that a retry may fix. `retry_after` is the pause that the server asks for."""

    def __init__(self, reason: str, *, retry_after: float = 0) -> None:
        super().__init__(reason)
        self.retry_after = retry_after


@dataclasses.dataclass(frozen=True)
class ResponseBody:
    """The content of a response.

    Attributes:
        blocks: the content. Reading it raises TransientError if the connection ends early or is too slow.
        delimited: whether the response marks its end. If not, only the content can show that the connection ended
            early.
        length: number of bytes; 0 if the server does not say.
    """

    blocks: Iterator[bytes]
    delimited: bool
    length: int


def read_small_body(body: ResponseBody) -> bytes:
    """Read the content of a small file. It stops after about a mebibyte."""
    content = bytearray()
    for block in body.blocks:
        content += block
        if len(content) >= BLOCK_SIZE:
            break
    return bytes(content)


def is_image(url: str) -> bool:
    """Whether the URL is that of a manifest in a registry."""
    return re.fullmatch(r"https?://[^/]+/v2/.+/manifests/[^/]+", url) is not None


def redact_url(url: str) -> str:
    """Return the URL without user and password, for messages."""
    return re.sub(r"(?<=://)[^/]*@", "", url, count=1)


class Downloader:
    """Sends requests, follows their redirects and retries them.

    Args:
        open_url: the function of ansible.module_utils.urls.
        on_retry: gets a sentence before each retry.
        on_progress: gets a sentence at intervals while a download runs.
        limits: replaces the default limits.
    """

    def __init__(
        self,
        open_url: Callable[..., Any],
        *,
        on_retry: Callable[[str], None],
        on_progress: Callable[[str], None] | None = None,
        limits: DownloadLimits | None = None,
    ) -> None:
        self._open_url = open_url
        self._on_retry = on_retry
        self._on_progress = on_progress
        self._limits = limits or DEFAULT_LIMITS

    def download(self, url: str, consume: Callable[[ResponseBody], Result]) -> Result:
        """Give the content of a URL to `consume`.

        Each retry calls it again with the content from the start. It may raise TransientError.
        """

        def attempt() -> Result:
            with self._open(url, "GET") as response:
                length = _get_content_length(response)
                # Both encodings have an end mark, whose absence is an error while reading.
                is_chunked = _has_header(response, "Transfer-Encoding", "chunked")
                is_compressed = _has_header(response, "Content-Encoding", "gzip")
                delimited = is_chunked or is_compressed or length is not None
                blocks = self._read_blocks(response, url, length)
                return consume(ResponseBody(blocks, delimited=delimited, length=length or 0))

        return self._retry(url, attempt)

    def fetch_size(self, url: str) -> int:
        """Return the size of a file in bytes, without downloading it; 0 if the server does not say."""

        def attempt() -> int:
            with self._open(url, "HEAD") as response:
                return _get_content_length(response) or 0

        return self._retry(url, attempt)

    def _retry(self, url: str, attempt: Callable[[], Result]) -> Result:
        attempts = len(self._limits.pauses) + 1
        for number, min_pause in enumerate(self._limits.pauses, 2):
            try:
                return attempt()
            except TransientError as error:
                pause = max(min_pause, min(error.retry_after, self._limits.max_pause))
                self._on_retry(f"{redact_url(url)}: {error}; attempt {number} of {attempts} in {pause:.0f} s")
            time.sleep(pause)
        try:
            return attempt()
        except TransientError as error:
            raise DownloadError(f"{error} (the last of {attempts} attempts)") from error

    def _open(self, url: str, method: str) -> Any:
        # open_url would send the credentials of the first host to every host that it is redirected to, also over plain
        # HTTP.
        current = url
        headers = {"Accept": ", ".join(MANIFEST_TYPES)} if is_image(url) else {}
        for _redirect in range(MAX_REDIRECTS + 1):
            use_netrc = _may_use_netrc(url, current)
            try:
                return self._send(current, method=method, headers=headers, use_netrc=use_netrc)
            except urllib.error.HTTPError as error:
                location = error.headers.get("Location") if error.code in REDIRECT_STATUSES else None
                if error.fp:
                    error.close()
                if not location:
                    raise _classify_http_error(error) from error
                current = _resolve_redirect(current, location)
            except Exception as error:  # the exceptions of open_url have no common base class
                raise _classify_connection_error(error) from error
        raise UnsafeRedirectError(f"redirects more than {MAX_REDIRECTS} times")

    def _send(self, url: str, **options: Any) -> Any:
        """Send one request. It has a thread of its own, because nothing can interrupt name resolution."""
        outcomes: queue.SimpleQueue[Any] = queue.SimpleQueue()

        def send() -> None:
            try:
                outcomes.put(self._open_url(url, timeout=self._limits.timeout, follow_redirects="none", **options))
            except Exception as error:  # the caller raises it
                outcomes.put(error)

        # Python would wait for the threads of an executor before it exits.
        threading.Thread(target=send, daemon=True).start()
        try:
            outcome = outcomes.get(timeout=self._limits.response_timeout)
        except queue.Empty:
            raise TimeoutError("timed out") from None
        if isinstance(outcome, Exception):
            raise outcome
        return outcome

    def _read_blocks(self, response: Any, url: str, length: int | None) -> Iterator[bytes]:
        received = received_at_last_check = 0
        checked_at = reported_at = time.monotonic()
        while True:
            try:
                # read() would wait for a whole block, however slowly it arrives.
                block = response.read1(BLOCK_SIZE)
            except (OSError, EOFError, ValueError, zlib.error, http.client.HTTPException) as error:
                raise TransientError(
                    f"the connection failed after {_format_progress(received, length)}: {error}"
                ) from error
            if not block:
                break
            received += len(block)
            yield block
            now = time.monotonic()
            if now - checked_at >= self._limits.timeout and received != length:
                speed = (received - received_at_last_check) / (now - checked_at)
                if speed < self._limits.min_speed:
                    raise TransientError(
                        f"only {speed / 1e3:.1f} kB/s arrive after {_format_progress(received, length)}"
                    )
                received_at_last_check = received
                checked_at = now
            if self._on_progress and now - reported_at >= self._limits.progress_interval:
                self._on_progress(f"{redact_url(url)}: {_format_progress(received, length)}")
                reported_at = now
        if length is not None and received < length:
            raise TransientError(f"the connection ended after {_format_progress(received, length)}")


def _format_progress(received: int, length: int | None) -> str:
    if (length or received) >= 1e6:
        divisor = 1e6
        unit = "MB"
    else:
        divisor = 1e3
        unit = "kB"
    if length is None:
        return f"{received / divisor:.1f} {unit}"
    return f"{received / divisor:.1f} of {length / divisor:.1f} {unit}"


def _has_header(response: Any, header: str, value: str) -> bool:
    return str(response.headers.get(header, "")).lower() == value


def _get_content_length(response: Any) -> int | None:
    """Return the number of bytes that reading the response has to give; None if it is unknown."""
    text = response.headers.get("Content-Length", "").strip()
    return int(text) if text.isdecimal() and not _has_header(response, "Content-Encoding", "gzip") else None


def _classify_http_error(error: urllib.error.HTTPError) -> DownloadError:
    reason = f"HTTP {error.code} {error.reason}"
    if error.code in TRANSIENT_STATUSES:
        return TransientError(reason, retry_after=_parse_retry_after(error.headers.get("Retry-After", "")))
    return UnavailableError(reason)


def _parse_retry_after(text: str) -> float:
    """Convert the header Retry-After, which has a number or a date, to seconds."""
    if text.strip().isdecimal():
        return int(text)
    date = email.utils.parsedate_tz(text)
    return email.utils.mktime_tz(date) - time.time() if date else 0


def _classify_connection_error(error: Exception) -> DownloadError:
    cause = error.reason if isinstance(error, urllib.error.URLError) else error
    if isinstance(cause, netrc.NetrcParseError):
        # Its message can quote a password.
        return DownloadError(f"{cause.filename or 'the file .netrc'} is invalid, or other users may read it")
    if isinstance(cause, http.client.InvalidURL):
        return DownloadError("the URL is invalid; write special characters of a user or password with percent signs")
    is_unknown_name = isinstance(cause, socket.gaierror) and cause.errno != socket.EAI_AGAIN
    is_permanent = is_unknown_name or isinstance(cause, (ssl.SSLCertVerificationError, FileNotFoundError))
    if isinstance(cause, (OSError, http.client.HTTPException)) and not is_permanent:
        return TransientError(str(cause))
    return DownloadError(str(cause))


def _resolve_redirect(url: str, location: str) -> str:
    """Return the URL of the next request. It keeps the user and password of this one only on the same server."""
    try:
        old = urllib.parse.urlsplit(url)
        absolute_location = urllib.parse.urljoin(url, location.replace(" ", "%20"))
        new = urllib.parse.urlsplit(absolute_location)
    except ValueError as error:
        raise UnsafeRedirectError("redirects to an invalid address") from error
    if new.scheme not in ("https", old.scheme):
        # The query of such an address is often a token.
        address = redact_url(new._replace(query="").geturl())
        reason = "plain HTTP" if new.scheme == "http" else "not HTTPS"
        raise UnsafeRedirectError(f"redirects to {address}, which is {reason}")
    if "@" in old.netloc and "@" not in new.netloc and get_server(url) == get_server(new.geturl()):
        credentials = old.netloc.rpartition("@")[0]
        new = new._replace(netloc=f"{credentials}@{new.netloc}")
    return new.geturl()


def get_server(url: str) -> str:
    """Return the host and the port of a URL."""
    return urllib.parse.urlsplit(url).netloc.rpartition("@")[2].lower()


def _may_use_netrc(original_url: str, url: str) -> bool:
    """Whether a request may get a login from .netrc. Its entry `default` is only for the host of the first request."""
    host = urllib.parse.urlsplit(url).hostname
    try:
        return (
            host == urllib.parse.urlsplit(original_url).hostname or host in netrc.netrc(os.environ.get("NETRC")).hosts
        )
    except (OSError, netrc.NetrcParseError):
        return False
