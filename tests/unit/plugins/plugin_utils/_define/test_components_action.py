"""The action plugin components: when it contacts the host, and how it renders templates."""

from __future__ import annotations

import dataclasses
import re
from pathlib import Path
from typing import Any, Optional
from unittest import mock

import pytest
from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.quorate.kubernetes.plugins.action import components as action
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import Unit

WEB = {"name": "web", "files": [{"path": "/etc/web", "content": "x"}]}
FILE = {"mode": "0644", "owner": "root", "group": "root", "changed": 1.0}


def observation(*, active: str = "active", run: str = "7") -> dict[str, Any]:
    """Observation of a host that is up to date, except for the state of the unit."""
    web = _model.parse(WEB)
    digest = _model.compute_inputs_digest(web, {})
    inputs = _model.build_inputs_file(web, digest)
    unit = Unit(active=active, enabled=True, process=True, inputs=digest, started=2.0)
    return {
        "run": run,
        "files": {
            "/etc/web": {**FILE, "digest": web.files[0].digest},
            inputs.path: {**FILE, "digest": inputs.digest, "mode": "0600"},
        },
        "components": {"web": {"unit": dataclasses.asdict(unit), "recorded": ["/etc/web", inputs.path]}},
    }


class Templating:
    """The templar and the loader of an action, with this directory of templates."""

    def __init__(self, folder: Path) -> None:
        self.loader = DataLoader()
        self.loader.set_basedir(str(folder))
        self.templar = Templar(loader=self.loader, variables={})


def run(observed: Optional[dict[str, Any]], **arguments: Any) -> tuple[dict[str, Any], int]:
    """Result of the action, and how many times it contacted the host."""
    task = mock.MagicMock(check_mode=False, async_val=0, diff=False)
    task.args = {"components": [WEB], **arguments}
    plugin = action.ActionModule(task, mock.MagicMock(), mock.MagicMock(), None, None, None)
    module_result = {"changed": True, "observation": {"files": {"/etc/web": {**FILE, "digest": "new"}}}}
    plugin._execute_module = mock.MagicMock(return_value=module_result)  # type: ignore[method-assign]
    task_vars: dict[str, Any] = {
        "inventory_hostname": "m1",
        "cluster_topology": {"run": "7"},
        "ansible_facts": {"host_observation": observed},
    }
    return plugin.run(None, task_vars), plugin._execute_module.call_count


@pytest.mark.parametrize(
    ("observed", "arguments", "contacted"),
    [
        pytest.param(observation(), {}, 0, id="up to date"),
        pytest.param(observation(active="failed"), {}, 1, id="unit failed"),
        pytest.param(None, {}, 1, id="not observed"),
        pytest.param(observation(run="6"), {}, 1, id="observed by an earlier run"),
        pytest.param(observation(), {"components": []}, 0, id="no components"),
        pytest.param(None, {"components": [{"name": "web", "state": "absent"}]}, 1, id="not observed, state absent"),
    ],
)
def test_host_is_contacted_only_if_a_change_is_possible(
    observed: Optional[dict[str, Any]], arguments: dict[str, Any], contacted: int
) -> None:
    assert run(observed, **arguments)[1] == contacted


def test_observation_is_updated_with_the_result_of_the_module() -> None:
    result, _contacted = run(observation(active="failed"))
    fact = result["ansible_facts"]["host_observation"]
    assert fact["files"]["/etc/web"]["digest"] == "new"
    assert (fact["run"], sorted(fact["components"])) == ("7", ["web"])


@pytest.mark.parametrize(
    ("components", "words"),
    [
        pytest.param([{"name": "web.service"}], "'web.service' is not a component name", id="name"),
        pytest.param([{}], "name", id="no name"),
        pytest.param(["web"], "are not valid", id="no mapping"),
        pytest.param([{**WEB, "ready": {"prot": 80}}], "prot", id="misspelt"),
    ],
)
def test_invalid_definition_fails_before_the_host_is_contacted(components: list[Any], words: str) -> None:
    result, contacted = run(observation(), components=components)
    assert result["failed"] is True
    assert words in result["msg"]
    assert contacted == 0


