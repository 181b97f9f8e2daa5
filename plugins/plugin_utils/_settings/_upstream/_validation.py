# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares the flags and the configuration of one program with its schema.

An unknown name is only a warning if the schema is of another minor version, or the program is a build of the user.
No message repeats a text, which may be a secret.
"""

from __future__ import annotations

import difflib
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ....module_utils import _go_flags
from ....module_utils._problem import Effect, Problem, show_name
from . import _config_files, _repeated_flags, _schema, _text_formats, _types

# With an unknown key in another file, its program does not start.
IGNORE_UNKNOWN_KEYS = ("kubelet", "kube-proxy", _config_files.AUDIT_POLICY, _config_files.EVENT_RATE_LIMIT)
MAX_TYPOS = 3
MIN_SIMILARITY = 0.8


class Validator:
    """Validates settings for one version of a program. C(file) names its configuration, if it has several."""

    def __init__(self, program: _schema.Program, *, schema: _schema.Schema, version: str, file: str = "") -> None:
        self._program = program
        self._schema = schema
        self._version = version
        self._flags = schema.flags[program.name]
        self._file = file or program.name
        self._config = schema.configs.get(self._file, {})

    def validate_flags(self, flags: Mapping[str, Any]) -> Iterator[Problem]:
        for key, value in flags.items():
            written = str(key)
            name = written.replace("_", "-") if self._program.package == "kubernetes" else written
            place = f"{show_name(written.partition('=')[0])} in {self._program.flags_variable}"
            if name != written and name in self._flags:
                yield Problem(
                    f"{place} has an underscore, but flags are merged by their exact names",
                    f"Write {name}",
                    effect=Effect.DOUBTFUL,
                )
            texts = _repeated_flags.list_values(name, value)
            if len(texts) > 1 and not all(texts):
                what = f"{place} has an empty item, as from an environment variable that is not set"
                yield Problem(what, "Give it a value, or take it out", effect=Effect.NO_START)
            for text in filter(None, texts):
                yield from self._validate_flag(name, text, place=place)

    def validate_config(self, config: Mapping[str, Any]) -> Iterator[Problem]:
        variable = self._program.config_variable
        yield from self._validate_value(config, self._config, place=variable)
        for what, remedy in _config_files.find_problems(self._file, config, place=variable):
            # Another version may know more words.
            effect = Effect.NO_START if self._schema.describes(self._version) else Effect.DOUBTFUL
            yield Problem(f"{what}, so {self._title} would not start", remedy, effect=effect)
        gates = config.get("featureGates")
        if "featureGates" in self._config and isinstance(gates, Mapping):
            for name, value in gates.items():
                if isinstance(value, bool):
                    yield from self._validate_gate(str(name), is_on=value, place=f"{variable}.featureGates")

    def validate_admission_plugins(self, names: Iterable[str], *, place: str) -> Iterator[Problem]:
        known = self._schema.admission_plugins
        for name in names:
            if name and name not in known:
                # A name with a further word, such as PodSecurityPolicy beside PodSecurity, is quite another plugin.
                remedy = _suggest(name, [plugin for plugin in known if abs(len(plugin) - len(name)) <= MAX_TYPOS])
                yield self._report_unknown(name, place=f"the plugin {show_name(name)} of {place}", remedy=remedy)

    def _validate_flag(self, name: str, text: str, *, place: str) -> Iterator[Problem]:
        if name not in self._flags:
            # _etcd/_flags refuses it, and knows the successors of removed flags.
            if self._program.name != "etcd" or not self._schema.describes(self._version):
                yield self._report_unknown(name, place=place, remedy=self._suggest_flag(name))
        elif name == "feature-gates":
            yield from self._validate_gates_flag(text, place=place)
        elif name in ("enable-admission-plugins", "disable-admission-plugins"):
            yield from self.validate_admission_plugins(text.split(","), place=place)
        elif needed := _types.check_flag(text, self._flags[name]):
            yield self._report_type(place, needed, remedy=f"Write {needed}")
        elif text_format := _text_formats.FLAGS.get(name):
            separator = _types.SEPARATORS.get(self._flags[name])
            value = _text_formats.parse_entries(text, separator=separator) if separator else text
            yield from self._validate_format(value, text_format, place=place, entry_place="{name} of {place}")

    def _validate_format(
        self, value: Any, text_format: _text_formats.Format, *, place: str, entry_place: str = "{place}.{name}"
    ) -> Iterator[Problem]:
        """Check the texts of a setting. Another check reports the values that are no texts."""
        if not isinstance(text_format, Mapping):
            # An empty text means the default.
            if value:
                yield from self._validate_text(value, text_format, place=place)
            return
        for name, item in value.items() if isinstance(value, Mapping) else ():
            item_place = entry_place.format(place=place, name=show_name(str(name)))
            if name in text_format:
                yield from self._validate_text(item, text_format[name], place=item_place, resource=name)
            elif item is not None:
                remedy = _suggest(str(name), text_format) or f"Choose from {', '.join(text_format)}"
                yield self._report_unknown(str(name), place=item_place, remedy=remedy)

    def _validate_text(
        self, value: Any, text_format: _text_formats.TextFormat, *, place: str, resource: str = ""
    ) -> Iterator[Problem]:
        if not isinstance(value, str):
            return
        if not text_format.accepts(value):
            yield self._report_type(place, text_format.description, remedy=f"Write it like {text_format.example}")
        elif text_format != _text_formats.DURATION and _text_formats.is_fraction_of_byte(resource, value):
            what = f"{place} ends with m, which means thousandths of a byte"
            yield Problem(what, "For mebibytes, write Mi", effect=Effect.INEFFECTIVE)

    def _validate_gates_flag(self, text: str, *, place: str) -> Iterator[Problem]:
        for item in filter(None, text.split(",")):
            name, _equals, value = item.partition("=")
            is_on = _go_flags.parse_bool(value.strip())
            if is_on is None:
                yield self._report_type(place, "true or false for each gate", remedy="Write a mapping: {NAME: true}")
            else:
                # The control plane accepts a component before the name, as in kube:NAME.
                yield from self._validate_gate(name.rpartition(":")[2].strip(), is_on=is_on, place=place)

    def _validate_gate(self, name: str, *, is_on: bool, place: str) -> Iterator[Problem]:
        gates = self._schema.gates
        place = f"the gate {show_name(name)} of {place}"
        if name not in gates:
            yield self._report_unknown(name, place=place, remedy=_suggest(name, gates))
        elif gates[name] not in (None, is_on):
            what = f"{place} is locked to {json.dumps(gates[name])} in {self._title}, which does not start with it"
            yield Problem(
                what,
                "Remove it",
                effect=Effect.NO_START if self._schema.describes(self._version) else Effect.DOUBTFUL,
                name=name,
            )

    def _validate_value(self, value: Any, expected: Any, *, place: str) -> Iterator[Problem]:
        if value is None:
            return
        if needed := _types.check_config(value, expected):
            yield self._report_type(place, needed, remedy=_show_form(value, expected) or f"Write {needed}")
        elif isinstance(expected, list):
            for index, item in enumerate(value):
                yield from self._validate_value(item, expected[0], place=f"{place}[{index}]")
        elif isinstance(expected, Mapping):
            yield from self._validate_mapping(value, expected, place=place)

    def _validate_mapping(
        self, mapping: Mapping[Any, Any], fields: Mapping[str, Any], *, place: str
    ) -> Iterator[Problem]:
        is_ignored = self._file in IGNORE_UNKNOWN_KEYS
        for key, value in mapping.items():
            key_place = f"{place}.{show_name(str(key))}"
            expected = fields.get(key, fields.get("*"))
            if expected is not None:
                yield from self._validate_value(value, expected, place=key_place)
                if key in _text_formats.KEYS:
                    yield from self._validate_format(value, _text_formats.KEYS[key], place=key_place)
            elif value is not None:
                remedy = self._suggest_key(str(key), fields)
                yield self._report_unknown(str(key), place=key_place, remedy=remedy, is_ignored=is_ignored)

    @property
    def _title(self) -> str:
        return f"{self._program.name} {self._schema.version}"

    def _report_type(self, place: str, needed: str, *, remedy: str) -> Problem:
        return Problem(
            f"{place} is not {needed}, so {self._program.name} would not start", remedy, effect=Effect.NO_START
        )

    def _report_unknown(self, name: str, *, place: str, remedy: str, is_ignored: bool = False) -> Problem:
        if self._schema.describes(self._version):
            reaction = "ignores it" if is_ignored else "does not start with it"
            what = f"{place} is unknown to {self._title}, which {reaction}"
            return Problem(
                what, remedy or "Remove it", effect=Effect.INEFFECTIVE if is_ignored else Effect.NO_START, name=name
            )
        return Problem(
            f"{place} is unknown to {self._title}, and the collection has no schema of {self._version}",
            remedy or "Check that this version knows it",
            effect=Effect.DOUBTFUL,
            name=name,
        )

    def _suggest_flag(self, name: str) -> str:
        if "=" in name:
            return "Write it as NAME: VALUE"
        if flag := _find_respelled(name, self._flags):
            return f"Did you mean {flag}?"
        if key := _find_respelled(name, self._config):
            return f"Set {key} in {self._program.config_variable}"
        owners = [
            program.flags_variable for program in _schema.PROGRAMS if name in self._schema.flags.get(program.name, ())
        ]
        if owners:
            return f"Move it to {' or '.join(owners)}"
        return _suggest(name, self._flags)

    def _suggest_key(self, name: str, siblings: Mapping[str, Any]) -> str:
        if key := _find_respelled(name, siblings):
            return f"Did you mean {key}?"
        paths = [path for path in _list_paths(self._config) if _find_respelled(name, [path[-1], "".join(path)])]
        if paths:
            return f"Did you mean {' or '.join(map(_show_path, paths))} at the top level?"
        # With a configuration file, the others ignore many of their flags.
        if self._program.name == "kubelet" and (flag := _find_respelled(name, self._flags)):
            return f"Set {flag} in {self._program.flags_variable}"
        return _suggest(name, siblings)


def _fold(name: str) -> str:
    return re.sub(r"[-_.]", "", name).lower()


def _find_respelled(name: str, known: Iterable[str]) -> str:
    """Return the known name that differs only in case and separators."""
    return next((candidate for candidate in known if _fold(candidate) == _fold(name)), "")


def _suggest(name: str, known: Iterable[str]) -> str:
    by_folded = {_fold(candidate): candidate for candidate in known}
    matches = difflib.get_close_matches(_fold(name), by_folded, n=1, cutoff=MIN_SIMILARITY)
    return f"Did you mean {by_folded[matches[0]]}?" if matches else ""


def _list_paths(fields: Mapping[str, Any]) -> Iterator[tuple[str, ...]]:
    for key, expected in fields.items():
        yield (key,)
        if isinstance(expected, Mapping):
            yield from ((key, *path) for path in _list_paths(expected))


def _show_path(path: tuple[str, ...]) -> str:
    return "{" + ": {".join(path) + ": ..." + "}" * len(path)


def _show_form(value: Any, expected: Any) -> str:
    """Return how to write a value whose meaning is clear."""
    if isinstance(expected, list):
        return "Write it as [FIRST, SECOND], also if it has one item"
    if isinstance(expected, Mapping):
        return "Write it as {NAME: VALUE}"
    if expected == "string" and isinstance(value, (int, float)):
        return f'Write it in quotes: "{json.dumps(value)}"'
    if isinstance(value, str) and expected != "quantity" and not _types.check_flag(value, expected):
        form = json.dumps(_go_flags.parse_bool(value)) if expected == "bool" else value.strip()
        return f"Write {form} without quotes. If a template computes it, let one template return the whole mapping"
    return ""
