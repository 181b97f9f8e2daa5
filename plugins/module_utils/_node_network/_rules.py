# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds rules of flanneld and kube-proxy that a reload or flush of the firewall has removed.

Only short chains are read, because all rules of a large cluster take seconds. What cannot be read does not count as missing.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence

from .. import _effects
from .._effects import Difference
from .._host import _files, _host, _http, _polling
from . import _model

IPTABLES = {4: "iptables", 6: "ip6tables"}
FAMILIES = {4: "ip", 6: "ip6"}
LEGACY_TABLES = {4: "/proc/net/ip_tables_names", 6: "/proc/net/ip6_tables_names"}

RESYNC_SECONDS = 6.0
"""flanneld restores its rules of iptables every 5 s. It never restores those of nftables."""

FIRST_SYNC_SECONDS = 30.0
"""How long a kube-proxy that has just started may take for its rules."""

PROXY_JUMPS = (
    ("nat", "PREROUTING", "KUBE-SERVICES"),
    ("nat", "OUTPUT", "KUBE-SERVICES"),
    ("nat", "POSTROUTING", "KUBE-POSTROUTING"),
    ("filter", "FORWARD", "KUBE-FORWARD"),
)


def find_missing_flannel_rules(
    config: _model.FlannelConfig, subnets: _model.NodeSubnets, *, forwards: bool
) -> list[str]:
    """Describe the missing rules of flanneld. C(forwards) says whether it should have forward rules."""
    if config.nftables:
        return _wait_for_rules(lambda: _check_flannel_nftables(subnets, forwards=forwards), seconds=0)
    return _wait_for_rules(lambda: _check_flannel_iptables(subnets, forwards=forwards), seconds=RESYNC_SECONDS)


def _check_flannel_nftables(subnets: _model.NodeSubnets, *, forwards: bool) -> Iterator[str]:
    chains = []
    if subnets.masquerades:
        chains.append("postrtg")
    if forwards:
        chains.append("forward")
    for version in subnets.networks:
        yield from _check_nftables_table(f"{FAMILIES[version]} flannel-ipv{version}", chains)


def _check_flannel_iptables(subnets: _model.NodeSubnets, *, forwards: bool) -> Iterator[str]:
    for version in subnets.networks:
        if subnets.masquerades and lacks_jump(version, "nat", "POSTROUTING", "FLANNEL-POSTRTG"):
            yield f"the masquerade rules of flannel are missing in {IPTABLES[version]}"
        if forwards and lacks_jump(version, "filter", "FORWARD", "FLANNEL-FWD"):
            yield f"the forward rules of flannel are missing in {IPTABLES[version]}"


def find_missing_script_rules(subnets: _model.NodeSubnets, *, forwards: bool) -> Iterator[Difference]:
    """Describe the missing rules of NFTABLES_SCRIPT, which the unit of flanneld runs in the mode nftables."""
    if _is_chain_empty("ip flannel-ipv4", "loopback"):
        yield Difference("the rules that keep pods from the loopback addresses are missing", _effects.OPEN_LOOPBACK)
    if not forwards:
        return
    for version in subnets.networks:
        rules = list_iptables_chain(version, "filter", "FORWARD") or ""
        if "-P FORWARD DROP" in rules and lacks_jump(version, "filter", "FORWARD", "FLANNEL-ACCEPT"):
            yield Difference(f"{IPTABLES[version]} drops the packets that the node forwards", _effects.CUT_OFF)


def find_hidden_drop_policy(version: int) -> str:
    """Return the other variant of iptables, such as C(iptables-legacy), if it drops forwarded packets.

    The kernel applies the rules of both variants, but flanneld accepts the packets of pods only in one.
    """
    program = IPTABLES[version]
    description = _read_output(program, "--version")
    if description is None:
        return ""
    if "nf_tables" not in description:
        other = f"{program}-nft"
    elif b"filter" in (_files.read_file(LEGACY_TABLES[version]) or b""):
        other = f"{program}-legacy"
    else:
        # The program would load the table into the kernel.
        return ""
    rules = _read_output(other, "--wait", "2", "--list-rules", "FORWARD") or ""
    return other if "-P FORWARD DROP" in rules else ""


