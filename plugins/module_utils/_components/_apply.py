# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: applies the plans of components, and rolls back one that does not become ready."""

from __future__ import annotations

import dataclasses
import time
from typing import Any

from .. import _component_table, _diff
from .._host import _files, _host, _units, _users
from .._node_network._model import CNI_FILE
from . import (
    _crash_loops,
    _drift,
    _dry_run,
    _model,
    _observe,
    _override_plan,
    _overrides,
    _plan,
    _setting_changes,
    _shared_files,
)

LOGIND_DROP_INS = "/etc/systemd/logind.conf.d/"

READINESS_POLL_SECONDS = 0.25
"""Pause between two readiness checks of a component."""

SYSTEMD_POLL_SECONDS = 1.0
"""Pause between two queries of systemd while a component is not ready.

Each query starts a process, which is slow on small hosts.
"""

FIRST_START_SECONDS = 30.0
"""A new component may be in a crash loop for this long, because it may need one that is still starting."""


# Not frozen, because Python sets __traceback__ when an exception is raised again.
@dataclasses.dataclass(eq=False)
class NotReadyError(Exception):
    """A component did not become ready in time, or failed."""

    component: str
    cause: str
    journal: str
    rolled_back: bool

    def __str__(self) -> str:
        ending = "It was rolled back, and it runs again. " if self.rolled_back else ""
        journal = f" Its journal says:\n{self.journal}" if self.journal else " Its journal is empty."
        return f"{self.component} did not become ready: {self.cause}. {ending}Fix the cause and run again.{journal}"


class ConfigurationError(_host.HostError):
    """A component refuses its new files. It has the former ones again, and was neither started nor restarted."""


