"""The names that the product has: variables, playbooks, plugins, scenarios, units and targets of make."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import yaml

from plugins.module_utils import _component_table
from tests.gate import pages as reference
from tests.manual import pages, shell
from tests.manual.pages import ROOT

ROLES = sorted(path.parents[1] for path in ROOT.glob("roles/*/meta/argument_specs.yml"))
# These begin like the variables of a role: a group, a value of hook_step, and the variables of the rulebook heal_etcd.
NO_VARIABLES = {"etcd_spares", "reboot_hosts", "etcd_arguments", "etcd_inventory"}
FOREIGN_UNITS = {"fapolicyd", "firewalld", "haproxy", "nftables", "nm-cloud-setup", "systemd-journald"}
# Their operands are units.
UNIT_VERBS = {
    "cat",
    "disable",
    "edit",
    "enable",
    "is-active",
    "list-timers",
    "reload",
    "restart",
    "show",
    "start",
    "status",
    "stop",
}


@cache
def variables() -> frozenset[str]:
    return frozenset(
        name for role in ROLES for entry in reference.specs_of(role).values() for name in entry.get("options") or {}
    )


@cache
def plugins() -> frozenset[str]:
    routes = yaml.safe_load((ROOT / "meta/runtime.yml").read_text(encoding="utf-8"))["plugin_routing"]
    files = [*ROOT.glob("plugins/*/*.py"), *ROOT.glob("extensions/eda/**/*")]
    return frozenset([*(path.stem for path in files), *(name for kind in routes.values() for name in kind)])


@cache
def playbooks() -> frozenset[str]:
    return frozenset(path.stem for path in ROOT.glob("playbooks/*.yml"))


@cache
def scenarios() -> frozenset[str]:
    return frozenset(path.parent.name for path in ROOT.glob("molecule/*/molecule.yml"))


@cache
def units() -> frozenset[str]:
    """Components, other services with a template, and the timers of the control node."""
    templates = [path.name.partition(".")[0] for path in ROOT.glob("roles/*/templates/*.service.j2")]
    timers = [value for role in ROLES for name, value in reference.defaults_of(role).items() if name.endswith("_unit")]
    return frozenset([*(one.name for one in _component_table.iter_components()), *templates, *timers])


@cache
def targets() -> frozenset[str]:
    return frozenset(
        " ".join(re.findall(r"^\.PHONY: (.*)", (ROOT / "Makefile").read_text(encoding="utf-8"), re.MULTILINE)).split()
    )


def unknown_variables(page: Path) -> set[str]:
    """Words that begin like a variable of a role, but are no name of the product."""
    text = page.read_text(encoding="utf-8")
    named = {*re.findall(r"`([a-z]+_[a-z0-9_]+)(?:[:=][^`]*)?`", text), *re.findall(r"-e ([a-z0-9_]+)=", text)}
    for block in pages.blocks(page):
        if block.language == "yaml":
            named.update(re.findall(r"^ *([a-z]+_[a-z0-9_]+):", block.text, re.MULTILINE))
    ours = {name for name in named if name.startswith(tuple(f"{role.name}_" for role in ROLES))}
    artifacts = set(_component_table.build_artifact_table())
    return ours - variables() - plugins() - playbooks() - scenarios() - artifacts - NO_VARIABLES


def unknown_content(page: Path) -> set[str]:
    """What follows quorate.kubernetes., but is no playbook, plugin or role."""
    named = set(re.findall(r"\bquorate\.kubernetes\.([a-z_]+)", page.read_text(encoding="utf-8")))
    return named - playbooks() - plugins() - {role.name for role in ROLES}


def unknown_targets(page: Path) -> set[str]:
    named = {word for words in shell.of_page(page) if words[0] == "make" for word in words[1:]}
    return {word for word in named if not word.startswith("-") and "=" not in word} - targets()


def unknown_units(page: Path) -> set[str]:
    named = [unit for words in shell.of_page(page) for unit in _units(words)]
    named += [span for span in pages.code_spans(page) if re.fullmatch(r"[\w-]+\.(service|timer)", span)]
    # A word in capitals is a placeholder.
    return {unit for unit in named if not unit.isupper() and unit.rsplit(".", 1)[0] not in units() | FOREIGN_UNITS}


def _units(words: list[str]) -> Iterator[str]:
    operands = [word for word in words[1:] if not word.startswith("-")]
    if words[0] == "systemctl" and UNIT_VERBS.intersection(operands[:1]):
        yield from operands[1:]
    if words[0] == "journalctl":
        yield from re.findall(r" (?:-u|--unit)[ =](\S+)", " ".join(words))
