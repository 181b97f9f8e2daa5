"""The image of Headlamp for the lab, and what a person does on its pages."""

from __future__ import annotations

import io
import tarfile
from dataclasses import dataclass
from pathlib import Path

from lab import platform
from lab.archive import Image, docker_archive
from tests.manual import issuer

from .browser import Browser
from .wait import wait_until

IMAGE = "localhost/headlamp:lab"
CLUSTER = "kubernetes"


def pack_image(directory: Path) -> bytes:
    """Return an image with the content of this directory in /headlamp, where the official image has it."""
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w", dereference=True) as archive:
        archive.add(directory, "headlamp")
    entrypoint = ("/headlamp/headlamp-server", "-html-static-dir", "/headlamp/frontend")
    image = Image(IMAGE, "", architecture=platform.architecture(), entrypoint=entrypoint)
    return docker_archive(image, b"", base=[layer.getvalue()])


@dataclass(frozen=True)
class Dashboard:
    """Headlamp at this address."""

    browser: Browser
    url: str

    def show(self, page: str, *texts: str) -> str:
        """Open a page of the cluster, and return its text once it has all of these."""
        self.browser.open(f"{self.url}/c/{CLUSTER}/{page}")
        return self.browser.wait_for_text(*texts)

    def ask_api(self, path: str) -> tuple[int, str]:
        """Send a request as the pages do."""
        return self.browser.fetch(f"/clusters/{CLUSTER}{path}")

    def log_in_with_token(self, token: str) -> None:
        self.browser.open(self.url)
        self.browser.type("//input[@id='token']", token)
        self.browser.click("//button[normalize-space()='Authenticate']")
        self.browser.wait_for_text("Workloads")

    def log_in_at_provider(self, user: str) -> None:
        self.browser.open(self.url)
        self.browser.click("//button[normalize-space()='Sign In']")
        with self.browser.in_popup():
            wait_until("the page of the provider", lambda: "callback_url=" in self.browser.read_url(), within=60)
            self.browser.fetch("/api/auth/", {"username": user, "password": issuer.PASSWORD}, "POST")
            way_back = issuer.allow_client(self.browser.read_url(), self.browser.fetch)
            # Glewlwyd demands a nonce, which is optional in this flow. Headlamp sends none.
            self.browser.follow_link(f"{way_back}&nonce=lab")
        self.browser.wait_for_text("Workloads")
