"""Copy default versions from the component table into the files that cannot import it. python -m tests.gate.pages (make docs) writes them.

In the YAML files of a scenario, end a line with a comment such as "# make docs: previous kubernetes" or "# make docs: newest etcd".
The last version in that line then follows the table.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path

from lab.versions import CURRENT, OLDEST, PREVIOUS

ROOT = Path(__file__).resolve().parents[2]
VERSION = r"\d+\.\d+\.\d+"
RELEASES = {"newest": CURRENT, "previous": PREVIOUS, "oldest": OLDEST}
MARKED = re.compile(
    rf"(?<![\d.]){VERSION}(?P<rest>[^\d\n]*# make docs: (?P<release>\w+) (?P<package>\w+))$", re.MULTILINE
)

CLUSTER_VERSION = r'^ *cluster_version: "?'
# Users read and copy these files, so they have no such comments. For each package: the text before the version, at its first place.
FOR_USERS: Mapping[str, Mapping[str, str]] = {
    "roles/cluster/defaults/main.yml": {"kubernetes": CLUSTER_VERSION},
    "roles/cluster/meta/argument_specs.yml": {"kubernetes": r"^ +cluster_version:\n(?:.*\n)*? +default: "},
    "examples/cluster/inventory/group_vars/all.yml": {"kubernetes": CLUSTER_VERSION},
    "inventories/*/group_vars/all.yml": {"kubernetes": CLUSTER_VERSION},
    "docs/examples/guestbook/values.yaml": {"busybox": r"^image: .*busybox:"},
    "docs/get-started.md": {"kubernetes": CLUSTER_VERSION},
    "docs/upgrades.md": {"kubernetes": CLUSTER_VERSION, "etcd": r'^ +etcd: "', "runc": r'^ +runc: "'},
}


def with_marked_versions(text: str) -> str:
    return MARKED.sub(lambda found: RELEASES[found["release"]][found["package"]] + found["rest"], text)


def with_newest_versions(path: Path, places: Mapping[str, str]) -> str:
    text = path.read_text(encoding="utf-8")
    for package, before in places.items():
        text, count = re.subn(
            rf"({before}){VERSION}(-\w+)?", rf"\g<1>{CURRENT[package]}", text, count=1, flags=re.MULTILINE
        )
        if not count:
            raise ValueError(f"{path} names no version of {package}: adapt FOR_USERS in {__file__}")
    return text


def generated() -> dict[Path, str]:
    """The content of all files with such versions, by path."""
    scenarios = {
        path: path.read_text(encoding="utf-8") for path in ROOT.glob("molecule/**/*.yml") if not path.is_symlink()
    }
    return {
        **{path: with_marked_versions(text) for path, text in scenarios.items() if MARKED.search(text)},
        **{
            path: with_newest_versions(path, places)
            for pattern, places in FOR_USERS.items()
            for path in ROOT.glob(pattern)
        },
    }
