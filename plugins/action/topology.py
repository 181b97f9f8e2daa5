# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module topology. It does all the work on the control node. No host is contacted."""

from __future__ import annotations

import dataclasses
import time
import uuid
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

import yaml
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, merge, render
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _arguments, _run_lock, _setting_checks, _templates
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _expulsion, _record, _replacement
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import GROUPS, Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._topology import problems, topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._variables import Declared, check, declared
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain

ROLES = Path(__file__).resolve().parents[2] / "roles"
CLUSTER_PREFIX = "cluster_"  # variables of this prefix have one value for the whole cluster

ARGUMENT_SPEC: dict[str, Any] = {
    "expelled": {"type": "list", "elements": "str", "default": []},
    "installs": {"type": "bool", "default": False},
    "lock": {"type": "bool", "default": True},
    "replaced": {"type": "dict", "default": {}},
    "run": {"type": "str", "default": ""},
}

# Time of a replacement that will be made in this run.
IN_THIS_RUN = "now"

# Facts that are collected later. A variable that needs one cannot be computed yet, which is no error.
LATER_FACTS = ("cluster_topology", "host_observation")

SECOND_PLAYBOOK = (
    "Another playbook of the collection has run in this call of ansible-playbook. This one would use its outdated facts. Nothing was changed. Call "
    "ansible-playbook once for each playbook."
)


def specifications(roles: Path) -> dict[str, Any]:
    """The argument specifications of all roles of the collection, by role."""
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    return {path.parents[1].name: yaml.load(path.read_text("utf-8"), loader) for path in roles.glob("*/meta/argument_specs.yml")}  # noqa: S506 - safe loaders


def is_plain(value: Any) -> bool:
    """Whether a value needs no templating and no decryption."""
    if isinstance(value, str):
        return "{{" not in value and "{%" not in value
    if isinstance(value, Mapping):
        return all(is_plain(item) for item in value.values())
    if isinstance(value, (list, tuple)):
        return all(is_plain(item) for item in value)
    return value is None or isinstance(value, (bool, int, float))


def _folder_problems(folders: Mapping[str, str]) -> list[Problem]:
    """All hosts must come from one directory. Authorities, lock file and records are stored there, next to the inventory."""
    if len(set(folders.values())) < 2:
        return []
    shown = "; ".join(
        f"{', '.join(host for host in folders if folders[host] == folder)}: {folder}" for folder in sorted(set(folders.values()))
    )
    remedy = "Name all hosts in files of one folder, which is the inventory; their variables may lie in group_vars and host_vars there"
    return [Problem(place="all hosts", what=f"the hosts come from files in different folders ({shown})", remedy=remedy)]


def _ignored_file_problems(folder: str) -> list[Problem]:
    """Of a folder and files with the same name in group_vars or host_vars, Ansible reads the first one only, without a warning."""
    found = []
    endings = ["", *_ansible.setting("YAML_FILENAME_EXTENSIONS")]
    for path in sorted(path for kind in ("group_vars", "host_vars") for path in Path(folder, kind).glob("*")) if folder else ():
        ending = next((ending for ending in endings[1:] if path.name.endswith(ending)), "")
        others = [path.with_name(path.name.removesuffix(ending) + other) for other in endings[: endings.index(ending)]]
        read = next((other for other in others if other.exists()), None)
        if read:
            name = str(path.relative_to(folder))
            remedy = (
                f"Move it into {name.removesuffix(ending)}/"
                if read.is_dir()
                else f"Put all variables into {read.name}, and remove {path.name}"
            )
            what = f"Ansible ignores this file, because {read.relative_to(folder)}{'/' if read.is_dir() else ''} exists"
            found.append(Problem(place=name, what=what, remedy=remedy))
    return found


def _configuration_problems() -> list[Problem]:
    """Injected facts let a compromised host override variables of the inventory, such as templates or the addresses in its certificate."""
    if not _ansible.setting("INJECT_FACTS_AS_VARS"):
        return []
    what = "inject_facts_as_vars is on in Ansible's configuration, so a compromised host could replace variables of the inventory with facts that it returns"
    return [
        Problem(place="ansible.cfg", what=what, remedy="Write 'inject_facts_as_vars = false' into the section [defaults] of ansible.cfg")
    ]


def _authority_problems(settings: _setting_checks.Settings, *, folder: str) -> list[Problem]:
    """CAs and keys that cannot be used, for example because the passphrase is wrong."""
    names = ("pki_directory", "pki_passphrase")
    host = next(iter(settings.values), "")
    own = settings.values.get(host, {})
    if not folder or any(name in settings.given[host] and name not in own for name in names):
        return []
    store = _authority.AuthorityStore(own.get("pki_directory") or f"{folder}/pki", own.get("pki_passphrase") or "")
    remedy = "Correct pki_passphrase or the file, or restore the folder from a backup"
    return [Problem(place=store.directory, what=what.rstrip("."), remedy=remedy) for what in store.problems()]


