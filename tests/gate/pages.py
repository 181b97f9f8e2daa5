"""Generate the reference documentation: PYTHONPATH=collections python -m tests.gate.pages (make docs).

- roles/*/README.md: the table of variables, from meta/argument_specs.yml. The text above the table is written by hand.
- roles/*/tasks/main.yml: the comment with the steps of the role. Also their table in a README.md that has one: see role_steps.py.
- roles/pki/tasks/certificates.yml: the table of certificates in its comment.
- roles/status/README.md: also the table of the checks of the playbook status.
- docs/reference/variables.md and versions.md: the whole page.
- docs/reference/playbooks.md: the table of playbooks, from the comment at the top of each.
- docs/reference/ports.md and files.md: the tables of ports, metrics and units, from the component table.
- docs/reference/modules.md: the tables of modules, from their documentation.
- docs/reference/sizes.md: the table of settings by size.
- docs/reference/cis.md: the table of CIS checks, from tests/cluster/cis.py.
- the default versions in inventories, scenarios and pages: see default_versions.py.
- docs/settings.md: the table of settings that cannot change.
- docs/tested.md: the table of commands that no test runs.
- CHANGELOG.md: the whole page.
"""

from __future__ import annotations

import ast
import os
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml

from plugins.module_utils import _component_table, _reservations
from plugins.plugin_utils._settings._sizes import _size_table
from tests.cluster import cis
from tests.gate import (
    changelog,
    default_versions,
    fixed_settings,
    role_steps,
    unrun_blocks,
    variable_page,
)

VARIABLES = (
    "The [reference](../../docs/reference/variables.md) has the variables of this role, with their types and defaults."
)
CHECKS = "| Check | Requirement | Result |"
ROOT = Path(__file__).resolve().parents[2]
REFERENCE = ROOT / "docs/reference"
# How code names a page: by its path in the collection, with or without an anchor.
ADDRESS = r"((?:docs/[\w/-]+|roles/\w+/README)\.md)(?:#([\w-]+))?"


def markdown(value: str | Sequence[str] | None) -> str:
    """A description of Ansible as Markdown: join its paragraphs, and replace markup such as O(name) with code."""
    text = " ".join([value] if isinstance(value, str) else value or [])
    for letter in "OVEICBM":
        text = text.replace(f"{letter}(", "`(")
    pieces = text.split("`(")
    closed = [piece.replace(")", "`", 1) for piece in pieces[1:]]
    return "`".join([pieces[0], *closed]).replace("|", "\\|").replace("\n", " ").strip()


def linked(text: str, *, directory: Path) -> str:
    """Turn each address of the manual in a text into a link, for a page in this directory."""

    def link(address: re.Match[str]) -> str:
        title = (ROOT / address[1]).read_text(encoding="utf-8").partition("\n")[0].removeprefix("# ")
        return f"[{title}]({os.path.relpath(ROOT / address[0], directory)})"

    return re.sub(rf"(?<= ){ADDRESS}", link, text)


def yaml_text(value: Any) -> str:
    """A value as YAML on one line."""
    return yaml.safe_dump(value, default_flow_style=True, width=10_000).removesuffix("\n...\n").strip()


def page(text: str) -> str:
    """End the README.md of a role with the way to its variables. Text of its own may stand before that."""
    return f"{text.split(VARIABLES)[0].strip()}\n\n{VARIABLES}\n"


def specs_of(role: Path) -> dict[str, Any]:
    return dict(yaml.safe_load((role / "meta/argument_specs.yml").read_text(encoding="utf-8"))["argument_specs"])


def defaults_of(role: Path) -> dict[str, Any]:
    path = role / "defaults/main.yml"
    return dict(yaml.safe_load(path.read_text(encoding="utf-8")) or {}) if path.exists() else {}


def shown_defaults(role: Path) -> dict[str, Any]:
    """The defaults that a new cluster gets. The role has the pod network of clusters without a record of it."""
    return {
        **defaults_of(role),
        "cluster_pod_network": constant(
            ROOT / "plugins/plugin_utils/_settings/_sizes/_initial_defaults.py", "WIDE_POD_NETWORK"
        ),
    }


def rendered(role: Path) -> str:
    """The updated README.md of a role."""
    return page((role / "README.md").read_text(encoding="utf-8"))


def with_steps(role: Path, readme: str) -> dict[Path, str]:
    """The README.md and tasks/main.yml of a role, with its current steps. A role that runs alone has none."""
    pages = {role / "README.md": readme}
    playbook = role_steps.find_playbook(role)
    if playbook:
        tasks = role / "tasks/main.yml"
        pages[tasks] = role_steps.with_overview(tasks.read_text(encoding="utf-8"), role=role, playbook=playbook)
        if role_steps.HEADING in readme:
            pages[role / "README.md"] = with_table(readme, role_steps.HEADING, role_steps.list_rows(role, playbook))
    return pages


