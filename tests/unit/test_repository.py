"""Conventions of the repository, and consistency between its files, that no linter checks."""

from __future__ import annotations

import ast
import fnmatch
import functools
import graphlib
import inspect
import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.doc_fragments import _attributes
from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _model as _etcd_model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _arguments, _by_path
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._pools._program import resolve_import
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _network
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _variable_rules
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _revision
from tests.gate.pages import INTERNAL, document

ROOT = Path(__file__).resolve().parents[2]


def paths(*patterns: str) -> list[Path]:
    return sorted({path for pattern in patterns for path in ROOT.glob(pattern) if "__pycache__" not in path.parts})


def for_each(files: list[Path]):
    """Make one test of a rule for a file. Its failure lists all files that break the rule."""

    def decorate(check):
        def test() -> None:
            assert files
            failures = []
            for path in files:
                try:
                    check(path)
                except AssertionError as error:
                    failures.append(f"{path.relative_to(ROOT)}: {error}")
            if failures:
                pytest.fail("\n".join([check.__doc__ or "", *failures]), pytrace=False)

        return test

    return decorate


@functools.cache
def load(path: Path) -> Any:
    return yaml.safe_load(path.read_text(encoding="utf-8")) if path.exists() else None


ROLE_USES = ("ansible.builtin.import_role", "ansible.builtin.include_role")
FRAGMENT = "quorate.kubernetes._attributes"
ROLES = paths("roles/*")
TASKS = paths("roles/*/tasks/*.yml", "roles/*/handlers/*.yml", "playbooks/**/*.yml")
PLAYBOOKS = paths("playbooks/*.yml")
MODULES = paths("plugins/modules/*.py")
ON_HOSTS = paths("plugins/modules/*.py", "plugins/module_utils/**/*.py")
# _module.py derives from Ansible's own class, so it may import it.
UTILS = [path for path in paths("plugins/module_utils/**/_[a-z]*.py") if path.name != "_module.py"]
ACTIONS = paths("plugins/action/*.py")


# --- roles -------------------------------------------------------------------------------------------------------------


def options_of(role: Path) -> dict[str, dict[str, Any]]:
    """The documented variables of all entry points of a role."""
    entries = (load(role / "meta/argument_specs.yml") or {}).get("argument_specs", {})
    return {name: option for entry in entries.values() for name, option in (entry.get("options") or {}).items()}


@for_each(ROLES)
def test_role_has_metadata_argument_specs_and_a_page(role: Path) -> None:
    wanted = ["meta/main.yml", "meta/argument_specs.yml", "README.md"]
    assert [name for name in wanted if not (role / name).is_file()] == []
    assert load(role / "meta/main.yml")["dependencies"] == []


@for_each(ROLES)
def test_role_documents_exactly_its_defaults(role: Path) -> None:
    defaults = {
        name: value for name, value in (load(role / "defaults/main.yml") or {}).items() if not name.startswith("__")
    }
    documented = options_of(role)
    optional = {name for name, option in documented.items() if not option.get("required")}
    assert sorted(defaults) == sorted(optional)
    different = {
        name: (option["default"], defaults[name])
        for name, option in documented.items()
        if "default" in option and option["default"] != defaults.get(name)
    }
    assert different == {}
    assert [
        name for name, option in documented.items() if not option.get("description") or not option.get("type")
    ] == []


@for_each(ROLES)
def test_descriptions_contain_no_expressions(role: Path) -> None:
    """Ansible renders the whole argument specification as a template, including the descriptions."""
    descriptions = [option["description"] for option in options_of(role).values()]
    assert [text for text in descriptions if "{{" in str(text)] == []


@for_each(ROLES)
def test_argument_specs_add_no_task_to_the_playbooks(role: Path) -> None:
    """The first task of each playbook validates all variables. Ansible would add a task on each host for a tasks file with a specification."""
    specs = load(role / "meta/argument_specs.yml")["argument_specs"]
    assert set(specs) & {path.stem for path in role.glob("tasks/*.yml")} == {"main"}
    assert specs["main"]["short_description"]
    assert specs["main"]["description"]


