# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module connection_probe.

It tells a host what to try, and keeps its answer for later tasks.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Annotated, Any, Literal

from ....module_utils._connections._model import Attempts, HostState
from ....module_utils._host import _tcp
from ....module_utils._node_network._model import IPTABLES_VARIANTS, get_ip_version
from ..._action import _contact, _host_action
from ..._common import _arguments
from ..._common._facts import _cluster_topology, _observation, _observation_shape
from ..._common._plain import to_plain
from ..._common._run_files import _new_hosts
from ..._plan._run import _run_plan
from . import _answers, _causes, _paths
from ._answers import Answers, Failure

RETRY_SECONDS = {_answers.PORTS: 15, _answers.NETWORK: 40}
"""For how long a host repeats failed attempts. On a slow machine, flanneld takes a while to learn of a new node."""
BACKOFF_SECONDS = 130
"""After an outage of the API, a running flanneld may pause for 60 s twice: before it watches Nodes, and before it lists them."""
LISTEN_SECONDS = 300
"""After a kill, the listeners end by themselves. They get one more second for each host that takes part."""
ANSWER_SECONDS = 300
OUTSIDE_ANSWER_SECONDS = 60
"""For the first answer of a host outside of the limit, which may be left out because it hangs."""


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    stage: Annotated[str, _arguments.Choices(_answers.STAGES)]
    step: Literal["begin", "connect", "end"]


def run(task: _host_action.HostAction) -> dict[str, Any]:
    arguments = _arguments.parse(task.arguments, Arguments)
    return _Probe(task, stage=arguments.stage).take(arguments.step)


