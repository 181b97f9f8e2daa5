"""A plan file as Markdown."""

from __future__ import annotations

import re

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _plan_file
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _plan_markdown

HOSTS = [f"w{number:04}" for number in range(2000)]


def render(changes, **given):
    return _plan_markdown.render(
        _plan_file.build_document(changes, **{"key": b"1", "cluster": "one", "playbook": "site", "hooks": {}, **given})
    )


def test_equal_hosts_share_a_section():
    text = render(
        _journal.Change(host, "component", "kubelet", "restart", host, [f"reason of {host}"]) for host in HOSTS
    )
    assert re.findall(r"(?m)^### (.*)", text) == ["2,000 hosts"]
    assert len(text.splitlines()) < 25


def test_different_hosts_fit_into_a_comment():
    text = render(_journal.Change(host, "file", f"/etc/{host}", "write") for host in HOSTS)
    assert len(text.encode()) <= _plan_markdown.MAX_BYTES
    assert text.endswith(_plan_markdown.CUT)


def test_foreign_text_stays_in_code_blocks():
    text = "```\n/merge @all <img src=x>\x1b"
    found = render(
        [_journal.Change(text, text, text, text, "", [text, "```"])], cluster=text, not_compared=[text], order=[text]
    )
    assert "@all" in found
    assert "\x1b" not in found
    assert not re.search("@all|```", re.sub(r"(?ms)^```text$.*?^ {0,3}```+ *$", "", found))