@for_each(TASKS)
def test_each_use_of_a_role_names_an_entry_point(path: Path) -> None:
    uses = [entry[kind] for entry in dictionaries(load(path)) for kind in ROLE_USES if kind in entry]
    networks = _network.PLUGINS.keys() - {"none"}
    uses = [
        {**use, "name": use["name"].replace("{{ cluster_topology.network.plugin }}", one)}
        for use in uses
        for one in networks
    ]
    # test_steps.py has those of the table of steps.
    uses = [use for use in uses if "__cluster_step" not in use["name"]]
    missing = [
        use
        for use in uses
        if not (ROOT / "roles" / use["name"].rpartition(".")[2] / f"tasks/{use.get('tasks_from')}.yml").is_file()
    ]
    assert missing == []
    assert [entry for entry in dictionaries(load(path)) if "roles" in entry and "hosts" in entry] == []


@for_each(ROLES)
def test_variables_start_with_the_name_of_their_role(role: Path) -> None:
    public = load(role / "defaults/main.yml") or {}
    internal = {name for path in (role / "vars").rglob("*.yml") for name in load(path) or {}}
    assert [name for name in public if not name.removeprefix("__").startswith(f"{role.name}_")] == []
    # A variable of vars/ without underscores is a constant that other roles may read.
    assert [name for name in internal if not name.startswith((f"__{role.name}_", f"{role.name}_"))] == []


# Paths on the control node, besides pki_directory and its copies in other roles.
CONTROL_NODE_PATHS = {
    "addons_cloud_files",
    "addons_files",
    "addons_network_files",
    "adopt_survey_directory",
    "bundle_file",
    "bundle_programs",
    "cluster_plan_approved",
    "cluster_plan_json",
    "cluster_plan_markdown",
    "cluster_state_directory",
    "cluster_window_file",
    "diagnose_directory",
    "etcd_snapshot_destination",
    "monitoring_directory",
    "pki_admin_kubeconfig",
    "pki_archive_directory",
    "pools_user_data_directory",
    "reset_control_node_paths",
    "status_directory",
}


@for_each(ROLES)
def test_each_path_is_on_hosts_or_on_the_control_node(role: Path) -> None:
    """Paths on hosts are in HOST_PATHS and are validated before any host is contacted."""
    options = options_of(role)
    declared = {name for name, option in options.items() if "path" in (option.get("type"), option.get("elements"))}
    named = {name for name in _variable_rules.HOST_PATHS if name.startswith(f"{role.name}_")}
    assert named <= set(options)
    assert [name for name in declared - named - CONTROL_NODE_PATHS if not name.endswith("pki_directory")] == []


# Numbers that _topology.py checks together with other settings.
CHECKED_IN_TOPOLOGY = ("cluster_api_local_port", "cluster_api_port", "etcd_quota_bytes")


@for_each(ROLES)
def test_each_number_has_a_rule_and_a_valid_default(role: Path) -> None:
    """Without a rule, an invalid number would fail only on a host."""
    options = options_of(role)
    numbers = {
        name for name, option in options.items() if {option.get("type"), option.get("elements")} & {"int", "float"}
    }
    assert {name for name in numbers if "choices" not in options[name]} <= {
        *_variable_rules.RULES,
        *CHECKED_IN_TOPOLOGY,
    }
    # The prefix of restore is also that of restore_objects.
    declared = {name for other in ROLES if other.name.startswith(role.name) for name in options_of(other)}
    assert {name for name in _variable_rules.RULES if name.startswith(f"{role.name}_")} <= declared
    defaults = {
        name: value for name, value in (load(role / "defaults/main.yml") or {}).items() if "{{" not in str(value)
    }
    assert [reason for name, value in defaults.items() for reason in _variable_rules.check_value(name, value)] == []


# Templates that no variable can replace, with the reason.
FIXED_TEMPLATES = {
    "etcd/bootstrap.env.j2": "the collection reads this file back to decide whether a member may bootstrap a cluster",
    "etcd/fence.conf.j2": "it is no unit, and a drop-in of the user can override it",
    "flannel/nftables-mode.sh.j2": "the repairs of the pod network look for the chains that it writes",
}