class _Probe:
    """Takes one step on the host of the task, or on the one that it is delegated to."""

    def __init__(self, task: _host_action.HostAction, *, stage: str) -> None:
        self._task = task
        self._stage = stage
        self._topology = _cluster_topology.get_topology(task.variables)
        self._plan = _run_plan.load().connections
        self._host = task.contacted_host
        self._is_new = self._host in self._plan.new

    def take(self, step: str) -> dict[str, Any]:
        answers = _answers.read(self._stage, self._host)
        try:
            if step == "begin":
                answers = self._begin()
            elif answers.before and step == "connect":
                answers = self._connect(answers, answers.before)
            elif answers.before:
                answers = self._end(answers)
        except AnswerError as error:
            answers = dataclasses.replace(answers, error=str(error))
        _answers.write(self._stage, self._host, answers)
        return {"changed": False, "answer": dataclasses.asdict(answers)}

    def _begin(self) -> Answers:
        if self._stage == _answers.PORTS and not self._is_new and not self._shares_ports():
            return Answers()
        options = self._describe_host()
        if self._is_new and self._stage == _answers.PORTS:
            observation = _observation.get_current(self._task.variables)
            is_in_use = not _new_hosts.are_all_new(self._topology["masters"])
            options["listen"] = _paths.choose_temporary_ports(
                self._topology, self._host, observation, is_in_use=is_in_use
            )
            options["seconds"] = LISTEN_SECONDS + len(self._plan.peers)
            options["unchecked"] = True
        elif self._is_new:
            options["cni_directories"] = self._list_cni_directories()
            options["seconds"] = RETRY_SECONDS[self._stage]
        seconds = OUTSIDE_ANSWER_SECONDS if self._host in self._plan.outside else ANSWER_SECONDS
        state: HostState = self._ask("begin", options, HostState, seconds=seconds)
        return Answers(before=state) if self._is_new or state["is_running"] else Answers()

    def _connect(self, answers: Answers, own_state: HostState) -> Answers:
        port_paths: list[_paths.Path] = []
        pod_paths: list[_paths.Path] = []
        for peer in self._plan.peers[self._host]:
            state = _answers.read(self._stage, peer).before
            if state:
                port_paths.extend(_paths.plan_port_paths(self._topology, self._host, peer, state))
            if state and self._stage == _answers.NETWORK and self._has_flannel() and own_state["runs_flannel"]:
                pod_paths.extend(_paths.plan_pod_paths(self._topology, self._host, peer, state))
        if not port_paths and not pod_paths:
            return answers

        seconds = self._choose_retry_seconds()
        options = {
            "targets": [{"address": path.address, "port": path.port} for path in port_paths],
            "pod_targets": [{"address": path.address, "port": path.port} for path in pod_paths],
            "cni_directories": self._list_cni_directories() if self._is_new else [],
            "seconds": seconds,
        }
        attempts: Attempts = self._ask("connect", options, Attempts, seconds=ANSWER_SECONDS + seconds + len(port_paths))
        _check_attempts(attempts, ports=len(port_paths), pods=len(pod_paths))
        failures = [
            Failure(path, outcome) for path, outcome in zip(port_paths, attempts["ports"]) if outcome != _tcp.OPEN
        ]
        for path, attempt in zip(pod_paths, attempts["pods"]):
            if _causes.has_failed(attempt, is_new=self._is_new):
                failures.append(Failure(path, attempt["outcome"], attempt))
        return dataclasses.replace(
            answers,
            failures=tuple(failures),
            pod_versions=tuple({get_ip_version(path.address) for path in pod_paths}),
            pod_problem=attempts["pod_problem"],
        )

    def _choose_retry_seconds(self) -> int:
        if self._host in self._plan.outside:
            # These come one after the other, when the new hosts have already waited for the network.
            return 0
        has_running_hosts = any(name not in self._plan.new for name in self._plan.peers)
        if self._stage == _answers.NETWORK and has_running_hosts:
            return BACKOFF_SECONDS
        return RETRY_SECONDS[self._stage]

    def _end(self, answers: Answers) -> Answers:
        is_suspect = bool(answers.failures) or any(map(self._has_failed_here, self._plan.peers[self._host]))
        if not self._is_new and not is_suspect:
            return answers
        options = self._describe_host()
        flannel_nodes = [self._host] if self._has_flannel() else []
        is_unchecked = _causes.find_unchecked({self._host: answers}, flannel_nodes=flannel_nodes)
        if self._is_new and self._stage == _answers.NETWORK and not is_suspect and not is_unchecked:
            options["unchecked"] = False
        return dataclasses.replace(answers, after=self._ask("end", options, HostState, seconds=ANSWER_SECONDS))

    def _shares_ports(self) -> bool:
        return any(_paths.share_ports(self._topology, self._host, peer) for peer in self._plan.peers[self._host])

    def _has_failed_here(self, peer: str) -> bool:
        return any(failure.path.target == self._host for failure in _answers.read(self._stage, peer).failures)

    def _describe_host(self) -> dict[str, Any]:
        ports = [service.port for service in _paths.list_services(self._topology, self._host)]
        return {"address": self._topology["hosts"][self._host]["address"], "ports": ports}

    def _has_flannel(self) -> bool:
        return "node" in self._topology["hosts"][self._host]["kinds"] and not self._topology["network"]["is_own"]

    def _list_cni_directories(self) -> list[str]:
        return self._topology["network"]["cni_directories"] if self._has_flannel() else []

    def _ask(self, step: str, options: Mapping[str, Any], answer_type: type, *, seconds: int) -> Any:
        """Run the module, and return its answer if that has this type."""
        arguments = to_plain({"stage": self._stage, "step": step, **options})
        result = self._task.try_module("connection_probe", arguments, seconds=seconds)
        if result.get("failed"):
            raise AnswerError(_contact.shorten(str(result.get("msg") or "")))
        answer = to_plain(result.get("answer"))
        if any(_observation_shape.build_shape(answer_type)("answer", answer)):
            raise AnswerError("it has returned invalid data")
        return answer


class AnswerError(Exception):
    """The host has given no usable answer."""


def _check_attempts(attempts: Attempts, *, ports: int, pods: int) -> None:
    """Refuse values that the module does not return. One of them would become part of a command in a remedy."""
    outcomes = set(attempts["ports"])
    for attempt in attempts["pods"]:
        outcomes.update((attempt["outcome"], attempt["from_host"]))
    is_complete = len(attempts["ports"]) == ports and len(attempts["pods"]) == pods
    has_known_policies = all(attempt["drop_policy"] in ("", *IPTABLES_VARIANTS) for attempt in attempts["pods"])
    if not (is_complete and has_known_policies and outcomes.issubset(_tcp.OUTCOMES)):
        raise AnswerError("it has returned invalid data")
