#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: components
short_description: Internal. Manage systemd units together with their configuration files
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - A component is a systemd unit with its configuration files.
  - The module compares each component with the host, plans the steps and carries them out, in the given order.
  - The module records a digest of the inputs that a process was started with. If it differs from the digest of the current inputs, the
    component is restarted. So the next run repairs a run that ended between writing and restarting.
  - Files are written with fsync and rename. After a crash, a file has either its old or its new content.
  - If a component does not become ready with new inputs, the module restores the previous inputs and starts it again. Then it fails and
    reports the cause.
  - If the fact C(host_observation) shows that there are no changes, the host is not contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  components:
    description:
      - The components. List a component after those that it depends on.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description:
          - Name of the unit, without C(.service).
        type: str
        required: true
      unit:
        description:
          - Content of the unit file.
          - Without it, the unit has to exist already, such as one of the operating system.
        type: str
      unit_template:
        description:
          - A Jinja2 template on the control node for O(components[].unit). It is searched for as M(ansible.builtin.template) does.
        type: str
      data_directories:
        description:
          - A component of the collection starts only when the file systems of these directories are mounted.
        type: list
        elements: str
      user:
        description:
          - System user that is created if it does not exist, with a group of the same name.
        type: str
      directories:
        description:
          - Directories that are created if they do not exist. They are never removed.
        type: list
        elements: dict
        suboptions:
          path:
            description:
              - Absolute path.
            type: path
            required: true
          mode:
            description:
              - Permission bits, four octal digits.
            type: str
            default: "0755"
          owner:
            description:
              - User that owns it.
            type: str
            default: root
          group:
            description:
              - Group that owns it.
              - By default the group with the name of O(components[].directories[].owner).
            type: str
      files:
        description:
          - Files of the component. Files that an earlier call wrote and this one does not name are removed.
        type: list
        elements: dict
        suboptions:
          path:
            description:
              - Absolute path.
            type: path
            required: true
          content:
            description:
              - Content of the file. A mapping or a list is written as JSON.
              - Exactly one of O(components[].files[].content), O(components[].files[].template) and O(components[].files[].secret) is needed.
            type: str
          template:
            description:
              - A Jinja2 template on the control node for the content. It is searched for as M(ansible.builtin.template) does.
            type: str
          secret:
            description:
              - Content of the file, for secrets. It is never displayed.
            type: str
          mode:
            description:
              - Permission bits, four octal digits.
            type: str
            default: "0644"
          owner:
            description:
              - User that owns it.
            type: str
            default: root
          group:
            description:
              - Group that owns it.
              - By default the group with the name of O(components[].files[].owner).
            type: str
          restart:
            description:
              - Whether the component has to be restarted to apply a change of this file.
            type: bool
            default: true
          reload:
            description:
              - Whether reloading the unit applies a change of this file. The unit needs C(ExecReload).
              - The component is then reloaded instead of restarted, whatever O(components[].files[].restart) says.
            type: bool
            default: false
      watch:
        description:
          - Files that other tasks write, such as CA bundles. If their content changes, the component is restarted.
        type: list
        elements: path
      obsolete:
        description:
          - Files that the component no longer needs, such as a certificate that has moved. They are removed even if this module did not write them.
        type: list
        elements: path
      stop_timeout:
        description:
          - Seconds until a component that does not stop is killed. Used with the states V(stopped) and V(absent).
          - By default the timeout of its unit.
        type: float
      ready:
        description:
          - When the component counts as ready. All given conditions have to hold.
        type: dict
        suboptions:
          url:
            description:
              - URL that has to respond with O(components[].ready.status).
            type: str
          ca:
            description:
              - CA bundle that verifies the certificate of the server.
            type: path
          certificate:
            description:
              - Client certificate for the requests.
            type: path
          key:
            description:
              - Key of the client certificate.
            type: path
          status:
            description:
              - Expected HTTP status.
            type: int
            default: 200
          object:
            description:
              - URL of an object of the Kubernetes API, such as a Node. It is read with the same client certificate.
            type: str
          condition:
            description:
              - Condition of O(components[].ready.object) that has to be true, and reported after the component was started.
            type: str
            default: Ready
          needs_network:
            description:
              - Whether a Node has to have its pod network. If not, it counts as ready while it waits for a CNI.
            type: bool
            default: true
          port:
            description:
              - TCP port on 127.0.0.1 that has to accept connections.
            type: int
          paths:
            description:
              - Paths that have to exist.
            type: list
            elements: path
          timeout:
            description:
              - Seconds to wait until the component is ready.
            type: float
            default: 60
      state:
        description:
          - V(started) means enabled, running and ready. V(stopped) means configured, but disabled and not running. V(absent) removes the component,
            but keeps its data directories.
        type: str
        choices: [started, stopped, absent]
        default: started
  wait:
    description:
      - Whether to wait until each component is ready.
      - With V(false), the components are only started. Use this to bootstrap etcd, because no member is ready before the others are started.
    type: bool
    default: true
  allow_restart:
    description:
      - Whether running components may be restarted or stopped.
      - With V(false), the module fails if a component that is ready would have to be restarted. That component was started after the host was
        observed, so the run has not checked that the cluster can spare it.
    type: bool
    default: true
