"""Check the code blocks of a page: commands with the parsers of bash and Ansible, and files with the validation of the product.

An example is added to the inventory of docs/get-started.md, together with the other files of its section.
"""

from __future__ import annotations

import configparser
import fnmatch
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from tests.company_root import make_ca
from tests.manual import names, pages, reader, shell
from tests.manual.pages import ROOT, Block
from tests.manual.reader import HOSTS

INSTALLED = "~/.ansible/collections/ansible_collections/quorate/kubernetes/"
# What a block of YAML is, by the path in its first line. The first match counts.
KINDS = {
    "inventory": (HOSTS, "inventory/group_vars/*", "inventory/host_vars/*"),
    "extra variables": ("secret.yml",),
    "manifest": ("inventory/manifests/*",),
    "playbook": ("*hooks/*.yml", "playbooks/*.yml"),
    "pools": ("*.pools.yml",),
    # Files of other programs, such as Helm, and the hosts of a kubeadm cluster. Only their syntax is checked.
    "foreign": (
        "*values.yml",
        "*values.yaml",
        "cfg/cis-*/config.yaml",
        "vars.yml",
        "old/hosts.yml",
        "alertmanager.yml",
    ),
}
ANSIBLE = ("ansible", "ansible-galaxy", "ansible-inventory", "ansible-playbook", "ansible-vault")
# The reader's secrets: variables of a vault, and the content of files and environment variables.
SECRET = re.compile(r"\{\{ *(vault_\w+|lookup\(['\"](ansible\.builtin\.)?(env|file)['\"][^{}]*?) *\}\}")
CERTIFICATE = re.compile(r"\{\{ *lookup\([^{}]*\.crt'\) *\}\}")
FOREIGN_MODULE = re.compile(r"^([ -]*)(?!ansible\.builtin\.|quorate\.)\w+\.\w+\.\w+:", re.MULTILINE)
STAND_IN = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "stand-in", "namespace": "default"}}