def with_checks(text: str) -> str:
    """Update the table of CIS checks, and their numbers in the text."""
    passing = sum(check.deviation is None for check in cis.CHECKS)
    text = re.sub(r"passes \d+ of the \d+", f"passes {passing} of the {len(cis.CHECKS)}", text)
    rows = [f"| {check.number} | {check.title} | {describe_result(check)} |" for check in cis.CHECKS]
    return with_table(text, CHECKS, rows)


def describe_result(check: cis.Check) -> str:
    return f"[FAIL](#why-checks-fail): {check.deviation.reason}" if check.deviation else "PASS"


# --- docs/reference ----------------------------------------------------------------------------------------------------


def variable_row(name: str, option: Mapping[str, Any], *, default: Any) -> str:
    kind = option.get("type", "str") + (f" of {option['elements']}" if "elements" in option else "")
    value = "*computed*" if "{{" in yaml_text(default) else f"`{yaml_text(default)}`".replace("|", "\\|")
    meaning = linked(markdown(option.get("description")), directory=REFERENCE)
    choices = [f"`{choice}`" for choice in option.get("choices", ())]
    if any(choice not in meaning for choice in choices):
        meaning += f" One of {', '.join(choices)}."
    return f"| `{name}` | {kind} | {value} | {meaning} |"


def variable_rows(roles: Sequence[Path]) -> dict[str, str]:
    """The table row of each variable, by name. Left out are required variables, which the playbooks set."""
    result = {}
    for role in roles:
        defaults = shown_defaults(role)
        for name, option in (one for entry in specs_of(role).values() for one in (entry.get("options") or {}).items()):
            if not option.get("required"):
                result[name] = variable_row(name, option, default=defaults[name])
    return result


def with_table(text: str, heading: str, rows: Iterable[str]) -> str:
    """Replace the rows of the table that has this heading."""
    before, found, after = text.partition(f"{heading}\n")
    if not found:
        raise ValueError(f"There is no table {heading}")
    separator = "|" + " --- |" * (heading.count("|") - 1)
    _old_rows, gap, rest = after.partition("\n\n")
    return before + "\n".join([heading, separator, *rows]) + (gap + rest or "\n")


PLAYBOOKS = "| Playbook | What it does | Usual variables |"


def playbook_row(name: str, source: str) -> str:
    """From the comment at the top of a playbook: its first sentence, and its lines "Usual variables:" and "Manual:"."""
    found = re.match(
        rf"---\n# (.*?)[:.]\s(?:.*\n)??(?:#.*\n)*?(?:# Usual variables: (.*)\n)?# Manual: ({ADDRESS})\n", source
    )
    if not found:
        raise ValueError(
            f"The comment at the top of playbooks/{name}.yml must begin with a sentence, and end with: # Manual: docs/PAGE.md"
        )
    summary = re.sub(r"the playbook (\w+)", r"`\1`", found[1])
    usual = re.sub(r"\w+", r"`\g<0>`", found[2] or "")
    return f"| [`{name}`]({os.path.relpath(ROOT / found[3], REFERENCE)}) | {summary}. | {usual} |"


def with_playbooks(text: str) -> str:
    """Update the table of playbooks. site comes first."""
    paths = sorted(ROOT.glob("playbooks/*.yml"), key=lambda path: (path.stem != "site", path.stem))
    return with_table(text, PLAYBOOKS, (playbook_row(path.stem, path.read_text(encoding="utf-8")) for path in paths))


PORTS = "| Local port | Component | For |"
METRICS = "| Component | Metrics |"
UNITS = "| Unit | On |"
HOSTS = {
    "vxlan_filter": "masters and workers with [flannel's VXLAN](../network.md#who-may-send-vxlan)",
    "metadata_filter": "pool machines with `node_metadata_addresses`",
    "source_check": "masters and workers with [flannel](../network.md#pods-keep-to-their-own-addresses)",
    "pool_approver": "masters, if the cluster has [pools](../pools.md)",
    "etcd": "etcd nodes",
    "etcd_events": "etcd nodes, with [a separate etcd for Events](../large-clusters.md#store-events-in-a-separate-etcd)",
    "master": "masters",
    "etcd_balancer": "masters that [prefer their own etcd member](../how-it-works.md#api-servers-and-etcd)",
    "network_policy": "masters and workers, if [NetworkPolicies](../network.md#enforce-networkpolicies) are enforced",
    "isolation": "masters and workers of an [isolated](../clusters.md#what-the-isolation-stops) cluster",
    "virtual_address": "masters, with a [virtual IP address](../access.md#use-a-virtual-ip-address-vip)",
    "node": "masters and workers",
    **{name: f"masters and workers with `container_runtime_name: {name}`" for name in _component_table.RUNTIMES},
}


