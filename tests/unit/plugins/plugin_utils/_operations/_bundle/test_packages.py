"""Which repositories a bundle needs, who downloads them, and which one a host gets."""

from __future__ import annotations

import io
import json
import tarfile

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._base import Refused
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._bundle import _packages
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._bundle._bundled_packages_action import (
    choose_repository,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _system_packages

BOTH = ["amd64", "arm64"]
NAMES = {"apt": ["conntrack", "haproxy"], "dnf": ["conntrack-tools", "haproxy"]}


def bundle(*places, requested=None):
    files = {"packages/debian-13/amd64/Packages": "", "manifest.json": "{}"}
    for place in places:
        manager = "dnf" if place.startswith("rocky") else "apt"
        content = {
            "manager": manager,
            "requested": requested or NAMES[manager],
            "index": [],
            "packages": {"libc6": "libc6.deb"},
        }
        files[f"packages/{place}/repository.json"] = json.dumps(content)
    return _packages.read_repositories(files, files.__getitem__)


@pytest.mark.parametrize(
    ("machines", "expected"),
    [
        pytest.param(["debian-13/amd64"], [BOTH], id="one for all"),
        pytest.param(["ubuntu-24.04/amd64", "ubuntu-24.04/arm64"], [["amd64"], ["arm64"]], id="each its own"),
        pytest.param(["debian-13/amd64", "rocky-9/arm64"], [BOTH, BOTH], id="two distributions"),
        pytest.param(["debian-13/arm64", "debian-13/arm64"], [BOTH, []], id="two alike"),
    ],
)
def test_each_repository_is_downloaded_once(machines, expected):
    found = [
        dict(zip(("machine", "distribution", "architecture"), (f"h{number}", *one.split("/"))))
        for number, one in enumerate(machines)
    ]
    assert [_packages.assign_architectures(one["machine"], found, architectures=BOTH) for one in found] == expected


@pytest.mark.parametrize(
    ("found", "names", "expected"),
    [
        pytest.param(bundle("debian-13/amd64", "debian-13/arm64"), NAMES, [], id="complete"),
        pytest.param(bundle("debian-13/amd64", "debian-13/arm64"), {"apt": ["libc6"]}, [], id="there as a dependency"),
        pytest.param(bundle(), {}, [], id="no host wants any"),
        pytest.param(bundle(), NAMES, ["of the distributions"], id="none"),
        pytest.param(
            bundle("debian-13/amd64", "debian-13/arm64", "rocky-9/amd64"),
            NAMES,
            ["of rocky-9 for arm64"],
            id="architecture",
        ),
        pytest.param(
            bundle("rocky-9/amd64", "rocky-9/arm64", requested=["haproxy"]),
            NAMES,
            ["conntrack-tools of rocky-9/amd64", "conntrack-tools of rocky-9/arm64"],
            id="package",
        ),
    ],
)
def test_check_finds_what_is_missing(found, names, expected):
    problems = _packages.find_problems(found, names=names, architectures=BOTH)
    assert [one.removeprefix("it lacks the packages ").partition(" (")[0] for one in problems] == expected


@pytest.mark.parametrize("content", ["", "[]", "{}"])
def test_unreadable_description_is_one_clear_error(content):
    with pytest.raises(ArtifactError, match=r"packages/a/b/repository\.json"):
        _packages.read_repositories(["packages/a/b/repository.json"], lambda _name: content)


@pytest.mark.parametrize(
    ("system", "architecture", "expected"),
    [
        ("debian 13", "amd64", "debian-13/amd64"),
        ("rocky 9.6", "arm64", "rocky-9/arm64"),
        ("ubuntu 24.04", "amd64", "ubuntu-24.04/amd64"),
        ("debian 12", "amd64", None),
        ("debian 13", "arm64", None),
        ("ubuntu 24.10", "amd64", None),
        ("rocky 10.0", "arm64", None),
        ("../debian-13", "amd64", None),
    ],
)
def test_host_gets_only_the_repository_of_its_distribution(system, architecture, expected):
    found = bundle("debian-13/amd64", "rocky-9/arm64", "ubuntu-24.04/amd64")
    probes = {"/etc/redhat-release": "filled" if system.startswith("rocky") else "absent"}
    observation = {"platform": {"system": system, "architecture": architecture}, "probes": probes}
    if expected:
        assert str(choose_repository(found, observation, names=["haproxy"])) == expected
    else:
        with pytest.raises(Refused, match=r"lacks haproxy.*only for debian-13/amd64, rocky-9/arm64"):
            choose_repository(found, observation, names=["haproxy"])


@pytest.mark.parametrize(
    ("name", "kind"),
    [
        ("../a.deb", tarfile.REGTYPE),
        ("repodata/../../a", tarfile.REGTYPE),
        ("a b.deb", tarfile.REGTYPE),
        ("a.deb", tarfile.SYMTYPE),
    ],
)
def test_connected_machine_writes_only_plain_files_into_its_repository(name, kind, tmp_path):
    member = tarfile.TarInfo(name)
    member.type, member.linkname = kind, "b.deb"
    with tarfile.open(tmp_path / "sent.tar", "w") as tar:
        tar.addfile(member, io.BytesIO())
    with pytest.raises(ArtifactError, match="not a file of a repository"):
        _packages.unpack(tmp_path / "sent.tar", tmp_path / "repository")
    assert [path.name for path in tmp_path.iterdir()] == ["sent.tar"]


def test_bundle_has_the_packages_of_all_kinds_of_hosts():
    topology, kinds = (
        {"api": {"balanced": False}},
        [["etcd", "etcd_upload"], ["node", "virtual_address"], ["node", "node_metrics"]],
    )
    needs = [_system_packages.list_needed(topology, kinds=one, of_node={"conntrack": "conntrack"}) for one in kinds]
    assert _system_packages.group_by_manager(needs) == {
        "apt": ["apparmor", "conntrack", "haproxy", "iproute2", "keepalived", "openssl", "rclone"],
        "dnf": ["conntrack-tools", "haproxy", "iproute", "keepalived", "openssl", "rclone"],
    }


def test_check_mode_predicts_new_and_dropped_repositories(tmp_path):
    (tmp_path / "packages/rocky-9/amd64").mkdir(parents=True)
    files = _packages.list_planned_descriptions(tmp_path)
    assert files == ["packages/rocky-9/amd64/repository.json"]
    former = ["packages/rocky-9/amd64/repodata/repomd.xml", "packages/rocky-9/arm64/a.rpm", "control/wheels/a.whl"]
    assert [name for name in former if _packages.is_dropped(name, files)] == ["packages/rocky-9/arm64/a.rpm"]
