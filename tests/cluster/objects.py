"""Objects that tests create, to see later what has become of them."""

from __future__ import annotations

import json
import uuid

from .api import Api
from .etcd import Etcdctl
from .wait import wait_until

CONFIG_MAPS = "/api/v1/namespaces/default/configmaps"
EVENTS = "/api/v1/namespaces/default/events"


def create_config_map(api: Api, name: str) -> str:
    """Create a ConfigMap, and return its resource version."""
    response = api.request(CONFIG_MAPS, method="POST", body={"metadata": {"name": name}})
    assert response.status == 201, response.text
    return str(response.data["metadata"]["resourceVersion"])


def assert_watch_expired(api: Api, resource_version: str) -> None:
    """Assert that a client which watches ConfigMaps since this version has to list them again."""
    watch = api.request(CONFIG_MAPS, query={"watch": "1", "resourceVersion": resource_version, "timeoutSeconds": "5"})
    assert json.loads(watch.text.splitlines()[0])["object"].get("code") == 410, watch.text[:500]


def new_event(api: Api) -> str:
    """Create an Event, and return its name."""
    name = uuid.uuid4().hex
    event = {"metadata": {"name": name}, "involvedObject": {"kind": "Pod", "name": "one", "namespace": "default"}}
    wait_until("a new Event", lambda: api.request(EVENTS, method="POST", body=event).status in (201, 409), within=30)
    return name


def has_event(client: Etcdctl, event: str) -> bool:
    """Whether the etcd of this client stores an Event of `new_event`, according to its member m1."""
    return event in client("m1", "get", f"/registry/events/default/{event}", "--keys-only")
