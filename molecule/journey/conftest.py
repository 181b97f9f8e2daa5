"""Fixtures for the tests of the etcd for Events and of the virtual address."""

import json
import re

import pytest

from tests.cluster.hosts import run_command
from tests.cluster.monitor import HealthCheck
from tests.cluster.playbook import run_playbook


@pytest.fixture
def play(inventory):
    """A function that runs a playbook. Its keyword arguments are variables for this run."""

    def run(name, *arguments, **variables):
        return run_playbook(name, f"--extra-vars={json.dumps(variables)}", *arguments, inventory=inventory)

    return run


@pytest.fixture
def events_liveness(addresses, group_hosts, etcd_client):
    return {
        name: HealthCheck(f"https://{addresses[name]}:2382/livez", context=etcd_client) for name in group_hosts("etcd")
    }


@pytest.fixture
def members_in_use(hosts):
    """A function that returns the addresses of the etcd members to which the load balancer of a master is connected."""

    def find(name):
        connections = run_command(hosts[name], "ss -Htnp state established dport = 2379")
        return set(re.findall(r"(\S+):2379 .*haproxy", connections))

    return find
