"""Reads the charts that pages name, without installing them."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml

from lab import helm, paths
from lab.versions import CURRENT
from tests.catalog.sources import locate_chart


def render_chart(name: str, entry: Mapping[str, Any], *, inventory: Path) -> list[dict[str, Any]]:
    """Return the objects of an entry of addons_extra, with its hooks and CRDs."""
    entry = locate_chart(entry)
    command = [str(helm.install(paths.cache())), "template", name, entry["chart"], "--include-crds"]
    command.append(f"--kube-version={CURRENT['kubernetes']}")
    flags = {"namespace": "--namespace", "repository": "--repo", "version": "--version"}
    command += [f"{flag}={entry[key]}" for key, flag in flags.items() if key in entry]
    command += [f"--values={path}" for path in (*entry.get("values_files", []), "-")]
    values = json.dumps(entry.get("values", {}))
    done = subprocess.run(command, cwd=inventory, input=values, stdout=subprocess.PIPE, text=True, check=True)
    # PyYAML cannot read a bare =, which some CRDs have in a list of operators.
    text = done.stdout.replace("- =\n", '- "="\n')
    return [one for one in yaml.load_all(text, yaml.CSafeLoader) if one and "kind" in one]