@for_each(ROLES)
def test_each_template_can_be_replaced_with_a_variable(role: Path) -> None:
    defaults = (load(role / "defaults/main.yml") or {}).items()
    replaceable = sorted(value for name, value in defaults if name.endswith("_template"))
    # node_unit_templates replaces the templates of standalone components.
    standalone = [
        f"{one.name}.{file}.j2"
        for one in _component_table.iter_components()
        if not one.role and role.name == "node"
        for file in ("service", *one.files)
    ]
    fixed = [name.partition("/")[2] for name in FIXED_TEMPLATES if name.startswith(f"{role.name}/")]
    # addons_access_template includes the rules of a pod network, so it replaces them too.
    included = ["network-access.yml.j2"] if role.name in _network.PLUGINS else []
    assert sorted([*replaceable, *standalone, *included, *fixed]) == sorted(
        path.name for path in role.glob("templates/*")
    )


@for_each(paths("roles/*/vars/**/*.yml", "roles/*/tasks/*.yml"))
def test_tasks_refer_to_templates_by_their_variables(path: Path) -> None:
    named = set(re.findall(r"[\w.-]+\.j2\b", path.read_text(encoding="utf-8")))
    role = path.relative_to(ROOT / "roles").parts[0]
    assert {name for name in named if f"{role}/{name}" not in FIXED_TEMPLATES} == set()


# --- tasks and playbooks -----------------------------------------------------------------------------------------------

# Patterns without a safe use here. A rolling change uses serial, and a module waits with a predicate and a timeout.
FORBIDDEN = {
    "a wait outside a module": r"^\s*(- )?ansible\.(builtin|legacy)\.(pause|wait_for):|^\s*(retries|until):",
    "a rolling change that does not stop": r"\bthrottle:",
    "a filter that loses the order": r"\|\s*(difference|intersect|symmetric_difference|union)\b",
}


@for_each([*TASKS, *paths("roles/*/vars/**/*.yml", "roles/*/defaults/*.yml", "roles/*/templates/*")])
def test_no_forbidden_pattern(path: Path) -> None:
    code = [line for line in path.read_text(encoding="utf-8").splitlines() if not line.lstrip().startswith("#")]
    assert [(what, line) for line in code for what, pattern in FORBIDDEN.items() if re.search(pattern, line)] == []


def dictionaries(value: Any) -> Iterator[dict[str, Any]]:
    """All dictionaries in a structure."""
    if isinstance(value, dict):
        yield value
    for inner in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from dictionaries(inner)


def test_folders_of_etcd_have_one_default() -> None:
    defaults = load(ROOT / "roles/etcd/defaults/main.yml")
    assert (defaults["etcd_data_directory"], defaults["etcd_events_directory"]) == (
        _etcd_model.DATA_DIRECTORY,
        _etcd_model.EVENTS_DIRECTORY,
    )


def test_defaults_that_other_roles_repeat_are_the_same() -> None:
    """The defaults of a role are unknown in a playbook that does not use it. So others read its variables with the filter default."""
    defaults = {
        name: value for path in ROOT.glob("roles/*/defaults/main.yml") for name, value in (load(path) or {}).items()
    }
    files = [
        path
        for folder in ("playbooks", "roles")
        for suffix in ("yml", "j2")
        for path in (ROOT / folder).rglob(f"*.{suffix}")
    ]
    pattern = re.compile(r"(?<![\w.])(\w+) \| default\(('[^']+'|\d+|true|false)\)")
    repeated = {
        found for path in files for found in pattern.findall(path.read_text(encoding="utf-8")) if found[0] in defaults
    }
    assert {(name, text) for name, text in repeated if yaml.safe_load(text) != defaults[name]} == set()
    assert len(repeated) > 1


def uses_the_api(module: Path) -> bool:
    return "quorate.kubernetes._api" in (
        (document(module, "DOCUMENTATION") or {}).get("extends_documentation_fragment") or []
    )


# Modules that need a client certificate for the API.
API_MODULES = [
    f"quorate.kubernetes.{module.stem}" for module in ROOT.glob("plugins/modules/*.py") if uses_the_api(module)
]


@for_each(paths("roles/*/tasks/*.yml"))
def test_tasks_pass_the_pki_directory_to_api_modules(path: Path) -> None:
    """The defaults of the role pki are not available in playbooks that do not use this role."""
    arguments = [task[name] for task in dictionaries(load(path)) for name in API_MODULES if name in task]
    assert [given for given in arguments if not {"pki_directory", "pki_passphrase"} <= set(given)] == []


