"""Each way in which a text can come from Ansible Vault, in real runs with Ansible's default output.

`make interface-tests` runs this file with each supported version of ansible-core.
"""

from __future__ import annotations

import base64
import json
import os
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault

ROOT = Path(__file__).resolve().parents[3]
PASSWORD = "the password of the vault"

# Nothing about their names or their form says that they are secret.
EXPRESSIONS = {
    "inline-aardvark": "inline",
    "nested-baboon": "nested.outer[0].inner",
    "first-line-camel": "lines",
    "second-line-dingo": "lines",
    "structure-eland": "(structure | from_yaml).inner",
    "group-file-ferret": "of_group_file",
    "beside-expression-gecko": "with_expression",
    "4815162342": "number",
    "host-file-heron": "of_host_file",
    "yaml-inventory-ibis": "of_yaml_inventory",
    "ini-inventory-jackal": "of_ini_inventory",
    "toml-inventory-koala": "of_toml_inventory",
    "json-inventory-lemur": "of_json_inventory",
    "extra-file-marten": "of_extra_file",
    "vars-file-newt": "of_vars_file",
    "included-otter": "of_included_file",
    "looked-up-puffin": "looked_up",
    "other-host-quail": "of_other_host",
}
OLD = "replaced-raccoon"
QUOTED_BY_HOST = "quoted-stoat"
CLEAR = "clear-text-tapir"

PLAYBOOK = """
- hosts: m1
  gather_facts: false
  vars_files: [vars.yml]
  tasks:
    - import_role: {name: quorate.kubernetes.cluster, tasks_from: check}
    - include_vars: {file: included.yml}
      no_log: true
    - quorate.kubernetes.builtin:
        module: copy
        arguments: {dest: "{{ playbook_dir }}/written", content: "{{ lookup('template', 'content.j2') }}"}
    - quorate.kubernetes.builtin:
        module: command
        arguments: {argv: [sh, -c, "echo {{ quoted }}; exit 3"]}
      ignore_errors: true
    - quorate.kubernetes.builtin:
        module: lineinfile
        arguments: {path: "/absent/{{ quoted }}", line: a}
      ignore_errors: true
    - quorate.kubernetes.builtin:
        module: slurp
        arguments: {src: "{{ playbook_dir }}/written"}
      register: read
    - assert: {that: "inline in (read.content | b64decode)", quiet: true}
"""


def encrypt(text: str, password: str = PASSWORD) -> str:
    return _vault.encrypt(text.encode(), password).decode()


def inline(text: str, password: str = PASSWORD) -> str:
    return "!vault |\n" + textwrap.indent(encrypt(text, password), " " * 8)


def write_inventory(folder: Path) -> None:
    hosts = {
        "masters": {"hosts": {"m1": {"node_address": "192.0.2.11"}}},
        "workers": {"hosts": {"w1": {"node_address": "192.0.2.21"}}},
        "others": {"hosts": {"bastion": {}}},
    }
    json_variables = {"of_json_inventory": {"__ansible_vault": encrypt("json-inventory-lemur")}}
    files = {
        "password": PASSWORD,
        "inventory/hosts.json": json.dumps({"all": {"vars": json_variables}, **hosts}),
        "inventory/more.yml": encrypt("all: {vars: {of_yaml_inventory: yaml-inventory-ibis}}"),
        "inventory/more.ini": encrypt("[all:vars]\nof_ini_inventory=ini-inventory-jackal"),
        "inventory/more.toml": encrypt('[all.vars]\nof_toml_inventory = "toml-inventory-koala"'),
        "inventory/group_vars/all/clear.yml": "\n".join(
            [
                "ansible_connection: local",
                f"ansible_python_interpreter: {sys.executable}",
                f"clear: {CLEAR}",
                "inline: " + inline("inline-aardvark"),
                "nested:\n  outer:\n    - inner: " + inline("nested-baboon"),
                "lines: " + inline("first-line-camel\nsecond-line-dingo\n"),
                "structure: " + inline("{inner: structure-eland}"),
                "quoted: " + inline(QUOTED_BY_HOST),
                "unused: " + inline("of another team", "a password that the run lacks"),
                """looked_up: "{{ lookup('file', inventory_dir ~ '/texts/' ~ inventory_hostname) }}" """,
                'of_other_host: "{{ hostvars.bastion.own }}"',
            ]
        ),
        "inventory/group_vars/all/vault.yml": encrypt(
            "of_group_file: group-file-ferret\nnumber: 4815162342\n"
            "with_expression: '{{ inventory_hostname }}beside-expression-gecko'"
        ),
        "inventory/host_vars/m1.yml": encrypt("of_host_file: host-file-heron"),
        "inventory/host_vars/bastion.yml": encrypt("own: other-host-quail"),
        "inventory/texts/m1": encrypt("looked-up-puffin\n"),
        "extra.json": encrypt('{"of_extra_file": "extra-file-marten"}'),
        "vars.yml": encrypt("of_vars_file: vars-file-newt"),
        "included.yml": encrypt("of_included_file: included-otter"),
        "content.j2": "".join(
            f"plain: before {{{{ {expression} }}}} after\nencoded: {{{{ {expression} | string | b64encode }}}}\n"
            for expression in [*EXPRESSIONS.values(), "clear"]
        ),
        "written": f"former: {OLD}\nshort: 110\n",
        "book.yml": PLAYBOOK,
    }
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")


def run_playbook(folder: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment["ANSIBLE_COLLECTIONS_PATH"] = str(ROOT / "collections")
    sources = [f"--inventory=inventory/{name}" for name in ("hosts.json", "more.yml", "more.ini", "more.toml")]
    options = [*sources, "--vault-password-file=password", "--extra-vars=@extra.json", *arguments]
    return subprocess.run(
        [sys.executable, "-m", "ansible", "playbook", *options, "book.yml"],
        env=environment,
        cwd=folder,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    path = tmp_path_factory.mktemp("vault")
    write_inventory(path)
    return path


@pytest.fixture(scope="module")
def output(folder: Path) -> str:
    run = run_playbook(folder, "--diff", "-v")
    assert run.returncode == 0, run.stdout
    return run.stdout


@pytest.mark.parametrize("text", EXPRESSIONS)
def test_text_reaches_the_host_and_not_the_output(folder: Path, output: str, text: str) -> None:
    assert text in (folder / "written").read_text(encoding="utf-8")
    assert text not in output
    assert base64.b64encode(text.encode()).decode()[:12] not in output


def test_diff_shows_what_is_not_from_the_vault(output: str) -> None:
    assert f"+plain: before {CLEAR} after" in output
    assert "+plain: before (secret) after" in output


def test_old_value_is_shown_only_if_it_is_harmless(output: str) -> None:
    assert "-former: (hidden)\n-short: 110\n" in output
    assert OLD not in output


def test_failures_keep_their_cause_without_the_text(output: str) -> None:
    assert "/absent/(secret) does not exist" in output
    assert '"stdout": "(secret)"' in output
    assert QUOTED_BY_HOST not in output


def test_inventory_check_quotes_no_part_of_a_long_text(folder: Path) -> None:
    text = 'an unusual sentence, with "quotes" and 100% too many words ' * 4
    (folder / "wrong.yml").write_text("node_address: " + inline(text), encoding="utf-8")
    run = run_playbook(folder, "--extra-vars=@wrong.yml")
    assert run.returncode == 2, run.stdout
    assert "(secret)" in run.stdout.partition("node_address")[2]
    assert "unusual" not in run.stdout
