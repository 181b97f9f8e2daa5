"""An empty value never disables a safety check. The cases follow from the argument specifications, so a new variable or option is tested too."""

from __future__ import annotations

import importlib
import re
from pathlib import Path

import pytest
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _arguments
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _empty_values, _variables
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions

KNOWN, DEFAULTS = _expressions.load_declared_variables(), _expressions.load_role_defaults()
EMPTY = (None, "", " ", "\n")

# The words in the name of a setting that say which of its values is the careful one.
WAIVES = re.compile(
    r"accept|allow|confirmed|delete|emptydir|force|ignore|lost|older_keys|take_over|unmanaged|insecure|skip"
)
GUARDS = re.compile(
    r"approved|check$|compromised|drain$|encrypt|fail_on|lock_|^pki_(archive_)?passphrase|verif|^cluster_network_policy$"
)


def outcome(name, value):
    """What a run makes of the result of an expression."""
    if _empty_values.check_value(name, value, spec=KNOWN.specs[name], is_literal=False):
        return "refused"
    if KNOWN.means_default(name, value):
        return DEFAULTS.get(name)
    checked = _variables.check({"m1": {name: value}}, known=KNOWN)
    return "refused" if checked.problems else checked.values["m1"][name]


def described_with(words):
    return {name for name, spec in KNOWN.specs.items() if words in "".join(spec["description"])}


def is_on(value):
    return value not in ("auto", "none") and bool(value.strip() if isinstance(value, str) else value)


def test_empty_value_waives_nothing():
    names = [name for name in KNOWN.specs if WAIVES.search(name)]
    assert {"reset_confirmed", "artifacts_accept_unpinned", "remove_drain_emptydir"} <= set(names)
    found = {name for name in names for value in EMPTY if (got := outcome(name, value)) != "refused" and is_on(got)}
    # Its default is true only for a single member, which cannot restart without downtime.
    assert found == {"etcd_accept_downtime"}


def test_empty_value_turns_no_guard_off():
    names = [name for name in KNOWN.specs if GUARDS.search(name)]
    assert {
        "cluster_plan_approved",
        "artifacts_lock_file",
        "workers_drain",
        "masters_encryption",
        "pki_passphrase",
    } <= set(names)
    assert [(name, value) for name in names for value in EMPTY if not is_on(outcome(name, value))] == []


def test_empty_value_is_the_default_unless_the_page_of_the_role_says_otherwise():
    differing = {
        name
        for name in KNOWN.specs
        if outcome(name, "") not in ("refused", DEFAULTS.get(name)) and DEFAULTS.get(name) != []
    }
    assert differing <= described_with("Empty for ")
    assert differing.isdisjoint(("cluster_remote", "etcd_snapshot_destination", "etcd_snapshot_schedule"))


def test_pages_of_the_roles_say_what_an_empty_value_does():
    assert described_with("An empty value is refused") == set(_empty_values.REFUSED)
    assert described_with("from an expression or from C(-e) is refused") == set(_empty_values.REFUSED_UNLESS_LITERAL)
    assert described_with("V(none) turns it off") == set(_empty_values.TAKES_OFF)
    replaced = {name for name in described_with("Empty for ") if KNOWN.means_default(name, "")}
    assert {name for name in replaced if KNOWN.get_default(name) != ""} == set()


def test_switch_of_a_module_takes_no_empty_value():
    """Ansible refuses an empty text for a switch, and null if the switch has a default."""
    plugins, checked = Path(_variables.__file__).parents[3], set()
    for path in (
        *plugins.glob("modules/*.py"),
        *plugins.glob("plugin_utils/**/_*_step.py"),
        *plugins.glob("plugin_utils/**/_*_action.py"),
    ):
        dotted_name = ".".join(path.relative_to(plugins).with_suffix("").parts)
        module = importlib.import_module(f"ansible_collections.quorate.kubernetes.plugins.{dotted_name}")
        options = getattr(module, "ARGUMENT_SPEC", {})
        if hasattr(module, "Arguments"):
            options = _arguments.build_specification(module.Arguments)
        for name, spec in options.items():
            # Like kubectl, which needs this flag on every node that has a DaemonSet.
            if WAIVES.search(name) and name != "ignore_daemonsets":
                checked.add((path.stem, name))
                for value in (None, ""):
                    result = ArgumentSpecValidator({name: spec}).validate({name: value})
                    got = result.validated_parameters[name]
                    assert result.error_messages or not (any(got) if isinstance(got, list) else got), (
                        path.name,
                        name,
                        value,
                    )
    assert {
        ("etcd_quorum", "force"),
        ("node", "delete_emptydir_data"),
        ("_rotation_step", "accept_downtime"),
    } <= checked


@pytest.mark.parametrize(
    ("name", "value", "words"),
    [
        ("cluster_network", None, "Write one of flannel, none"),
        ("cluster_etcd_preference", None, "reads None as null"),
        ("cluster_cloud_provider", None, None),
        ("cluster_network", "", None),
        ("cluster_plan_approved", "", "To turn it off, write none"),
        ("cluster_plan_approved", "none", None),
        ("artifacts_lock_file", "null", "taken literally"),
        ("status_directory", "none", "taken literally"),
        ("masters_admission_plugins", "None", "taken literally"),
        ("node_zone", "None", "taken literally"),
        ("node_zone", "none", None),
        ("etcd_snapshot_destination", "", None),
        ("etcd_snapshot_destination", None, None),
        ("rotate_only", "", "is empty"),
        ("rotate_only", [], None),
    ],
)
def test_value_that_is_written_out(name, value, words):
    found = _empty_values.check_value(name, value, spec=KNOWN.specs[name], is_literal=True)
    assert words in ". ".join(found) if words else found is None