@for_each(TASKS)
def test_tasks_on_the_control_node_do_not_become_root(path: Path) -> None:
    """Inventories often set ansible_become for all hosts. This variable overrides the keyword become, also for localhost."""
    delegated = [task for task in dictionaries(load(path)) if task.get("delegate_to") == "localhost"]
    settings = {
        task["name"]: (task.get("become"), (task.get("vars") or {}).get("ansible_become")) for task in delegated
    }
    assert settings == dict.fromkeys(settings, (False, False))


@for_each(ROLES)
def test_passphrases_have_no_log(role: Path) -> None:
    assert [
        name for name, option in options_of(role).items() if "passphrase" in name and not option.get("no_log")
    ] == []


@for_each(PLAYBOOKS)
def test_playbook_has_a_valid_name(path: Path) -> None:
    assert re.fullmatch(r"[a-z]+(_[a-z]+)*", path.stem), "Ansible finds playbooks of a collection by Python names only"


UNLOCK = ROOT / "playbooks/stages/unlock.yml"


def lock_events(entries: Any, folder: Path, variables: dict[str, Any], within: tuple[Path, ...] = ()) -> Iterator[str]:
    """Where plays or tasks take the lock of the cluster, and where they surely import the stage that releases it."""
    for entry in entries or ():
        own = variables | (entry.get("vars") or {})
        step = entry.get(_step.ACTION) or {}
        state = step["state"] if _step.get_name(step.get("run", "")) == "cluster_lock" else ""
        if state == "claimed" or ("claimed" in state and own.get("__cluster_lock", True)):
            yield "lock"
        for section in ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always"):
            yield from lock_events(entry.get(section), folder, own, within)
        for path in (path for path in included(entry, folder) if path not in within):
            events = ["unlock"] if path == UNLOCK else lock_events(load(path), path.parent, own, (*within, path))
            yield from (event for event in events if event == "lock" or "when" not in entry)


def included(entry: dict[str, Any], folder: Path) -> Iterator[Path]:
    for action, value in entry.items():
        if action in ROLE_USES:
            yield ROOT / "roles" / value["name"].rpartition(".")[2] / f"tasks/{value.get('tasks_from', 'main')}.yml"
        elif action.rpartition(".")[2] in ("import_playbook", "import_tasks", "include_tasks"):
            yield (folder / (value["file"] if isinstance(value, dict) else value)).resolve()


def releases_its_lock(plays: Any) -> bool:
    """An unlock without a lock is wrong too. So this test notices if it has overlooked where a playbook takes the lock."""
    events = list(lock_events(plays, ROOT / "playbooks", {}))
    return not events or (set(events[:-1]), events[-1]) == ({"lock"}, "unlock")


@for_each(PLAYBOOKS)
def test_playbook_that_takes_the_lock_releases_it(path: Path) -> None:
    """Otherwise it exits with 0, but the history records a failure, and the remote gets nothing."""
    assert releases_its_lock(load(path)), "import stages/unlock.yml at the end, or begin with __cluster_lock: false"


@pytest.mark.parametrize("name", ["site", "heal"])
def test_missing_or_conditional_unlock_is_noticed(name: str) -> None:
    """heal begins without the lock, and takes it in a role."""
    plays = load(ROOT / f"playbooks/{name}.yml")
    [unlock] = [play for play in plays if UNLOCK in included(play, ROOT / "playbooks")]
    others = [play for play in plays if play is not unlock]
    assert not any(map(releases_its_lock, (others, [*others, unlock | {"when": "sometimes"}], [unlock, *others])))


# --- plugins -----------------------------------------------------------------------------------------------------------


def test_action_group_contains_the_public_modules() -> None:
    public = [
        path.stem
        for path in MODULES
        if INTERNAL not in document(path, "DOCUMENTATION")["extends_documentation_fragment"]
    ]
    assert load(ROOT / "meta/runtime.yml")["action_groups"]["all"] == public


def is_entry_point(path: Path) -> bool:
    """Whether Ansible calls this file of plugin_utils. It connects its subject with all others."""
    return bool(re.fullmatch(r"_\w+_(step|action)", path.stem)) and path.parent.name != "_action"


@for_each(TASKS)
def test_tasks_give_steps_the_arguments_that_they_declare(path: Path) -> None:
    for arguments in (task[_step.ACTION] for task in dictionaries(load(path)) if _step.ACTION in task):
        declared = _arguments.build_specification(_by_path.import_file(arguments["run"]).Arguments)
        required = {name for name, option in declared.items() if option.get("required")}
        assert required <= arguments.keys() - {"run"} <= declared.keys()


