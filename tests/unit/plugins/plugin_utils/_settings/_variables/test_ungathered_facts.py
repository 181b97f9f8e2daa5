"""Facts that the filter default hides."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _ungathered_facts

VARIABLES = {
    "private": "{{ ansible_ens4.ipv4.address | default(private) }}",
    "ansible_facts": {"fqdn": "a"},
    "ansible_fqdn": "a",
}


@pytest.mark.parametrize(
    ("value", "facts"),
    [
        ("{{ ansible_facts.eth1.ipv4.address | default(ansible_host) }}", ["ansible_facts.eth1"]),
        ({"maxPods": ["{{ ansible_facts['processor_vcpus'] | default(2) }}"]}, ["ansible_facts.processor_vcpus"]),
        ("{{ 1 if ansible_memtotal_mb is defined else 2 }}", ["ansible_memtotal_mb"]),
        ("{{ private }}", ["ansible_ens4"]),
        ("{{ ansible_facts.fqdn }} {{ ansible_fqdn }} ansible_hostname", []),
        (
            "{{ ansible_user | default('root') }} {{ ansible_host|ipv4 }} {{ ansible_facts.host_observation | default({}) }}",
            [],
        ),
    ],
)
def test_missing(value, facts):
    assert _ungathered_facts.find_missing(value, variables=VARIABLES) == facts
