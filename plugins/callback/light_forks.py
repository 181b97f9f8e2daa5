# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: light_forks
type: aggregate
short_description: Reduce the CPU time that Ansible uses on the control node
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Ansible forks a process for each task on each host. This callback saves about a fifth of the processor time of a run without changes.
  - Each process compiles all templates that it uses. With this callback, it takes those that another process of this run has compiled.
    Those of this collection are kept for later runs, in C(__pycache__). Those of the inventory are not, because they can contain secrets.
  - Each process searches for the filters that it uses. With this callback, they are loaded before the first process starts.
  - Each run compiles the Python files of all collections. With this callback, Python stores the result next to the files, in C(__pycache__).
  - Each run packs the modules that it sends. With this callback and ansible-core 2.19 or later, those of this collection are kept in C(__pycache__).
  - Ansible copies all facts of a host for each task. With this callback, it does not copy C(host_observation).
  - Garbage collection touches all inherited objects. So memory is copied that could have stayed shared. Most of these processes end before they
    have any garbage, so this callback makes garbage collection a hundred times less frequent.
  - It does not change any result.
requirements:
  - Enable it, as C(ansible.cfg) of this collection does with C(callbacks_enabled = quorate.kubernetes.light_forks).
options:
  send_bytecode:
    description:
      - Also send the modules of this collection in compiled form, so that a host need not compile them for each task.
      - It helps if the hosts are slow and the network is fast. A module then has about 700 kB instead of 240 kB.
      - A host with another minor version of Python than the control node ignores the compiled form.
      - It needs ansible-core 2.19 or later, and that Python may write to C(__pycache__) of the collection.
    type: bool
    default: false
    ini:
      - section: callback_light_forks
        key: send_bytecode
    env:
      - name: QUORATE_SEND_BYTECODE
