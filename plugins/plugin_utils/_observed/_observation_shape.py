# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: validates the structure and size of observations, because a compromised host may return anything.

The values are not verified: a host may lie about itself. They only decide what is done on that host, not on others.
"""

from __future__ import annotations

import json
import math
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line

LARGEST = 4 * 2**20
"""Bytes of an observation, which the task of every host has in its memory. Its largest part is the Node, which etcd limits to 1.5 MiB."""

Shape = Callable[[str, Any], Iterator[str]]
"""Validates a value. Takes the path of the value in the observation and the value, and yields errors."""


def _kind(type_name: str, fits: Callable[[Any], bool]) -> Shape:
    def check(path: str, value: Any) -> Iterator[str]:
        if not fits(value):
            yield f"{path} is no {type_name}"

    return check


def nullable(shape: Shape) -> Shape:
    return lambda path, value: iter(()) if value is None else shape(path, value)


def items(shape: Shape) -> Shape:
    """A list of values of one shape."""

    def check(path: str, value: Any) -> Iterator[str]:
        if not isinstance(value, (list, tuple)):
            yield f"{path} is no list"
            return
        for number, item in enumerate(value):
            yield from shape(f"{path}[{number}]", item)

    return check


def by_name(shape: Shape) -> Shape:
    """A mapping with any strings as keys, and values of one shape."""

    def check(path: str, value: Any) -> Iterator[str]:
        if not isinstance(value, Mapping) or not all(isinstance(name, str) for name in value):
            yield f"{path} is no mapping of names"
            return
        for name, item in value.items():
            yield from shape(f"{path}[{name!r}]", item)

    return check


def fields(required: Mapping[str, Shape], optional: Mapping[str, Shape] | None = None) -> Shape:
    """A mapping with these keys and no others."""
    known = {**required, **(optional or {})}

    def check(path: str, value: Any) -> Iterator[str]:
        if not isinstance(value, Mapping):
            yield f"{path} is no mapping"
            return
        yield from (f"{path}.{name} is missing" for name in required if name not in value)
        for name, item in value.items():
            if name in known:
                yield from known[name](f"{path}.{name}", item)
            else:
                yield f"{path}.{str(name)[:40]} is unknown"

    return check


TEXT = _kind("text", lambda value: isinstance(value, str))
BOOLEAN = _kind("truth value", lambda value: isinstance(value, bool))
NUMBER = _kind("number", lambda value: isinstance(value, (int, float)) and not isinstance(value, bool) and math.isfinite(value))

_FILE = fields({"digest": TEXT, "mode": TEXT, "owner": TEXT, "group": TEXT, "changed": NUMBER})
_UNIT = fields(
    {
        "active": TEXT,
        "enabled": BOOLEAN,
        "static": BOOLEAN,
        "invocation": TEXT,
        "process": BOOLEAN,
        "program": TEXT,
        "inputs": TEXT,
        "started": NUMBER,
    }
)
_COMPONENT = fields(
    {
        "unit": _UNIT,
        "directories": by_name(nullable(items(TEXT))),
        "users": by_name(BOOLEAN),
        "recorded": items(TEXT),
        "replaced": TEXT,
        "reloaded": TEXT,
    },
    {"named_keys": items(TEXT), "altered": items(TEXT), "drift": items(TEXT)},
)
_CERTIFICATE = fields({"pem": nullable(TEXT), "key": TEXT, "key_matches": BOOLEAN, "public_key": TEXT, "authority": TEXT})
_TAINT = by_name(nullable(TEXT))
_NODE = fields(
    {
        "metadata": fields({"name": TEXT, "labels": nullable(by_name(TEXT)), "annotations": nullable(by_name(TEXT))}),
        "spec": fields(
            {"taints": nullable(items(_TAINT)), "unschedulable": nullable(BOOLEAN)},
            {"podCIDR": nullable(TEXT), "providerID": nullable(TEXT)},
        ),
        "status": fields(
            {"conditions": nullable(items(by_name(nullable(TEXT)))), "nodeInfo": nullable(by_name(lambda _path, _value: iter(())))}
        ),
    }
)
_SYSTEM = fields(
    {
        "addresses": by_name(TEXT),
        "login_address": TEXT,
        "listeners": items(fields({"protocol": TEXT, "address": TEXT, "port": NUMBER})),
        "resolver": fields({"path": TEXT, "loopback": TEXT}),
        "cni": nullable(fields({"path": TEXT, "types": items(TEXT)})),
        "unloadable_modules": by_name(TEXT),
        "firewall": TEXT,
        "lacks_apparmor_parser": BOOLEAN,
        "glibc": TEXT,
        "folders": by_name(fields({"real": TEXT, "options": items(TEXT), "broken": TEXT, "closed": TEXT, "unmounted": TEXT})),
    }
)

SECTIONS: Mapping[str, Shape] = {
    "artifacts": by_name(TEXT),
    "certificates": by_name(_CERTIFICATE),
    "clock": NUMBER,
    "commands": by_name(nullable(TEXT)),
    "components": by_name(_COMPONENT),
    "contents": by_name(nullable(TEXT)),
    "etcd": nullable(
        fields(
            {
                "free": NUMBER,
                "trouble": nullable(TEXT),
                "quorum": BOOLEAN,
                "member": nullable(TEXT),
                "cluster": nullable(TEXT),
                "sd_card": BOOLEAN,
            },
            {"snapshot": nullable(TEXT), "elsewhere": items(TEXT)},
        )
    ),
    "etcd_events": fields(
        {"free": NUMBER, "data": BOOLEAN, "cluster": nullable(TEXT), "trouble": nullable(TEXT), "quorum": BOOLEAN, "percent": NUMBER}
    ),
    "files": by_name(nullable(_FILE)),
    "kernel": fields(
        {
            "features": by_name(BOOLEAN),
            "modules": BOOLEAN,
            "cgroup": NUMBER,
            "swap": BOOLEAN,
            "memory": NUMBER,
            "memory_cgroup": BOOLEAN,
        }
    ),
    "missing_artifacts": items(TEXT),
    "network": fields(
        {"abilities": by_name(nullable(TEXT))},
        {
            "ipv6": fields({"addresses": by_name(TEXT), "advertised": items(TEXT)}),
            "policies": nullable(items(TEXT)),
            "virtual_address": fields({"links": items(TEXT), "managed": BOOLEAN, "owner": TEXT}),
        },
    ),
    "node": nullable(_NODE),
    "objects": nullable(by_name(nullable(TEXT))),
    "compressions": items(TEXT),
    "platform": fields({"architecture": TEXT, "kernel": TEXT, "python": TEXT, "hostname": TEXT, "system": TEXT}),
    "pod_network": nullable(fields({"subnet": TEXT, "stale": TEXT, "silent": items(TEXT), "confined": BOOLEAN})),
    "probes": by_name(TEXT),
    "reboot": nullable(fields({"reasons": items(TEXT), "planned": BOOLEAN, "rebooted": BOOLEAN, "boot": TEXT})),
    "restarts": by_name(fields({"at": NUMBER, "seconds": NUMBER})),
    "space": by_name(NUMBER),
    "system": _SYSTEM,
    "unmanaged_services": items(TEXT),
}
ON_REQUEST = {name: SECTIONS[name] for name in ("etcd_events", "network")}
WHOLE = {name: shape for name, shape in SECTIONS.items() if name not in (*ON_REQUEST, "restarts")}
"""Sections that the module host_facts always returns. Other modules return only the sections that they changed."""


def problem(observation: Any, *, whole: bool) -> str:
    """The first error in an observation; empty if it is valid. If not `whole`, sections may be missing."""
    shape = fields(WHOLE, ON_REQUEST) if whole else fields({}, SECTIONS)
    if found := next(shape("observation", observation), ""):
        return one_line(found)
    return f"observation has more than {LARGEST // 2**20} MiB" if len(json.dumps(observation, default=str)) > LARGEST else ""
