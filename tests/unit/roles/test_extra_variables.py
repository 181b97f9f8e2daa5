"""Nothing can replace an extra variable. So a role has to parse each list and mapping where it uses it."""

from __future__ import annotations

import re

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables._expressions import (
    ROLES,
    load_declared_variables,
)

EXPRESSION = re.compile(r"\{\{.*?\}\}(?!\})|\{%.*?%\}", re.DOTALL)
# The functions of _trust.py read the text themselves.
PARSERS = r"as_list|as_mapping|as_declared|call\('_define/_trust\.py:"
PARSED = re.compile(rf"( \| default\(.*?\))?\s+\| quorate\.kubernetes\.({PARSERS})| and | is not none")
MERGED = re.compile(r"merge_settings\([^()]*$")


def test_each_use_of_a_list_or_mapping_takes_text() -> None:
    names = [name for name, spec in load_declared_variables().specs.items() if spec.get("type") in ("list", "dict")]
    use = re.compile(rf"(?<![\w.'-])({'|'.join(names)})\b(?![:'])")
    paths = [path for ending in ("yml", "j2") for path in ROLES.rglob(f"*.{ending}") if path.parent.name != "meta"]
    uses = [
        (
            str(path.relative_to(ROLES)),
            match.group(),
            bool(PARSED.match(text, match.end()) or MERGED.search(text, 0, match.start())),
        )
        for path in paths
        for text in EXPRESSION.findall(path.read_text(encoding="utf-8"))
        for match in use.finditer(text)
    ]
    assert len(uses) > 40
    assert [(path, name) for path, name, parsed in uses if not parsed] == []
