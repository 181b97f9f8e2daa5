# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build recipes and versions of the programs in the lab."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.lab import programs, versions
from ansible_collections.quorate.kubernetes.lab.process import LabError
from ansible_collections.quorate.kubernetes.lab.versions import (
    CURRENT,
    DEFAULT,
    ETCD,
    OVERRIDES,
    PACKAGES,
    PER_MINOR_VERSION,
    packages_to_build,
)

LOCKS = Path(programs.__file__).parent / "go"
TESTED = packages_to_build({"kubernetes": versions.whole_range()})


@pytest.mark.parametrize(
    ("package", "expected"),
    [
        (
            "kubernetes",
            ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl"),
        ),
        ("etcd", ("etcd", "etcdctl", "etcdutl")),
        ("containerd", ("containerd", "containerd-shim-runc-v2", "ctr")),
        ("cni_plugins", ("bridge", "loopback", "host-local", "portmap", "firewall")),
        ("flannel", ("flanneld",)),
        ("flannel_cni", ("flannel",)),
        ("node_exporter", ("node_exporter",)),
        ("otelcol_contrib", ("otelcol-contrib",)),
        ("runc", ("runc",)),
        ("coredns", ("coredns.tar",)),
        ("metrics_server", ("metrics_server.tar",)),
        ("pause", ("pause.tar",)),
        ("agnhost", ("agnhost.tar",)),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_files_of_a_package(package: str, expected: tuple[str, ...]) -> None:
    assert programs.files(package, "1.2.3") == expected


def test_programs_of_kubernetes_report_their_version() -> None:
    linker = programs.recipe("kubernetes", "1.36.4").linker
    assert linker == (
        "-s -w -X k8s.io/component-base/version.gitVersion=v1.36.4 "
        "-X k8s.io/component-base/version.gitMajor=1 -X k8s.io/component-base/version.gitMinor=36"
    )


@pytest.mark.parametrize("version", ["v1.37.1", "1.37", "latest", "1.37.1 -toolexec=x", "../1.37.1", ""])
def test_invalid_version_is_an_error(version: str) -> None:
    with pytest.raises(LabError, match="is not a version of kubernetes"):
        programs.recipe("kubernetes", version)


def test_go_mod_of_kubernetes() -> None:
    text = programs.go_mod(programs.recipe("kubernetes", "1.37.1"), staging=("k8s.io/api", "k8s.io/client-go"))
    lines = text.splitlines()
    assert "tool k8s.io/kubernetes/cmd/kubelet" in lines
    assert "tool k8s.io/kubernetes/test/images/agnhost" in lines
    assert "require k8s.io/kubernetes v1.37.1" in lines
    assert "replace k8s.io/client-go => k8s.io/client-go v0.37.1" in lines


def test_coredns_is_built_without_cloud_plugins() -> None:
    plugins = 'package plugin\n\nimport (\n\t// Include all plugins.\n\t_ "github.com/coredns/caddy/onevent"\n'
    plugins += (
        "".join(
            f'\t_ "github.com/coredns/coredns/plugin/{name}"\n' for name in ("kubernetes", "azure", "forward", "trace")
        )
        + ")\n"
    )
    text = programs.coredns_main(plugins)
    assert [line.strip() for line in text.splitlines() if line.startswith("\t")] == [
        '"github.com/coredns/coredns/coremain"',
        '_ "github.com/coredns/caddy/onevent"',
        '_ "github.com/coredns/coredns/plugin/forward"',
        '_ "github.com/coredns/coredns/plugin/kubernetes"',
        "coremain.Run()",
    ]
    with pytest.raises(LabError, match="none of the plugins"):
        programs.coredns_main("package plugin\n")


def test_staging_modules() -> None:
    text = (
        "require (\n\tk8s.io/api v0.0.0\n\tk8s.io/client-go v0.0.0\n\tk8s.io/klog/v2 v2.130.1\n"
        "\tk8s.io/kube-openapi v0.0.0-20260304202019-5b3e3fdb0acf\n\tsigs.k8s.io/json v0.0.0-20250730193827-2d320260d730\n)\n"
    )
    assert programs.staging_modules(text) == ("k8s.io/api", "k8s.io/client-go")


def test_agnhost_uses_the_lock_of_kubernetes() -> None:
    assert programs.lock(programs.recipe("agnhost", "2.66.1")) == ("kubernetes", CURRENT["kubernetes"])
    assert programs.lock(programs.recipe("etcd", "3.7.3")) == ("etcd", "3.7.3")


@pytest.mark.parametrize(
    ("reported", "expected"),
    [
        ("go1.27.5", True),
        ("go1.27", True),
        ("go1.28rc1", True),
        ("go2.0", True),
        ("go1.26.8", False),
        ("devel", False),
        ("", False),
    ],
)
def test_go_is_new_enough(reported: str, expected: bool) -> None:
    assert programs.is_newer_go(reported) is expected


@pytest.mark.parametrize(("package", "version"), [item for item in TESTED if item[0] in programs.GO_PACKAGES])
def test_repository_contains_go_checksums_of_tested_versions(package: str, version: str) -> None:
    made = programs.recipe(package, version)
    folder = LOCKS.joinpath(*programs.lock(made))
    text = (folder / "go.mod").read_text(encoding="utf-8")
    for module, wanted in made.modules.items():
        assert f"{module} {wanted}" in text
    for tool in made.tools.values():
        assert tool.removeprefix("quorate.kubernetes/") in text
    assert (folder / "go.sum").stat().st_size > 0


@pytest.mark.parametrize(
    ("requested", "kubernetes", "etcd"),
    [
        pytest.param({}, [DEFAULT["kubernetes"]], [CURRENT["etcd"]], id="default"),
        pytest.param({"kubernetes": ["1.36.4"]}, ["1.36.4"], [ETCD["1.36"]], id="matching etcd"),
        pytest.param(
            {"kubernetes": ["1.37.1", "1.36.4"]}, ["1.37.1", "1.36.4"], [ETCD["1.37"], ETCD["1.36"]], id="two versions"
        ),
        pytest.param(
            {"kubernetes": ["1.36.3", "1.36.4"]},
            ["1.36.3", "1.36.4"],
            [ETCD["1.36"]],
            id="two versions with the same etcd",
        ),
        pytest.param(
            {"kubernetes": ["1.99.0"], "etcd": ["4.0.0"], "coredns": ["2.0.0"]},
            ["1.99.0"],
            ["4.0.0"],
            id="all versions given",
        ),
    ],
)
def test_chosen_versions(requested: dict[str, list[str]], kubernetes: list[str], etcd: list[str]) -> None:
    made = packages_to_build(requested)
    assert [version for package, version in made if package == "kubernetes"] == kubernetes
    assert [version for package, version in made if package == "etcd"] == etcd
    assert {package for package, _version in made} == set(PACKAGES)


@pytest.mark.parametrize("name", PER_MINOR_VERSION)
def test_unknown_kubernetes_needs_explicit_package_versions(name: str) -> None:
    given = {other: ["1.0.0"] for other in PER_MINOR_VERSION if other != name}
    with pytest.raises(LabError, match=f"--{name}"):
        packages_to_build({"kubernetes": ["1.99.0"], **given})


def test_lab_inventories_install_the_built_versions() -> None:
    """If the lab builds another version than the default of the collection, its inventories must set this version."""
    variables = yaml.safe_load((LOCKS.parent / "group_vars/all.yml").read_text(encoding="utf-8"))
    assert variables["cluster_versions"] == OVERRIDES


@pytest.mark.parametrize(
    ("locked", "newest"), [([], ""), (["0-rc.0", "0-beta.1"], "0-rc.0"), (["0-rc.1", "0"], "0"), (["9", "10"], "10")]
)
def test_the_newest_lock_of_the_next_minor_version_is_tried(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, locked: list[str], newest: str
) -> None:
    for name in (CURRENT["kubernetes"], *(f"{versions.NEXT_MINOR}.{patch}" for patch in locked)):
        (tmp_path / "kubernetes" / name).mkdir(parents=True)
    monkeypatch.setattr(versions, "LOCKS", tmp_path)
    assert versions.whole_range()[-1] == (
        f"{versions.NEXT_MINOR}.{newest}" if newest else versions.NEWEST["kubernetes"]
    )
    assert {
        version for name, version in packages_to_build({"kubernetes": versions.whole_range()}) if name == "etcd"
    } == {*ETCD.values()}