@pytest.mark.parametrize(
    ("component", "rendered"),
    [
        pytest.param(
            {"unit_template": "web.service.j2"}, {"unit": "[Unit]\nDescription=web of h1, C:\\web\n"}, id="unit"
        ),
        pytest.param(
            {"files": [{"path": "/etc/web", "template": "web.service.j2", "mode": "0600"}]},
            {"files": [{"path": "/etc/web", "content": "[Unit]\nDescription=web of h1, C:\\web\n", "mode": "0600"}]},
            id="file",
        ),
        pytest.param(
            {"unit_template": "part.j2"}, {"unit": "# h1\n[Unit]\nDescription=web of h1, C:\\web\n"}, id="include"
        ),
        pytest.param(
            {"unit_template": "whole.j2"},
            {"unit": "[Unit]\nDescription=web of h1, C:\\web\n"},
            id="include by absolute path",
        ),
    ],
)
def test_templates_are_rendered_on_the_control_node(
    tmp_path: Path, component: dict[str, Any], rendered: dict[str, Any]
) -> None:
    (tmp_path / "templates").mkdir()
    (tmp_path / "templates/web.service.j2").write_text(
        "[Unit]\nDescription=web of {{ name }}, C:\\web\n", encoding="utf-8"
    )
    (tmp_path / "templates/part.j2").write_text("# {{ name }}\n{% include 'web.service.j2' %}\n", encoding="utf-8")
    (tmp_path / "templates/whole.j2").write_text(
        f"{{% include '{tmp_path}/templates/web.service.j2' %}}\n", encoding="utf-8"
    )
    assert sent(tmp_path, {"name": "web", **component}) == {"name": "web", **rendered}


def test_templates_of_other_roles_are_available(tmp_path: Path) -> None:
    component = sent(
        tmp_path, {"name": "containerd", "files": [{"path": "/etc/unit", "template": "kubernetes-swap-off.service.j2"}]}
    )
    assert "swapoff" in component["files"][0]["content"]


@pytest.mark.parametrize(
    ("component", "words"),
    [
        pytest.param({"unit_template": "../templates/nowhere.j2"}, "nowhere.j2", id="path outside the templates"),
        pytest.param({"unit_template": "nowhere.j2"}, "nowhere.j2", id="missing template"),
        pytest.param({"unit_template": "wrong.j2"}, "wrong.j2 cannot be rendered: .*nothing", id="undefined variable"),
        pytest.param(
            {"unit_template": "wrong.j2", "unit": "[Unit]"},
            "web has both 'unit' and 'unit_template'",
            id="text and template",
        ),
    ],
)
def test_error_names_the_template(tmp_path: Path, component: dict[str, Any], words: str) -> None:
    (tmp_path / "templates").mkdir()
    (tmp_path / "templates/wrong.j2").write_text("{{ nothing }}", encoding="utf-8")
    try:
        message = sent(tmp_path, {"name": "web", **component})["msg"]
    except AnsibleError as error:
        message = str(error)
    assert re.search(words, message)


def sent(folder: Path, component: dict[str, Any]) -> dict[str, Any]:
    """The definition of the component that the module receives, or the result if the action failed."""
    templating = Templating(folder)
    task = mock.MagicMock(check_mode=False, async_val=0, diff=False)
    task.args = {"components": [component]}
    task.get_search_path.return_value = [str(folder)]
    plugin = action.ActionModule(task, mock.MagicMock(), mock.MagicMock(), templating.loader, templating.templar, None)
    plugin._execute_module = mock.MagicMock(return_value={"changed": True})  # type: ignore[method-assign]
    result = plugin.run(None, {"name": "h1", "ansible_search_path": [str(folder)]})
    sent_components: list[dict[str, Any]] = task.args["components"]
    return result if result.get("failed") else sent_components[0]
