# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds settings that match their declaration, but would make a run fail later."""

from __future__ import annotations

import dataclasses
import os
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from typing import Any

from ansible.errors import AnsibleError

from ....module_utils import _component_table
from ....module_utils._artifacts import _plan as _artifacts_plan
from ....module_utils._problem import Effect, Problem, show
from .._network import _network
from .._programs import _container_runtime
from .._upstream import _containerd_rules
from .._values._variables import DeclaredVariables
from . import _program_settings

TEMPLATE_SUFFIX = "_template"
UNIT_TEMPLATES = "node_unit_templates"
HOOKS = "cluster_hooks"
BUNDLE = "artifacts_bundle"
BUNDLE_MANIFEST = "manifest.json"
ARTIFACTS = ("artifacts_source", "artifacts_mirror", "artifacts_directory")
# RESOURCE, RESOURCE.GROUP, *.GROUP, *. and *.*
RESOURCE = re.compile(r"[a-z][a-z0-9]*(\.[a-z0-9.-]+)?|\*\.([a-z0-9.-]+|\*)?")
ENCRYPTION_FLAG = "encryption-provider-config"
RUNTIME = (
    "container_runtime_name",
    "container_runtime_registries",
    "container_runtime_proxy",
    "container_runtime_classes",
)
IMAGE_UNIT_TEMPLATE_VARIABLE = "container_runtime_images_unit_template"


@dataclasses.dataclass(frozen=True)
class InventorySettings:
    """The variables of all hosts.

    Attributes:
        values: for each host, its checked variables.
        given: for each host, the names of all variables that it sets. If a name has no value, it is invalid or can be
            computed only later.
        known: the variables that the roles declare.
    """

    values: Mapping[str, Mapping[str, Any]]
    given: Mapping[str, Collection[str]]
    known: DeclaredVariables

    def select_variables(self, names: Collection[str]) -> Iterator[tuple[str, dict[str, Any]]]:
        """Yield each host that sets at least one of these variables, with the values or defaults of all of them."""
        for host, given in self.given.items():
            host_values = self.values.get(host, {})
            set_names = [name for name in names if name in given]
            if set_names and all(name in host_values for name in set_names):
                yield host, {name: host_values.get(name, self.known.get_default(name)) for name in names}


def find_problems(
    settings: InventorySettings,
    *,
    pods: str,
    versions: Mapping[str, str],
    installs: bool,
    has_template: Callable[[str], bool],
    tasks_problem: Callable[[str], str],
) -> Iterator[Problem]:
    """Report settings that would make the run fail later.

    Args:
        settings: the variables of all hosts.
        pods: the network of pods.
        versions: the version of each package, as far as it is valid.
        installs: whether this run installs programs.
        has_template: returns whether a template with this name exists.
        tasks_problem: returns why a path is not a tasks file; empty if it is one.
    """
    yield from _check_templates(settings, has_template)
    yield from _check_hooks(settings, tasks_problem)
    yield from _check_unit_names(settings)
    yield from _check_component_settings(settings)
    for plugin in _network.PLUGINS.values():
        yield from plugin.check_values(settings.select_variables, pods=pods)
    yield from _check_container_runtime(settings, versions)
    yield from _check_encryption(settings)
    yield from _check_artifact_source(settings, installs=installs)


def _make_problems(
    host: str, problems: Iterable[tuple[str, str]], effect: Effect = Effect.UNUSABLE
) -> Iterator[Problem]:
    for what, remedy in problems:
        yield Problem(what=what, remedy=remedy, hosts=(host,), effect=effect)


def _check_container_runtime(settings: InventorySettings, versions: Mapping[str, str]) -> Iterator[Problem]:
    for host, values in settings.select_variables(RUNTIME):
        problems = _container_runtime.find_problems(
            values["container_runtime_name"],
            registries=values["container_runtime_registries"],
            proxy=values["container_runtime_proxy"],
            classes=values["container_runtime_classes"],
            imports_archives=_imports_archives(settings, host),
        )
        yield from _make_problems(host, problems)
    for host, values in settings.select_variables(("container_runtime_name",)):
        problems = _container_runtime.find_version_problems(values["container_runtime_name"], versions)
        yield from _make_problems(host, problems)
    for host, values in settings.select_variables(("container_runtime_name", _containerd_rules.VARIABLE)):
        if values["container_runtime_name"] == _container_runtime.CONTAINERD:
            problems = _containerd_rules.find_problems(values[_containerd_rules.VARIABLE])
            yield from _make_problems(host, problems, Effect.INEFFECTIVE)


def _check_encryption(settings: InventorySettings) -> Iterator[Problem]:
    for host, values in settings.select_variables(("masters_encrypted_resources",)):
        what = _check_encrypted_resources(values["masters_encrypted_resources"])
        if what:
            yield Problem(
                what=what, remedy="Name resources, such as secrets or configmaps. Use *.* for all", hosts=(host,)
            )
    for host, values in settings.select_variables(("masters_api_server_flags",)):
        if values["masters_api_server_flags"].get(ENCRYPTION_FLAG, True) in (None, False, [], {}):
            yield Problem(
                what=f"masters_api_server_flags removes {ENCRYPTION_FLAG}, but without it API servers cannot read encrypted Secrets",
                remedy="Keep the flag. To stop encrypting, set masters_encryption to false",
                hosts=(host,),
            )


