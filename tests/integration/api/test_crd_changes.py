"""Holds the verdicts of _crd_changes against an API server, with generated pairs of CustomResourceDefinitions."""

from __future__ import annotations

import copy
import random

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _crd_changes

from .harness import wait_for

DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
KEEPS = "x-kubernetes-preserve-unknown-fields"
EMBEDDED = "x-kubernetes-embedded-resource"
INT_OR_STRING = "x-kubernetes-int-or-string"
NAMES = ("a", "b", "c")
UNKNOWN = {"text": "x", "nested": {"text": "x"}}


def generate_schema(rng, depth):
    leaves = [{"type": "string"}, {INT_OR_STRING: True}, {KEEPS: True}, {"type": "object", KEEPS: True}]
    if depth == 0 or rng.random() < 0.2:
        return rng.choice([*leaves, {"type": "object", "additionalProperties": True}])
    kind = rng.choice(["fields", "fields", "resource", "map", "array"])
    keeps = {KEEPS: True} if rng.random() < 0.25 else {}
    if kind == "map":
        return {"type": "object", "additionalProperties": generate_schema(rng, depth - 1)}
    if kind == "array":
        return {"type": "array", "items": generate_schema(rng, depth - 1), **keeps}
    fields = {name: generate_schema(rng, depth - 1) for name in rng.sample(NAMES, 2)}
    return {"type": "object", "properties": fields, **keeps, **({EMBEDDED: True} if kind == "resource" else {})}


def list_nodes(schema):
    children = [*schema.get("properties", {}).values(), schema.get("items"), schema.get("additionalProperties")]
    return [schema, *(node for child in children if isinstance(child, dict) for node in list_nodes(child))]


def mutate(rng, original):
    """Return a schema with one change."""
    schema = copy.deepcopy(original)
    node = rng.choice(list_nodes(schema))
    change = rng.choice(["add", "remove", "keep", "embed", "replace"])
    if change == "add" and "properties" in node:
        node["properties"][rng.choice(NAMES)] = generate_schema(rng, 1)
    elif change == "remove" and "properties" in node:
        del node["properties"][rng.choice(list(node["properties"]))]
    elif change == "keep" and ("properties" in node or "items" in node):
        toggle(node, KEEPS)
    elif change == "embed" and "properties" in node:
        toggle(node, EMBEDDED)
    else:
        node.clear()
        node.update(generate_schema(rng, 1))
    return schema


def toggle(node, flag):
    if not node.pop(flag, None):
        node[flag] = True


def generate_pair(rng):
    """Return the old and the new versions, each with its schema. The first one is the storage version."""
    old = generate_schema(rng, 3)
    changed = mutate(rng, old)
    if rng.random() < 0.5:
        old, changed = changed, old
    return rng.choice(
        [
            ({"v1": old}, {"v1": changed}),
            ({"v1": old}, {"v2": changed, "v1": old}),
            ({"v1": old}, {"v1": old, "v2": changed}),
            ({"v1": old, "v2": changed}, {"v2": changed, "v1": old}),
            ({"v1": old, "v2": old}, {"v1": old, "v2": changed}),
            ({"v1": old, "v2": old}, {"v1": changed}),
        ]
    )


def generate_value(schema, *, unknown):
    """Return a value that has all the fields of a schema. With `unknown`, each object also has others."""
    if schema.get("type") == "string" or INT_OR_STRING in schema:
        return "x"
    if schema.get("type") == "array":
        return [generate_value(schema["items"], unknown=unknown)]
    value = copy.deepcopy(UNKNOWN) if unknown else {}
    others = schema.get("additionalProperties")
    if isinstance(others, dict):
        value = {name: generate_value(others, unknown=unknown) for name in (*NAMES, "other")}
    value.update({name: generate_value(field, unknown=unknown) for name, field in schema.get("properties", {}).items()})
    if EMBEDDED in schema:
        value.update(apiVersion="v1", kind="Thing", metadata={"name": "thing"})
    return value


def build_definition(group, schemas, *, marker):
    """The default of the field `marker` shows when the API server has begun to use this definition."""
    versions = []
    for name, schema in schemas.items():
        fields = {"spec": schema, "touched": {"type": "boolean"}, marker: {"type": "boolean", "default": True}}
        root = {"openAPIV3Schema": {"type": "object", "properties": {"old": {"type": "boolean"}, **fields}}}
        versions.append({"name": name, "served": True, "storage": not versions, "schema": root})
    spec = {"group": group, "scope": "Cluster", "names": {"kind": "Gizmo", "plural": "gizmos"}, "versions": versions}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"gizmos.{group}"},
        "spec": spec,
    }


