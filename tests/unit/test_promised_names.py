"""What the manual of the last release shows still exists, unless the changelog has its upgrade step.

It needs the history of the repository.
"""

from __future__ import annotations

import re

import pytest
import yaml

from tests.cluster import releases
from tests.gate import pages
from tests.gate.pages import ROOT

RELEASE = "341e413b"
NOT_FOR_USERS = {"architecture.md", "deprecated.md", "development-versions.md"}


def read(root, *patterns):
    paths = [path for pattern in patterns for path in root.glob(pattern) if path.name not in NOT_FOR_USERS]
    return "\n".join(path.read_text(encoding="utf-8") for path in paths)


def read_manual(root):
    return read(root, "README.md", "docs/**/*.md", "roles/*/README.md")


def find_words(text):
    return set(re.findall(r"\w+", text))


def walk(entries, *owners):
    """Options or results, with their choices and inner names. Each is a tuple that ends with its own name."""
    for name, entry in (entries or {}).items():
        if not "".join(entry.get("description", "")).startswith(("Deprecated", "Internal.")):
            yield (*owners, name)
            yield from ((*owners, name, str(choice)) for choice in entry.get("choices", ()))
            yield from walk(entry.get("suboptions") or entry.get("options") or entry.get("contains"), *owners, name)


def list_playbooks(root):
    return {(path.stem,) for path in root.glob("playbooks/*.yml")}


def list_variables(root):
    roles = [path.parents[1] for path in root.glob("roles/*/meta/argument_specs.yml")]
    return {name for role in roles for entry in pages.specs_of(role).values() for name in walk(entry.get("options"))}


def list_public_modules(root):
    names = set()
    for path in root.glob("plugins/modules/*.py"):
        documentation = pages.document(path, "DOCUMENTATION")
        if pages.INTERNAL not in documentation["extends_documentation_fragment"]:
            names.add((path.stem,))
            names.update(walk(documentation.get("options"), path.stem, "option"))
            names.update(walk(pages.document(path, "RETURN"), path.stem, "result"))
    return names


def list_template_variables(root, release):
    """Users copy templates, so the private variables and the filters that those of the release read have to stay."""
    templates = read(release, "roles/*/templates/**/*.j2")
    used = {*re.findall(r"\b__[a-z]\w+", templates), *re.findall(r"\| *quorate\.kubernetes\.(\w+)", templates)}
    defined = find_words(read(root, "roles/**/*.yml", "playbooks/**/*.yml"))
    return {(name,) for name in used & (defined | {path.stem for path in root.glob("plugins/filter/*.py")})}


def list_result_keys(root, release):
    """The keys in the manual's JSON, and the other names in its code spans, that the plugins have as a text."""
    shown = re.findall(r'"(\w+)":|`(\w+)`', read_manual(release))
    written = set(
        re.findall(r'"(\w+)"', read(release, "plugins/plugin_utils/_status/*.py", "plugins/plugin_utils/_r*/*.py"))
    )
    keys = {in_json or in_span for in_json, in_span in shown} & written
    return {(key,) for key in keys & find_words(read(root, "plugins/**/*.py"))}


def list_exit_codes(root):
    """The scenarios compare the codes of real runs with the manual."""
    manual = read_manual(root)
    tables = re.findall(r"(?im)^\| exit code.*\n(?:\|.*\n)+", manual)
    in_tables = re.findall(r"(?m)^\| `?(\d+)", "".join(tables))
    return {(f"exit code {code}",) for code in (*in_tables, *re.findall(r"(?i)exit code (\d+)", manual))}


def read_upgrade_steps():
    released = yaml.safe_load(read(ROOT, "changelogs/changelog.yaml"))["releases"].values()
    fragments = [yaml.safe_load(path.read_text(encoding="utf-8")) for path in ROOT.glob("changelogs/fragments/*.y*ml")]
    changes = [*fragments, *(one.get("changes", {}) for one in released)]
    return [step for change in changes for step in change.get("breaking_changes", [])]


def has_step(name, steps):
    """One step has to name it and its owner as code, so that a common word in a sentence does not count."""
    if name[0].startswith("exit code"):
        return any(name[0] in step for step in steps)
    return any({name[0], name[-1]} <= find_words(" ".join(re.findall(r"``(.+?)``", step))) for step in steps)


@pytest.fixture(scope="module")
def release(tmp_path_factory):
    return releases.check_out(RELEASE, tmp_path_factory.mktemp("release") / "collection")


KINDS = {
    "playbooks": lambda root, _release: list_playbooks(root),
    "variables": lambda root, _release: list_variables(root),
    "public modules": lambda root, _release: list_public_modules(root),
    "exit codes": lambda root, _release: list_exit_codes(root),
    "keys of reports": list_result_keys,
    "template variables": list_template_variables,
}


@pytest.mark.parametrize("kind", KINDS)
def test_name_of_the_manual_exists_or_has_an_upgrade_step(kind, release):
    promised = KINDS[kind](release, release)
    gone = promised - KINDS[kind](ROOT, release)
    steps = read_upgrade_steps()
    assert promised
    assert sorted(name for name in gone if not has_step(name, steps)) == []
