"""What the agent checks and prepares before it applies a revision. The scenario red_hat has a real firewalld."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _firewall
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _abilities, _files, _host, _system, _units
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _preparation

PODS, HOSTS = "10.244.0.0/16", "192.0.2.0/24"
TRUSTS_PODS = {_firewall.TRUSTED_ZONE: f'<zone><source address="{PODS}"/></zone>'}
ENFORCING = {"/sys/fs/selinux/enforce": "1"}


@pytest.fixture
def prepare(monkeypatch):
    """A function that prepares a machine, and returns the commands that it has run."""

    def run(
        *,
        firewall="",
        networks=None,
        files=None,
        absent=(),
        runs=False,
        refuses=True,
        allows_selinux=False,
        label="u:r:bin_t:s0",
        fapolicyd=(),
    ):
        commands = []
        monkeypatch.setattr(_observe, "read_records", lambda: {"kubelet": {}} if runs else {})
        monkeypatch.setattr(_units, "find_running_services", lambda names: [name for name in names if name == firewall])
        monkeypatch.setattr(_system, "detect_firewall", lambda **_options: firewall.replace("firewalld", ""))
        monkeypatch.setattr(_files, "read_file", lambda path, *_limit: (files or {}).get(path, "").encode() or None)
        monkeypatch.setattr(
            _system, "find_unloadable_modules", lambda names: {name: "absent" for name in names if name in absent}
        )
        monkeypatch.setattr(_system, "read_fapolicyd_rules", lambda: fapolicyd)
        monkeypatch.setattr(_host, "run", lambda command: commands.append(" ".join(command)))
        monkeypatch.setattr(_abilities, "observe", lambda name: "it cannot load xt_nat" if name in absent else "")
        monkeypatch.setattr(_system, "inspect_directory", lambda _path, **_options: {"label": label})
        of_kernel = {
            "abilities": ["flannel_iptables"],
            "allows_selinux": allows_selinux,
            "modules": ["br_netfilter"],
            "refuses": refuses,
        }
        _preparation.prepare(
            {**of_kernel, "firewall_networks": networks, "pod_networks": [PODS], "programs_directory": "/opt/quorate"}
        )
        return commands

    return run


UNFIT = [
    ({"firewall": "firewalld"}, "Its firewalld would block"),
    ({"firewall": "ufw"}, "Its firewall ufw would block"),
    ({"firewall": "nftables"}, "set node_firewall_networks: []"),
    ({"files": ENFORCING}, "SELinux is enforcing"),
    (
        {"files": {**ENFORCING, "/sys/fs/selinux/booleans/haproxy_connect_any": "0 0"}, "allows_selinux": True},
        "-P haproxy_connect_any=on.",
    ),
    (
        {"files": ENFORCING, "allows_selinux": True, "label": "u:r:usr_t:s0"},
        "/opt/quorate does not have the type bin_t",
    ),
    ({"fapolicyd": ["deny perm=execute all : all"]}, "Its fapolicyd has no rule"),
    ({"absent": ["flannel_iptables"]}, "cannot run flannel with iptables"),
    ({"absent": ["br_netfilter"]}, "cannot load the kernel module br_netfilter"),
]


@pytest.mark.parametrize(("machine", "words"), UNFIT)
def test_new_machine_is_refused_and_a_running_one_is_warned(prepare, capsys, machine, words):
    with pytest.raises(_host.HostError) as refusal:
        prepare(**machine)
    assert words in str(refusal.value)
    assert prepare(**machine, runs=True) == []
    assert words in capsys.readouterr().out


@pytest.mark.parametrize(("machine", "words"), UNFIT)
def test_pool_of_an_older_cluster_keeps_growing(prepare, capsys, machine, words):
    assert prepare(**machine, refuses=False) == []
    assert words in capsys.readouterr().out


@pytest.mark.parametrize(
    "machine",
    [
        {},
        {"networks": [HOSTS]},
        {"files": {"/sys/fs/selinux/enforce": "0"}},
        {"files": {**ENFORCING, "/sys/fs/selinux/booleans/haproxy_connect_any": "1 1"}, "allows_selinux": True},
        {
            "files": {"/sys/fs/selinux/booleans/haproxy_connect_any": "0 0"},
            "allows_selinux": True,
            "label": "u:r:usr_t:s0",
        },
        {"firewall": "firewalld", "networks": []},
        {"firewall": "firewalld", "files": TRUSTS_PODS},
        {"firewall": "nftables", "networks": [HOSTS]},
    ],
)
def test_machine_is_left_alone(prepare, machine):
    assert prepare(**machine) == []


@pytest.mark.parametrize("runs", [False, True])
def test_firewall_gets_the_rules_that_it_lacks(prepare, runs):
    command = f"firewall-cmd --zone=trusted --add-source={HOSTS}"
    assert prepare(firewall="firewalld", networks=[HOSTS], files=TRUSTS_PODS, runs=runs) == [
        command,
        f"{command} --permanent",
    ]
    assert prepare(firewall="ufw", networks=[HOSTS], runs=runs) == [f"ufw allow from {PODS}", f"ufw allow from {HOSTS}"]
