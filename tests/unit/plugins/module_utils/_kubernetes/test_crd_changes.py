"""What a change of a CustomResourceDefinition loses."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._crd_changes import find_losses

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
        ({"items": fields(a=TEXT)}, {"items": fields()}, ["spec[].a"]),
        ({"additionalProperties": fields(a=TEXT)}, {"additionalProperties": fields()}, ["spec.*.a"]),
    ],
)
def test_fields(old, new, lost):
    assert find_losses(definition(old), definition(new)) == [f"the field {path} of v1" for path in lost]


@pytest.mark.parametrize("new", [definition(TEXT, name="v2"), definition(TEXT, served=False), {"spec": None}])
def test_only_a_served_version_can_be_lost(new):
    assert find_losses(definition(TEXT), new) == ["the version v1"]
    assert find_losses(definition(TEXT, served=False), new) == []
