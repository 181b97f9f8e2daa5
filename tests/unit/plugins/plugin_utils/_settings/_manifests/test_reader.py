"""The reader of manifests: values, documents, files, limits and messages. tests/integration/manifests compares it with kubectl."""

from __future__ import annotations

import dataclasses
import json
import os
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultSecret

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._manifests import (
    _manifest_variables,
    _model,
    _reader,
    _yaml,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions

PLAYBOOKS = Path(__file__).resolve().parents[6] / "playbooks"
SECRET = "apiVersion: v1\nkind: Secret\nmetadata:\n  name: a\n"


def thing(spec="1", name="a"):
    """Four lines."""
    return f"apiVersion: v1\nkind: Thing\nmetadata: {{name: {name}}}\nspec: {spec}\n"


def as_json(name="a"):
    return json.dumps({"apiVersion": "v1", "kind": "Thing", "metadata": {"name": name}})


def read(text):
    return _reader.read(_reader.ManifestInput(text=text))


def names(reading):
    assert reading.problems == []
    return [one["metadata"]["name"] for one in reading.objects]


def problems(reading):
    return [problem.what for problem in reading.problems]


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("[22:30, 52:54:00:12:34:56, 2026-01-31, =, <<]", ["22:30", "52:54:00:12:34:56", "2026-01-31", "=", "<<"]),
        ("[y, N, on, Off, yEs, ~, Null, 'y']", [True, False, True, False, "yEs", None, None, "y"]),
        ("[0644, 0o644, 089, 0x1F, 0b11, 1_000]", [420, 420, 89, 31, 3, 1000]),
        ("[1.0, 1e3, 1.10, 1e-5, 1e400]", [1, 1000, 1.1, 0.00001, "1e400"]),
        ("[9223372036854775807, 9223372036854775808]", [2**63 - 1, float(2**63)]),
        ("{on: a, 9000: b, 1.50: c, 1e6: d}", {"true": "a", "9000": "b", "1.5": "c", "1e+06": "d"}),
        ("{a: 1, a: 2}", {"a": 2}),
        ("{a: 1, <<: [{a: 2, b: 2}, {b: 3, c: 3}], c: 4}", {"a": 2, "b": 2, "c": 4}),
        ("[&p 80, *p, &p 81, *p]", [80, 80, 81, 81]),
        ("[!!binary aGk=, !!str 1, !!python/object/apply:os.system [ls]]", ["hi", "1", ["ls"]]),
        ('[fd00::, "it\\\'s", "{{ a }}"]', ["fd00::", "it's", "{{ a }}"]),
        ("|\r\n  a\r\n  b", "a\nb\n"),
    ],
)
def test_values(text, value):
    [found] = read(thing(text).rstrip()).objects
    assert json.dumps(found["spec"]) == json.dumps(value)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        pytest.param("# manifests/a.yaml\n", [], id="only a comment"),
        pytest.param(f"---\n# a\n---\n{thing()}--- # b\n---\n{thing(name='b')}...\n", ["a", "b"], id="empty documents"),
        pytest.param(f"\ufeff{thing()}---\n\ufeff{thing(name='b')}", ["a", "b"], id="two files with marks"),
        pytest.param(as_json() + as_json("b") + as_json("c"), ["a", "b", "c"], id="stream of JSON"),
        pytest.param(f"{as_json()}\n---\n{thing(name='b')}", ["a", "b"], id="YAML after JSON"),
        pytest.param(
            "{apiVersion: v1, kind: ThingList, items: [{metadata: {name: a}}]}", ["a"], id="response of the API"
        ),
        pytest.param(f"{{kind: List, items: [{{kind: List, items: [{as_json()}]}}]}}", ["a"], id="list in a list"),
        pytest.param("apiVersion: v1\nkind: List\nitems:\n", [], id="list without items"),
        pytest.param(thing().encode("utf-16").decode("utf-8", "surrogateescape"), ["a"], id="UTF-16 from a lookup"),
        pytest.param("# Gr\udcfc\udcdfe\n" + thing(), ["a"], id="Latin-1 in a comment"),
        pytest.param(thing("[" * 63 + "]" * 63), ["a"], id="64 levels"),
    ],
)
def test_documents(text, expected):
    assert names(read(text)) == expected