class ComponentOnHost:
    """Applies the definition of one component on this host."""

    def __init__(self, component: _model.Component, digests: _files.DigestCache) -> None:
        self._digests = digests
        self._saved_contents: dict[str, bytes | None] = {}
        self._record: dict[str, Any] = _files.read_json(_observe.get_record_path(component.name)) or {}
        self.started_at = 0.0
        self.restarted: dict[str, float] = {}
        self.facts = _observe.gather_facts(component, digests)
        self._component = component
        self.steps = _plan.plan(component, self.facts)
        self._refuse_overrides()

    def _refuse_overrides(self) -> None:
        """Fail if a foreign file would override the planned change.

        The control node checks the same before the first restart, but does not know which files a new definition
        includes.
        """
        component = self._component
        if not component.unit or not _override_plan.has_write_step(self.steps):
            return
        installed_texts = _overrides.read_own_files(component.name, self.facts.recorded)
        overrides = _overrides.find_overrides(
            component.name, installed_texts, _override_plan.get_file_contents(component)
        )
        refusals = _override_plan.find_refusals(component, overrides)
        dormant = _overrides.list_dormant_drop_ins(self.facts.recorded)
        refusals += _override_plan.describe_dormant_drop_ins(dormant, self.steps)
        if refusals:
            raise _host.HostError(" ".join([f"{component.name} was not changed.", *refusals]))

    @property
    def service(self) -> str:
        return self._component.service

    @property
    def changes_units(self) -> bool:
        """Whether the plan changes files in systemd's unit directory."""
        return any(step.target.startswith(_model.UNIT_DIRECTORY) for step in self.steps)

    def has_step(self, *verbs: str) -> bool:
        """Whether the plan has a step with one of these verbs."""
        return any(step.verb in verbs for step in self.steps)

    @property
    def interrupts(self) -> bool:
        """Whether the plan stops or restarts a running unit."""
        return _plan.is_interrupting(self.steps)

    @property
    def reloads(self) -> bool:
        """Whether the plan reloads the unit."""
        return self.has_step("reload")

    def refuse_restart(self) -> None:
        """Raise an error if the plan would stop or restart a component that is ready."""
        if (
            self.interrupts
            and self.facts.unit.active == "active"
            and not _observe.check_readiness(self._component.ready)
        ):
            raise _host.HostError(
                f"{self.service} is ready by now, although it was down when this run gathered facts. "
                "It was not changed: it needs a restart, which has to be coordinated with the other hosts. Run again."
            )

    def prepare(self) -> None:
        """Run all steps of the plan that come before the start. This may stop the unit and remove files."""
        self._record_plan()
        self._run_steps()
        if any(step.target.startswith(LOGIND_DROP_INS) for step in self.steps):
            # Before systemd 253, only this signal reloads it. A logind that does not run reads the files at its start.
            _host.run(["systemctl", "kill", "--signal=HUP", "systemd-logind.service"], check=False)
        if self.has_step("start", "restart"):
            _drift.prepare_start(self._component.name)

    def check_configuration(self) -> None:
        """Raise an error if the program refuses the files that L(prepare) has written, and put the former ones back."""
        if self.has_step("write") and (objection := _dry_run.find_objection(self._component.unit)):
            self._restore()
            raise ConfigurationError(
                f"{self._component.name} refuses its new configuration, so it keeps running with the former one. "
                f"Correct the setting, and run again. It says:\n{objection}"
            )

    def check_traffic(self) -> None:
        """Raise an error if the start of pod-source-check would cost a pod traffic, and put the former files back."""
        name = self._component.name
        if name != _component_table.POD_SOURCE_CHECK or not self.has_step("start", "restart"):
            return
        if losses := _dry_run.find_lost_traffic(self._component.unit):
            self._restore()
            if not self._record:
                _files.remove_file(_observe.get_record_path(name))
            raise ConfigurationError(
                f"{name} was not changed, because pods would lose traffic. If such a pod routes for others, add its "
                f"namespace to flannel_exempt_namespaces. Otherwise delete the pod. Then run again.\n{losses}"
            )

    def finish(self, *, wait: bool) -> None:
        """Wait until the component is ready, make its repairs, and update its record."""
        if not self.started_at and any(step.target == self._component.protection_path for step in self.steps):
            _units.apply_oom_score(self.service)
        if not self.started_at and self._component.state == _model.STARTED:
            self._start_written_timers()
        if wait and self._component.state == _model.STARTED:
            self._wait_ready()
        # Each start may need repairs, but only once the component is ready.
        needs_repair = wait if self.started_at else self.has_step(_plan.REPAIR)
        if needs_repair:
            _drift.repair(self._component.name)
        self._record_result()

    def _start_written_timers(self) -> None:
        """Start the timers among the files of a running component. Its unit pulls them in only when it starts."""
        for step in self.steps:
            directory, _slash, name = step.target.rpartition("/")
            if step.verb == "write" and directory == _model.UNIT_DIRECTORY and name.endswith(".timer"):
                _units.systemctl("restart", name)

    def roll_back(self, error: Exception) -> Exception:
        """Roll back the component if it ran before.

        Returns the error to raise, which says whether the rollback worked.
        """
        if not (self.facts.unit.active == "active" and (self.interrupts or self.reloads)):
            return error
        failure = error if isinstance(error, NotReadyError) else self._build_error(str(error).rstrip("."))
        return dataclasses.replace(failure, rolled_back=self._restore_and_restart())

    def _record_plan(self) -> None:
        """Record the planned changes, so that the next run can finish them if this one is killed."""
        component = self._component
        if component.state == _model.ABSENT or not self.steps:
            return
        record = _observe.build_record(component)
        record["files"] = list(dict.fromkeys([*record["files"], *self.facts.recorded]))
        record["ready"] = self._record.get("ready", record["ready"])
        # Otherwise a plugin that this run takes out of the CNI configuration would pass for a chained one.
        record["shared"] = self._record.get("shared", {})
        record["reloaded"] = self._record.get("reloaded", "")
        if any(step.target == component.service and step.verb in ("start", "restart") for step in self.steps):
            record["replaced"] = self.facts.unit.invocation
        _files.write_json(_observe.get_record_path(component.name), record)

    def _record_result(self) -> None:
        """Record the applied definition."""
        component = self._component
        path = _observe.get_record_path(component.name)
        if component.state == _model.ABSENT:
            _files.remove_file(path)
            return
        record = _observe.build_record(component)
        settled = self._record.get("settled")
        if self.started_at:
            settled = _drift.find_settled_differences(component.name, record["files"])
        if settled:
            record["settled"] = settled
        if self.steps or self._record != record:
            _files.write_json(path, record)

    def build_diffs(self) -> list[dict[str, str]]:
        """Return the diffs of the files that the plan writes, and a list of its other steps."""
        written = {file.path: file for file in self._component.list_written_files()}
        diffs: list[dict[str, str]] = []
        other_steps = []
        for step in self.steps:
            diff = _build_file_diff(self._extend(written[step.target])) if step.verb == "write" else {}
            # A new file may be empty, or its content unknown in check mode. It has no diff, so its step is listed.
            if diff and diff["before"] != diff["after"]:
                diffs.append(diff)
            else:
                other_steps.append(str(step))
        if other_steps:
            diffs.append(_diff.format_plan(other_steps))
        return diffs

    def list_setting_changes(self) -> list[str]:
        """Name the flags and keys that the plan changes, with their old and new values."""
        written = {step.target for step in self.steps if step.verb == "write"}
        lines = []
        for file in self._component.list_written_files():
            if file.path in written and not file.secret:
                after = self._extend(file).content
                lines += _setting_changes.describe(file.path, before=_files.read_text(file.path), after=after)
        return lines

    def _run_steps(self) -> None:
        """Run all steps but enable, start, restart and reload, which L(_activate) runs for several components."""
        component = self._component
        written = {file.path: file for file in component.list_written_files()}
        for step in self.steps:
            if step.verb == "user":
                _users.make_system_user(step.target)
            elif step.verb == "directory":
                directory = next(entry for entry in component.directories if entry.path == step.target)
                _files.make_directory(directory.path, mode=directory.mode, owner=directory.owner, group=directory.group)
            elif step.verb == "write":
                self._write(self._extend(written[step.target]))
            elif step.verb == "attributes":
                file = written[step.target]
                self._save_content(file.path)
                _files.set_attributes(file.path, mode=file.mode, owner=file.owner, group=file.group)
            elif step.verb == "inputs":
                self._write(
                    _model.build_inputs_file(component, _model.compute_inputs_digest(component, self.facts.files))
                )
            elif step.verb == "stop":
                self._stop()
            elif step.verb == "disable":
                _units.systemctl("disable", component.service)
            elif step.verb == "remove":
                self._remove(step.target)
        self._digests.save()

    def _extend(self, file: _model.File) -> _model.File:
        """Return a file with what other software has added to it on this host."""
        if file.path != CNI_FILE:
            return file
        installed = _files.read_text(file.path)
        record = self._record.get("shared", {}).get(file.path)
        return _shared_files.keep_chained_plugins(file, installed=installed, record=record)

    def _remove(self, path: str) -> None:
        # Before the unit is gone, so that the next run repeats it after an interruption.
        if path == self._component.unit_path:
            _drift.remove_effects(self._component.name)
        self._save_content(path)
        _files.remove_file(path)

    def _stop(self) -> None:
        """Stop the unit completely.

        With stop_timeout it is killed after that time; without, systemd waits as long as the unit allows.
        """
        service = self._component.service
        timeout = self._component.stop_timeout

        def has_ended() -> bool:
            return _units.read_unit_states([service])[service].ended

        if timeout:
            _units.systemctl("stop", "--no-block", service)
            if not _host.wait_until(has_ended, timeout=timeout, poll=READINESS_POLL_SECONDS):
                _units.systemctl("kill", "--signal=KILL", service)
        _units.systemctl("stop", service)

    def _save_content(self, path: str) -> None:
        """Keep the current content of a file for a rollback."""
        self._saved_contents.setdefault(path, _files.read_file(path))

    def _write(self, file: _model.File) -> None:
        self._save_content(file.path)
        _files.make_parent_directory(file.path)
        _files.write_file(file.path, file.content.encode(), mode=file.mode, owner=file.owner, group=file.group)

    def _wait_ready(self) -> None:
        """Wait until the new process passes its readiness checks, and note the downtime of a restart."""
        component = self._component
        cause = ""
        failed = False
        queried_at = 0.0
        began = time.monotonic()

        def is_ready_or_failed() -> bool:
            nonlocal cause, failed, queried_at
            cause = _observe.check_readiness(component.ready, since=self.started_at)
            if not cause or time.monotonic() >= queried_at + SYSTEMD_POLL_SECONDS:
                queried_at = time.monotonic()
                state, failed = self._why_not_running(waited=queried_at - began)
                # Check again: the first answer may have come from the old process, just before it ended.
                cause = state or _observe.check_readiness(component.ready, since=self.started_at)
            return not cause or failed

        _host.wait_until(is_ready_or_failed, timeout=component.ready.timeout, poll=READINESS_POLL_SECONDS)
        if cause:
            raise self._build_error(cause)
        if self.started_at and self.facts.unit.process:
            self.restarted = {"at": round(self.started_at, 3), "seconds": round(time.time() - self.started_at, 3)}

    def _build_error(self, cause: str) -> NotReadyError:
        journal = _units.explain_failure(self._component.service, since=self.started_at)
        return NotReadyError(component=self._component.name, cause=cause, journal=journal, rolled_back=False)

    def _why_not_running(self, *, waited: float) -> tuple[str, bool]:
        """Return why the new process does not run (empty if it does), and whether waiting longer is useless."""
        unit = _observe.observe_unit(self._component, self._digests)
        if unit.active != "active":
            restarts = _units.read_unit_states([self.service])[self.service].restarts
            # An explicit start resets systemd's counter.
            if restarts >= _crash_loops.MIN_RESTARTS and not self._may_still_recover(unit, waited):
                return f"it exited {restarts} times", True
            return f"the state of its unit is {unit.active}", unit.active == "failed"
        if unit.inputs != _model.compute_inputs_digest(self._component, self.facts.files):
            return "its old process still runs", False
        return "", False

    def _may_still_recover(self, unit: _model.Unit, waited: float) -> bool:
        """Whether a crash loop may only be a wait for another component."""
        if self.facts.unit.process:
            return False
        # flanneld exits until kubelet has registered its node, which takes minutes on a slow host.
        return (
            unit.process
            or waited < FIRST_START_SECONDS
            or self._component.name in _component_table.list_pod_network_components()
        )

    def _restore_and_restart(self) -> bool:
        """Restore the files that this run changed, and start the component with them.

        Returns whether it became ready.
        """
        service = self._component.service
        ready = _observe.parse_readiness_checks(self._record) or self._component.ready
        restarted_at = 0.0

        def is_ready() -> bool:
            state = _units.read_unit_states([service])[service]
            return state.active == "active" and not _observe.check_readiness(ready, since=restarted_at)

        try:
            self._restore()
            _units.systemctl("daemon-reload")
            if _units.read_unit_states([service])[service].invocation != self.facts.unit.invocation:
                _host.run(["systemctl", "reset-failed", service], check=False)
                restarted_at = time.time()
                _units.systemctl("restart", "--no-block", service)
            elif self.reloads:
                _units.systemctl("reload", service)
            return _host.wait_until(is_ready, timeout=ready.timeout)
        except _host.HostError:
            return False

    def _restore(self) -> None:
        """Put back the directories, files and record that the component had before this run."""
        for path, state in self.facts.directories.items():
            if state is not None:
                mode, owner, group = state
                _files.make_directory(path, mode=mode, owner=owner, group=group)
        for path, content in self._saved_contents.items():
            attributes = self.facts.files.get(path)
            if attributes is not None and attributes["digest"].startswith("link:"):
                # A link is restored even if its target could not be read.
                _files.make_link(path, attributes["digest"].removeprefix("link:"))
            elif content is None or attributes is None:
                _files.remove_file(path)
            else:
                _files.write_file(
                    path, content, mode=attributes["mode"], owner=attributes["owner"], group=attributes["group"]
                )
        if self._record:
            _files.write_json(_observe.get_record_path(self._component.name), self._record)