notes:
  - Needs systemd.
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import dataclasses
from collections.abc import Mapping
from typing import Any

from ..module_utils import _module
from ..module_utils._components import _apply, _model, _observe, _plan
from ..module_utils._host import _files, _host

ARGUMENT_SPEC: dict[str, Any] = {
    "components": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {
            "name": {"type": "str", "required": True},
            "unit": {"type": "str"},
            # Rendered by the action plugin, and never sent to the host.
            "unit_template": {"type": "str"},
            "data_directories": {"type": "list", "elements": "str"},
            "user": {"type": "str"},
            "directories": {
                "type": "list",
                "elements": "dict",
                "options": {
                    "path": {"type": "path", "required": True},
                    "mode": {"type": "str", "default": "0755"},
                    "owner": {"type": "str", "default": "root"},
                    "group": {"type": "str"},
                },
            },
            "files": {
                "type": "list",
                "elements": "dict",
                "options": {
                    "path": {"type": "path", "required": True},
                    "content": {"type": "str"},
                    "template": {"type": "str"},
                    "secret": {"type": "str", "no_log": True},
                    "mode": {"type": "str", "default": "0644"},
                    "owner": {"type": "str", "default": "root"},
                    "group": {"type": "str"},
                    "restart": {"type": "bool", "default": True},
                    "reload": {"type": "bool", "default": False},
                },
            },
            "watch": {"type": "list", "elements": "path"},
            "obsolete": {"type": "list", "elements": "path"},
            "stop_timeout": {"type": "float"},
            "ready": {
                "type": "dict",
                "options": {
                    "url": {"type": "str"},
                    "ca": {"type": "path"},
                    "certificate": {"type": "path"},
                    "key": {"type": "path", "no_log": False},
                    "status": {"type": "int", "default": 200},
                    "object": {"type": "str"},
                    "condition": {"type": "str", "default": "Ready"},
                    "port": {"type": "int"},
                    "needs_network": {"type": "bool", "default": True},
                    "paths": {"type": "list", "elements": "path"},
                    "timeout": {"type": "float", "default": 60},
                },
            },
            "state": {"type": "str", "choices": ["started", "stopped", "absent"], "default": "started"},
        },
    },
    "wait": {"type": "bool", "default": True},
    "allow_restart": {"type": "bool", "default": True},
}


def converge(
    components: list[_model.Component], params: Mapping[str, Any], *, apply: bool, result: dict[str, Any]
) -> None:
    """Plan and apply one component after the other. If one fails, the result still reports all that was done before."""
    digests = _files.DigestCache().load()
    applier = _apply.ComponentApplier(wait=params["wait"])
    planned = []
    with _files.hold_lock("components"):
        for component in components:
            on_host = _apply.ComponentOnHost(component, digests)
            planned.append(on_host)
            _report_plan(result, component.name, on_host)
            if apply:
                if not params["allow_restart"]:
                    on_host.refuse_restart()
                applier.add(on_host)
        applier.finish()
        digests.save()

    names = [component.name for component in components]
    result["actions"] = _plan.summarize_actions(components, [on_host.steps for on_host in planned])
    result["observation"] = _observe.observe(names, _observe.read_records(), digests)
    if apply:
        # Removed files are in no record. Without this entry, a later plan would take them for existing.
        for on_host in planned:
            removed = {step.target: None for step in on_host.steps if step.verb == "remove"}
            result["observation"]["files"].update(removed)
    restarts = {name: on_host.restarted for name, on_host in zip(names, planned) if on_host.restarted}
    if restarts:
        result["observation"]["restarts"] = restarts


def _report_plan(result: dict[str, Any], name: str, on_host: _apply.ComponentOnHost) -> None:
    result["plan"] += [str(step) for step in on_host.steps]
    result["diff"] += on_host.build_diffs()
    if changes := on_host.list_setting_changes():
        result["settings"][name] = changes
    if reason := _plan.get_restart_reason(on_host.steps):
        result["reasons"][name] = reason
    if reason := _plan.get_repair_reason(on_host.steps):
        result["repairs"][name] = reason
    result["changed"] = bool(result["plan"])


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    result: dict[str, Any] = {"changed": False, "plan": [], "diff": [], "reasons": {}, "repairs": {}, "settings": {}}
    try:
        components = [_model.parse(entry) for entry in module.params["components"]]
        module.no_log_values.update(_model.collect_secret_words(components))
        converge(components, module.params, apply=not module.check_mode, result=result)
    except _apply.NotReadyError as error:
        module.fail_json(msg=str(error), failure=dataclasses.asdict(error), **result)
    except (_host.HostError, _model.ComponentError) as error:
        module.fail_json(msg=str(error), **result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
