"""Scan a hardened host with OpenSCAP, with the commands of the manual."""

from __future__ import annotations

import re
from collections.abc import Iterable

from testinfra.host import Host

from lab.hardening import RULE_PREFIX
from tests.manual.reader import blocks

[SCAN] = blocks("openscap-scan")
# oscap ends with 2 if a rule fails.
FINISHED = (0, 2)


def scan(host: Host) -> dict[str, str]:
    """The result of each rule of the profile, such as pass or fail."""
    return _evaluate(host, SCAN.text)


def remediate(host: Host, rules: Iterable[str]) -> None:
    """Let OpenSCAP apply the remediations of these rules, if they fail."""
    options = " ".join(f"--rule {RULE_PREFIX}{rule}" for rule in rules)
    _evaluate(host, SCAN.text.replace(" eval ", f" eval --remediate {options} "))


def list_explained_rules(group: str) -> set[str]:
    """The rules that the page for auditors lists as failing on the hosts of a group."""
    rows = re.findall(r"(?m)^\| `(\w+)` \| ([\w, ]+) \|", SCAN.page.read_text(encoding="utf-8"))
    return {rule for rule, groups in rows if group in groups.split(", ")}


def list_new_failures(before: dict[str, str], after: dict[str, str]) -> set[str]:
    """The rules that have stopped to pass."""
    assert before.keys() == after.keys()
    return {rule for rule in after if after[rule] not in ("pass", before[rule])}


def _evaluate(host: Host, command: str) -> dict[str, str]:
    done = host.run("bash -ec %s", command)
    assert done.rc in FINISHED, done.stderr
    results = dict(re.findall(rf"(?m)^{re.escape(RULE_PREFIX)}(\S+):(\w+)$", done.stdout))
    assert results, done.stdout
    return results