class ComponentApplier:
    """Applies the definitions of several components, in order.

    Components that do not run yet are written first and started together. That needs one C(daemon-reload), and they
    start in parallel. A running component is restarted or reloaded alone, once all components before it are ready. It
    is rolled back if it does not become ready.
    """

    def __init__(self, *, wait: bool) -> None:
        self._wait = wait
        self._pending: list[ComponentOnHost] = []

    def add(self, component: ComponentOnHost) -> None:
        """Write a component. Restart or reload it now if it runs, and otherwise leave its start to L(finish)."""
        if not (component.interrupts or component.reloads):
            component.prepare()
            component.check_traffic()
            self._pending.append(component)
            return
        self.finish()
        try:
            component.prepare()
            component.check_configuration()
            component.check_traffic()
            _activate([component])
            component.finish(wait=self._wait)
        except ConfigurationError:
            raise
        except (NotReadyError, _host.HostError) as error:
            raise component.roll_back(error) from error

    def finish(self) -> None:
        """Start the components that were written, and wait until they are ready."""
        pending = self._pending
        self._pending = []
        _activate(pending)
        for component in pending:
            component.finish(wait=self._wait)


def _activate(components: list[ComponentOnHost]) -> None:
    """Let systemd load the written units. Then reload, start or restart components as planned."""
    changed = [component for component in components if component.steps]
    if not changed:
        return
    # Enable first: without --no-reload, systemd would reload once for each unit.
    to_enable = [component.service for component in changed if component.has_step("enable")]
    if to_enable:
        _units.systemctl("enable", "--no-reload", *to_enable)
    if _needs_daemon_reload(changed):
        _units.systemctl("daemon-reload")
    for component in changed:
        if component.reloads:
            _units.systemctl("reload", component.service)
    to_start = [component for component in changed if component.has_step("start", "restart")]
    if to_start:
        _start_together(to_start)


def _needs_daemon_reload(components: list[ComponentOnHost]) -> bool:
    if any(component.changes_units for component in components):
        return True
    states = _units.read_unit_states(component.service for component in components)
    return not states or any(state.reload_needed for state in states.values())


def _start_together(components: list[ComponentOnHost]) -> None:
    services = [component.service for component in components]
    _host.run(["systemctl", "reset-failed", *services], check=False)
    for component in components:
        reason = _plan.get_restart_reason(component.steps)
        if reason:
            _units.write_to_journal(component.service, f"Restarting {component.service} ({reason})")
        component.started_at = time.time()
    # Do not block: systemd considers a member of a new etcd cluster started only when the cluster has quorum.
    _units.systemctl("restart", "--no-block", *services)


def _build_file_diff(file: _model.File) -> dict[str, str]:
    old_content = _files.read_file(file.path)
    if old_content is None:
        before = ""
    elif file.secret:
        before = "(secret, other content)\n"
    else:
        before = _setting_changes.hide_secrets(file.path, old_content.decode("utf-8", "replace"))
    after = "(secret)\n" if file.secret else _setting_changes.hide_secrets(file.path, file.content)
    return {"before_header": file.path, "after_header": file.path, "before": before, "after": after}
