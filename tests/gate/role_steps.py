"""What each role does, in which order and with which modules. It is read from the playbooks, steps.yml and the task files."""

from __future__ import annotations

import dataclasses
import functools
import re
import textwrap
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _standalone
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _steps
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _network

ROOT = Path(__file__).resolve().parents[2]
ROLES = ROOT / "roles"
HEADING = "| Step | Hosts | Task file | Modules |"
COMMENT_WIDTH = 158

TOGETHER = "together"
ONE_AT_A_TIME = "one at a time"
IN_BATCHES = "in batches"
ONCE = "once"

FROM_DEFINITION = "quorate.kubernetes.from_definition"
WRAPPERS = (FROM_DEFINITION, "quorate.kubernetes.builtin")
"""They run the module that their option `module` names."""
MINOR_MODULES = ("assert", "debug", "fail", "include_tasks", "meta")
"""They are listed only for a file that has no others."""
HOOKS = ROLES / "cluster/tasks/run_hook.yml"
"""It runs the tasks of the user."""
NETWORK_ROLE = "{{ cluster_topology.network.plugin }}"

Task = Mapping[str, Any]


@dataclasses.dataclass(frozen=True)
class Step:
    """A task file of a role, at its place in a playbook. `pace` says how the hosts take it."""

    name: str
    file: Path
    pace: str

    @property
    def role(self) -> Path:
        return self.file.parents[1]


@functools.cache
def load(path: Path) -> Any:
    return yaml.load(path.read_text(encoding="utf-8"), getattr(yaml, "CSafeLoader", yaml.SafeLoader))  # noqa: S506 - safe loaders


# --- task files ----------------------------------------------------------------------------------------------------------


def flatten(tasks: Iterable[Task]) -> Iterator[Task]:
    """Replace each block with its tasks. Rescue sections are no part of the usual way."""
    for task in tasks:
        if "block" in task:
            yield from flatten([*task["block"], *task.get("always", ())])
        else:
            yield task


def find_role_files(task: Task) -> list[Path]:
    """The task file of the role that a task includes. If that is the role of the pod network, there is one for each."""
    use = task.get("ansible.builtin.import_role") or task.get("ansible.builtin.include_role")
    if not use:
        return []
    role = use["name"].removeprefix("quorate.kubernetes.")
    roles = sorted(_network.PLUGINS.keys() - {"none"}) if role == NETWORK_ROLE else [role]
    return [ROLES / name / f"tasks/{use['tasks_from']}.yml" for name in roles]


def find_included_files(task: Task, file: Path) -> list[Path]:
    """The task files that a task of this file includes, unless only a run knows their names."""
    included = task.get("ansible.builtin.import_tasks") or task.get("ansible.builtin.include_tasks")
    if not included:
        return find_role_files(task)
    name = included if isinstance(included, str) else included["file"]
    return [] if "{{" in name else [file.with_name(name)]


def expand(file: Path, *, within: Sequence[Path] = ()) -> Iterator[Task]:
    """The tasks of a file, with those of the files that it includes. A file that repeats itself counts once."""
    if file in within or file == HOOKS:
        return
    for task in flatten(load(file)):
        included = find_included_files(task, file)
        if not included:
            yield task
        for other in included:
            yield from expand(other, within=(*within, file))


def list_modules(file: Path) -> list[str]:
    """The modules and the steps of the control node that a task file runs, in the order of their first use."""
    modules = []
    for task in expand(file):
        action = next(key for key in task if "." in key)
        if action == _step.ACTION:
            modules.append(_step.get_name(task[action]["run"]))
        else:
            modules.append(task[action]["module"] if action in WRAPPERS else action.rpartition(".")[2])
    working = [name for name in modules if name not in MINOR_MODULES]
    return list(dict.fromkeys(working or modules))


def follow(file: Path) -> list[Path]:
    """The task files that do the work of one that only passes it on to another role."""
    tasks = load(file)
    others = find_role_files(tasks[0]) if len(tasks) == 1 else []
    return others or [file]


# --- playbooks -----------------------------------------------------------------------------------------------------------


def read_playbook(path: Path) -> Iterator[Step]:
    """The steps of a playbook in their order."""
    for play in load(path):
        if "import_playbook" in play:
            yield from read_playbook(path.parent / play["import_playbook"])
        else:
            yield from read_play(play)


def read_play(play: Mapping[str, Any]) -> Iterator[Step]:
    play_pace = {None: TOGETHER, 1: ONE_AT_A_TIME}.get(play.get("serial"), IN_BATCHES)
    tasks = list(flatten(task for section in ("pre_tasks", "tasks", "post_tasks") for task in play.get(section, ())))
    for task in tasks:
        parameters = task.get("vars", {})
        is_once = task.get("run_once") or parameters.get("__cluster_mode") == "once"
        pace = ONCE if is_once else play_pace
        for stage in parameters.get("__cluster_stages", ()):
            yield from read_stage(stage, pace=pace)
        for file in find_role_files(task):
            # The name of a play says more than that of its only task.
            yield Step(play["name"] if len(tasks) == 1 else task["name"], file, pace)


