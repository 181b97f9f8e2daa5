"""Expressions for which the name of the stand-in is not good enough."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define import _placeholders
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions, _templates

ROLES_OF_WORKERS = (
    *("artifacts", "container_runtime", "flannel", "load_balancer", "log_shipper"),
    *("monitoring", "node", "pki", "workers"),
)
ENTRY = "cluster_topology.hosts[inventory_hostname]"


@pytest.mark.parametrize(
    ("expression", "decides"),
    [
        ("1 if inventory_hostname == 'big' else 2", True),
        ("inventory_hostname in groups.big", True),
        ("__workers_self.name is match('big')", True),
        ("__workers_self.name.startswith('big')", True),
        ("__workers_self.name[:3]", True),
        ("sizes[__workers_self.name]", True),
        (f"{ENTRY}.address | regex_replace('[.]', '-')", True),
        (f"{ENTRY}['address'].split('.')[3]", True),
        ("cluster_topology['hosts'][inventory_hostname].get('name') | upper", True),
        ("__workers_self.address | string | replace('.', '-')", True),
        ("(__workers_self.name ~ '.example') | hash('sha1')", True),
        ("[__workers_self.name] | select('match', 'big') | list", True),
        ("lookup('file', __workers_self.name)", True),
        (f"{ENTRY}['address'] | string", False),
        ("'{}:80'.format(__workers_self.address)", False),
        ("__workers_self.get('zone') | upper", False),
        (f"'node_metrics' in {ENTRY}.kinds", False),
        (f"'node:' ~ {ENTRY}.name", False),
        ("__workers_self.name | to_json", False),
        ("[__workers_self.address, __workers_self.address_ipv6] | select | join(',')", False),
        ("__workers_self.name if verbose else ''", False),
    ],
)
def test_decision(expression, decides):
    assert _placeholders.decides_by_identity({"key": [f"{{{{ {expression} }}}}"]}) is decides


@pytest.mark.parametrize(
    ("value", "depends"),
    [
        pytest.param("{{ inventory_hostname_short }}.example", True, id="nothing fills this name in"),
        pytest.param("{{ pods }}", True, id="through two variables"),
        pytest.param("{{ endless }}", False, id="a variable that names itself"),
        pytest.param(f"{{{{ {ENTRY}.name }}}}", False, id="the machine fills this name in"),
        pytest.param(f"{{% set me = {ENTRY} %}}{{{{ me.address[:3] }}}}", True, id="set"),
        pytest.param(f"{{% set me = {ENTRY} %}}{{{{ me.address }}}}{{{{ me.zone[:3] }}}}", False, id="set and copy"),
        pytest.param("{% set a %}{{ own.address }}{% endset %}{{ a | upper }}", True, id="block"),
        pytest.param("{% for a in [own.address] %}{{ a | upper }}{% endfor %}", True, id="loop"),
        pytest.param("{% filter upper %}{{ own.address }}{% endfilter %}", True, id="filter of a block"),
        pytest.param("{{ own.address.split('.') }}", True, id="address through a variable"),
        pytest.param("{{ own.port | int }}", False, id="its other key"),
        pytest.param("#jinja2:variable_start_string:'[%', variable_end_string:'%]'\n[% pods %]", True, id="header"),
        pytest.param("#jinja2:variable_start_string:'[%', variable_end_string:'%]'\n{{ pods }}", False, id="as text"),
        pytest.param("{% include 'pods.j2' %}", True, id="include"),
        pytest.param("{% include 'plain.j2' %}", False, id="harmless include"),
        pytest.param("{{ lookup('template', 'pods.j2') }}", True, id="lookup template"),
        pytest.param("{{ lookup('vars', 'pods') }}", True, id="lookup vars"),
        pytest.param("{{ lookup('vars', 'po' ~ 'ds') }}", True, id="computed name"),
        pytest.param("inventory_hostname", False, id="plain text"),
        pytest.param("{{ broken", False, id="no template"),
    ],
)
def test_value_of_a_user(value, depends):
    variables = {
        "pods": "{{ 200 if big else 110 }}",
        "big": "{{ 'big' in inventory_hostname }}",
        "endless": "{{ endless }}",
        "own": {"address": f"{{{{ {ENTRY}.address }}}}", "port": 80},
    }
    templates = {"pods.j2": "{{ pods }}", "plain.j2": "{{ own.address }}"}
    assert _placeholders.depends_on_identity(value, variables, read_template=templates.get) is depends


def test_roles_of_workers_decide_nothing_by_the_name_or_the_address():
    sources = {}
    for role in ROLES_OF_WORKERS:
        sources.update(_expressions.load_role_variables(role))
        sources.update({path.name: path.read_text("utf-8") for path in _templates.ROLES.glob(f"{role}/templates/*")})
    # Only tasks read these, and no definition.
    del sources["__pki_timer_service"], sources["__workers_step"]
    # A long name shortens the subject of kube-proxy. Pools do not use that subject, and such a worker merely differs
    # from the stand-in, so that it is compared on its own.
    certificates = [row for rows in sources.pop("__pki_certificates").values() for row in rows]
    sources.update({row["path"]: row for row in certificates if "kube-proxy:" not in row["common_name"]})
    assert [name for name, value in sources.items() if _placeholders.decides_by_identity(value)] == []