def with_ports(text: str) -> str:
    """Update the tables of local ports and metrics."""
    components = list(_component_table.iter_components())
    ports = sorted((port, one.name, purpose) for one in components for port, purpose in one.local_ports.items())
    text = with_table(text, PORTS, (f"| {port} | `{name}` | {purpose} |" for port, name, purpose in ports))
    return with_table(text, METRICS, (f"| `{one.name}` | `{one.metrics}` |" for one in components if one.metrics))


def with_units(text: str) -> str:
    """Update the table of systemd units."""
    units: dict[str, list[str]] = {}
    for one in _component_table.iter_components():
        hosts = ", ".join(HOSTS.get(kind, f"hosts with `{kind}: true`") for kind in one.kinds)
        units.setdefault(hosts, []).append(f"`{one.name}`")
    rows = (f"| {', '.join(names)} | {hosts} |" for hosts, names in units.items())
    return with_table(text, UNITS, rows)


SIZES = "| Variable | Key | By the number of nodes | Source |"


def with_sizes(text: str) -> str:
    """Update the table of the settings that follow the size."""
    above = dict(zip(_size_table.SIZES[1:], _size_table.SIZES))

    def values(row: _size_table.SizedSetting) -> str:
        return "; ".join(
            f"{f'above {above[size]}: ' if size in above else ''}`{str(value).replace(chr(39), '')}`"
            for size, value in row.values.items()
        )

    rows = (
        f"| `{row.variable}` | {row.key and f'`{row.key}`'} | {values(row)} | {row.source} |"
        for row in _size_table.SIZED_SETTINGS
    )
    return with_table(text, SIZES, rows)


MODULES = "| Module | What it does |"
INTERNAL_MODULES = "| Internal module | Its step |"
INTERNAL = "quorate.kubernetes._internal"
INTERNAL_MARK = "Internal."


def constant(path: Path, name: str) -> Any:
    """A literal of a plugin, without importing the plugin. None if it has none of this name."""
    for node in ast.parse(path.read_text(encoding="utf-8")).body:
        if isinstance(node, ast.Assign) and [getattr(target, "id", "") for target in node.targets] == [name]:
            return ast.literal_eval(node.value)
    return None


def document(path: Path, name: str) -> Any:
    """A documentation block of a plugin."""
    return yaml.safe_load(constant(path, name) or "")


def with_modules(text: str, modules: Iterable[Mapping[str, Any]]) -> str:
    """Update the tables of modules, given their documentation."""
    tables: dict[str, list[str]] = {MODULES: [], INTERNAL_MODULES: []}
    for module in modules:
        heading = INTERNAL_MODULES if INTERNAL in module.get("extends_documentation_fragment", ()) else MODULES
        summary = markdown(module["short_description"]).removeprefix(f"{INTERNAL_MARK} ")
        tables[heading].append(f"| `{module['module']}` | {summary} |")
    for heading, lines in tables.items():
        text = with_table(text, heading, lines)
    return text


STATUS_CHECKS = "| Check | Question | Remedy |"


def with_status_checks(text: str) -> str:
    """Update the table of the checks of the playbook status."""
    source = ast.parse((ROOT / "plugins/plugin_utils/_report/_status/_checks.py").read_text(encoding="utf-8"))
    entries = [
        node.args for node in ast.walk(source) if isinstance(node, ast.Call) and getattr(node.func, "id", "") == "Check"
    ]
    cells = [map(ast.literal_eval, (name, question, remedy)) for name, question, _verdict, remedy in entries]
    return with_table(
        text, STATUS_CHECKS, (f"| `{name}` | {question} | {remedy} |" for name, question, remedy in cells)
    )