class Checker:
    """Finds the problems of blocks. It keeps one process of Ansible, and the files of each example in a directory."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        (directory / "ansible.cfg").write_text("[inventory]\nany_unparsed_is_failed = true\n")
        environment = {
            name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "CI_", "GITHUB_"))
        }
        environment.update(
            ANSIBLE_CONFIG=str(directory / "ansible.cfg"), ANSIBLE_COLLECTIONS_PATH=str(ROOT / "collections")
        )
        command = [sys.executable, Path(__file__).with_name("in_ansible.py")]
        self._process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment
        )

    def close(self) -> None:
        self._process.communicate()

    def problems(self, page: Path) -> list[str]:
        checks = {"sh": self._script, "yaml": self._yaml, "text": _output, "ini": _ini, "json": _json}
        checks |= dict.fromkeys(("gitignore", "haproxy", "hcl"), _named)
        return [
            f"{block}: {problem}"
            for block in pages.blocks(page)
            for problem in checks.get(block.language, _unknown)(block)
        ]

    def _ask(self, check: str, directory: Path | None = None, **arguments: Any) -> dict[str, Any]:
        print(json.dumps([check, str(directory or self._directory), arguments]), file=self._process.stdin, flush=True)
        answer = self._process.stdout.readline()
        assert answer, "tests/manual/in_ansible.py has ended"
        return json.loads(answer)

    def _script(self, block: Block) -> Iterator[str]:
        if errors := subprocess.run(
            ["bash", "-n"], input=block.text, capture_output=True, text=True, check=False
        ).stderr:
            yield errors.strip()
            return
        for words in shell.commands(block.text):
            if words[0] == "$":
                yield "a prompt cannot be pasted"
            if words[0] in ANSIBLE:
                parsed = self._ask("options", words=words)
                yield from parsed["problems"]
                if words[0] == "ansible-playbook" and "args" in parsed:
                    yield from self._run(block, parsed)

    def _run(self, block: Block, parsed: dict[str, Any]) -> Iterator[str]:
        shown = {other.path for other in pages.blocks(block.page)}
        for playbook in parsed["args"]:
            is_ours = playbook.startswith("quorate.kubernetes.") and playbook.rpartition(".")[2] in names.playbooks()
            if not (is_ours or playbook in shown or (ROOT / playbook.removeprefix(INSTALLED)).is_file()):
                yield f"there is no playbook {playbook}"
        for source in parsed["inventory"] or ():
            if source == HOSTS:
                yield "the command needs no -i"
            elif source not in shown and not (ROOT / source).is_file():
                yield f"-i {source} is no file of the page or the repository"
        for given in parsed["extra_vars"]:
            named = yaml.safe_load(given) if given.startswith("{") else re.findall(r"(?:^| )(\w+)=", given)
            yield from (
                f"there is no variable {name}"
                for name in named
                if name not in names.variables() and not name.startswith("ansible_")
            )
        if parsed["extra_vars"]:
            yield from self._inventory(block, parsed)

    def _inventory(self, block: Block, command: dict[str, Any]) -> list[str]:
        """Check the inventory as this parsed command of ansible-playbook does."""
        [first, *_others] = command.get("args") or ["site"]
        playbook = first.removeprefix("quorate.kubernetes.").removesuffix(".yml")
        extra = command.get("extra_vars", [])
        answer = self._ask("inventory", self._files(block), sources=[HOSTS], extra_vars=extra, playbook=playbook)
        return answer["problems"]

    def _yaml(self, block: Block) -> Iterator[str]:
        try:
            list(yaml.compose_all(block.text))
        except yaml.YAMLError as error:
            yield str(error)
            return
        kind = _kind(block)
        if kind is None:
            yield f"the first line must be a comment with a path that KINDS in tests/manual/examples.py knows, not {block.path}"
        elif kind == "inventory":
            yield from self._inventory(block, self._parse_next_run(block))
        elif kind == "extra variables":
            yield from self._inventory(block, {"extra_vars": [f"@{block.path}"]})
        elif kind != "foreign":
            yield from self._ask(kind, self._files(block), path=block.path)["problems"]

    def _parse_next_run(self, block: Block) -> dict[str, Any]:
        scripts = [other.text for other in _related(block) if other.line > block.line and other.language == "sh"]
        runs = [words for script in scripts for words in shell.commands(script) if words[0] == "ansible-playbook"]
        return self._ask("options", words=runs[0]) if runs else {}

    def _files(self, block: Block) -> Path:
        """A new directory with the files that a reader has at this block, after following the tutorial."""
        directory = Path(tempfile.mkdtemp(dir=self._directory))
        tutorial = [other for other in pages.to_run(pages.DOCS / "get-started.md", "build") if other.path]
        others = [other for other in pages.blocks(block.page) if _kind(other) not in (None, "inventory")]
        before = [other for other in _related(block) if other.line <= block.line and _kind(other)]
        files = _combine([*tutorial, *others, *before])
        files[HOSTS] = _add_groups(block.page, files)
        shown = "".join(other.text for other in before)
        files = {
            **dict.fromkeys(_brought(shown), json.dumps(STAND_IN)),
            **dict.fromkeys(
                _local_charts(shown), json.dumps({"apiVersion": "v2", "name": "stand-in", "version": "1.0.0"})
            ),
            **files,
        }
        for path, text in files.items():
            (directory / path).parent.mkdir(parents=True, exist_ok=True)
            (directory / path).write_text(text, encoding="utf-8")
        return directory


def _kind(block: Block) -> str | None:
    path = (
        block.path
        if block.language == "yaml" and block.path and ".." not in block.path and block.path[0] != "/"
        else ""
    )
    return next(
        (kind for kind, patterns in KINDS.items() if any(fnmatch.fnmatch(path, pattern) for pattern in patterns)), None
    )


def _content(block: Block) -> str:
    """The text of a block, with stand-ins for what only the reader has."""
    text = CERTIFICATE.sub(make_ca("of-the-reader").replace("\n", " "), block.text)
    text = SECRET.sub("a-secret-of-the-reader", text)
    return FOREIGN_MODULE.sub(r"\1ansible.builtin.debug:", text) if _kind(block) == "playbook" else text


def _related(block: Block) -> list[Block]:
    """The blocks of the same section, and those with the same marker."""
    return [
        other
        for other in pages.blocks(block.page)
        if other.heading == block.heading or (block.run and other.run == block.run)
    ]


def _combine(blocks: list[Block]) -> dict[str, str]:
    """The text of each file. A block adds variables to all.yml, and replaces any other file."""
    files: dict[str, str] = {}
    for block in blocks:
        text = _content(block)
        if block.path == reader.VARIABLES and block.path in files:
            variables = reader.merge(yaml.safe_load(files[block.path]), yaml.safe_load(text))
            text = yaml.safe_dump(variables, sort_keys=False)
        files[block.path] = text
    return files


def _add_groups(page: Path, files: dict[str, str]) -> str:
    """The hosts file, with w1 in each further group that has variables and that the text of the page names."""
    with_variables = {match[1] for path in files if (match := re.match(r"inventory/group_vars/(\w+)", path))}
    named = with_variables.intersection(pages.code_spans(page))
    missing = named - {"all", "etcd", *yaml.safe_load(files[HOSTS])}
    return files[HOSTS] + "".join(yaml.safe_dump({group: {"hosts": {"w1": {}}}}) for group in sorted(missing))


def _brought(text: str) -> list[str]:
    """Manifests, Helm values and templates that the variables name by their file, and that the reader brings."""
    lists = re.findall(r"^(?:addons\w*_| +| +values_)files: \[(.*)\]", text, re.MULTILINE)
    names = re.findall(r"\w[\w/-]*\.ya?ml", " ".join(lists))
    templates = re.findall(r"inventory_dir \}\}/([\w/-]+\.j2)", text)
    return [f"inventory/{name}" for name in names + templates]


def _local_charts(text: str) -> list[str]:
    """A file for each chart that the variables name by a relative path."""
    paths = re.findall(r"\bchart: ((?:\.\.|charts)/\w[\w.-]*)", text)
    return [f"inventory/{path}" if path.endswith(".tgz") else f"inventory/{path}/Chart.yaml" for path in paths]


def _output(block: Block) -> Iterator[str]:
    if not block.output:
        yield "output needs <!-- output: NAME --> above it, so that the scenario manual fills it from a real run"


def _named(block: Block) -> Iterator[str]:
    if not block.path:
        yield "the first line must be a comment with the path of the file"


def _ini(block: Block) -> Iterator[str]:
    yield from _named(block)
    try:
        configparser.ConfigParser(interpolation=None, allow_no_value=True).read_string(block.text)
    except configparser.Error as error:
        yield str(error)


def _json(block: Block) -> Iterator[str]:
    try:
        json.loads(block.text)
    except ValueError as error:
        yield str(error)


def _unknown(block: Block) -> Iterator[str]:
    yield f"no test reads a block of the language {block.language!r}"