def _with_replacements(inventory: Inventory, *, folder: str, further: Mapping[str, str]) -> tuple[Inventory, list[Problem]]:
    """Add the recorded replacements of etcd members to the inventory, and those of this run."""
    try:
        recorded = _replacement.parse(_text(folder, _replacement.FILE))
    except (_local.LocalError, _record.RecordError) as error:
        reason = Problem(
            place="all hosts", what=str(error), remedy=f"Correct the file, or restore the one that the playbook heal wrote: {folder}"
        )
        return inventory, [reason]
    recorded += [_replacement.Replacement(str(member), str(spare), IN_THIS_RUN) for member, spare in further.items()]
    return dataclasses.replace(inventory, replacements=tuple(recorded)), []


def _forget_replacements(inventory: Inventory, *, folder: str) -> None:
    """Remove replacements from the record that the inventory contains by now."""
    recorded = [one for one in inventory.replacements if one.time != IN_THIS_RUN]
    left = _replacement.remaining(members=inventory.named_members, replacements=recorded)
    if left != recorded:
        _local.write_private(str(Path(folder, _replacement.FILE)), _replacement.render(left).encode())


def _with_expulsions(inventory: Inventory, *, folder: str, further: Iterable[str]) -> tuple[Inventory, list[Problem]]:
    """Add the recorded expelled hosts to the inventory, and those of this run."""
    try:
        recorded = _expulsion.parse(_text(folder, _expulsion.FILE))
    except (_local.LocalError, _record.RecordError) as error:
        return inventory, [
            Problem(
                place="all hosts", what=str(error), remedy=f"Correct the file, or restore the one that the playbook remove wrote: {folder}"
            )
        ]
    now = time.time()
    unexpired = _expulsion.unexpired(recorded, now=now)
    known = {one.host for one in unexpired}
    new = [
        _expulsion.expelled(name, now=now, days=inventory.of(name, "pki_certificate_days", 0))
        for name in dict.fromkeys(name.strip() for name in further)
        if name not in known
    ]
    return dataclasses.replace(inventory, expulsions=(*unexpired, *new)), []


def _forget_expulsions(*, folder: str) -> None:
    """Remove hosts from the record whose certificates have expired."""
    recorded = _expulsion.parse(_text(folder, _expulsion.FILE))
    left = _expulsion.unexpired(recorded, now=time.time())
    if left != recorded:
        _local.write_private(str(Path(folder, _expulsion.FILE)), _expulsion.render(left).encode())


def _text(folder: str, name: str) -> str:
    """Content of a record next to the inventory. Empty if it does not exist."""
    return ((_local.read(str(Path(folder, name))) if folder else None) or b"").decode("utf-8", "replace")


def _is_second(hosts: Iterable[str], hostvars: Any, *, run: str) -> bool:
    """Whether another playbook of the collection has already run in this process."""
    topologies = (_ansible.raw_variables(hostvars, host).get("cluster_topology") for host in hosts)
    return any(isinstance(topology, Mapping) and topology.get("run") != run for topology in topologies)


class Reader:
    """Reads the variables of hosts that belong to the collection."""

    def __init__(self, *, known: Declared, templar: Any, task_vars: Mapping[str, Any], again: bool = False) -> None:
        """Nothing is read yet. With C(again), variables that no role declares are ignored: earlier tasks of this run may have registered them."""
        self._known = known
        self._templar = templar
        self._task_vars = task_vars
        self._hostvars = task_vars["hostvars"]
        self._again = again
        self.problems: list[Problem] = []
        self.given: dict[str, set[str]] = {}

    def play(self) -> dict[str, Any]:
        """Variables that the play or the task sets for all hosts. Defaults of roles are excluded."""
        own = _ansible.raw_variables(self._hostvars, self._task_vars["inventory_hostname"])
        return {
            name: value
            for name, value in self._task_vars.items()
            if name.startswith(self._known.prefixes)
            and not (name in own and own[name] == value)
            and not (name in self._known.specs and self._known.default(name) == value)
        }

    def host(self, name: str, *, overlay: Mapping[str, Any]) -> tuple[dict[str, Any], str]:
        """The variables of a host, and its ansible_host."""
        raw: dict[str, Any] = {**_ansible.raw_variables(self._hostvars, name), **overlay, "hostvars": self._hostvars}
        self.given[name] = {variable for variable in raw if variable.startswith(self._known.prefixes)}
        templar = None
        values: dict[str, Any] = {}
        for variable, value in raw.items():
            if self._again and variable not in self._known.specs and variable != "ansible_host":
                continue
            if variable != "ansible_host" and not variable.startswith(self._known.prefixes):
                if not variable.startswith("ansible_"):
                    values[variable] = None  # keep the name, because it can be a misspelled variable of a role
                continue
            if not is_plain(value):
                templar = templar or self._templar.copy_with_new_env(available_variables=raw)
                if not self._compute(variable, host=name, templar=templar, values=values, value=value):
                    continue
            else:
                values[variable] = plain(value)
        return values, str(values.pop("ansible_host", "") or "")

    def _compute(self, variable: str, *, host: str, templar: Any, values: dict[str, Any], value: Any) -> bool:
        try:
            values[variable] = plain(templar.template(value))
        except AnsibleError as error:
            reason = " ".join(str(error).split())
            if not any(fact in reason for fact in LATER_FACTS):
                self.problems.append(
                    Problem(
                        what=f"{variable} cannot be computed: {reason}",
                        remedy=f"Correct the expression in {variable}, or define what it uses",
                        hosts=(host,),
                    )
                )
            return False
        return True


