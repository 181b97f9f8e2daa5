"""Runs steps of the control node outside of a play, and replaces actions in one."""

from __future__ import annotations

from pathlib import Path
from unittest import mock

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _arguments

ROOT = Path(__file__).resolve().parents[1]


def get_path(step):
    """Return what a task writes after `run:` for the Python module of a step."""
    return step.__name__.partition("plugin_utils.")[2].replace(".", "/") + ".py"


def load_step(step, task):
    """Return the action that runs a step with the arguments of a mocked task."""
    task.args = {"run": get_path(step), **task.args}
    return _step.StepAction(task, mock.MagicMock(), mock.MagicMock(), None, None, None)


def create_task(variables=(), *, check_mode=False):
    """Return a task for a direct call of a function of a step. Its display and its notes record their calls."""
    return mock.Mock(variables=dict(variables), check_mode=check_mode)


def call_step(step, task, **arguments):
    """Call a step with validated arguments. Unlike its action, this raises the errors of the step."""
    return step.run(task, _arguments.parse(arguments, step.Arguments))


def link_collection(directory, *, replaced):
    """Create a collection of links in which some files, by their paths, have other texts. Return its root."""
    collection = directory / "ansible_collections/quorate/kubernetes"
    _link(ROOT, collection, replaced={Path(name): text for name, text in replaced.items()})
    return collection


def _link(source, target, *, replaced):
    target.mkdir(parents=True)
    for name in {entry.name for entry in source.iterdir()} - {"__pycache__"} | {path.parts[0] for path in replaced}:
        below = {path.relative_to(name): text for path, text in replaced.items() if path.parts[0] == name}
        if Path() in below:
            (target / name).write_text(below[Path()], encoding="utf-8")
        elif below:
            _link(source / name, target / name, replaced=below)
        elif not name.startswith("."):
            (target / name).symlink_to(source / name)