def _check_artifact_source(settings: InventorySettings, *, installs: bool) -> Iterator[Problem]:
    bundles = {host: values[BUNDLE] for host, values in settings.values.items() if values.get(BUNDLE)}
    for host, bundle in bundles.items():
        manifest = os.path.join(os.path.expanduser(os.path.expandvars(bundle)), BUNDLE_MANIFEST)
        if installs and not os.path.isfile(manifest):
            what = f"{BUNDLE} {show(bundle)} is not an unpacked bundle on the control node"
            yield Problem(
                what=what,
                remedy=f"Unpack the archive, and name the directory with its {BUNDLE_MANIFEST}",
                hosts=(host,),
            )
    for host, values in settings.select_variables(ARTIFACTS):
        source = {name.partition("_")[2]: value for name, value in values.items()}
        directory = os.path.expanduser(os.path.expandvars(source["directory"]))
        problems = _artifacts_plan.find_source_problems(
            source, is_folder=not installs or host in bundles or os.path.isdir(directory)
        )
        yield from _make_problems(host, problems)


def _check_component_settings(settings: InventorySettings) -> Iterator[Problem]:
    # Hosts share the values of their groups, so each is checked once.
    problems: dict[tuple[str, int], list[tuple[str, str]]] = {}
    for host, values in settings.values.items():
        for name, value in values.items():
            if isinstance(value, Mapping):
                if (name, id(value)) not in problems:
                    problems[name, id(value)] = list(_program_settings.find_problems(name, value))
                yield from _make_problems(host, problems[name, id(value)], Effect.NO_START)


def _imports_archives(settings: InventorySettings, host: str) -> bool:
    """Return whether the unit of the collection imports the images of the cluster on this host.

    The default of artifacts_images depends on the source.
    """
    host_values = settings.values[host]
    has_local_source = host_values.get(BUNDLE) or host_values.get("artifacts_source") == "directory"
    images = host_values.get("artifacts_images", "archives" if has_local_source else "registry")
    return images == "archives" and IMAGE_UNIT_TEMPLATE_VARIABLE not in host_values


def _check_encrypted_resources(resources: list[str]) -> str:
    """Return why API servers would reject these resources. A running one would silently keep its old configuration."""
    if not resources:
        return "masters_encrypted_resources is empty, but API servers encrypt at least one resource"
    wrong = [name for name in resources if not RESOURCE.fullmatch(name)]
    if wrong:
        return f"masters_encrypted_resources names {', '.join(map(show, wrong))}, which is not a resource"
    repeated = []
    for index, name in enumerate(resources):
        others = resources[:index] + resources[index + 1 :]
        if _list_matching_entries(name).intersection(others):
            repeated.append(name)
    return f"masters_encrypted_resources includes {', '.join(map(show, repeated))} more than once" if repeated else ""


def _list_matching_entries(resource: str) -> set[str]:
    """Return all entries that include a resource."""
    return {resource, f"*.{resource.partition('.')[2]}", "*.*"}


def _check_unit_names(settings: InventorySettings) -> Iterator[Problem]:
    known = []
    for component in _component_table.iter_components():
        if not component.role:
            known.append(component.name)
            known += [f"{component.name}.{file}" for file in component.files]
    for host, values in settings.values.items():
        unknown = [unit for unit in values.get(UNIT_TEMPLATES, {}) if unit not in known]
        if unknown:
            what = (
                f"{UNIT_TEMPLATES} names {', '.join(map(show, unknown))}, but has an effect on {', '.join(known)} only"
            )
            yield Problem(
                what=what,
                remedy="Correct the name. Units of a role have variables of their own, such as etcd_unit_template",
                hosts=(host,),
            )


def _check_hooks(settings: InventorySettings, tasks_problem: Callable[[str], str]) -> Iterator[Problem]:
    known: dict[str, str] = {}
    for host, values in settings.values.items():
        for name, path in values.get(HOOKS, {}).items():
            if path and path not in known:
                known[path] = tasks_problem(path)
            if path and known[path]:
                remedy = "Use the absolute path of a tasks file, such as one that starts with inventory_dir"
                yield Problem(what=f"{HOOKS}.{name} is {show(path)}, but {known[path]}", remedy=remedy, hosts=(host,))


def check_tasks_file(path: str, *, loader: Any) -> str:
    """Return why a path is no tasks file; empty if it is one."""
    if not os.path.isabs(path):
        return "this path is not absolute"
    try:
        tasks = loader.load_from_file(path)
    except AnsibleError as error:
        return f"it cannot be read: {' '.join(str(error).split())}"
    return "" if isinstance(tasks, list) else "the file has no list of tasks"


def _check_templates(settings: InventorySettings, has_template: Callable[[str], bool]) -> Iterator[Problem]:
    exists: dict[str, bool] = {}
    for host, values in settings.values.items():
        templates = {name: value for name, value in values.items() if name.endswith(TEMPLATE_SUFFIX)}
        for unit, path in values.get(UNIT_TEMPLATES, {}).items():
            templates[f"{UNIT_TEMPLATES}.{unit}"] = path
        for name, value in templates.items():
            if value not in exists:
                exists[value] = has_template(value)
            if not exists[value]:
                yield Problem(
                    what=f"{name} is {show(value)}, but there is no such template on the control node",
                    remedy="Use the name of a template of the role, or the absolute path of your own, such as one that starts with inventory_dir",
                    hosts=(host,),
                )
