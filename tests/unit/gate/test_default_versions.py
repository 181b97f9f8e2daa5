"""Files that cannot import the component table follow it."""

from __future__ import annotations

import re

import pytest

from lab.versions import CURRENT, PREVIOUS
from tests.gate import default_versions


@pytest.mark.parametrize(
    ("line", "version"),
    [
        ("cluster_version: %s  # make docs: previous kubernetes", PREVIOUS["kubernetes"]),
        ("a: \"{{ {'b': '0.9.1', 'etcd': '%s'} }}\"  # make docs: newest etcd", CURRENT["etcd"]),
        ("cluster_version: %s", "10.2.3"),
    ],
)
def test_marked_version_follows_the_table(line, version):
    assert default_versions.with_marked_versions(f"c: 1.2.3\n{line % '10.2.3'}\n") == f"c: 1.2.3\n{line % version}\n"


def test_file_that_has_lost_its_version_is_an_error(tmp_path):
    (path := tmp_path / "all.yml").write_text("cluster_name: shop\n")
    with pytest.raises(ValueError, match="names no version of kubernetes"):
        default_versions.with_newest_versions(path, {"kubernetes": default_versions.CLUSTER_VERSION})


def test_suffix_of_a_version_is_replaced_with_it(tmp_path):
    line = "artifacts_accept_unpinned: [flannel={flannel}, flannel_cni={flannel_cni}]\n"
    (path := tmp_path / "all.yml").write_text(line.format(flannel="0.1.0", flannel_cni="1.0.0-flannel7"))
    places = {"flannel": "flannel=", "flannel_cni": "flannel_cni="}
    assert default_versions.with_newest_versions(path, places) == line.format(**CURRENT)


def test_files_have_the_versions_of_the_table():
    assert [
        str(path) for path, text in default_versions.generated().items() if path.read_text("utf-8") != text
    ] == [], "run: make docs"


def test_no_scenario_repeats_a_default_version():
    """It would stay behind at the next update, and the lab would no longer build it."""
    defaults = {release[package] for release in (CURRENT, PREVIOUS) for package in ("kubernetes", "etcd")}
    files = [path for suffix in ("yml", "py") for path in default_versions.ROOT.glob(f"molecule/**/*.{suffix}")]
    assert [
        f"{path}: {line}"
        for path in files
        for line in path.read_text("utf-8").splitlines()
        if defaults.intersection(re.findall(default_versions.VERSION, line))
        and not default_versions.MARKED.search(line)
    ] == []
