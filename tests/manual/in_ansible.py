"""Answers requests of tests/manual/examples.py with the code of Ansible and of the collection. Each line is a request or an answer in JSON.

It is a program of its own, because templates only find the filters of the collection if Ansible imports the collection first.
One process answers for all pages, because a run of ansible-playbook for each example would take minutes.
"""

from __future__ import annotations

import contextlib
import importlib
import io
import json
import os
import shutil
import sys
from collections.abc import Callable
from typing import Any

from ansible.cli.adhoc import AdHocCLI
from ansible.cli.galaxy import GalaxyCLI
from ansible.cli.inventory import InventoryCLI
from ansible.cli.playbook import PlaybookCLI
from ansible.cli.vault import VaultCLI
from ansible.errors import AnsibleError
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.splitter import parse_kv
from ansible.playbook import Playbook
from ansible.playbook.play import Play
from ansible.playbook.play_context import PlayContext
from ansible.plugins import loader as plugins
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager

PROGRAMS = {one.name: one for one in (AdHocCLI, GalaxyCLI, InventoryCLI, PlaybookCLI, VaultCLI)}


def ours(name: str) -> Any:
    return importlib.import_module(f"ansible_collections.quorate.kubernetes.plugins.plugin_utils.{name}")


def options(words: list[str]) -> dict[str, Any]:
    """What a program of Ansible makes of its command line."""
    program = PROGRAMS[words[0]](list(words))
    program.init_parser()
    with contextlib.redirect_stderr(io.StringIO()) as errors:
        try:
            parsed = vars(program.parser.parse_args(program.args[1:]))
        except SystemExit:
            return {"problems": [line for line in errors.getvalue().splitlines() if ": error: " in line]}
    return {"problems": [], **{name: parsed.get(name) or [] for name in ("args", "inventory", "extra_vars")}}


def inventory(sources: list[str], extra_vars: list[str], playbook: str = "site") -> dict[str, Any]:
    """The check with which each playbook begins. Warnings count as problems, except the one that an example asks for with cluster_accept_unsupported."""
    loader = DataLoader()
    hosts = InventoryManager(loader=loader, sources=[os.path.abspath(source) for source in sources])
    variables = VariableManager(loader=loader, inventory=hosts)
    variables._extra_vars, variables._options_vars = {}, {"ansible_inventory_sources": hosts._sources}
    for given in extra_vars:
        if given.startswith("@"):
            variables.extra_vars.update(loader.load_from_file(os.path.abspath(given[1:]), trusted_as_template=True))
        else:
            variables.extra_vars.update(loader.load(given) if given.startswith("{") else parse_kv(given))
    HostVars(inventory=hosts, variable_manager=variables, loader=loader)
    name = playbook if playbook in ("site", "upgrade") else ""
    traits = {"name": name, "upgrades": playbook == "upgrade", "fits_window": playbook in ("upgrade", "reboot")}
    arguments = {"lock": False, "playbook": traits}
    data = {
        "hosts": "all",
        "gather_facts": False,
        "tasks": [{"quorate.kubernetes.step": {"run": "_settings/_topology_step.py", **arguments}}],
    }
    play = Play.load(data, variable_manager=variables, loader=loader)
    task = play.tasks[0].block[0]
    known = variables.get_vars(play=play, host=hosts.get_host("localhost"), task=task)
    action = plugins.action_loader.get(
        task.action,
        task=task,
        connection=None,
        play_context=PlayContext(),
        loader=loader,
        templar=Templar(loader=loader, variables=known),
    )
    action.variables = known
    result = action.perform()
    warnings = [text for text in result.get("warnings", ()) if "cluster_accept_unsupported allows it" not in text]
    return {"problems": [*([result["msg"]] if result.get("failed") else []), *warnings]}


def manifest(path: str) -> dict[str, Any]:
    reader = ours("_settings._manifests._reader")
    reading = reader.read(reader.ManifestInput(files=[path], directory=os.getcwd()))
    return {"problems": [*(f"{problem.place}: {problem.what}" for problem in reading.problems), *reading.warnings]}


def playbook(path: str) -> dict[str, Any]:
    """Loads a playbook or a file of tasks, as --syntax-check does."""
    loader = DataLoader()
    variables = VariableManager(loader=loader, inventory=InventoryManager(loader=loader, parse=False))
    entries = loader.load_from_file(os.path.abspath(path))
    if any(key.endswith(("hosts", "import_playbook")) for key in entries[0]):
        Playbook.load(os.path.abspath(path), variable_manager=variables, loader=loader)
    else:
        Play.load({"hosts": "all", "tasks": entries}, variable_manager=variables, loader=loader)
    return {"problems": []}


def pools(path: str) -> dict[str, Any]:
    """The options of the inventory plugin. It is not run, because it would ask a cluster."""
    content = DataLoader().load_from_file(os.path.abspath(path))
    known = plugins.inventory_loader.get(content["plugin"]).option_definitions
    return {"problems": [f"{content['plugin']} has no option {name}" for name in content if name not in known]}


def stay_offline() -> None:
    """The settings of the backup storage are checked, but the storage of an example is never contacted."""
    ours("_state._remote._state").State.fetch = lambda _state: ([], [])
    remote = ours("_state._remote._client").BackupStorage
    del remote._run
    remote.list_member_files = lambda _remote: {}
    if not shutil.which("rclone"):
        remote.validate = lambda _remote: ([], [])
        ours("_state._remote._uploads").check_settings = lambda _settings, _remote: []


def main() -> None:
    plugins.init_plugin_loader()
    stay_offline()
    checks: dict[str, Callable[..., Any]] = {
        check.__name__: check for check in (options, inventory, manifest, playbook, pools)
    }
    for line in sys.stdin:
        check, directory, arguments = json.loads(line)
        os.chdir(directory)
        try:
            with contextlib.redirect_stdout(sys.stderr):
                answer = checks[check](**arguments)
        except AnsibleError as error:
            answer = {"problems": [str(error)]}
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()
