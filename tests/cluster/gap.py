"""What happened on the hosts during the longest gap between two writes of a probe."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping

from testinfra.host import Host

from .hosts import run_command, run_parallel
from .probe import Gap, format_time

UNITS = ("etcd", "etcd-load-balancer", "kube-apiserver")
# The cause of a gap comes before the first write that it delays.
SECONDS_BEFORE = 1
EXCERPT_LENGTH = 70
CAUSES = {
    "a unit stops": r"^Stopping ",
    "a unit starts": r"^Starting ",
    "etcd begins to serve": r"serving client traffic",
    "etcd transfers its leadership": r"leadership transfer starting",
    "etcd elects a leader": r"starting a new election|lost leader",
    "etcd waits for its disk": r"slow fdatasync",
    "etcd is overloaded": r"leader failed to send out heartbeat|took too long",
    "the load balancer loses a member": r"Server etcd-\S+ is DOWN",
    "the API server cannot connect to etcd": r"createTransport failed to connect",
    "a request to etcd fails": r"retrying of unary invoker failed",
}


def explain_gap(gap: Gap, hosts: Mapping[str, Host]) -> list[str]:
    """Return a line for each known cause in the journal of each host, in the order of time."""
    since, until = f"--since=@{gap.start - SECONDS_BEFORE:.3f}", f"--until=@{gap.end:.3f}"
    units = " ".join(f"--unit={unit}" for unit in UNITS)
    command = f"journalctl --quiet --all --output=json --output-fields=MESSAGE {units} {since} {until}"
    journals = run_parallel(lambda name: run_command(hosts[name], command), hosts)
    return sorted(line for name, text in journals.items() for line in find_causes(name, text.splitlines()))


def find_causes(host: str, journal: Iterable[str]) -> Iterator[str]:
    """For each cause, yield its first time, the number of its lines, and an excerpt of the first."""
    entries = [json.loads(line) for line in journal]
    for cause, pattern in CAUSES.items():
        found = [(entry, match) for entry in entries if (match := re.search(f"({pattern}).*", str(entry["MESSAGE"])))]
        if found:
            entry, match = found[0]
            time = format_time(int(entry["__REALTIME_TIMESTAMP"]) / 1e6)
            yield f"{time} {host}: {cause} (lines: {len(found)}): {match[0][:EXCERPT_LENGTH]}"