def test_names_of_steps_are_unique() -> None:
    """The history and plan files have only the name."""
    names = [_step.get_name(path.name) for path in paths("plugins/plugin_utils/**/_*_step.py")]
    names += [path.stem for path in MODULES]
    assert sorted(names) == sorted(set(names))


@for_each([*TASKS, *paths("roles/*/vars/**/*.yml", "plugins/plugin_utils/**/*.py")])
def test_expressions_call_functions_with_options_that_they_have(path: Path) -> None:
    calls = re.findall(
        r"kubernetes\.call(?:\(|',)\s*'([^']+)'(?=(.*?)(?:\}\}|\"))", path.read_text(encoding="utf-8"), re.DOTALL
    )
    for reference, rest in calls:
        parameters = inspect.signature(_by_path.find_function(reference)).parameters
        assert set(re.findall(r",\s+(\w+)=", rest)) <= parameters.keys()


# These run the module, the step or the function that a task names.
WITHOUT_MODULE = ("api_module", "builtin", "from_definition", "host_module", "step")


@for_each([path for path in ACTIONS if path.stem not in WITHOUT_MODULE])
def test_action_has_a_module_that_documents_it(path: Path) -> None:
    module = ROOT / "plugins/modules" / path.name
    assert f"{FRAGMENT}.action" in document(module, "DOCUMENTATION")["extends_documentation_fragment"]


def shared_attributes(documentation: dict[str, Any]) -> dict[str, Any]:
    """Attributes that a module inherits from the documentation fragment of the collection."""
    found: dict[str, Any] = {}
    for fragment in documentation.get("extends_documentation_fragment", []):
        if fragment.startswith(f"{FRAGMENT}.") or fragment == FRAGMENT:
            name = fragment.removeprefix(FRAGMENT).lstrip(".").upper() or "DOCUMENTATION"
            found |= yaml.safe_load(getattr(_attributes.ModuleDocFragment, name))["attributes"]
    return found


@for_each(MODULES)
def test_module_documents_its_attributes(path: Path) -> None:
    documentation = document(path, "DOCUMENTATION")
    attributes = shared_attributes(documentation) | documentation.get("attributes", {})
    assert {"check_mode", "diff_mode", "idempotent"} <= set(attributes)
    partial = {name for name, attribute in attributes.items() if attribute["support"] in ("partial", "none")}
    assert [name for name in partial if not attributes[name].get("details")] == [], "say why"
    assert documentation["version_added"]


@for_each(MODULES)
def test_only_public_modules_document_examples_and_results(path: Path) -> None:
    is_public = INTERNAL not in document(path, "DOCUMENTATION")["extends_documentation_fragment"]
    assert bool(document(path, "EXAMPLES")) == bool(document(path, "RETURN")) == is_public


@for_each(ON_HOSTS)
def test_code_on_hosts_needs_only_python_3_9_and_its_standard_library(path: Path) -> None:
    tree = ast.parse(path.read_text(encoding="utf-8"), feature_version=(3, 9))
    imported = {alias.name for node in ast.walk(tree) if isinstance(node, ast.Import) for alias in node.names}
    imported |= {node.module or "" for node in ast.walk(tree) if isinstance(node, ast.ImportFrom) and not node.level}
    known = {*sys.stdlib_module_names, "ansible"}
    assert {name for name in imported if name.split(".")[0] not in known} == set()
    assert {file for file in imported_files(path) if not file.is_relative_to(ROOT / "plugins/module_utils")} == set()


@functools.cache
def imported_files(path: Path) -> set[Path]:
    """The files of the collection that a plugin imports."""
    package = ".".join(path.parent.relative_to(ROOT).parts)
    names = set()
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.ImportFrom) and node.level:
            origin = resolve_import(node, package=package)
            names |= {origin, *(f"{origin}.{alias.name}" for alias in node.names)}
    files = {ROOT.joinpath(*name.split(".")).with_suffix(".py") for name in names}
    return {file for file in files if file.is_file()}


@for_each(paths("plugins/**/*.py"))
def test_plugins_import_each_other_relatively(path: Path) -> None:
    assert not re.search(r"^\s*(from|import) ansible_collections", path.read_text(encoding="utf-8"), re.MULTILINE)