BOMB = "[&a0 [x, x, x, x, x, x, x, x, x, x], " + ", ".join(f"&a{n + 1} [{f'*a{n}, ' * 10}]" for n in range(9)) + "]"


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        pytest.param(thing() + "---\na:\n  b: c\n d: e\n", "line 8: this is not valid YAML", id="indentation"),
        pytest.param(thing("'a\n\n"), "a quoted scalar that begins in line 4", id="open quote"),
        pytest.param(thing("{{ .Values.a }}"), "line 4: a key is a mapping", id="template of Helm"),
        pytest.param(thing(".inf"), "line 4: a value is infinite", id="infinity"),
        pytest.param(thing("{~: a}"), "line 4: a key is null", id="null as a key"),
        pytest.param(thing("&a [*a]"), "line 4: an alias is inside its own anchor", id="cycle"),
        pytest.param(thing("!vault |\n  $ANSIBLE_VAULT"), "line 4: a value has the tag !vault", id="encrypted value"),
        pytest.param(thing("Gr\udcfc\udcdfe"), "line 4: this is not UTF-8", id="Latin-1"),
        pytest.param(thing("a\x1b"), "line 4: YAML does not allow the character U+001B", id="control character"),
        pytest.param(thing() + "...\n" + thing(name="b"), "line 6: more follows after the end", id="no separator"),
        pytest.param(f"{as_json()}\n{as_json('b')}\n{{\n,}}", "line 4: this is not valid JSON", id="broken stream"),
        pytest.param(f"[{as_json()}]", "line 1: this is a list", id="array"),
        pytest.param(thing(name="1"), "line 1: Thing has no metadata.name", id="number as a name"),
        pytest.param(f"kind: List\nitems:\n- {as_json()}\n- kind: A\n", "line 4: A has no apiVersion", id="item"),
        pytest.param('{"kind": "List", "items": [1]}', "line 1, items[0]: this is a single value", id="item of JSON"),
        pytest.param(
            SECRET + "  labels:\n    a: b\n    v: 1.0\n",
            'line 7: Secret "a": the value of "v" in its labels',
            id="label",
        ),
        pytest.param(
            "kind: Kustomization\nresources: []", "line 1: a Kustomization is not an object", id="Kustomization"
        ),
        pytest.param(
            "resources: [a.yaml]", "line 1: a Kustomization is not an object", id="Kustomization without kind"
        ),
        pytest.param("/srv/inventory/../manifests\n", "text: this looks like a path", id="path"),
        pytest.param(thing(BOMB), "line 4: the aliases expand to more than 1,000,000 items", id="aliases"),
        pytest.param(
            thing(f"[&a {'x' * 2**20}{', *a' * 40}]"), "line 4: the aliases expand to more", id="aliases of a long text"
        ),
        pytest.param(thing("[" * 64 + "]" * 64), "nested more than 64 levels", id="65 levels"),
        pytest.param(
            thing(f"[&a {'[' * 40}{']' * 40}, {'[' * 40}*a{']' * 40}]"),
            "nested more than 64 levels",
            id="levels of an alias",
        ),
        pytest.param('{"a":' * 70 + "1" + "}" * 70, "nested more than 64 levels", id="levels of JSON"),
        pytest.param('{"a":' * 100_000, "nested more than 64 levels", id="more levels than Python has"),
        pytest.param(thing("x" * 3 * 2**20), "more than 3 MiB", id="large object"),
    ],
)
def test_mistakes(text, problem):
    [found] = problems(read(text))
    assert problem in found


@pytest.mark.parametrize(
    ("text", "cause"), [("a:\n\tb: c", "tab"), ("a:\xa0b\nc: d", "no-break space"), ('{"a": 1 "b": 2}', "commas")]
)
def test_remedy_names_what_is_hard_to_see(text, cause):
    assert cause in read(text).problems[0].remedy


def test_only_text_may_have_a_document_in_the_line_of_its_separator(tmp_path):
    text = f"--- {as_json('a')}\n---\n{thing(name='b')}--- {as_json('c')}\n"
    assert [one.place for one in read(text).objects] == ["text, line 1", "text, line 3", "text, line 7"]
    (tmp_path / "a.yaml").write_text(thing() + "--- " + as_json("b"))
    [found] = problems(_reader.read(_reader.ManifestInput(files=["a.yaml"], directory=str(tmp_path))))
    assert "line 5: only a comment may follow ---" in found


def test_mistakes_of_all_documents_are_listed():
    found = problems(read(f"a: [\n---\n{thing()}---\nkind: A\n--- x\n"))
    assert [one.partition(":")[0] for one in found] == ["text, line 2", "text, line 8", "text, line 9"]


