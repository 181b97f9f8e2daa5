"""A repository is made and used with the real apt, dpkg and gpg. Each machine is a directory, and the distribution has a few empty packages."""

from __future__ import annotations

import hashlib
import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._host._host import HostError
from ansible_collections.quorate.kubernetes.plugins.module_utils._packages import _apt
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._bundle import _packages
from lab import platform
from tests.cluster.lab_command import ROOT
from tests.integration.module_process import run_module

OWN = platform.architecture()
OTHER = "arm64" if OWN == "amd64" else "amd64"
PUBLISHED = {
    "tool": ("1:2.0+b1", "Depends: library (= 2), base", "Recommends: extra"),
    "library": ("2", "Pre-Depends: base"),
    "base": ("2",),
    "extra": ("1",),
    "apparmor": ("1",),
}


def run(*words, **options):
    return subprocess.run([*map(str, words)], check=True, capture_output=True, text=True, **options).stdout


def build(directory, name, version, *fields, architecture=OWN):
    """Write a package. Returns its file, and its entry for an index."""
    lines = [
        f"Package: {name}",
        f"Version: {version}",
        f"Architecture: {architecture}",
        "Maintainer: Nobody <nobody@example.com>",
        *fields,
    ]
    control, path = "\n".join([*lines, "Description: a test\n"]), directory / f"{name}-{architecture}.deb"
    with tempfile.TemporaryDirectory() as tree:
        Path(tree, "DEBIAN").mkdir()
        Path(tree, "DEBIAN").chmod(0o755)
        Path(tree, "DEBIAN/control").write_text(control)
        run("dpkg-deb", "-Znone", "--root-owner-group", "--build", tree, path)
    return (
        path,
        f"{control}Filename: ./{path.name}\nSize: {path.stat().st_size}\nSHA256: {hashlib.sha256(path.read_bytes()).hexdigest()}\n",
    )


@pytest.fixture(scope="module")
def distribution():
    """A signed repository with its key. The path of the socket of gpg has to be short."""
    with tempfile.TemporaryDirectory() as name:
        directory, home = Path(name, "archive"), Path(name, "gpg")
        directory.mkdir()
        home.mkdir(mode=0o700)
        entries = [
            build(directory, package, *fields, architecture=one)[1]
            for package, fields in PUBLISHED.items()
            for one in (OWN, OTHER)
        ]
        index = "\n".join(entries).encode()
        (directory / "Packages").write_bytes(index)
        release = f"Date: Mon, 01 Jan 2024 00:00:00 UTC\nSHA256:\n {hashlib.sha256(index).hexdigest()} {len(index)} Packages\n"
        gpg = ("gpg", f"--homedir={home}", "--batch")
        try:
            run(*gpg, "--passphrase=", "--quick-generate-key", "tests", "ed25519", "sign", "never")
            (directory / "InRelease").write_text(run(*gpg, "--clearsign", input=release))
            (directory / "key.asc").write_text(run(*gpg, "--armor", "--export"))
        finally:
            run("gpgconf", f"--homedir={home}", "--kill", "all")
        yield directory


class Machine:
    """apt and dpkg work in this directory."""

    def __init__(self, root, monkeypatch, *, sources):
        self.root = root
        for directory in ("etc/apt/apt.conf.d", "etc/apt/preferences.d", "var/lib/dpkg", "var/lib/apt", "var/log/apt"):
            (root / directory).mkdir(parents=True)
        (root / "var/lib/dpkg/status").touch()
        (root / "etc/apt/sources.list").write_text(f"deb [signed-by={sources}/key.asc] file:{sources} ./\n")
        self.dpkg = [f"--root={root}", f"--log={root}/dpkg.log", "--force-not-root"]
        options = "".join(f'DPkg::Options:: "{option}";\n' for option in self.dpkg)
        (root / "apt.conf").write_text(f'Dir "{root}/";\nAPT::Sandbox::User "root";\n{options}')
        monkeypatch.setenv("APT_CONFIG", str(root / "apt.conf"))

    def has(self, name, *fields):
        run("dpkg", *self.dpkg, "--install", build(self.root, name, *fields)[0])

    def installed(self):
        listed = run(
            "dpkg-query", f"--admindir={self.root}/var/lib/dpkg", "--show", "--showformat=${Package} ${Version}\n"
        )
        return dict(line.split() for line in listed.splitlines())

    def files(self, below):
        return {path: path.read_bytes() for path in (self.root / below).rglob("*") if path.is_file()}


