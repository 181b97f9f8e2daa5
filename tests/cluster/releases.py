"""Released versions of the collection, taken from the history of the repository."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from lab import engine, paths, platform

from .environments import ansible_environment
from .lab_command import ROOT
from .playbook import Run

# The one version that all releases work with. The first two fail with 2.21.
ANSIBLE = "2.19"
# What the user writes. All other files of an inventory come from runs.
SOURCES = ("hosts.yml", "group_vars")
# The packages of the cluster of the scenario. The labs of the releases know many more, which take long to build.
INSTALLED = (
    "cni_plugins",
    "containerd",
    "coredns",
    "etcd",
    "flannel",
    "flannel_cni",
    "kube_network_policies",
    "kubernetes",
    "node_exporter",
    "pause",
    "runc",
)


@dataclass(frozen=True)
class Release:
    """The files of a released commit, and an inventory with the settings of its own lab."""

    folder: Path
    inventory: Path

    def run_playbook(self, name: str, *arguments: str) -> Run:
        """Run a playbook of the release with its own ansible.cfg, and with no setting of the scenario."""
        environment = {
            name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "QUORATE_"))
        }
        environment |= {"ANSIBLE_CONFIG": str(self.folder / "ansible.cfg"), "ANSIBLE_NOCOLOR": "1"}
        program = ansible_environment(ANSIBLE) / "bin/ansible-playbook"
        done = subprocess.run(
            [program, f"--inventory={self.inventory}", *arguments, f"playbooks/{name}.yml"],
            cwd=self.folder,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        return Run(code=done.returncode, output=done.stdout)

    def build_programs(self) -> None:
        """Let the lab of the release build the programs whose versions the lab of today does not have."""
        script = (
            "import json; from lab.versions import COREDNS, DEFAULT, ETCD, minor; line = minor(DEFAULT['kubernetes']); "
            "print(json.dumps({**DEFAULT, 'etcd': ETCD[line], 'coredns': COREDNS[line]}))"
        )
        defaults = json.loads(
            subprocess.run([sys.executable, "-c", script], cwd=self.folder, capture_output=True, check=True).stdout
        )
        missing = [
            name
            for name, version in defaults.items()
            if name in INSTALLED and not (paths.cache().artifacts / name / version / platform.architecture()).is_dir()
        ]
        if not missing:
            return
        # The first two releases copy the runc of this machine, which the lab of today unpacks but does not install.
        runc_directory = os.path.dirname(engine.find_runtime())
        search_path = os.pathsep.join(filter(None, [os.environ["PATH"], runc_directory]))
        command = [sys.executable, "-m", "lab", "binaries", "--only", *missing]
        subprocess.run(command, cwd=self.folder, env={**os.environ, "PATH": search_path}, check=True)

    def coredns_template(self) -> Path:
        """A copy of the template of CoreDNS that keeps the capability which its official image needs. The first release dropped it."""
        text = (self.folder / "roles/addons/templates/coredns.yml.j2").read_text(encoding="utf-8")
        if "NET_BIND_SERVICE" not in text:
            text = text.replace("drop: [ALL]\n", "drop: [ALL]\n              add: [NET_BIND_SERVICE]\n")
        path = self.folder.with_name("coredns.yml.j2")
        path.write_text(text, encoding="utf-8")
        return path

    def hand_over(self, inventory: Path) -> None:
        """Copy all that the release has written into an inventory, as if its user had installed a newer collection."""
        for path in self.inventory.iterdir():
            if path.name not in SOURCES:
                (shutil.copytree if path.is_dir() else shutil.copy2)(path, inventory / path.name)


def new_checkout(inventory: Path, folder: Path) -> Path:
    """A copy of an inventory without the files that runs have written."""
    return shutil.copytree(
        inventory, folder, ignore=lambda parent, names: set(names) - set(SOURCES) if Path(parent) == inventory else ()
    )


def check_out(commit: str, folder: Path) -> Path:
    """Extract the files of a commit into a new folder."""
    archive = subprocess.run(["git", "archive", commit], cwd=ROOT, capture_output=True, check=False)
    assert archive.returncode == 0, (
        f"The commit {commit} is not in this clone. Run git fetch --unshallow. {archive.stderr.decode()}"
    )
    folder.mkdir()
    subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
    return folder


def extract(commit: str, *, folder: Path, inventory: Path) -> Release:
    """Extract a commit into a folder, with a copy of an inventory that has no generated files."""
    release = Release(check_out(commit, folder / "collection"), folder / "inventory")
    new_checkout(inventory, release.inventory)
    shutil.copy(release.folder / "lab/group_vars/all.yml", release.inventory / "group_vars/all/lab.yml")
    return release