def test_module_utils_has_only_what_runs_on_hosts() -> None:
    """All other code belongs into plugin_utils, where it need not run with Python 3.9."""
    reached: set[Path] = set()
    programs = {ROOT / f"plugins/module_utils/_pools/_{name}.py" for name in ("agent", "approver")}
    found = {*ROOT.glob("plugins/modules/*.py"), *programs}
    while found:
        reached |= found
        found = {utility for path in found for utility in imported_files(path)} - reached
    assert set(ROOT.glob("plugins/module_utils/**/_[a-z]*.py")) - reached == set()


@for_each(MODULES)
def test_modules_do_not_use_ansible_module(path: Path) -> None:
    """Modules must use HostModule, which leaves no copy of the arguments on the host."""
    assert "AnsibleModule" not in path.read_text(encoding="utf-8")


@for_each([*ACTIONS, *paths("plugins/plugin_utils/**/*.py")])
def test_actions_run_modules_through_one_class(path: Path) -> None:
    """HostAction writes no secret to a disk, and drops facts that a host may not set."""
    text = path.read_text(encoding="utf-8")
    assert "_execute_module" not in text or any(name in text for name in ("HostAction", "ApiAction", "PackageAction"))


def test_no_module_of_ansible_brings_facts_from_a_host() -> None:
    """On a host they run through the action builtin. Only these files call them directly, on the control node."""
    harmless = {
        "add_host",
        "assert",
        "debug",
        "fail",
        "group_by",
        "meta",
        "set_fact",
        "import_role",
        "import_tasks",
        "include_role",
        "include_tasks",
    }
    files = [*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")]
    direct = [
        path
        for path in files
        if set(re.findall(r"ansible\.builtin\.(\w+):", path.read_text(encoding="utf-8"))) - harmless
    ]
    assert sorted(str(path.relative_to(ROOT)) for path in direct) == [
        "playbooks/heal_by_event.yml",
        "roles/monitoring/tasks/files.yml",
        "roles/reset/tasks/preflight.yml",
        "roles/upgrade/tasks/write_order.yml",
    ]


@for_each(UTILS)
def test_utilities_do_not_import_ansible(path: Path) -> None:
    assert not re.search(r"^\s*(from|import) ansible\.", path.read_text(encoding="utf-8"), re.MULTILINE)


# Utilities with these imports access a host.
HOST_ACCESS = r"^(from|import) (os|shutil|socket|ssl|subprocess|tempfile|http\.client)\b|(?<=\.)_host import\b"


@for_each(paths("plugins/*_utils/_*/**/*_model.py", "plugins/*_utils/_*/**/*_plan.py"))
def test_models_and_plans_are_pure(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    assert not re.search(HOST_ACCESS, text, re.MULTILINE)
    assert [file for file in imported_files(path) if re.search(r"_(observe|apply|client)$", file.stem)] == []


def test_imports_follow_the_order_of_a_run() -> None:
    """A package of the control node imports only those that the table of its README has before it."""
    top = ROOT / "plugins/plugin_utils"
    order = re.findall(r"(?m)^\| \[?`(_\w+)`", (top / "README.md").read_text(encoding="utf-8"))
    assert sorted(order) == sorted(path.name for path in top.glob("_[a-z]*"))
    backward = [
        f"{path.relative_to(top)} imports {file.relative_to(top)}"
        for path in top.glob("*/**/*.py")
        if not is_entry_point(path)
        for file in imported_files(path)
        if file.is_relative_to(top)
        and order.index(file.relative_to(top).parts[0]) > order.index(path.relative_to(top).parts[0])
    ]
    assert backward == []


def test_subjects_have_no_circular_imports() -> None:
    """A subject is a directory of module_utils, or one in a package of plugin_utils. All may import the files beside them."""
    subjects = paths("plugins/module_utils/_[a-z]*/", "plugins/plugin_utils/_[a-z]*/_[a-z]*/")
    subject_of = {path: subject for subject in subjects for path in subject.rglob("*.py") if not is_entry_point(path)}
    graph = graphlib.TopologicalSorter[Path]()
    for path, subject in subject_of.items():
        graph.add(subject, *{subject_of.get(file, subject) for file in imported_files(path)} - {subject})
    graph.prepare()


@for_each(paths("plugins/**/[!_]*.py", "plugins/**/_[!_]*.py"))
def test_plugin_states_its_licence(path: Path) -> None:
    lines = path.read_text(encoding="utf-8").splitlines()
    lines = lines[1:] if lines[0] == "#!/usr/bin/python" else lines
    assert lines[0].startswith("# Copyright: (c) ")
    assert lines[1].startswith("# GNU General Public License v3.0+")
    assert lines[2] == "# SPDX-License-Identifier: GPL-3.0-or-later"


# --- other files -------------------------------------------------------------------------------------------------------


def is_built(path: Path) -> bool:
    """Whether ansible-galaxy includes a file in the build. In its patterns, * also matches slashes."""
    ignored = load(ROOT / "galaxy.yml")["build_ignore"]
    return not any(fnmatch.fnmatch(str(part), pattern) for part in (path, *path.parents[:-1]) for pattern in ignored)


def test_links_of_installed_pages_lead_to_installed_files() -> None:
    pages = [path for pattern in ("*.md", "docs/**/*.md", "roles/*/README.md") for path in ROOT.glob(pattern)]
    dead = [
        f"{page.relative_to(ROOT)}: {link}"
        for page in pages
        for link in re.findall(r"\]\(([^)#:\s]+)[)#]", page.read_text(encoding="utf-8"))
        if is_built(page.relative_to(ROOT))
        and not is_built(Path(os.path.normpath(page.parent.relative_to(ROOT) / link)))
    ]
    assert dead == []


def test_build_includes_all_files_that_a_run_needs() -> None:
    needed = [
        path.relative_to(ROOT)
        for folder in ("meta", "playbooks", "plugins", "roles")
        for path in (ROOT / folder).rglob("*")
    ]
    assert [str(path) for path in needed if "__pycache__" not in path.parts and not is_built(path)] == []


SECRETS_OF_A_CLUSTER = [
    *(f"{directory}/{name}" for directory in ("pki", "keys") for name in _authority.SECRET_FILES),
    "pki.backup-20260101T000000Z.bak/etcd/ca.key",
    "pki/etcd/.a1b2c3d4.new",
    "snapshots/20260101T000000Z.db",
    "snapshots/20260101T000000Z.pki.vault",
    ".snapshots/20260101T000000Z.db",
    "monitoring/client.key",
    "monitoring/monitoring.kubeconfig",
    "admin.kubeconfig",
    "anna.kubeconfig",
    "user_data/web.cloud-init.txt",
    "user_data/web.script.txt",
    "admin.kubeconfig.backup-20260101T000000Z.bak",
    ".quorate-run",
    ".objects/shop-20260101T000000Z-0a1b2c/secret_password.yml",
    ".pki-replaced/20260101T000000Z-0a1b.pki.vault",
]


@pytest.mark.parametrize(
    "inventory",
    [".", "inventory", "inventories/single", "examples/cluster/inventory", "clusters/production", "playbooks/dev"],
)
def test_build_excludes_secrets(inventory: str) -> None:
    assert is_built(Path("inventories/single/hosts.yml"))
    assert [name for name in SECRETS_OF_A_CLUSTER if is_built(Path(inventory, name))] == []


@pytest.mark.parametrize("name", _revision.SUBJECTS)
def test_record_is_not_built_and_is_renamed_by_reset(name: str) -> None:
    assert name.endswith(".txt"), ".gitignore knows records by this suffix"
    assert not is_built(Path("inventories/single") / name)
    assert any(f"/{name}" in path for path in load(ROOT / "roles/reset/defaults/main.yml")["reset_control_node_paths"])


def test_sanity_exceptions_of_the_oldest_version_are_in_all_later_ones() -> None:
    """Later versions of ansible-test have more rules, and it refuses an exception that is not needed."""
    lines = (ROOT / "tests/gate/ansible_versions.txt").read_text(encoding="utf-8").splitlines()
    versions = sorted(".".join(line.split(".")[:2]) for line in lines if line[:1].isdigit())
    oldest, *later = (
        set((ROOT / f"tests/sanity/ignore-{version}.txt").read_text(encoding="utf-8").splitlines())
        for version in versions
    )
    assert [oldest - exceptions for exceptions in later] == [set()] * (len(versions) - 1)
