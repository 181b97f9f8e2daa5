"""Changed copies of an inventory that still share the files written by earlier runs."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

import yaml


def link_inventory(inventory: Path, folder: Path, *, exclude: Collection[str] = ()) -> Path:
    """Create a folder with links to the files of an inventory, except some of them and those that each run writes."""
    folder.mkdir()
    for path in inventory.iterdir():
        if path.name not in (".gitignore", ".quorate-run", *exclude):
            (folder / path.name).symlink_to(path.resolve())
    return folder


def inventory_with_groups(inventory: Path, folder: Path, groups: Mapping[str, list[str]]) -> Path:
    """Copy an inventory to a new folder, with other hosts in some of its groups."""
    content: dict[str, Any] = yaml.safe_load((inventory / "hosts.yml").read_text(encoding="utf-8"))
    variables = {
        name: values for group in content.values() for name, values in group.get("hosts", {}).items() if values
    }
    members = {name: list(group["hosts"]) for name, group in content.items() if "hosts" in group}
    for group, names in {**members, **groups}.items():
        content.setdefault(group, {})["hosts"] = {name: variables.get(name) for name in names}
    link_inventory(inventory, folder, exclude=["hosts.yml"])
    (folder / "hosts.yml").write_text(yaml.safe_dump(content), encoding="utf-8")
    return folder
