"""Chromium without a window, driven through the WebDriver protocol."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import shutil
import urllib.error
import urllib.request
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

from .servers import run_server
from .ssh import free_port
from .wait import wait_until

PACKAGES = ("chromium", "chromium-driver")
OFFLINE = (
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
)
TIMEOUT = 120
FETCH = """
const [path, method, body] = arguments;
const response = await fetch(path, {method, body, headers: {"Content-Type": "application/json"}});
return [response.status, await response.text()];
"""
POST_AT_ONCE = """
const [path, body, count] = arguments;
const post = () => fetch(path, {method: "POST", body, headers: {"Content-Type": "application/json"}});
const responses = await Promise.all(Array.from({length: count}, post));
return responses.map(response => response.status);
"""


def _send(method: str, url: str, body: Any = None) -> Any:
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(url, data, method=method)  # noqa: S310 - our own server
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    try:
        with opener.open(request, timeout=TIMEOUT) as response:
            return json.load(response)["value"]
    except urllib.error.HTTPError as error:
        with error:
            raise RuntimeError(json.load(error)["value"]["message"]) from None


@dataclass(frozen=True)
class Browser:
    """A session with a new profile. Elements are named by XPath."""

    session: str

    def open(self, url: str) -> None:
        _send("POST", f"{self.session}/url", {"url": url})

    def read_url(self) -> str:
        return str(_send("GET", f"{self.session}/url"))

    def read_text(self) -> str:
        return str(self._run("return document.body.innerText"))

    def wait_for_text(self, *texts: str) -> str:
        """Return the text of the page, once it has all of these."""

        def read() -> str:
            page = self.read_text()
            assert all(text in page for text in texts), page
            return page

        return wait_until(f"the page shows {texts}", read, within=TIMEOUT, every=1)

    def click(self, xpath: str) -> None:
        _send("POST", f"{self._find(xpath)}/click", {})

    def type(self, xpath: str, text: str) -> None:
        _send("POST", f"{self._find(xpath)}/value", {"text": text})

    def fetch(self, path: str, body: Any = None, method: str = "GET") -> tuple[int, str]:
        """Send a request from the page, with its cookies. Return the status and the text of the response."""
        status, text = self._run(FETCH, path, method, body and json.dumps(body))
        return status, text

    def post_at_once(self, path: str, body: Any, *, count: int) -> list[int]:
        """Send the same request from the page several times in parallel. Return the status of each response."""
        return list(self._run(POST_AT_ONCE, path, json.dumps(body), count))

    def list_cookies(self) -> list[dict[str, Any]]:
        """Return the cookies of all sites and paths."""
        command = {"cmd": "Storage.getCookies", "params": {}}
        return list(_send("POST", f"{self.session}/goog/cdp/execute", command)["cookies"])

    def save_screenshot(self, path: Path) -> None:
        path.write_bytes(base64.b64decode(_send("GET", f"{self.session}/screenshot")))

    @contextlib.contextmanager
    def in_popup(self) -> Iterator[None]:
        """Work in the window that the page has opened."""
        first = _send("GET", f"{self.session}/window")
        [popup] = wait_until("a popup", lambda: {*_send("GET", f"{self.session}/window/handles")} - {first}, within=30)
        _send("POST", f"{self.session}/window", {"handle": popup})
        yield
        _send("POST", f"{self.session}/window", {"handle": first})

    def follow_link(self, url: str) -> None:
        """Unlike `open`, this does not wait for the page, which may close its window."""
        self._run("setTimeout(() => location.assign(arguments[0]))", url)

    def _find(self, xpath: str) -> str:
        query = {"using": "xpath", "value": xpath}
        found = wait_until(xpath, lambda: _send("POST", f"{self.session}/element", query), within=TIMEOUT, every=1)
        [element] = found.values()
        return f"{self.session}/element/{element}"

    def _run(self, script: str, *arguments: Any) -> Any:
        return _send("POST", f"{self.session}/execute/sync", {"script": script, "args": arguments})


def _hash_public_key(certificate: Path) -> str:
    key = x509.load_pem_x509_certificate(certificate.read_bytes()).public_key()
    digest = hashes.Hash(hashes.SHA256())
    digest.update(key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo))
    return base64.b64encode(digest.finalize()).decode()


@contextlib.contextmanager
def run_browser(directory: Path, *, hosts: Mapping[str, str], certificates: Sequence[Path]) -> Iterator[Browser]:
    """Start a browser that accepts these certificates. It reaches only `hosts`, which has the address of each name."""
    rules = [f"MAP {name} {address}" for name, address in hosts.items()]
    arguments = [
        "--headless",
        "--disable-gpu",
        "--lang=en-US",
        "--window-size=1400,900",
        *OFFLINE,
        "--no-proxy-server",
        f"--host-resolver-rules={', '.join(rules)}, MAP * ~NOTFOUND",
        f"--ignore-certificate-errors-spki-list={','.join(map(_hash_public_key, certificates))}",
        f"--user-data-dir={directory / 'profile'}",
    ]
    if os.geteuid() == 0:
        arguments.append("--no-sandbox")
    options = {"binary": shutil.which("chromium"), "args": arguments}
    port = free_port()
    driver = f"http://127.0.0.1:{port}"
    with run_server(f"chromedriver --port={port}", directory=directory):
        wait_until("ChromeDriver", lambda: _send("GET", f"{driver}/status"), within=30)
        created = _send("POST", f"{driver}/session", {"capabilities": {"alwaysMatch": {"goog:chromeOptions": options}}})
        session = f"{driver}/session/{created['sessionId']}"
        try:
            yield Browser(session)
        finally:
            _send("DELETE", session)