"""

import atexit
import contextlib
import functools
import gc
import hashlib
import inspect
import marshal
import os
import sys
import tempfile
from collections.abc import Callable, Mapping
from importlib.machinery import SourceFileLoader
from importlib.util import cache_from_source
from pathlib import Path
from types import CodeType
from typing import Any

import jinja2
from ansible import constants, release
from ansible.plugins import loader
from ansible.plugins.callback import CallbackBase
from ansible.utils.collection_loader import _collection_finder
from ansible.vars import manager

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _module_archives
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _observation

# Number of new objects that triggers a garbage collection. Python's default is 700.
THRESHOLD = 100_000

SETTINGS = tuple(name for name in inspect.signature(jinja2.Environment).parameters)
"""The settings of an environment, such as C(trim_blocks). They change how a template is compiled."""

BACKSLASH = r"{{ '\n' }}"
"""A template that shows how an environment reads backslashes."""

COLLECTION = Path(__file__).parents[2]

FILTERS = [f"quorate.kubernetes.{path.stem}" for path in COLLECTION.glob("plugins/filter/[a-z]*.py")]
"""The filters of this collection."""

JINJA_FILTERS = ("first", "int", "join", "length", "list", "string")
"""Filters of Jinja that most tasks use. Ansible first searches all its own files for them."""


def keep_bytecode() -> None:
    """Let Python store the compiled files of collections, as it does for all other files. Ansible compiles them again in each run."""
    loader_class = _collection_finder._AnsibleCollectionPkgLoaderBase
    original = loader_class.get_code

    def get_code(self: Any, name: str) -> CodeType | None:
        path = self.get_filename(name)
        # Some packages of Ansible are no files.
        return SourceFileLoader(name, path).get_code(name) if path and os.path.isfile(path) else original(self, name)

    loader_class.get_code = get_code


def remember_filters() -> None:
    """Let Ansible find each filter and test once. Otherwise each process searches all folders for them again, even for each template."""
    for plugins in (loader.filter_loader, loader.test_loader):
        plugins.get = functools.cache(plugins.get)
    # This also loads the plugins of Ansible itself.
    for name in (*FILTERS, *JINJA_FILTERS):
        loader.filter_loader.get(name)
    loader.test_loader.get("failed")


def share_observations() -> None:
    """Let Ansible pass on the observation of a host as it is. It copies all facts for each task, but this large one is only ever replaced."""
    original = manager.namespace_facts

    def namespace_facts(facts: Mapping[str, Any]) -> dict[str, Any]:
        variables: dict[str, Any] = original({name: value for name, value in facts.items() if name != _observation.FACT})
        if _observation.FACT in facts:
            variables["ansible_facts"][_observation.FACT] = facts[_observation.FACT]
        return variables

    manager.namespace_facts = namespace_facts


def lasting_folder() -> str | None:
    """A folder in C(__pycache__) for these versions of Python, Ansible and Jinja. None if nothing may be written there."""
    if sys.dont_write_bytecode:
        return None
    folder = Path(cache_from_source(__file__)).with_suffix(f".ansible-{release.__version__}.jinja-{jinja2.__version__}")
    with contextlib.suppress(OSError):
        folder.mkdir(parents=True, exist_ok=True)
    return str(folder) if os.access(folder, os.W_OK) else None


@functools.cache
def own_text() -> str:
    """All roles and playbooks of the collection on one line. A template that is a part of this text has no secret of the inventory."""
    # No hidden files, because those of editors may be unreadable.
    patterns = ("roles/**/[!.]*.yml", "roles/**/[!.]*.j2", "playbooks/**/[!.]*.yml")
    paths = [path for pattern in patterns for path in COLLECTION.glob(pattern)]
    return " ".join(word for path in paths for word in path.read_text(encoding="utf-8").split())


class CompiledTemplates:
    """Compiled templates in a folder, which all processes of a run share.

    Args:
        folder: where to store them. They can contain secrets of the inventory, so only the user may read the folder.
        lasting: where to store the templates of the collection itself, for later runs.
    """

    def __init__(self, folder: str, *, lasting: str | None = None) -> None:
        self._folder = folder
        self._lasting = lasting
        self._compile = jinja2.Environment.compile
        self._known: dict[str, CodeType] = {}

    def compile(self, environment: jinja2.Environment, source: Any, *arguments: Any, **options: Any) -> Any:
        """Like C(jinja2.Environment.compile)."""
        # Only text without a file name.
        if arguments or options or not isinstance(source, str):
            return self._compile(environment, source, *arguments, **options)
        name = self._name(environment, source)
        if name not in self._known:
            stored = (_load(os.path.join(folder, name)) for folder in (self._lasting, self._folder) if folder)
            self._known[name] = next(filter(None, stored), None) or _store(
                os.path.join(self._folder_for(environment, source), name), self._compile(environment, source)
            )
        return self._known[name]

    def as_method(self) -> Callable[..., Any]:
        """The function C(compile) as a method of environments. A method of this object would not get the environment."""

        def compile_template(environment: jinja2.Environment, *arguments: Any, **options: Any) -> Any:
            return self.compile(environment, *arguments, **options)

        return compile_template

    def _name(self, environment: jinja2.Environment, source: str) -> str:
        values = [getattr(environment, name, None) for name in SETTINGS]
        settings = [value for value in values if isinstance(value, (str, bool))]
        # Ansible reads backslashes in two ways, which no setting shows.
        backslashes = list(environment.lexer.tokeniter(BACKSLASH, None)) if "\\" in source else []
        return hashlib.sha256(repr((type(environment), settings, backslashes, str(source))).encode()).hexdigest()

    def _folder_for(self, environment: jinja2.Environment, source: str) -> str:
        # An optimized template can contain the result of a filter, which may differ in the next run.
        if self._lasting and not environment.optimized and " ".join(source.split()) in own_text():
            return self._lasting
        return self._folder


def _load(path: str) -> CodeType | None:
    try:
        with open(path, "rb") as file:
            code: CodeType = marshal.load(file)  # noqa: S302 - only the user and the owner of the collection can write these files
            return code
    except (OSError, EOFError, ValueError):  # also a file that a power failure has damaged
        return None


def _store(path: str, code: CodeType) -> CodeType:
    # Other processes must not read a file that is half written.
    temporary = f"{path}.{os.getpid()}"
    # Without the file, for example on a full disk, the run is only slower.
    with contextlib.suppress(OSError):
        with open(temporary, "wb") as file:
            marshal.dump(code, file)
        os.replace(temporary, path)
    return code


class CallbackModule(CallbackBase):
    """Changes the main process once. All worker processes inherit it."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "quorate.kubernetes.light_forks"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self, *arguments: object, **options: object) -> None:
        super().__init__(*arguments, **options)
        gc.set_threshold(THRESHOLD, *gc.get_threshold()[1:])
        # Ansible removes this folder at the end of the run.
        templates = CompiledTemplates(tempfile.mkdtemp(prefix="templates-", dir=constants.DEFAULT_LOCAL_TMP), lasting=lasting_folder())
        jinja2.Environment.compile = templates.as_method()  # type: ignore[method-assign]
        keep_bytecode()
        remember_filters()
        share_observations()
        # Python would search all objects for garbage, just before the end of the process frees them.
        atexit.register(gc.freeze)

    def set_options(self, *arguments: object, **options: object) -> None:
        super().set_options(*arguments, **options)
        if lasting := lasting_folder():
            _module_archives.keep(Path(lasting), bytecode=self.get_option("send_bytecode"))
