"""Draws files of manifests from a seed. They prefer what parsers of YAML disagree about, and some are broken."""

from __future__ import annotations

import codecs
import json
import random

WORDS = """
y Y n N yes Yes YES yEs no No NO on On ON oN off Off OFF true True TRUE tRue false False FALSE ~ null Null NULL nUll nil = =~ << a b c
22:30 6:00:00 02:30 190:20:30.15 52:54:00:12:34:56 2222:22 10.0.0.1 10.0.0.0/8 fd00:: fd00::1 1.2.3 100m 1Gi 50% a:b a#b http://x/y
2026-01-31 2026-1-2 2026-01-31T10:00:00Z 2026-01-31t10:00:00.5+01:00 0644 0o644 0O7 089 0x1F 0XfF -0x1f 0b101 -0b11 0b-1 0b+1 1_000 +1 -0 00
1.0 1.10 -0.0 1. .5 .5_5 ._5 -.5 1e3 1e+06 1E-7 1.5e3 1e21 1e20 1e400 1e-400 1e39 0.1 0.00001 123456.7 1234567.8 16777217.0 1234e5 12e34567
9223372036854775807 9223372036854775808 -9223372036854775808 -9223372036854775809 18446744073709551615 18446744073709551616 +9223372036854775808
1234567890123456789.0 0xFFFFFFFFFFFFFFFF 0x10000000000000000 07777777777777777777777 123456789012345678901234567890 ١٢٣ Grüße 日本語 🔥
""".split()  # noqa: SIM905 - one a line would take pages
RARE = [
    ".inf",
    "-.Inf",
    ".NaN",
    "*x",
    "{{ .Values.x }}",
    "@a",
    "`a",
    "%a",
    "- a",
    "a: b",
    "!!binary a",
    "!!timestamp 1",
    "\x07",
    "\ufeff",
]
NUMERIC = [*"0011789", *"+-._eExXoObB:f", "0x", "0b", "0o", "e-", "99999999"]
ESCAPES = [
    *(f"\\{one}" for one in [*"nt\\\"'0aeN_LP ", "x41", "xe9", "u00e9", "U0001F525"]),
    " ",
    "'",
    "#",
    "{{ a }}",
    "\t",
    "\n    ",
]
TAGGED = [
    "!!str 1",
    "!!str",
    "!!int '0x10'",
    "!!float 1",
    "!!bool 'y'",
    "!!null ''",
    "! 1",
    "!own 1",
    "!!binary aGk=",
    "!!binary /+KCrA==",
]
SEPARATORS = ["---\n"] * 6 + [
    "--- # next\n",
    "---\t\n",
    "---\n---\n",
    "---\n# nothing\n---\n",
    "...\n---\n",
    "---\nnull\n---\n",
    "---#a\n",
]
ENCODINGS = [(b"", "utf-8")] * 5 + [
    (codecs.BOM_UTF8, "utf-8"),
    (codecs.BOM_UTF16_LE, "utf-16-le"),
    (codecs.BOM_UTF16_BE, "utf-16-be"),
]
EMPTY_LIST = "---\napiVersion: v1\nkind: List\nitems:\n"
TYPOS = [*" \t\n\r:-#'\"[]{},&*|>\\", "", "", "---", "...", "\x85", "\u2028", "\xa0"]