def read_stage(stage: str, *, pace: str) -> Iterator[Step]:
    """The rows of a stage in steps.yml. The preview and the last check have none: they repeat other steps."""
    rows = _steps.load_table().get(stage, ())
    usual_files = {row.run for row in rows if row.instance == _steps.Step.instance}
    for row in rows:
        # The etcd for Events repeats the steps of the other one.
        if row.instance == _steps.Step.instance or row.run not in usual_files:
            row_pace = ONE_AT_A_TIME if row.each else ONCE if row.once else pace
            for file in follow(ROLES / row.role / f"tasks/{row.tasks}.yml"):
                yield Step(row.name, file, row_pace)


# --- roles ---------------------------------------------------------------------------------------------------------------


def find_playbook(role: Path) -> Path | None:
    """The playbook that a role names when it refuses to run alone."""
    named = re.search(r"Run the playbook quorate\.kubernetes\.(\w+)", str(load(role / "tasks/main.yml")))
    return ROOT / f"playbooks/{named[1]}.yml" if named else None


def reads_definition(task: Task) -> bool:
    return FROM_DEFINITION in task or task.get(_step.ACTION, {}).get("run") == "_define/_component_plan_step.py"


def applies_definition(step: Step, role: Path) -> bool:
    """Whether a step of another role compares or applies the components that this role defines."""
    definition = step.role / "tasks/definition.yml"
    if not definition.is_file() or not any(map(reads_definition, expand(step.file))):
        return False
    return any(role / "tasks/definition.yml" in find_role_files(task) for task in load(definition))


def list_steps(role: Path, playbook: Path) -> list[Step]:
    """The steps in which a playbook uses a role. One that is repeated is listed once."""
    steps = []
    for step in read_playbook(playbook):
        tasks = list(expand(step.file))
        if tasks and (step.role == role or applies_definition(step, role)):
            is_once = all(task.get("run_once") for task in tasks)
            steps.append(dataclasses.replace(step, pace=ONCE) if is_once else step)
    return list(dict.fromkeys(steps))


def name_file(step: Step, role: Path) -> str:
    return step.file.name if step.role == role else str(step.file.relative_to(ROLES))


def list_rows(role: Path, playbook: Path) -> Iterator[str]:
    """The rows of the table in the README.md of a role."""
    for number, step in enumerate(list_steps(role, playbook), start=1):
        address = f"tasks/{step.file.name}" if step.role == role else f"../{step.file.relative_to(ROLES)}"
        modules = ", ".join(f"`{name}`" for name in list_modules(step.file))
        yield f"| {number}. {step.name} | {step.pace} | [{name_file(step, role)}]({address}) | {modules} |"


# --- comments ------------------------------------------------------------------------------------------------------------


def format_columns(rows: Sequence[Sequence[str]]) -> list[str]:
    """Align and indent the rows of a table for a comment. The last column wraps."""
    widths = [max(map(len, column)) for column in zip(*rows)][:-1]
    lines = []
    for *cells, last in rows:
        start = "  " + "".join(cell.ljust(width + 2) for cell, width in zip(cells, widths))
        wrapped = textwrap.wrap(last, COMMENT_WIDTH, initial_indent=start, subsequent_indent=" " * len(start))
        lines.extend(wrapped or [start])
    return lines


def format_comment(lines: Iterable[str]) -> str:
    return "".join(f"# {line}".rstrip() + "\n" for line in lines)


def with_overview(text: str, *, role: Path, playbook: Path) -> str:
    """Update the comment at the top of tasks/main.yml."""
    description = load(role / "meta/argument_specs.yml")["argument_specs"]["main"]["description"]
    rows = [
        (step.name, step.pace, name_file(step, role), ", ".join(list_modules(step.file)))
        for step in list_steps(role, playbook)
    ]
    comment = [
        *(re.sub(r"\b[A-Z]\((.*?)\)", r"`\1`", sentence) for sentence in description),
        "",
        f"The work begins in {playbook.relative_to(ROOT)}, and not here. It uses the role in these steps, between those of other roles.",
        "A step runs only if a host needs it.",
        "",
        *format_columns([("STEP", "HOSTS", "TASK FILE", "MODULES"), *rows]),
        "",
        "`make docs` writes this comment from the playbook, playbooks/files/steps.yml, the task files and meta/argument_specs.yml.",
    ]
    tasks = text[text.index("- name:") :]
    return f"---\n{format_comment(comment)}\n{tasks}"


def with_certificates(text: str) -> str:
    """Update the table in the comment of roles/pki/tasks/certificates.yml."""
    declared = load(ROLES / "pki/vars/main/certificates.yml")["__pki_certificates"]
    rows = [("KIND OF HOST", "CERTIFICATE", "CA", "PATH")]
    for kind, certificates in _standalone.with_certificates(declared, node="NODE").items():
        rows.extend((kind, one["name"], one["authority"], one["path"]) for one in certificates)
    return re.sub(r"(?m)(?:^#   .*\n)+", format_comment(format_columns(rows)), text)
