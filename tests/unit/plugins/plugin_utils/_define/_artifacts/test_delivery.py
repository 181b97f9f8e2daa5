"""What a host gets for its own downloads, and what the control node takes from its answer."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _delivery, _sources

PROXY = {"http": "http://proxy:3128", "https": "http://user:s3cret@proxy:3128"}


@pytest.mark.parametrize(
    ("source", "kinds", "names"),
    [
        ("official", ["node"], ["HTTP_PROXY", "HTTPS_PROXY"]),
        ("official", ["etcd"], ["HTTP_PROXY"]),
        ("mirror", ["node"], []),
    ],
)
def test_only_nodes_get_the_login_of_the_proxy(source, kinds, names):
    assert list(_delivery.build_proxy_environment({"source": source, "kinds": kinds, "proxy": PROXY})) == names


@pytest.mark.parametrize(
    ("url", "expected"),
    [
        ("https://example.com/file", True),
        ("https://user:s3/cret@example.com/file", False),
        ("https://user:s3cret@example.com/file", False),
        ("https://example.com/file?token=s3cret", False),
        ("https://example.com/vaulted/file", False),
        ("file:///srv/file", False),
    ],
)
def test_hosts_get_no_url_that_may_have_a_secret(url, expected, monkeypatch):
    monkeypatch.setattr(_sources._vaulted, "hide", lambda text: text.replace("vaulted", "hidden"))
    assert _sources._is_for_hosts(url) == expected


@pytest.mark.parametrize(
    ("returned", "expected"),
    [
        pytest.param({"/opt/a": "timed out", "/etc/shadow": "too"}, {"/opt/a": "timed out"}, id="other file"),
        pytest.param({"/opt/a": "a\n\x1b[2Jb"}, {"/opt/a": "a  [2Jb"}, id="control characters"),
        pytest.param({"/opt/a": "a" * 9000}, {"/opt/a": "a" * _delivery.MAX_REASON_LENGTH}, id="long"),
        pytest.param(["/opt/a"], {}, id="other type"),
    ],
)
def test_host_names_only_files_that_it_was_offered(returned, expected):
    assert _delivery.read_failed_downloads({"failed_downloads": returned}, offered=["/opt/a", "/opt/b"]) == expected