def versions() -> str:
    """The page of default versions and download URLs."""
    releases = {line: _component_table.versions(line) for line in reversed(_component_table.KUBERNETES)}
    newest = next(iter(releases))
    packages = [name for name in releases[newest] if name != "kubernetes"]
    etcd = releases[newest]["etcd"]
    lines = [
        "# Versions",
        "",
        "Set `cluster_version` to the version of Kubernetes that you want. The other binaries of a new cluster get the versions in this table.",
        "A running cluster [keeps its versions](../upgrades.md#a-cluster-keeps-its-versions) until you run `upgrade`.",
        "",
        "| | " + " | ".join(f"Kubernetes {line}" for line in releases) + " |",
        "| --- |" + " --- |" * len(releases),
        "| default patch version | " + " | ".join(one["kubernetes"] for one in releases.values()) + " |",
        *(f"| {name} | " + " | ".join(one[name] for one in releases.values()) + " |" for name in packages),
        "",
        "[What is tested](../tested.md#tested) says which of these versions the tests run.",
        "",
        "To install another version of a binary, pin it:",
        "",
        "```yaml",
        "# inventory/group_vars/all.yml",
        f'cluster_versions: {{etcd: "{etcd}"}}',
        "```",
        "",
        "## Where the files come from",
        "",
        "With `artifacts_source: official`, which is the default, hosts or the control node download these files.",
        "For ARM hosts, read `arm64` for `amd64`, and `aarch64` for `x86_64`.",
        "For an [air gap](../downloads.md#install-offline-in-an-air-gap), the first two columns are the layout of `artifacts_directory`.",
        "",
        f"| Directory, for Kubernetes {newest} | Files | URL |",
        "| --- | --- | --- |",
    ]
    for name, package in sorted(_component_table.build_artifact_table().items()):
        version = releases[newest][name]
        address = str(package.get("url") or "")
        for placeholder, value in (
            ("{version}", version),
            ("{architecture}", "amd64"),
            ("{machine}", "x86_64"),
            ("{package}", name),
        ):
            address = address.replace(placeholder, value)
        address = f"`{address.replace('{file}', 'FILE')}`" if address else "a container image"
        files = " ".join(f"`{file}`" for file in package["files"])
        architecture = "any" if package.get("control_node") else "amd64"
        lines.append(f"| `{name}/{version}/{architecture}` | {files} | {address} |")
        for build, about in package.get("builds", {}).items():
            files = " ".join(f"`{file}.{build}`" for file in package["files"])
            lines.append(
                f"| `{name}/{version}/amd64`, {build} build | {files} | `{about['url'].format(version=version, architecture='amd64')}` |"
            )
    return "\n".join(lines) + "\n"


def with_reservations(text: str) -> str:
    rows = [
        [f"{size} GiB of memory", *(f"{amount} MiB" for amount in row.values())]
        for size, row in _reservations.MEBIBYTES.items()
    ]
    rows.append(
        [
            f"each CPU, up to {_reservations.MAX_COUNTED_CPUS}",
            *(f"{amount}m" for amount in _reservations.MILLICORES_PER_CPU.values()),
        ]
    )
    return with_table(text, "| Host | Node | Master | etcd member |", (f"| {' | '.join(cells)} |" for cells in rows))


def with_fixed_settings(text: str) -> str:
    return with_table(text, fixed_settings.HEADING, fixed_settings.list_rows())


def with_unrun_blocks(text: str) -> str:
    return with_table(unrun_blocks.with_numbers(text), unrun_blocks.HEADING, unrun_blocks.list_rows())


def generated() -> dict[Path, str]:
    """The content of all generated pages, by path."""
    roles = sorted(path.parent.parent for path in (ROOT / "roles").glob("*/meta/argument_specs.yml"))
    modules = [document(path, "DOCUMENTATION") for path in sorted(ROOT.glob("plugins/modules/[a-z]*.py"))]
    pages = {
        **{path: text for role in roles for path, text in with_steps(role, rendered(role)).items()},
        REFERENCE / "variables.md": variable_page.page(variable_rows(roles)),
        REFERENCE / "versions.md": versions(),
        ROOT / "CHANGELOG.md": linked(changelog.render(ROOT / "changelogs"), directory=ROOT),
    }
    tables: dict[Path, Callable[[str], str]] = {
        REFERENCE / "playbooks.md": with_playbooks,
        REFERENCE / "ports.md": with_ports,
        REFERENCE / "files.md": with_units,
        REFERENCE / "modules.md": lambda text: with_modules(text, modules),
        REFERENCE / "sizes.md": with_sizes,
        REFERENCE / "cis.md": with_checks,
        ROOT / "roles/pki/tasks/certificates.yml": role_steps.with_certificates,
        ROOT / "roles/status/README.md": with_status_checks,
        ROOT / "docs/tested.md": with_unrun_blocks,
        ROOT / "docs/settings.md": lambda text: with_reservations(with_fixed_settings(text)),
    }
    return {
        **pages,
        **{path: update(pages.get(path) or path.read_text(encoding="utf-8")) for path, update in tables.items()},
    }


def main() -> None:
    # The pages of the roles show the default versions, so these come first.
    for files in (default_versions.generated, generated):
        for path, text in files().items():
            path.parent.mkdir(exist_ok=True)
            path.write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