def download(directory, architecture=OWN, names=("tool",)):
    """The result of the module. The repository is then in the directory."""
    directory.mkdir()
    arguments = {"dest": str(directory), "architectures": [architecture], "names": {"apt": list(names)}}
    result = run_module("package_repository", check=False, arguments=arguments)
    if not result.get("failed"):
        _packages.unpack(directory / f"{architecture}.tar", directory)
    return result


@pytest.mark.parametrize("architecture", [OWN, OTHER])
def test_repository_has_all_dependencies_whatever_the_machine_has_installed(
    architecture, distribution, tmp_path, monkeypatch
):
    machine = Machine(tmp_path / "machine", monkeypatch, sources=distribution)
    machine.has("base", "2")
    before = machine.files(".")
    result = download(tmp_path / "repository", architecture)
    assert not result.get("failed"), result
    packages = json.loads((tmp_path / "repository/repository.json").read_text())["packages"]
    assert {name: (tmp_path / "repository" / file).read_bytes() for name, file in packages.items()} == {
        name: (distribution / f"{name}-{architecture}.deb").read_bytes() for name in ("base", "library", "tool")
    }
    assert machine.files(".") == before


@pytest.mark.parametrize(
    ("spoil", "reason"),
    [
        pytest.param(lambda path: (path / "InRelease").unlink(), "Release file", id="no signature"),
        pytest.param(
            lambda path: (path / "InRelease").write_text((path / "InRelease").read_text().replace("2024", "2025")),
            "not signed",
            id="bad signature",
        ),
        pytest.param(
            lambda path: shutil.copy(path / f"base-{OTHER}.deb", path / f"base-{OWN}.deb"),
            "Hash Sum mismatch",
            id="other package",
        ),
    ],
)
def test_download_fails_without_a_valid_signature(spoil, reason, distribution, tmp_path, monkeypatch):
    spoil(shutil.copytree(distribution, tmp_path / "mirror"))
    Machine(tmp_path / "machine", monkeypatch, sources=tmp_path / "mirror")
    assert reason in download(tmp_path / "repository")["msg"]
    assert list((tmp_path / "repository").iterdir()) == []


def test_download_names_an_unknown_package(distribution, tmp_path, monkeypatch):
    Machine(tmp_path / "machine", monkeypatch, sources=distribution)
    assert "Unable to locate package misspelt" in download(tmp_path / "repository", names=["tool", "misspelt"])["msg"]