@pytest.mark.parametrize("parser", [_yaml._Parser, yaml.BaseLoader], ids=["default", "without libyaml"])
@pytest.mark.parametrize(
    "rest",
    [
        "stringData: {a: 918273}",
        "stringData: {a: [918273]}",
        "stringData: '918273'",
        "stringData: {a:918273}",
        "stringdata: {a: '918273'}",
        "  stringData: {a: '918273'}",
        "data: {a: '918273!'}",
        "data: {a: *918273}",
        "data: {a: !!int x918273}",
        "data: {a: @918273}",
        'data: {a: "918273}',
        "data:\n  a: b: 918273",
        "--- 918273",
        "---\n'918273'",
    ],
)
def test_no_message_has_a_value_of_a_secret(rest, parser, monkeypatch):
    monkeypatch.setattr(_yaml, "_Parser", parser)
    reading = read(SECRET + rest)
    assert reading.problems
    assert "918273" not in repr(reading)


def test_later_object_replaces_one_of_the_same_name():
    reading = read(
        "---\n".join([thing(), thing(), thing("2", "a, namespace: default"), thing("3", "a, namespace: other")])
    )
    assert [one["spec"] for one in reading.objects] == [2, 3]
    assert reading.warnings == ["Thing default/a of text, line 11 replaces the one of text, line 6, which differs."]


def test_list_of_ansible_is_unpacked_only_by_its_kind():
    own = {**json.loads(as_json()), "items": [1]}
    assert (
        _reader.read(
            _reader.ManifestInput(objects=[None, {"kind": "List", "items": [json.loads(as_json("b"))]}, own])
        ).objects[1]
        == own
    )


@pytest.fixture
def files(tmp_path):
    def read_files(*entries, password=b"right"):
        loader = DataLoader()
        loader.set_vault_secrets([("default", VaultSecret(password))])
        return _reader.read(_reader.ManifestInput(files=entries, directory=str(tmp_path / "inventory")), loader=loader)

    for folder in ("inventory", "app", "empty"):
        (tmp_path / folder).mkdir()
    (tmp_path / "app/b.yml").write_text(thing(name="b"))
    (tmp_path / "app/a.yaml").write_bytes(_ansible.create_vault("right").encrypt(thing()))
    (tmp_path / "linked").symlink_to("app")
    (tmp_path / "dangling.yaml").symlink_to("gone")
    os.mkfifo(tmp_path / "pipe")
    with (tmp_path / "large").open("wb") as large:
        large.truncate(_model.MAX_SOURCE_BYTES + 1)
    return read_files


def test_files_are_decrypted_and_named_as_the_user_names_them(files):
    reading = files("../linked", "../empty")
    assert [(one["metadata"]["name"], one.file) for one in reading.objects] == [
        ("a", "../linked/a.yaml"),
        ("b", "../linked/b.yml"),
    ]
    assert [warning.split()[0] for warning in reading.warnings] == ["../empty"]


@pytest.mark.parametrize(
    ("entry", "problem"),
    [
        ("../app", "../app/a.yaml: it is encrypted, and no vault password"),
        ("app", "app: the control node has no /"),
        ("../app/*.json", "the control node has no"),
        ("../empty", "files: its files have no object"),
        ("../dangling.yaml", "it cannot be read"),
        ("../pipe", "it is not a regular file"),
        ("../large", "more than 32 MiB"),
        ("https://example.com/a.yaml", "URLs are not read"),
        ("", "this is not a path"),
    ],
)
def test_files_that_cannot_be_used(entry, problem, files):
    [found] = problems(files(entry, password=b"wrong"))
    assert problem in found


def test_each_variable_with_manifests_is_checked():
    declared = {
        name
        for name in _expressions.load_declared_variables().specs
        if name.startswith("addons_") and name.endswith(("_files", "_objects", "_text"))
    }
    assert {name for one in _manifest_variables.MANIFEST_VARIABLES for name in dataclasses.astuple(one)} == declared


def imports(path):
    for entry in yaml.safe_load(path.read_text()):
        if name := entry.get("import_playbook"):
            yield Path(name).stem, entry.get("vars") or {}
            yield from imports(path.parent / name)


@pytest.mark.parametrize("playbook", sorted(PLAYBOOKS.glob("*.yml")), ids=lambda path: path.stem)
def test_playbook_checks_the_manifests_if_it_applies_them(playbook):
    stages = [*imports(playbook)]
    assert any(variables.get("__cluster_manifests") for _name, variables in stages) == any(
        name == "finish" for name, _variables in stages
    )