class Trial:
    """Stores objects, changes their definition, and looks at what is left of them."""

    def __init__(self, cluster, group):
        self.cluster, self.group = cluster, group
        self.definition = f"{DEFINITIONS}/gizmos.{group}"

    def create(self, name, *, query="", **fields):
        body = {"apiVersion": f"{self.group}/v1", "kind": "Gizmo", "metadata": {"name": name}, **fields}
        return self.cluster.api.request(f"/apis/{self.group}/v1/gizmos{query}", method="POST", body=body)

    def read(self, name):
        return self.cluster.api.get(f"/apis/{self.group}/v1/gizmos/{name}").get("spec")

    def await_marker(self, marker):
        wait_for(lambda: f'"{marker}":true' in self.create("probe", query="?dryRun=All").text, description=marker)

    def is_valid(self, version, spec):
        body = {"apiVersion": f"{self.group}/{version}", "kind": "Gizmo", "metadata": {"name": "probe"}, "spec": spec}
        path = f"/apis/{self.group}/{version}/gizmos?dryRun=All"
        return self.cluster.api.request(path, method="POST", body=body).status == 201

    def touch(self, version, name):
        headers = {"Content-Type": "application/merge-patch+json"}
        path = f"/apis/{self.group}/{version}/gizmos/{name}"
        return self.cluster.api.request(path, method="PATCH", body={"touched": True}, headers=headers).status == 200


def check_pair(cluster, seed):
    old, new = generate_pair(random.Random(seed))  # noqa: S311 - each seed is a case
    trial = Trial(cluster, f"seed-{seed}.example.com")
    response = cluster.api.request(DEFINITIONS, method="POST", body=build_definition(trial.group, old, marker="old"))
    assert response.status == 201, response.text
    trial.await_marker("old")

    # The API server decides which of these values the old schema takes, and what it keeps of them.
    schemas = [*old.values(), *new.values()]
    values = [generate_value(schema, unknown=unknown) for schema in schemas for unknown in (True, False)]
    stored = {}
    for version in new:
        for number, value in enumerate(values):
            name = f"{version}-{number}"
            if value not in values[:number] and trial.create(name, spec=value).status == 201:
                stored[version, name] = trial.read(name)
    assert stored

    wanted = build_definition(trial.group, new, marker="new")
    verdict = _crd_changes.find_losses(cluster.api.get(trial.definition), wanted)
    cluster.patch(trial.definition, {"spec": wanted["spec"]})
    trial.await_marker("new")
    refused = [name for version, name in stored if not trial.touch(version, name)]
    is_pruned = any(trial.read(name) != spec for (_version, name), spec in stored.items())
    is_invalid = not all(trial.is_valid(version, spec) for (version, _name), spec in stored.items())
    cluster.api.request(trial.definition, method="DELETE")

    assert verdict or not is_pruned, f"a loss was missed: {old} -> {new}"
    assert not verdict or is_pruned or is_invalid or refused, f"{verdict} is no loss: {old} -> {new}"


@pytest.mark.parametrize("seed", range(8))
def test_verdict_is_that_of_the_api_server(cluster, seed):
    check_pair(cluster, seed)


@pytest.mark.long
@pytest.mark.parametrize("seed", range(8, 200))
def test_verdict_of_further_pairs(cluster, seed):
    check_pair(cluster, seed)


def test_manifest_is_refused_for_a_storage_version_that_lacks_a_field_but_not_for_an_unused_version(cluster):
    group = "storage.example.com"
    small = {"type": "object", "properties": {"size": {"type": "string"}}}
    large = {"type": "object", "properties": {"size": {"type": "string"}, "colour": {"type": "string"}}}

    def apply(**schemas):
        return cluster.run_module("manifests", objects=[build_definition(group, schemas, marker="old")])

    assert apply(v1=large, v1beta1=large)["changed"]
    assert "spec.colour of v1 (v2 lacks it)" in apply(v2=small, v1=large)["msg"]
    result = apply(v1=large)
    assert (result["changed"], "no longer serves v1beta1" in str(result["warnings"])) == (True, True), result
