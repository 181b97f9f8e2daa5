# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds rules of flanneld and kube-proxy that a reload or flush of the firewall has removed.

Only short chains are read, because all rules of a large cluster take seconds. What cannot be read does not count as missing.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable, Iterable, Iterator, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _http
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model

IPTABLES = {4: "iptables", 6: "ip6tables"}
FAMILIES = {4: "ip", 6: "ip6"}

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


def of_flannel(config: _model.Config, subnets: _model.Subnets, *, forwards: bool) -> list[str]:
    purposes = [name for name, is_used in (("masquerade", subnets.masquerades), ("forward", forwards)) if is_used]

    def look() -> Iterator[str]:
        for version in subnets.networks:
            if config.nftables:
                chains = [{"masquerade": "postrtg", "forward": "forward"}[name] for name in purposes]
                yield from _of_table(f"{FAMILIES[version]} flannel-ipv{version}", chains)
                continue
            jumps = {
                "masquerade": ("nat", "POSTROUTING", "FLANNEL-POSTRTG"),
                "forward": ("filter", "FORWARD", "FLANNEL-FWD"),
            }
            for name in purposes:
                if lacks_jump(version, *jumps[name]):
                    yield f"the {name} rules of flannel are missing in {IPTABLES[version]}"

    return _lasting(look, seconds=0 if config.nftables else RESYNC_SECONDS)


def of_script(subnets: _model.Subnets, *, forwards: bool) -> Iterator[str]:
    """What is missing of the rules that the unit adds to those of flanneld with nftables."""
    if _is_empty("ip flannel-ipv4", "loopback"):
        yield "the rules that keep pods from the loopback addresses are missing"
    for version in subnets.networks if forwards else ():
        drops = "-P FORWARD DROP" in (listed(version, "filter", "FORWARD") or "")
        if drops and lacks_jump(version, "filter", "FORWARD", "FLANNEL-ACCEPT"):
            yield f"{IPTABLES[version]} drops the packets that the node forwards"


def run_script() -> None:
    _host.run(["sh", _model.NFTABLES_SCRIPT])


def of_proxy(settings: Sequence[str]) -> list[str]:
    """C(settings) are the lines of the configuration of kube-proxy.

    With iptables it notices only that its chains were deleted, and not that they were flushed. With nftables it notices neither.
    With ipvs it writes all rules every 30 s.
    """
    found = {name: value.strip("'\"") for name, _colon, value in (line.partition(": ") for line in settings)}
    versions = (4, 6) if ":" in found.get("clusterCIDR", "") else (4,)

    def look() -> Iterator[str]:
        for version in versions:
            if found.get("mode") == "nftables":
                yield from _of_table(f"{FAMILIES[version]} kube-proxy", ["nat-prerouting"])
            elif found.get("mode") == "iptables" and any(lacks_jump(version, *jump) for jump in PROXY_JUMPS):
                yield f"the rules of kube-proxy are missing in {IPTABLES[version]}"

    if not any(look()):
        return []
    has_started = _has_started(found.get("healthzBindAddress", "").rpartition(":")[2], versions)
    return _lasting(look, seconds=1 if has_started else FIRST_SYNC_SECONDS)


def _has_started(port: str, versions: Sequence[int]) -> bool:
    """kube-proxy is healthy before it has written any rule. Its answer has a status for each version of IP whose rules it has written."""
    answer = _http.http_request(f"http://127.0.0.1:{port or 10256}/livez", timeout=2)
    return answer.status != 200 or all(f'"IPv{version}"' in answer.body for version in versions)


def _lasting(look: Callable[[], Iterable[str]], *, seconds: float) -> list[str]:
    found: list[str] = []

    def is_whole() -> bool:
        found[:] = look()
        return not found

    _host.wait_until(is_whole, timeout=seconds, poll=0.5)
    return found


def lacks_jump(version: int, table: str, chain: str, target: str) -> bool:
    """Whether a built-in chain of iptables does not lead to a chain that has rules."""
    rules = listed(version, table, chain)
    if rules is None:
        return False
    if not re.search(rf"(?m) -j {target}$", rules):
        return True
    # The whole chain is read only if it seems to have no first rule.
    return listed(version, table, target, "1") == "" and listed(version, table, target) == f"-N {target}"


def listed(version: int, table: str, *chain: str) -> str | None:
    """The rules of a chain of iptables; None if they cannot be read."""
    return _output(IPTABLES[version], "--wait", "2", "--table", table, "--list-rules", *chain)


def listed_table(table: str) -> str | None:
    """A small table of nftables. Empty if it does not exist, None if it cannot be read."""
    with contextlib.suppress(_host.HostError):
        done = _host.run(["nft", "--numeric", "list", "table", *table.split()], timeout=10, check=False)
        return done.out if not done.code or "No such file" in done.err else None
    return None


def _of_table(table: str, chains: Sequence[str]) -> Iterator[str]:
    tables = _output("nft", "list", "tables") if chains else None
    if tables is None:
        return
    if f"table {table}" not in tables.splitlines():
        yield f"the table {table} of nftables is missing"
    elif any(_is_empty(table, chain) for chain in chains):
        yield f"rules are missing in the table {table} of nftables"


def _is_empty(table: str, chain: str) -> bool:
    with contextlib.suppress(_host.HostError):
        done = _host.run(["nft", "--terse", "list", "chain", *table.split(), chain], timeout=10, check=False)
        rules = [line for line in done.out.splitlines() if not re.match(r"\s*(table |chain |comment |type |}|$)", line)]
        return "No such file" in done.err if done.code else not rules
    return False


def _output(*arguments: str) -> str | None:
    try:
        return _host.run(arguments, timeout=10).out.strip()
    except _host.HostError:
        return None