def run_script() -> None:
    _host.run(["sh", _model.NFTABLES_SCRIPT])


def find_missing_proxy_rules(settings: Sequence[str]) -> list[str]:
    """Describe the missing rules of kube-proxy. C(settings) are the lines of its configuration.

    With iptables, kube-proxy notices that its chains were deleted, but not that they were flushed.
    With nftables it notices neither. With ipvs it writes all rules every 30 s.
    """
    config = {}
    for line in settings:
        name, _colon, value = line.partition(": ")
        config[name] = value.strip("'\"")
    mode = config.get("mode", "")
    versions = (4, 6) if ":" in config.get("clusterCIDR", "") else (4,)
    if not any(_check_proxy(mode, versions)):
        return []
    health_port = config.get("healthzBindAddress", "").rpartition(":")[2]
    timeout = 1 if _has_started(health_port, versions) else FIRST_SYNC_SECONDS
    return _wait_for_rules(lambda: _check_proxy(mode, versions), seconds=timeout)


def _check_proxy(mode: str, versions: Sequence[int]) -> Iterator[str]:
    for version in versions:
        if mode == "nftables":
            yield from _check_nftables_table(f"{FAMILIES[version]} kube-proxy", ["nat-prerouting"])
        elif mode == "iptables" and any(lacks_jump(version, *jump) for jump in PROXY_JUMPS):
            yield f"the rules of kube-proxy are missing in {IPTABLES[version]}"


def _has_started(port: str, versions: Sequence[int]) -> bool:
    """Whether kube-proxy is past its first sync.

    It is healthy before it has written any rule. Its answer has a status for each IP version whose rules it has
    written.
    """
    answer = _http.send_request(f"http://127.0.0.1:{port or 10256}/livez", timeout=2)
    return answer.status != 200 or all(f'"IPv{version}"' in answer.body for version in versions)


def _wait_for_rules(check: Callable[[], Iterable[str]], *, seconds: float) -> list[str]:
    """Repeat a check until it reports nothing or the time is over. Return its last report."""
    return _polling.wait_for_pending(lambda: list(check()), timeout=seconds, poll=0.5)


def lacks_jump(version: int, table: str, chain: str, target: str) -> bool:
    """Whether a built-in chain of iptables does not lead to a chain that has rules."""
    rules = list_iptables_chain(version, table, chain)
    if rules is None:
        return False
    if not re.search(rf"(?m) -j {target}$", rules):
        return True
    # The whole chain is read only if it seems to have no first rule.
    first_rule = list_iptables_chain(version, table, target, "1")
    return first_rule == "" and list_iptables_chain(version, table, target) == f"-N {target}"


def list_iptables_chain(version: int, table: str, *chain: str) -> str | None:
    """Return the rules of a chain, or only one if a number follows its name. None if they cannot be read."""
    return _read_output(IPTABLES[version], "--wait", "2", "--table", table, "--list-rules", *chain)


def list_nftables_table(table: str) -> str | None:
    """Return the rules of a small table. Empty if it does not exist, None if it cannot be read."""
    try:
        result = _host.run(["nft", "--numeric", "list", "table", *table.split()], timeout=10, check=False)
    except _host.HostError:
        return None
    if result.code and "No such file" not in result.err:
        return None
    return result.out


def _check_nftables_table(table: str, chains: Sequence[str]) -> Iterator[str]:
    tables = _read_output("nft", "list", "tables") if chains else None
    if tables is None:
        return
    if f"table {table}" not in tables.splitlines():
        yield f"the table {table} of nftables is missing"
    elif any(_is_chain_empty(table, chain) for chain in chains):
        yield f"rules are missing in the table {table} of nftables"


def _is_chain_empty(table: str, chain: str) -> bool:
    """Whether a chain of nftables is missing or has no rules."""
    try:
        result = _host.run(["nft", "--terse", "list", "chain", *table.split(), chain], timeout=10, check=False)
    except _host.HostError:
        return False
    if result.code:
        return "No such file" in result.err
    rules = [line for line in result.out.splitlines() if not re.match(r"\s*(table |chain |comment |type |}|$)", line)]
    return not rules


def _read_output(*arguments: str) -> str | None:
    try:
        return _host.run(arguments, timeout=10).out.strip()
    except _host.HostError:
        return None
