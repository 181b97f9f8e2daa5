"""The Git repository of a team. It is real, and has a file for each field of the inventory."""

from __future__ import annotations

import dataclasses
import json
import subprocess
from pathlib import Path

from tests.simulation.machine.model import Checkout, Inventory

SETTINGS = "group_vars/all"
FILES = [f"{SETTINGS}/{field.name}.yml" for field in dataclasses.fields(Inventory)]
OPTIONS = ("-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false")


class PullFailed(Exception):
    """A file that no person has edited keeps Git from merging."""


def run_git(checkout: Checkout, *words: str, check: bool = True) -> subprocess.CompletedProcess:
    command = ["git", *OPTIONS, *words]
    return subprocess.run(command, cwd=checkout.directory, capture_output=True, text=True, check=check)


def create(checkout: Checkout) -> None:
    run_git(checkout, "init", "--bare", "--initial-branch=main", "../origin.git")
    run_git(checkout, "clone", "../origin.git", ".")
    write_inventory(checkout)
    _commit(checkout, ".")
    run_git(checkout, "push", "--set-upstream", "origin", "HEAD:main")


def clone(checkout: Checkout) -> None:
    run_git(checkout, "clone", "../origin.git", ".")
    _read_inventory(checkout)


def write_inventory(checkout: Checkout) -> None:
    directory = Path(checkout.directory, SETTINGS)
    directory.mkdir(parents=True, exist_ok=True)
    for name, value in dataclasses.asdict(checkout.inventory).items():
        (directory / f"{name}.yml").write_text(json.dumps({name: value}))


def pull(checkout: Checkout) -> None:
    """The person commits only the settings, and forgets all that runs have written."""
    _commit(checkout, SETTINGS)
    pulled = run_git(checkout, "pull", "--no-rebase", "--no-edit", "origin", "main", check=False)
    if pulled.returncode:
        _resolve_conflicts(checkout, error=pulled.stdout + pulled.stderr)
    _read_inventory(checkout)


def push(checkout: Checkout) -> None:
    _commit(checkout, ".")
    pull(checkout)
    run_git(checkout, "push", "origin", "HEAD:main")


def _commit(checkout: Checkout, path: str) -> None:
    run_git(checkout, "add", "--all", path)
    run_git(checkout, "commit", "--message=change", check=False)


def _resolve_conflicts(checkout: Checkout, *, error: str) -> None:
    """Of two values that people have set, the later one stays."""
    conflicts = run_git(checkout, "diff", "--name-only", "--diff-filter=U").stdout.split()
    if not conflicts or not set(conflicts).issubset(FILES):
        raise PullFailed(error)
    for file in conflicts:
        versions = [json.loads(run_git(checkout, "show", f":{side}:{file}").stdout) for side in (2, 3)]
        later = max(versions, key=lambda version: list(version.values()))
        Path(checkout.directory, file).write_text(json.dumps(later))
    _commit(checkout, SETTINGS)


def _read_inventory(checkout: Checkout) -> None:
    fields = {}
    for file in FILES:
        ((name, value),) = json.loads(Path(checkout.directory, file).read_text()).items()
        fields[name] = tuple(value) if isinstance(value, list) else value
    checkout.inventory = Inventory(**fields)
