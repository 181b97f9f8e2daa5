"""Prints the components that the role in its argument defines, for each of the settings that standard input lists as JSON.

It is a program of its own, because templates only find the filters of the collection if Ansible imports the collection first.
"""

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import init_plugin_loader
from ansible.template import Templar, trust_as_template

ROLE = Path(__file__).resolve().parents[3] / "roles" / sys.argv[1]


def components(settings: dict[str, Any]) -> list[dict[str, Any]]:
    loader = DataLoader()
    files = [ROLE / "defaults/main.yml", *sorted((ROLE / "vars").rglob("*.yml"))]
    variables = {
        name: value
        for file in files
        for name, value in loader.load_from_file(str(file), trusted_as_template=True).items()
    }
    templar = Templar(loader=loader, variables={**variables, **settings})

    def unit(entry: dict[str, Any]) -> str:
        template = (
            (ROLE / "templates" / entry["unit_template"]).read_text(encoding="utf-8")
            if "unit_template" in entry
            else ""
        )
        return str(templar.template(trust_as_template(template)))

    return [{**entry, "unit": unit(entry)} for entry in templar.template(variables[f"{ROLE.name}_components"])]


if __name__ == "__main__":
    init_plugin_loader()
    json.dump([components(settings) for settings in json.load(sys.stdin)], sys.stdout)
