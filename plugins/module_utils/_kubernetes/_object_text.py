# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: shows Kubernetes objects as text for a diff, without secret values."""

from __future__ import annotations

import base64
import contextlib
import json
import re
from collections.abc import Mapping, Sequence
from typing import Any, Optional

SECRET = "(secret)"
SECRET_CHANGED = "(secret, changed)"
SHORTEST_HIDDEN = 4

_PLAIN = re.compile(r"[A-Za-z_/][A-Za-z0-9_./:@+-]*\Z")
# Words that YAML does not read as text.
_WORDS = frozenset(("true", "false", "yes", "no", "on", "off", "null", "y", "n"))


def object_texts(before: Optional[Mapping[str, Any]], after: Optional[Mapping[str, Any]]) -> tuple[str, str]:
    """Both sides of a diff. It hides the values of Secrets, but shows which of them change."""
    return _text(_hidden(before, None)), _text(_hidden(after, before))


def without_secrets(message: str, thing: Optional[Mapping[str, Any]]) -> str:
    """A message about an object, without its values if it is a Secret. An admission webhook or policy may quote them."""
    if thing is None or not _is_secret(thing):
        return message
    forms = set()
    for field in ("data", "stringData"):
        for value in map(str, thing[field].values() if isinstance(thing.get(field), Mapping) else ()):
            forms |= {value, base64.b64encode(value.encode("utf-8", "replace")).decode()}
            with contextlib.suppress(ValueError):
                forms.add(base64.b64decode(value).decode())
    # Shorter ones would hide the message itself.
    lines = {
        " ".join(line.split()) for form in forms for line in form.splitlines() if len(line.strip()) >= SHORTEST_HIDDEN
    }
    for line in sorted(lines, key=len, reverse=True):
        message = message.replace(line, SECRET).replace(json.dumps(line, ensure_ascii=False)[1:-1], SECRET)
    return message


def _is_secret(thing: Mapping[str, Any]) -> bool:
    return str(thing.get("kind")).lower() == "secret"


def _text(value: Optional[Mapping[str, Any]]) -> str:
    return "\n".join(yaml_lines(value)) + "\n" if value else ""


def yaml_lines(value: Any) -> list[str]:
    """Plain data as readable YAML, with sorted keys."""
    if isinstance(value, Mapping) and value:
        lines = []
        for key in sorted(value):
            lines += _entry(f"{_scalar(str(key))}:", value[key])
        return lines
    if _is_sequence(value) and value:
        return [line for item in value for line in _item(item)]
    return [_scalar(value)]


def _entry(head: str, value: Any) -> list[str]:
    if isinstance(value, str) and "\n" in value.rstrip("\n"):
        keep = "|" if value.endswith("\n") else "|-"
        return [f"{head} {keep}", *(f"  {line}" if line else "" for line in value.rstrip("\n").split("\n"))]
    if (isinstance(value, Mapping) or _is_sequence(value)) and value:
        return [head, *(f"  {line}" for line in yaml_lines(value))]
    return [f"{head} {_scalar(value)}"]


def _item(value: Any) -> list[str]:
    lines = _entry("-", value) if isinstance(value, str) else yaml_lines(value)
    if isinstance(value, str):
        return lines
    return [f"- {lines[0]}", *(f"  {line}" for line in lines[1:])]


def _scalar(value: Any) -> str:
    if isinstance(value, str) and _PLAIN.match(value) and value.lower() not in _WORDS and not value.endswith(":"):
        return value
    return json.dumps(value, ensure_ascii=False)


def _is_sequence(value: Any) -> bool:
    return isinstance(value, Sequence) and not isinstance(value, (str, bytes))


def _hidden(thing: Optional[Mapping[str, Any]], former: Optional[Mapping[str, Any]]) -> Optional[Mapping[str, Any]]:
    if thing is None or not _is_secret(thing):
        return thing
    shown = dict(thing)
    for field in ("data", "stringData"):
        if isinstance(thing.get(field), Mapping):
            known = (former or {}).get(field) or {}
            shown[field] = {
                key: SECRET if former is None or known.get(key) == value else SECRET_CHANGED
                for key, value in thing[field].items()
            }
    metadata = thing.get("metadata") or {}
    if metadata.get("annotations"):
        # kubectl stores a copy of the whole object in an annotation, including its data.
        kept = {key: SECRET if "last-applied" in key else value for key, value in metadata["annotations"].items()}
        shown["metadata"] = {**metadata, "annotations": kept}
    return shown
