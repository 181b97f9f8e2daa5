"""Whether the rules of fapolicyd let the components run."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _fapolicyd
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _system, _units
from tests.manual import pages

BINARIES, SCRIPTS = "/opt/quorate", "/usr/local/lib/quorate"
ONLY_TRUSTED = """
%scripts=text/x-perl,text/x-python
allow perm=any uid=0 trust=1 : all
deny_audit perm=any pattern=ld_so : all
deny_audit perm=open all : ftype=application/x-sharedlib
allow perm=execute all : trust=1
allow perm=open all : ftype=%scripts trust=1
deny_audit perm=any all : ftype=%scripts
deny_audit perm=execute all : all
allow perm=open all : all
"""
[OF_THE_MANUAL] = [block.text for block in pages.blocks(pages.DOCS / "hosts.md") if block.heading == "fapolicyd"]


def find_denied(text, directory=BINARIES):
    message = "".join(_fapolicyd.find_problems(_fapolicyd.parse_rules(text), programs_directory=directory))
    return [path for path in (directory, SCRIPTS) if path in message]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        pytest.param("", [], id="no rules"),
        pytest.param(ONLY_TRUSTED, [BINARIES, SCRIPTS], id="only trusted files"),
        pytest.param(OF_THE_MANUAL + ONLY_TRUSTED, [], id="the rules of the manual"),
        pytest.param(ONLY_TRUSTED + OF_THE_MANUAL, [BINARIES, SCRIPTS], id="too late"),
        pytest.param("allow perm=any all : all" + ONLY_TRUSTED, [], id="everything"),
        pytest.param("allow_audit perm=any all : dir=/opt/,/usr/local/" + ONLY_TRUSTED, [], id="parents"),
        pytest.param("allow all : dir=/opt/,/usr/local/" + ONLY_TRUSTED, [BINARIES], id="open is the default"),
        pytest.param("allow perm=any all : dir=/opt/quorate/" + ONLY_TRUSTED, [SCRIPTS], id="only binaries"),
        pytest.param("allow perm=any all : dir=/opt/quorate/etcd/" + ONLY_TRUSTED, [BINARIES, SCRIPTS], id="a part"),
        pytest.param("allow perm=any uid=0 : dir=/opt/" + ONLY_TRUSTED, [BINARIES, SCRIPTS], id="only root"),
        pytest.param("# allow perm=any all : all" + ONLY_TRUSTED, [BINARIES, SCRIPTS], id="comment"),
        pytest.param("deny_log perm=execute all : trust=0", [BINARIES], id="untrusted"),
        pytest.param("deny perm=any all : dir=/tmp/", [], id="another directory"),
    ],
)
def test_denied_directories(text, expected):
    assert find_denied(text) == expected


def test_another_directory_for_binaries_needs_its_own_rule():
    assert find_denied(OF_THE_MANUAL + ONLY_TRUSTED, "/srv/programs") == ["/srv/programs"]


@pytest.mark.parametrize(
    ("files", "running", "expected"),
    [
        pytest.param(
            {"fapolicyd.conf": "permissive = 0", "compiled.rules": "deny a"}, True, ["deny a"], id="enforcing"
        ),
        pytest.param({"fapolicyd.conf": "permissive = 0", "compiled.rules": "deny a"}, False, [], id="stopped"),
        pytest.param({"fapolicyd.conf": "permissive = 1", "compiled.rules": "deny a"}, True, [], id="permissive"),
        pytest.param(
            {"fapolicyd.conf": "permissive = 0", "fapolicyd.rules": "deny b"}, True, ["deny b"], id="old file"
        ),
        pytest.param({}, True, [], id="not installed"),
    ],
)
def test_host_tells_the_rules_in_force(monkeypatch, files, running, expected):
    monkeypatch.setattr(_system, "_read_text", lambda path: files.get(path.removeprefix("/etc/fapolicyd/"), ""))
    monkeypatch.setattr(_units, "find_running_services", lambda names: names if running else [])
    assert _system.read_fapolicyd_rules() == expected
