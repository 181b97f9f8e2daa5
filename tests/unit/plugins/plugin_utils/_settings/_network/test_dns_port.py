"""On which port CoreDNS listens."""

from __future__ import annotations

import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network import _dns_port
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._network._dns_port import (
    COREFILE,
    OBJECTS,
    VARIABLE,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes import _initial_defaults
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables._templates import ROLES
from tests.unit.plugins.plugin_utils._settings.test_topology import inventory

CURRENT, CURRENT_OBJECTS = (
    (ROLES / "addons/templates" / name).read_text() for name in ("Corefile.j2", "coredns.yml.j2")
)
TEMPLATES = {
    "copy": CURRENT,
    "1053": "corp.example:1053 {\n  forward . 192.0.2.1:53\n}\n.:1053 {\n  forward . 192.0.2.2:53 {\n    max_concurrent 1\n  }\n}\n",
    "53": "# It was .:1053 {\n.:53 {\n  forward . 192.0.2.2:1053\n}\n",
    "no port": ". {\n  errors\n}\n",
    "5353": ".:5353 {\n}\n",
    "zone on 1053": "{% include 'addons/templates/Corefile.j2' %}\ncorp.example:1053 {\n  forward . 192.0.2.1\n}\n",
    "zone on 53": "{% include 'addons/templates/Corefile.j2' %}\ncorp.example:53 {\n  forward . 192.0.2.1\n}\n",
    "copy of objects": CURRENT_OBJECTS,
    **{
        f"objects on {port}": f"{{% include {COREFILE} %}}\n- {{name: dns, containerPort: {port}}}\n- containerPort: 9153\n"
        for port in (53, 1053, 5353)
    },
    "objects with a Corefile": "Corefile: |\n  .:53 {\n  }\n- containerPort: 53\n",
}
NEW = None


def decide(built, settings, **more):
    found = inventory(**settings, **more)
    defaults = {COREFILE: "Corefile.j2", OBJECTS: "coredns.yml.j2"}
    found = dataclasses.replace(
        found,
        host_defaults=defaults,
        is_new=built is NEW,
        scale=_initial_defaults.InitialDefaults(dns_port=built or 1053),
    )
    return _dns_port.add_dns_port(found, source=TEMPLATES.__getitem__)


@pytest.mark.parametrize(
    ("built", "settings", "port"),
    [
        (NEW, {}, 53),
        (NEW, {VARIABLE: 1053}, 1053),
        (NEW, {COREFILE: "Corefile.j2", OBJECTS: "coredns.yml.j2"}, 53),
        (NEW, {COREFILE: "copy", OBJECTS: "copy of objects"}, 53),
        (NEW, {COREFILE: "53"}, 53),
        (NEW, {COREFILE: "no port"}, 53),
        (NEW, {COREFILE: "1053"}, 1053),
        (NEW, {COREFILE: "zone on 1053"}, 1053),
        (NEW, {OBJECTS: "objects on 1053"}, 1053),
        (53, {}, 53),
        (53, {VARIABLE: 1053}, 1053),
        (53, {COREFILE: "copy"}, 53),
        (1053, {}, 1053),
        (1053, {VARIABLE: 53}, 53),
        (1053, {VARIABLE: 53, COREFILE: "53"}, 53),
        (1053, {COREFILE: "copy", OBJECTS: "copy of objects"}, 1053),
        (1053, {COREFILE: "1053"}, 1053),
        (1053, {COREFILE: "zone on 53"}, 1053),
        (1053, {OBJECTS: "objects on 1053"}, 1053),
        (1053, {COREFILE: "53", OBJECTS: "objects on 53"}, 53),
        (1053, {COREFILE: "53", OBJECTS: "objects on 5353"}, 1053),
        (1053, {COREFILE: "5353", OBJECTS: "objects on 5353"}, 1053),
        (1053, {COREFILE: "1053", OBJECTS: "objects with a Corefile"}, 53),
        (1053, {COREFILE: "53", "addons_coredns": False}, 1053),
    ],
    ids=str,
)
def test_port(built, settings, port):
    found, problems = decide(built, settings)
    assert (found.dns_port, found.scale.dns_port, problems) == (port, built or port, [])


@pytest.mark.parametrize(
    ("built", "settings", "named"),
    [
        (NEW, {VARIABLE: 53, COREFILE: "1053"}, COREFILE),
        (53, {COREFILE: "1053"}, COREFILE),
        (53, {COREFILE: "1053", OBJECTS: "copy of objects"}, COREFILE),
        (1053, {COREFILE: "no port"}, COREFILE),
        (1053, {VARIABLE: 53, COREFILE: "1053"}, COREFILE),
        (1053, {VARIABLE: 53, OBJECTS: "objects on 1053"}, OBJECTS),
        (1053, {"hosts": {"m1": {VARIABLE: 53}}}, "differs between the masters"),
    ],
    ids=str,
)
def test_pods_that_would_not_answer_are_refused(built, settings, named):
    assert [named in problem.what for problem in decide(built, settings)[1]] == [True]


def test_record_keeps_the_port():
    assert (
        _initial_defaults.parse(_initial_defaults.render(_initial_defaults.InitialDefaults(dns_port=53))).dns_port == 53
    )
    assert (
        _initial_defaults.parse(b'{"size": 100, "without_pools": 100, "pod_network": "", "policies": true}').dns_port
        == 1053
    )
