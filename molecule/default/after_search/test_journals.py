"""The journals are deleted. This comes after the search for secrets, which needs them."""

from __future__ import annotations

import time
import uuid

from tests.cluster.hosts import run_command, run_parallel


def test_no_journal_keeps_an_old_line(reader, hosts):
    line = uuid.uuid4().hex

    def find_line(name):
        return hosts[name].run("journalctl --grep=%s --identifier=test", line).succeeded

    run_parallel(lambda name: run_command(hosts[name], "logger --tag=test %s && journalctl --sync", line), hosts)
    assert all(run_parallel(find_line, hosts).values())
    # The command keeps the last second.
    time.sleep(2)
    reader.follow("delete-journals")
    assert run_parallel(find_line, hosts) == dict.fromkeys(hosts, False)
