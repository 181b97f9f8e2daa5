"""Reads the catalog, and turns its entries into the variables of an inventory."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path
from typing import Any

import yaml

from lab.versions import CURRENT
from tests.manual.reader import blocks

from . import sources

Group = dict[str, dict[str, Any]]
"""Entries by the name of their add-on."""


def read_groups() -> list[Group]:
    """Read the catalog. An entry that the manual shows gets its settings from there."""
    groups = yaml.safe_load(Path(__file__).with_name("catalog.yml").read_text(encoding="utf-8"))
    (block,) = blocks("nfs")
    shown = yaml.safe_load(block.text)["addons_extra"]
    return [{name: {**shown.get(name, {}), **entry} for name, entry in group.items()} for group in groups]


def select(groups: list[Group], names: Collection[str]) -> list[Group]:
    """Return the groups with only these add-ons, and those that they need."""
    known = {name: entry for group in groups for name, entry in group.items()}
    unknown = sorted(set(names) - set(known))
    if unknown:
        raise ValueError(f"The catalog has no {', '.join(unknown)}. It has {', '.join(sorted(known))}.")
    wanted = set(names)
    for name in names:
        wanted.update(known[name].get("needs", ()))
    selected = [{name: entry for name, entry in group.items() if name in wanted} for group in groups]
    return [group for group in selected if group]


def build_variables(group: Group, *, previous: bool) -> dict[str, Any]:
    """Return the variables for the versions before or after the upgrade."""
    variables: dict[str, Any] = {"addons_extra": {}, "cluster_versions": {}}
    for name, entry in group.items():
        if "chart" in entry:
            variables["addons_extra"][name] = _build_chart(entry, previous=previous)
        else:
            _add_built_in(variables, entry, previous=previous)
    return variables


def _build_chart(entry: dict[str, Any], *, previous: bool) -> dict[str, Any]:
    chart = {key: value for key, value in entry.items() if key != "previous"}
    if previous:
        return sources.locate_chart({**chart, "version": entry["previous"]}, subdirectory="previous")
    return sources.locate_chart(chart)


def _add_built_in(variables: dict[str, Any], entry: dict[str, Any], *, previous: bool) -> None:
    package = entry["package"]
    variables.update(entry["variables"])
    directory = sources.find_local(package)
    if directory:
        variables.update(artifacts_source="directory", artifacts_directory=str(directory.parent))
        versions = [path.name for path in directory.glob("*.*.*")]
        versions.sort(key=lambda version: [int(number) for number in version.split(".")])
        if len(versions) < 2:
            raise ValueError(f"An upgrade needs two versions in {directory}, each as VERSION/any/FILE.")
    else:
        versions = [entry["previous"], CURRENT[package]]
        if previous:
            variables.setdefault("artifacts_accept_unpinned", []).append(package)
    variables["cluster_versions"][package] = versions[0] if previous else versions[-1]