class Samples:
    """Each object has a name of its own, which begins with that of its file."""

    def __init__(self, seed: int) -> None:
        self._random = random.Random(seed)  # noqa: S311 - the same files in each run
        self._anchors: dict[str, bool] = {}

    def file(self, name: str) -> bytes:
        names = [f"{name}-{number}" for number in range(self._random.choice([1, 1, 1, 2, 3]))]
        if self._chance(0.2):
            text = self._pick(["", "\n", " \t"]) + self._pick(["", "\n", " ", "\n---\n"]).join(map(self._json, names))
        else:
            text = self._pick(["", "", "---\n", "# first\n", "\n---\n"]) + self._pick(SEPARATORS).join(
                map(self._yaml, names)
            )
        if self._chance(0.25) and (body := text.rfind("spec")) > 0:
            at = self._random.randrange(body, len(text.removesuffix(EMPTY_LIST)))
            # No real tag has a bracket, which only go-yaml allows there.
            if "!" not in text[text.rfind(" ", 0, at) + 1 : at + 1]:
                text = text[:at] + self._pick(TYPOS) + text[at + self._random.randrange(2) :]
        text = text.rstrip("\n") if self._chance(0.2) else text
        mark, encoding = self._pick(ENCODINGS)
        return mark + (text.replace("\n", "\r\n") if self._chance(0.2) else text).encode(encoding)

    def _chance(self, probability: float) -> bool:
        return self._random.random() < probability

    def _pick(self, choices):
        return self._random.choice(choices)

    def _some(self, most: int) -> range:
        return range(self._random.randint(1, most))

    def _json(self, name: str) -> str:
        values = [
            "1.0",
            "1e3",
            "1E-5",
            "-0",
            "0.1",
            "9223372036854775808",
            "1e20",
            '"\\ud83d\\udd25"',
            '"\\ud83d"',
            '"é🔥"',
            "null",
            '"y"',
        ]
        spec = ", ".join(f'"{self._pick("abc")}": {self._pick(values)}' for _number in self._some(4))
        thing = {"apiVersion": "example.com/v1", "kind": "Thing", "metadata": {"name": name}, "spec": "SPEC"}
        if self._chance(0.3):
            bare = {"metadata": thing["metadata"], "spec": "SPEC"}
            thing = {"apiVersion": "example.com/v1", "kind": "ThingList", "items": [self._pick([thing, bare])]}
        return json.dumps(thing, indent=self._pick([None, 2, "\t"])).replace('"SPEC"', f"{{{spec}}}")

    def _yaml(self, name: str) -> str:
        self._anchors = {}
        text = f"apiVersion: example.com/v1\nkind: Thing\nmetadata: {{name: {name}}}\nspec:{self._mapping('  ')}"
        if self._chance(0.1):
            return "apiVersion: v1\nkind: List\nitems:\n- " + text.replace("\n", "\n  ").removesuffix("  ")
        return text + self._pick([""] * 30 + [EMPTY_LIST])

    def _scalar(self) -> str:
        roll = self._random.random()
        if roll < 0.5:
            return self._pick(WORDS)
        if roll < 0.75:
            first = self._pick("0123456789+.")
            rest = "".join(self._pick(NUMERIC) for _number in self._some(4))
            return first + rest.removesuffix(":")
        if roll < 0.82:
            return f"'{self._pick(WORDS)}'"
        if roll < 0.92:
            return '"' + "".join(self._pick(ESCAPES + WORDS[:9]) for _number in self._some(3)) + '"'
        if roll < 0.98:
            return self._pick(TAGGED) + " "
        return self._pick([*RARE, *(f"!!{tag} {self._pick(WORDS)}" for tag in ("int", "float", "bool", "null"))])

    def _key(self, number: int) -> str:
        """Go puts keys such as 1 and "1" into one JSON key in random order. So only the first key of a mapping is unusual."""
        return self._scalar() if number == 0 and self._chance(0.3) else self._pick("abc")

    def _mapping(self, indent: str) -> str:
        lines = []
        for number in self._some(4):
            if self._chance(0.15):
                parts = [f"*{name}" for name, is_mapping in self._anchors.items() if is_mapping] + [
                    "{a: 1, b: 2}",
                    "{b: 3, c: 4}",
                ]
                lines.append(
                    f"{indent}<<: {self._pick([self._pick(parts), f'[{self._pick(parts)}, {self._pick(parts)}]'])}\n"
                )
            lines.append(f"{indent}{self._key(number if indent == '  ' else 1)}:{self._value(indent + '  ')}")
        return "\n" + "".join(lines)

    def _value(self, indent: str) -> str:
        if self._anchors and self._chance(0.15):
            return f" *{self._pick([*self._anchors])}\n"
        anchor, roll = self._pick("pq") if self._chance(0.2) else "", self._random.random() + len(indent) * 0.03
        self._anchors.pop(anchor, None)
        if roll < 0.3:
            text = self._mapping(indent)
        elif roll < 0.4:
            text = "\n" + "".join(f"{indent}-{self._value(indent + '  ')}" for _number in self._some(3))
        elif roll < 0.5:
            items = [self._scalar() for _number in self._some(3)]
            text = self._pick([f" [{', '.join(items)}]\n", f" {{{items[0]}: {items[-1]}}}\n"])
        elif roll < 0.62:
            lines = [self._pick(["", " more", "# no comment", "a \t", "{{ b }}", "--- c"]) for _number in self._some(3)]
            text = f" {self._pick('|>')}{self._pick(['', '', '-', '+', '2'])}\n" + "".join(
                f"{indent}{line}\n" for line in ["a", *lines]
            )
        else:
            text = (
                self._pick("   \t")
                + self._scalar()
                + self._pick(["", "", "", " # c", "\t# c", " ", f"\n{indent}more"])
                + "\n"
            )
        if anchor:
            self._anchors[anchor] = roll < 0.3
        return f" &{anchor}{text}" if anchor else text
