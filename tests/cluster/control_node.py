"""A lab host as control node, with Ansible in a virtual environment and the collection installed from its archive."""

from __future__ import annotations

import shlex
import subprocess
import sys
import tarfile
from collections.abc import Sequence
from pathlib import Path

from lab import paths
from tests.manual.pages import Block
from tests.manual.reader import EXAMPLE

from .environments import ansible_environment, install_collection
from .lab_command import ROOT
from .ssh import pipe_file, ssh_command

ADDRESS = "192.168.77.51"
VIRTUAL_ENVIRONMENT = "/opt/ansible"
# The working directory of all commands. As in the manual, it has ansible.cfg and the inventory.
DIRECTORY = "/srv"
INVENTORY = f"{DIRECTORY}/inventory"
HOSTS_FILE = "control.yml"
COLLECTIONS = "/usr/share/ansible/collections/ansible_collections"
# The Python of the host, and the newest ansible-core for it.
PYTHON_VERSION, ANSIBLE_VERSION = "3.11", "2.19"
PACKAGES = f"lib/python{PYTHON_VERSION}/site-packages"
# The same script as pip creates.
ANSIBLE_PLAYBOOK = f"#!{VIRTUAL_ENVIRONMENT}/bin/python\nfrom ansible.cli.playbook import main\nmain()\n"


def create(folder: Path, *, inventory: Path, programs: list[str]) -> None:
    """Create the host with an inventory and cached programs. The folder is for temporary files."""
    hosts = folder / HOSTS_FILE
    hosts.write_text(f"all: {{hosts: {{control: {{ansible_host: {ADDRESS}}}}}}}\n", encoding="utf-8")
    _run_lab("hosts", f"--inventory={hosts}", "--fresh")
    # The host uses the Python packages of an environment on this machine, so its Python version has to be the same.
    assert f"Python {PYTHON_VERSION}." in run_command("python3 --version")
    run_command(f"python3 -m venv --without-pip {VIRTUAL_ENVIRONMENT}")
    program = folder / "ansible-playbook"
    program.write_text(ANSIBLE_PLAYBOOK, encoding="utf-8")
    program.chmod(0o755)
    configuration = folder / "ansible.cfg"
    # Tests read the recap of Ansible.
    quiet = "stdout_callback = quorate.kubernetes.quiet"
    example = (EXAMPLE / "ansible.cfg").read_text(encoding="utf-8")
    configuration.write_text(
        example.replace(quiet, "callbacks_enabled = quorate.kubernetes.progress"), encoding="utf-8"
    )
    archive = folder / "control.tar"
    with tarfile.open(archive, "w", dereference=True) as tar:
        tar.add(program, f"{VIRTUAL_ENVIRONMENT}/bin/ansible-playbook")
        tar.add(configuration, f"{DIRECTORY}/ansible.cfg")
        tar.add(ansible_environment(ANSIBLE_VERSION) / PACKAGES, f"{VIRTUAL_ENVIRONMENT}/{PACKAGES}")
        tar.add(install_collection(folder), COLLECTIONS)
        tar.add(inventory, INVENTORY)
        cache = paths.cache()
        for path in (cache.key, *(cache.artifacts / name for name in programs)):
            tar.add(path, f"/root/{path.relative_to(Path.home())}")
    pipe_file(ADDRESS, file=archive, command="tar -xf - -C /")


def remove(folder: Path) -> None:
    """Remove the host. The folder is the one that was given to `create`."""
    _run_lab("destroy", f"--inventory={folder / HOSTS_FILE}")


def _run_lab(*words: str) -> None:
    subprocess.run([sys.executable, "-m", "lab", *words], cwd=ROOT, check=True, capture_output=True)


def run_command(command: str) -> str:
    """Run a command on the control node, which has to succeed, and return its output."""
    words = [*ssh_command(ADDRESS), f"cd {DIRECTORY}; {command}"]
    result = subprocess.run(words, capture_output=True, text=True, check=False, timeout=600)
    assert result.returncode == 0, f"{command}: {result.stdout}{result.stderr}"
    return result.stdout


def type_blocks(to_type: Sequence[Block]) -> str:
    """Type blocks of the manual beside the inventory, and return their output. root needs no password for `sudo`."""
    commands = "".join(block.text for block in to_type)
    return run_command(f"export PATH={VIRTUAL_ENVIRONMENT}/bin:$PATH && yes '' | bash -e -c {shlex.quote(commands)}")