class ActionModule(ActionBase):
    """Check the inventory and all variables, and return the topology of the cluster."""

    BYPASS_HOST_LOOP = True
    TRANSFERS_FILES = False
    _requires_connection = False
    _supports_check_mode = True
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        task_vars = task_vars or {}
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = _arguments.validated(self, ARGUMENT_SPEC)
        known = declared(specifications(ROLES))
        groups = {name: list(hosts) for name, hosts in task_vars["groups"].items()}
        hosts = sorted({host for name in GROUPS for host in groups.get(name, ())})
        if _is_second(hosts, task_vars["hostvars"], run=arguments["run"]):
            return {**result, "failed": True, "msg": SECOND_PLAYBOOK}
        folders = {host: _ansible.raw_variables(task_vars["hostvars"], host).get("inventory_dir") or "" for host in hosts}
        folder = next(iter(folders.values()), "")
        inventory, settings, found = self._inventory(groups, hosts=hosts, known=known, task_vars=task_vars, again=bool(arguments["run"]))
        inventory, replacement_problems = _with_replacements(inventory, folder=folder, further=arguments["replaced"])
        inventory, expulsion_problems = _with_expulsions(inventory, folder=folder, further=arguments["expelled"])
        found += [
            *_configuration_problems(),
            *replacement_problems,
            *expulsion_problems,
            *_folder_problems(folders),
            *_ignored_file_problems(folder),
            *_authority_problems(settings, folder=folder),
            *problems(inventory),
        ]
        found += _setting_checks.problems(
            settings,
            pods=inventory.setting("cluster_pod_network"),
            installs=arguments["installs"],
            has_template=_templates.Templates(self, task_vars).has,
            tasks_problem=self._tasks_problem,
        )
        if found:
            entries = merge(found, all_hosts=hosts)
            return {**result, "failed": True, "msg": render(entries), "failure": {"problems": entries}}
        if arguments["lock"] and folder and not self._task.check_mode:
            lock_problem = _run_lock.acquire(Path(folder), process=_run_lock.this_run())
            if lock_problem:
                return {**result, "failed": True, "msg": lock_problem}
            _forget_replacements(inventory, folder=folder)
            _forget_expulsions(folder=folder)
        # Cached facts of earlier runs have another ID and are ignored.
        return {**result, "changed": False, "topology": {**topology(inventory).as_fact(), "run": arguments["run"] or uuid.uuid4().hex}}

    def _tasks_problem(self, path: str) -> str:
        """Why a path is no tasks file; empty if it is one."""
        if not Path(path).is_absolute():
            return "this path is not absolute"
        try:
            tasks = self._loader.load_from_file(path)
        except AnsibleError as error:
            return f"it cannot be read: {' '.join(str(error).split())}"
        return "" if isinstance(tasks, list) else "the file has no list of tasks"

    def _inventory(
        self, groups: Mapping[str, list[str]], *, hosts: Iterable[str], known: Declared, task_vars: Mapping[str, Any], again: bool
    ) -> tuple[Inventory, _setting_checks.Settings, list[Problem]]:
        reader = Reader(known=known, templar=self._templar, task_vars=task_vars, again=again)
        overlay = reader.play()
        read = {host: reader.host(host, overlay=overlay) for host in hosts}
        checked = check({host: variables for host, (variables, _connection) in read.items()}, known=known)
        inventory = Inventory(
            groups=groups,
            variables=checked.values,
            connections={host: connection for host, (_variables, connection) in read.items()},
            defaults={name: known.default(name) for name in known.specs if name.startswith(CLUSTER_PREFIX)},
            host_defaults={name: known.default(name) for name in known.specs if not name.startswith(CLUSTER_PREFIX)},
        )
        settings = _setting_checks.Settings(values=checked.values, given=reader.given, known=known)
        return inventory, settings, [*reader.problems, *checked.problems]
