# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says what the check of the network could not try, although no fault is known."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ....module_utils._problem import show_hosts, to_one_line
from ..._common._facts._cluster_topology import Topology
from ._answers import Answers


def suggest_tests(
    topology: Topology, answers: Mapping[str, Answers], *, new: Sequence[str], peers: Mapping[str, Sequence[str]]
) -> Iterator[str]:
    """Yield next steps for the summary of the run."""
    silent = sorted(name for name in answers.keys() - new if answers[name].error)
    if silent:
        yield (
            f"Run the playbook smoke_test when you have repaired {show_hosts(silent)}. "
            f"The connections with the new hosts were not checked there: {answers[silent[0]].error}"
        )

    nodes = {name for name in topology["nodes"] if name in answers and answers[name].before}
    new_nodes = [name for name in new if name in nodes and nodes.intersection(peers[name])]
    if topology["network"]["is_own"]:
        if new_nodes:
            yield (
                "Run the playbook smoke_test when your CNI runs. "
                f"This run has checked the ports of {show_hosts(new_nodes)}, but not the pod network."
            )
        return
    without_pod = [name for name in new_nodes if answers[name].pod_problem]
    if without_pod:
        yield (
            f"Run the playbook smoke_test. The pod network of {show_hosts(without_pod)} was checked only from the host, "
            f"and not from a pod: {to_one_line(answers[without_pod[0]].pod_problem)}"
        )
    untried = [name for name in new_nodes if len(answers[name].pod_versions) < len(topology["network"]["pods"])]
    if untried:
        yield (
            f"Run the playbook smoke_test. The pod network of {show_hosts(untried)} was not checked, "
            "because no peer has an address in it."
        )
