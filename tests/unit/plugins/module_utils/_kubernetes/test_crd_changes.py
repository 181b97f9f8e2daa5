"""What a change of a CustomResourceDefinition loses. tests/integration/api holds this against an API server."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._crd_changes import (
    find_losses,
    find_missing,
)

TEXT = {"type": "string"}
ANY = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}


def fields(**properties):
    return {"type": "object", "properties": properties}


def definition(spec, **version):
    schema = {"openAPIV3Schema": fields(spec=spec)}
    return {"spec": {"versions": [{"name": "v1", "served": True, "schema": schema, **version}]}}


@pytest.mark.parametrize(
    ("old", "new", "lost"),
    [
        (fields(a=TEXT), fields(a=TEXT, b=TEXT), []),
        (fields(a=TEXT), ANY, []),
        (ANY, ANY, []),
        (TEXT, {"x-kubernetes-int-or-string": True}, []),
        (fields(a=TEXT), {"type": "object", "additionalProperties": TEXT}, []),
        (fields(a=TEXT, b=fields(c=TEXT)), fields(a=TEXT), ["spec.b"]),
        (fields(a=fields(b=TEXT)), ANY | fields(a=fields()), ["spec.a.b"]),
        (ANY, fields(a=TEXT), ["spec.*"]),
        (TEXT, fields(a=TEXT), ["spec"]),
        ({"type": "array", "items": fields(a=TEXT)}, {"type": "array", "items": fields()}, ["spec[].a"]),
        ({"additionalProperties": fields(a=TEXT)}, {"additionalProperties": fields()}, ["spec.*.a"]),
        (fields(a=TEXT), {"x-kubernetes-int-or-string": True}, ["spec"]),
        (ANY, ANY | fields(a=TEXT), []),
        (ANY, ANY | fields(a=fields(b=TEXT)), ["spec.a.*"]),
        (ANY, {"type": "object", "additionalProperties": True}, ["spec.*.*"]),
        ({"x-kubernetes-preserve-unknown-fields": True}, TEXT, ["spec"]),
        ({"x-kubernetes-preserve-unknown-fields": True}, {"type": "array", "items": ANY}, ["spec"]),
        (ANY, ANY | fields(a={"type": "array", "items": ANY}), []),
        (fields() | {"x-kubernetes-embedded-resource": True}, fields(kind=TEXT), ["spec.apiVersion", "spec.metadata"]),
        (ANY | {"type": "array", "items": fields()}, {"type": "array", "items": fields()}, ["spec[].*"]),
    ],
)
def test_fields(old, new, lost):
    assert find_losses(definition(old), definition(new)) == [f"the field {path} of v1" for path in lost]


@pytest.mark.parametrize("new", [definition(TEXT, name="v2"), definition(TEXT, served=False), {"spec": None}])
def test_objects_need_their_stored_version_and_a_served_one(new):
    assert find_losses(definition(TEXT), new) == find_missing(definition(TEXT), new) == ["the version v1"]
    assert find_missing(definition(TEXT, served=False), new) == []


def versions(text):
    """Such as "v1:ab! v2:a- webhook". Letters are fields, ! is the storage version, + a former one, - is not served."""
    entries, stored = [], []
    for name, letters in (word.split(":") for word in text.split() if ":" in word):
        spec = fields(**dict.fromkeys(letters.strip("!+-"), TEXT))
        entries += definition(spec, name=name, served="-" not in letters, storage="!" in letters)["spec"]["versions"]
        stored += [name] if "!" in letters or "+" in letters else []
    conversion = {"strategy": "Webhook" if "webhook" in text else "None"}
    return {"spec": {"versions": entries, "conversion": conversion}, "status": {"storedVersions": stored}}


LOST_IN_V2 = ["the field spec.b of v1 (v2 lacks it)"]


@pytest.mark.parametrize(
    ("old", "new", "lost"),
    [
        pytest.param("v1:ab!", "v1:ab v2:a!", LOST_IN_V2, id="new storage version"),
        pytest.param("v1:ab!", "v1:ab! v2:a", LOST_IN_V2, id="new served version"),
        pytest.param("v1:ab! v2:a", "v1:ab v2:a!", LOST_IN_V2, id="served version becomes the storage"),
        pytest.param("v1:ab! v2:ab", "v1:ab! v2:a", LOST_IN_V2, id="served version shrinks"),
        pytest.param("v1:ab! v2:a webhook", "v1:ab! v2:a", LOST_IN_V2, id="webhook goes"),
        pytest.param("v1:ab! v2:ab", "v1:a! v2:a", ["the field spec.b of v1"], id="each field is named once"),
        pytest.param("v1:ab! v2:ac webhook", "v1:ab! v2:a webhook", ["the field spec.c of v2"], id="converted field"),
        pytest.param("v1:a+ v2:a!", "v2:a!", ["the version v1"], id="former storage version goes"),
        pytest.param("v1:ab!", "v1:ab v2:a! webhook", [], id="webhook converts"),
        pytest.param("v1:ab!", "v1:ab! v2:a-", [], id="version that nobody can use"),
        pytest.param("v1:ab! v2:ab", "v1:ab!", [], id="version that was never stored goes"),
        pytest.param("v1:a! v2:ab", "v1:a! v2:a", [], id="field that was never stored goes"),
        pytest.param("v1:ab!", "v1:ab- v2:ab!", [], id="stored version is no longer served"),
        pytest.param("v1:ab+ v2:a!", "v1:ab v2:a!", [], id="loss that was accepted before"),
        pytest.param("v1:ab+ v2:a!", "v1:ab v2:a v3:a!", [], id="next version after an accepted loss"),
        pytest.param("v1:ab! v2:a", "v1:abc! v2:a", [], id="served version was smaller before"),
    ],
)
def test_versions(old, new, lost):
    assert find_losses(versions(old), versions(new)) == lost


def test_copy_that_lacks_a_withdrawn_version_is_older():
    assert find_missing(versions("v1:a! v2:a+-"), versions("v1:a!")) == ["the version v2"]
