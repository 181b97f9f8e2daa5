"""A reader of the manual, who copies its blocks into files and into a shell."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import yaml
from testinfra.host import Host

from tests.cluster.hosts import run_command
from tests.cluster.playbook import Run, environment

from . import output, pages

EXAMPLE = pages.ROOT / "examples/cluster"
HOSTS = "inventory/hosts.yml"
VARIABLES = "inventory/group_vars/all.yml"
# If this is set, the real output is written into the pages.
RECORD = "QUORATE_TEST_RECORD"
PLAYBOOK = "ansible-playbook quorate.kubernetes."


def blocks(name: str) -> list[pages.Block]:
    """The blocks below <!-- run: name -->, which are all on one page."""
    [page] = {page for page in pages.with_tested_commands() for block in pages.blocks(page) if block.run == name}
    return pages.to_run(page, name)


def read_playbook(name: str) -> list[str]:
    """The playbook and its options in the last line of these blocks, for a test that kills the run or adds an option."""
    line = blocks(name)[-1].text.splitlines()[-1].replace("ansible-playbook site.yml", f"{PLAYBOOK}site")
    assert line.startswith(PLAYBOOK), f"the blocks of {name} do not end with a playbook"
    return shlex.split(line.removeprefix(PLAYBOOK))


def replace_all(text: str, words: Mapping[str, str]) -> str:
    """Replace in one pass, and the longest words first."""
    pattern = "|".join(map(re.escape, sorted(words, key=len, reverse=True)))
    return re.sub(pattern, lambda found: words[found[0]], text) if words else text


def merge(old: Mapping[str, Any], new: Mapping[str, Any]) -> dict[str, Any]:
    """Add variables. A dictionary keeps the keys that it has, as when somebody adds a line to it."""
    both = {
        name: {**old[name], **value}
        for name, value in new.items()
        if isinstance(old.get(name), dict) and isinstance(value, dict)
    }
    return {**old, **new, **both}


@dataclass
class Reader:
    """Works in a directory that has `inventory`.

    Attributes:
        real: what stands in the lab for each address, name or path of the pages. Output is translated back.
        environment: more variables for the shell.
        problems: blocks that differ from the real output. They fail a test at its end, so that the task is finished for the next test.
        answer: what the reader types at a prompt.
    """

    directory: Path
    real: Mapping[str, str]
    environment: dict[str, str]
    problems: list[str] = field(default_factory=list)
    answer: str | None = None

    @property
    def log(self) -> Path:
        return self.directory.parent / "terminal.log"

    def replacing(self, real: Mapping[str, str]) -> Reader:
        """The same reader, who types other words in place of these examples."""
        return replace(self, real={**self.real, **real})

    def with_inventory(self, inventory: Path) -> Reader:
        """The same reader, who types this path in place of `inventory`."""
        return self.replacing({"inventory/": f"{inventory}/"})

    def with_variables(self, **variables: Any) -> Reader:
        """The same reader, whose playbooks get these variables. Use it for an inventory that the test must not edit."""
        option = shlex.quote(f"--extra-vars={json.dumps(variables)}")
        return self.replacing({"ansible-playbook ": f"ansible-playbook {option} "})

    def answering(self, answer: str) -> Reader:
        """The same reader, who types this when a command asks for a password."""
        return replace(self, answer=answer)

    def text(self, block: pages.Block) -> str:
        return replace_all(block.text, self.real)

    def variables(self) -> dict[str, Any]:
        path = self.directory / VARIABLES
        return dict(yaml.safe_load(path.read_text(encoding="utf-8"))) if path.exists() else {}

    def set(self, **variables: Any) -> None:
        self.write(VARIABLES, yaml.safe_dump(merge(self.variables(), variables)))

    def write(self, path: str, text: str) -> None:
        (self.directory / path).parent.mkdir(parents=True, exist_ok=True)
        (self.directory / path).write_text(text, encoding="utf-8")

    def start_shell(self, commands: str) -> subprocess.CompletedProcess[str]:
        """Tests read the output of Ansible. So of the example's ansible.cfg, the shell gets only the inventory."""
        if "site.yml" in commands and not (self.directory / "site.yml").exists():
            shutil.copy(EXAMPLE / "site.yml", self.directory)
        return subprocess.run(
            ["bash", "-e", "-o", "pipefail", "-c", commands],
            cwd=self.directory,
            env={**environment(), "ANSIBLE_INVENTORY": replace_all(HOSTS, self.real), **self.environment},
            input="" if self.answer is None else f"{self.answer}\n",
            # Without a terminal, a prompt for a password reads the standard input.
            start_new_session=self.answer is not None,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )

    def type(self, commands: str, *, fails: bool = False) -> Run:
        """Run commands in a shell, which stops at the first one that fails."""
        done = self.start_shell(commands)
        run = Run(code=done.returncode, output=done.stdout)
        with self.log.open("a", encoding="utf-8") as log:
            log.write(f"$ {commands}\n{run.output}\n")
        assert bool(run.code) == fails, f"{commands}ended with {run.code}:\n{run.last_lines}"
        return run

    def do(self, *chosen: pages.Block, fails: bool = False) -> Run:
        """Write the blocks that are files, and run the others. Returns the result of the last commands."""
        run = Run(code=0, output="")
        for block in chosen:
            if block.path == VARIABLES:
                self.set(**yaml.safe_load(self.text(block)))
            elif block.path:
                assert (self.directory / block.path).resolve().is_relative_to(self.directory.resolve()), (
                    f"{block} is a file of another host"
                )
                self.write(block.path, self.text(block))
            else:
                assert block.language == "sh", f"{block} names no file"
                run = self.type(self.text(block), fails=fails)
        return run

    def follow(self, name: str, *, fails: bool = False) -> Run:
        return self.do(*blocks(name), fails=fails)

    def follow_on(self, host: Host, name: str) -> str:
        """Type the shell blocks as root on a host, and return their output."""
        commands = "".join(self.text(block) for block in blocks(name) if block.language == "sh")
        return run_command(host, "bash -e -o pipefail -c %s </dev/null", commands)

    def sees(self, name: str, run: Run, *, first: str) -> None:
        """Compare each block below <!-- output: name --> with this output. To record it, `first` matches the first line to show."""
        text = replace_all(run.output, {real: shown for shown, real in self.real.items()})
        self.log.with_name(f"{name}.log").write_text(text, encoding="utf-8")
        for block in (block for page in pages.for_users() for block in pages.blocks(page) if block.output == name):
            try:
                shown = output.excerpt(text, first)
            except LookupError as error:
                self.problems.append(f"{block}: {error}:\n{run.last_lines}")
                continue
            if os.environ.get(RECORD):
                pages.write_output(block.page, name, shown)
            elif line := output.first_difference(block.text, text):
                self.problems.append(
                    f"{block} shows a line that the run did not print there:\n{line}\nIt printed:\n{shown}"
                )