@pytest.mark.long
def test_by_default_this_machine_downloads_what_the_inventory_needs(distribution, tmp_path, monkeypatch):
    Machine(tmp_path / "machine", monkeypatch, sources=distribution)
    hosts = {"m1": {"node_packages": {"tool": "tool"}}, "w1": {"node_packages_from_bundle": False}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": hosts, "vars": {"ansible_become": True}}}))
    task = {"ansible.builtin.import_role": {"name": "quorate.kubernetes.bundle", "tasks_from": "packages"}}
    (tmp_path / "play.yml").write_text(
        yaml.safe_dump([{"hosts": "all", "run_once": True, "gather_facts": False, "tasks": [task]}])
    )
    topology = {"hosts": {name: {"kinds": ["node"]} for name in hosts}, "api": {"balanced": False}}
    variables = {
        "cluster_topology": topology,
        "__bundle_staging": str(tmp_path / "staging"),
        "bundle_architectures": "amd64,arm64",
    }
    monkeypatch.setenv("ANSIBLE_CONFIG", str(ROOT / "ansible.cfg"))
    command = [sys.executable, "-m", "ansible", "playbook", "-i", "hosts.yml", "play.yml", "-e", json.dumps(variables)]
    done = subprocess.run(command, cwd=tmp_path, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    files = {
        str(path.relative_to(tmp_path / "staging")): path
        for path in (tmp_path / "staging").rglob("*")
        if path.is_file()
    }
    found = _packages.read_repositories(files, lambda name: files[name].read_bytes())
    assert [(one.architecture, one.requested) for one in found] == [
        ("amd64", ["apparmor", "tool"]),
        ("arm64", ["apparmor", "tool"]),
    ]
    assert set(files) == {
        one.get_bundle_path(name) for one in found for name in (*one.index, *one.packages.values(), "repository.json")
    }


@pytest.fixture(scope="module")
def repository(distribution, tmp_path_factory):
    directory = tmp_path_factory.mktemp("bundle")
    with pytest.MonkeyPatch.context() as monkeypatch:
        Machine(directory / "machine", monkeypatch, sources=distribution)
        download(directory / "repository")
    return directory / "repository"


@pytest.fixture
def host(tmp_path, monkeypatch):
    """It has no lists, and its source does not exist."""
    return Machine(tmp_path / "host", monkeypatch, sources=tmp_path / "nowhere")


@pytest.fixture
def places(repository, tmp_path):
    """The directories of an installation. So far the repository has only its index."""
    (tmp_path / "work/repository").mkdir(parents=True)
    shutil.copy(repository / "Packages", tmp_path / "work/repository")
    return {"repository": tmp_path / "work/repository", "work": tmp_path / "work"}


@pytest.mark.parametrize(
    ("has", "planned", "base"),
    [
        pytest.param({}, {"install base 2", "install library 2"}, "2", id="nothing"),
        pytest.param({"base": "3"}, {"install library 2"}, "3", id="newer dependency"),
        pytest.param({"base": "1", "library": "1"}, {"upgrade library 2"}, "1", id="older dependencies"),
    ],
)
def test_host_gets_only_what_it_needs(has, planned, base, host, repository, places):
    for name, version in has.items():
        host.has(name, version)
    sources = host.files("etc")
    changes = _apt.plan(["tool"], **places)
    assert set(map(str, changes)) == {*planned, "install tool 1:2.0+b1"}
    assert host.installed() == has
    files = json.loads((repository / "repository.json").read_text())["packages"]
    for change in changes:
        shutil.copy(repository / files[change.name], places["repository"])
    _apt.install(["tool"], **places)
    assert host.installed() == {"base": base, "library": "2", "tool": "1:2.0+b1"}
    assert host.files("etc") == sources
    assert host.files("var/lib/apt/lists") == {}


@pytest.mark.parametrize(
    ("has", "reason"),
    [
        pytest.param([("library", "3")], r"library \(= 2\) but 3 is to be installed", id="downgrade"),
        pytest.param([("rival", "1", "Conflicts: tool")], "remove is disabled", id="conflict"),
        pytest.param(
            [("library", "1"), ("sibling", "1", "Depends: library (= 1)")], "remove is disabled", id="dependent"
        ),
    ],
)
def test_plan_refuses_to_downgrade_or_remove(has, reason, host, places):
    for package in has:
        host.has(*package)
    with pytest.raises(HostError, match=reason):
        _apt.plan(["tool"], **places)


def test_plan_leaves_a_package_on_hold_alone(host, places):
    host.has("library", "1")
    run("dpkg", *host.dpkg, "--set-selections", input="library hold\n")
    with pytest.raises(HostError, match=r"[Hh]eld"):
        _apt.plan(["tool"], **places)


def test_upgrades_are_found_without_the_lists_of_the_machine(distribution, tmp_path, monkeypatch):
    machine = Machine(tmp_path / "machine", monkeypatch, sources=distribution)
    for name, version in {"tool": "1", "extra": "0", "apparmor": "1"}.items():
        machine.has(name, version)
    subprocess.run(["dpkg", *machine.dpkg, "--set-selections"], input="extra hold\n", text=True, check=True)
    before = machine.files(".")
    result = run_module("package_upgrades_info", check=True, arguments={})
    # The new version of the tool has new dependencies.
    assert result["packages"] == ["base", "library", "tool"]
    assert machine.files(".") == before


def test_old_lists_do_not_hide_a_source_that_fails(distribution, tmp_path, monkeypatch):
    sources = shutil.copytree(distribution, tmp_path / "sources")
    machine = Machine(tmp_path / "machine", monkeypatch, sources=sources)
    (machine.root / "var/cache/apt").mkdir(parents=True)
    run("apt-get", "update")
    assert run_module("package_upgrades_info", check=True, arguments={})["packages"] == []
    shutil.rmtree(sources)
    result = run_module("package_upgrades_info", check=True, arguments={})
    assert result["failed"]
    assert str(sources) in result["msg"]
