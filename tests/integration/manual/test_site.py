"""The built site in a real browser, from file://."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from urllib.parse import urlencode

import pytest

from tests.cluster.browser import OFFLINE
from tests.gate import moved
from tests.manual.pages import ROOT

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def site():
    subprocess.run([ROOT / "tests/gate/site.sh"], stdin=subprocess.DEVNULL, check=True)
    return ROOT / ".cache/docs/html"


@pytest.fixture
def search(site, tmp_path):
    """Returns the addresses that the page of the search lists."""
    if not (browser := shutil.which("chromium")):
        pytest.skip("needs the Debian package chromium")
    command = [
        browser,
        "--headless",
        "--disable-gpu",
        *OFFLINE,
        f"--user-data-dir={tmp_path}",
        *["--no-sandbox"] * (os.geteuid() == 0),
    ]

    def results(query):
        url = f"{site.as_uri()}/search.html?{urlencode({'q': query})}"
        page = subprocess.run([*command, "--dump-dom", url], capture_output=True, text=True, check=True).stdout
        return re.findall(r'<li><a href="([^"]+)"', page.partition('id="search-results"')[2])

    return results


@pytest.mark.parametrize(
    ("message", "section"),
    [
        (
            "Error from server: rpc error on db-7.example.net: etcdserver: mvcc: database space exceeded",
            "etcd.html#the-database-is-full",
        ),
        (
            "Unable to connect to the server: tls: failed to verify certificate: x509: certificate has expired or is not yet valid: "
            "current time 2027-03-01T10:00:00Z is after 2027-02-01T09:00:00Z",
            "troubleshooting.html#kubectl-does-not-work",
        ),
        (
            'fatal: [node-17]: FAILED! => {"msg": "The nodes could not be drained: shop/web-5d9 allows no disruption"}',
            "cannot-be-drained",
        ),
        ("node-17: The host is down. See docs/howto/node-not-ready.md.", "troubleshooting.html#a-node-is-notready"),
    ],
)
def test_pasted_message_finds_its_section(message, section, search):
    best = search(message)[:2]
    assert any(section in address for address in best), best


def test_old_addresses_are_redirected(site):
    for move in moved.moves():
        old = (site / move.old).with_suffix(".html")
        name, anchor = re.search(r'url=([^"#]+)#?([^"]*)', old.read_text(encoding="utf-8")).groups()
        assert f'id="{anchor or "furo-main-content"}"' in (old.parent / name).read_text(encoding="utf-8"), move
