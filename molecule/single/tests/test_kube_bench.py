"""kube-bench prints what docs/reference/cis.md says, and what tests/cluster/cis.py expects."""

from __future__ import annotations

import os
import re
import shutil
from collections import Counter
from collections.abc import Iterator, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster import cis
from tests.cluster.hosts import run_command
from tests.cluster.ssh import pipe_file
from tests.manual import pages
from tests.manual.reader import Reader, blocks

VARIABLE = "QUORATE_TEST_KUBE_BENCH"
PAGE = (pages.DOCS / "reference/cis.md").read_text(encoding="utf-8")
NUMBER = r"\d+(?:\.\d+)+"
# Their results depend on the pods of other tests.
OF_PODS = ("5.2.2", "5.2.3", "5.2.4", "5.2.5", "5.2.6")

pytestmark = [pytest.mark.long, pytest.mark.skipif(VARIABLE not in os.environ, reason=f"{VARIABLE} is not set")]


def list_explained_checks(heading: str) -> set[str]:
    section = PAGE.partition(f"## {heading}\n")[2].partition("\n## ")[0]
    first_cells = re.findall(r"(?m)^\| (.*?) \|", section)
    return set(re.findall(NUMBER, " ".join(first_cells)))


def read_totals() -> Iterator[tuple[tuple[str, str], int]]:
    """Yield how often the page expects each result in each section."""
    for section, *counts in re.findall(r"(?m)^\| `\w+` \| (\d) \| .* \| (\d+) \| (\d+) \| (\d+) \|$", PAGE):
        for result, count in zip(("PASS", "FAIL", "WARN"), counts):
            yield (section, result), int(count)


def run_on_master(host: Host, *, address: str, archive: Path) -> str:
    config, command = blocks("kube-bench-hosts")
    directory = run_command(host, "mktemp --directory --tmpdir=/var/tmp").strip()
    try:
        pipe_file(address, file=archive, command=f"tar --extract --directory={directory}")
        run_command(host, f"printf %%s %s >{directory}/{config.path}", config.text)
        return run_command(host, f"cd {directory} && {command.text}")
    finally:
        run_command(host, f"rm --recursive {directory}")


def test_results_are_those_of_the_page_and_of_the_checker(
    hosts: Mapping[str, Host], addresses: Mapping[str, str], reader: Reader, tmp_path: Path
) -> None:
    source = Path(os.environ[VARIABLE])
    shutil.copytree(source, reader.directory, dirs_exist_ok=True)
    archive = Path(shutil.make_archive(str(tmp_path / "kube-bench"), "tar", source))
    output = run_on_master(hosts["m1"], address=addresses["m1"], archive=archive)
    output += reader.follow("kube-bench-policies").output
    results = {number: result for result, number in re.findall(rf"(?m)^\[(PASS|FAIL|WARN)\] ({NUMBER}) ", output)}
    results |= dict.fromkeys(OF_PODS, "PASS")

    expected = {check.number: "FAIL" if check.deviation else "PASS" for check in cis.CHECKS}
    assert {number: results[number] for number in expected} == expected
    for result, heading in (("FAIL", "Why checks fail"), ("WARN", "Why checks warn")):
        assert {number for number in results if results[number] == result} == list_explained_checks(heading)
    assert Counter((number[0], result) for number, result in results.items()) == Counter(dict(read_totals()))
