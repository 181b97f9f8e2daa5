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
MIN_HIDDEN_LENGTH = 4

_PLAIN = re.compile(r"[A-Za-z_/][A-Za-z0-9_./:@+-]*\Z")
# Words that YAML does not read as text.
_KEYWORDS = frozenset(("true", "false", "yes", "no", "on", "off", "null", "y", "n"))


def format_diff_sides(before: Optional[Mapping[str, Any]], after: Optional[Mapping[str, Any]]) -> tuple[str, str]:
    """Return both sides of a diff. It hides the values of Secrets, but shows which of them change."""
    return _format_object(_hide_values(before, None)), _format_object(_hide_values(after, before))


def redact_secret_values(message: str, manifest: Optional[Mapping[str, Any]]) -> str:
    """Return a message about an object, without its values if it is a Secret.

    An admission webhook or policy may quote them.
    """
    if manifest is None or not _is_secret(manifest):
        return message
    lines: set[str] = set()
    for form in _collect_encodings(manifest):
        # Shorter lines would hide the message itself.
        long_lines = [line for line in form.splitlines() if len(line.strip()) >= MIN_HIDDEN_LENGTH]
        lines.update(" ".join(line.split()) for line in long_lines)
    for line in sorted(lines, key=len, reverse=True):
        escaped_line = json.dumps(line, ensure_ascii=False)[1:-1]
        message = message.replace(line, SECRET).replace(escaped_line, SECRET)
    return message


def _collect_encodings(secret: Mapping[str, Any]) -> set[str]:
    """Return each value of a Secret as it is, encoded with base64, and decoded from it."""
    forms = set()
    for field in ("data", "stringData"):
        if not isinstance(secret.get(field), Mapping):
            continue
        for value in map(str, secret[field].values()):
            forms.add(value)
            forms.add(base64.b64encode(value.encode("utf-8", "replace")).decode())
            with contextlib.suppress(ValueError):
                forms.add(base64.b64decode(value).decode())
    return forms


def _is_secret(manifest: Mapping[str, Any]) -> bool:
    return str(manifest.get("kind")).lower() == "secret"


def _format_object(value: Optional[Mapping[str, Any]]) -> str:
    return "\n".join(format_yaml_lines(value)) + "\n" if value else ""


def format_yaml_lines(value: Any) -> list[str]:
    """Format plain data as readable YAML, with sorted keys."""
    if isinstance(value, Mapping) and value:
        lines = []
        for key in sorted(value):
            lines += _format_entry(f"{_format_scalar(str(key))}:", value[key])
        return lines
    if _is_sequence(value) and value:
        lines = []
        for item in value:
            lines += _format_list_item(item)
        return lines
    return [_format_scalar(value)]


def _format_entry(head: str, value: Any) -> list[str]:
    if isinstance(value, str) and "\n" in value.rstrip("\n"):
        block_style = "|" if value.endswith("\n") else "|-"
        block = [f"  {line}" if line else "" for line in value.rstrip("\n").split("\n")]
        return [f"{head} {block_style}", *block]
    if (isinstance(value, Mapping) or _is_sequence(value)) and value:
        return [head, *(f"  {line}" for line in format_yaml_lines(value))]
    return [f"{head} {_format_scalar(value)}"]


def _format_list_item(value: Any) -> list[str]:
    if isinstance(value, str):
        return _format_entry("-", value)
    lines = format_yaml_lines(value)
    return [f"- {lines[0]}", *(f"  {line}" for line in lines[1:])]


def _format_scalar(value: Any) -> str:
    if isinstance(value, str) and _PLAIN.match(value) and value.lower() not in _KEYWORDS and not value.endswith(":"):
        return value
    return json.dumps(value, ensure_ascii=False)


def _is_sequence(value: Any) -> bool:
    return isinstance(value, Sequence) and not isinstance(value, (str, bytes))


def _hide_values(
    manifest: Optional[Mapping[str, Any]], former: Optional[Mapping[str, Any]]
) -> Optional[Mapping[str, Any]]:
    """Replace the values of a Secret with placeholders, which tell whether they differ from C(former)."""
    if manifest is None or not _is_secret(manifest):
        return manifest
    shown = dict(manifest)
    for field in ("data", "stringData"):
        if isinstance(manifest.get(field), Mapping):
            former_values = (former or {}).get(field) or {}
            shown[field] = {
                key: SECRET if former is None or former_values.get(key) == value else SECRET_CHANGED
                for key, value in manifest[field].items()
            }
    metadata = manifest.get("metadata") or {}
    if metadata.get("annotations"):
        # kubectl stores a copy of the whole object in an annotation, including its data.
        kept = {key: SECRET if "last-applied" in key else value for key, value in metadata["annotations"].items()}
        shown["metadata"] = {**metadata, "annotations": kept}
    return shown
