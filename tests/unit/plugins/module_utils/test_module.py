"""The base class of modules, and what it does for all of them."""

from __future__ import annotations

from typing import Any

import pytest
from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorate.kubernetes.plugins.module_utils import _module


@pytest.fixture
def module(monkeypatch: pytest.MonkeyPatch) -> _module.HostModule:
    """A module that ends with SystemExit(how, result)."""

    def exit_json(_self: AnsibleModule, **result: Any) -> None:
        raise SystemExit("exit", result)

    def fail_json(_self: AnsibleModule, msg: str, **result: Any) -> None:
        raise SystemExit("fail", {"msg": msg, **result})

    monkeypatch.setattr(AnsibleModule, "__init__", lambda _self: None)
    monkeypatch.setattr(AnsibleModule, "exit_json", exit_json)
    monkeypatch.setattr(AnsibleModule, "fail_json", fail_json)
    return _module.HostModule()


@pytest.mark.parametrize(("prefix", "msg"), [("", "disk full"), ("Saving failed", "Saving failed: disk full")])
def test_expected_error_fails_with_the_partial_result(module: _module.HostModule, prefix: str, msg: str) -> None:
    result = {"changed": False}

    def work() -> None:
        result["changed"] = True
        raise OSError("disk full")

    with pytest.raises(SystemExit) as end, module.failing_on(ValueError, OSError, prefix=prefix, result=result):
        work()
    assert end.value.args == ("fail", {"msg": msg, "changed": True, "invocation": _module.NO_ARGUMENTS})


def test_unexpected_error_is_not_caught(module: _module.HostModule) -> None:
    with pytest.raises(KeyError), module.failing_on(OSError):
        raise KeyError("bug")


@pytest.mark.parametrize(("failed", "how"), [(False, "exit"), (True, "fail")])
def test_result_decides_whether_the_module_fails(module: _module.HostModule, failed: bool, how: str) -> None:
    with pytest.raises(SystemExit) as end:
        module.exit_json(failed=failed, msg="text")
    assert end.value.args == (how, {"msg": "text", "invocation": _module.NO_ARGUMENTS})
