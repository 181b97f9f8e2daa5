"""The event source etcd_health of Event-Driven Ansible, with a fake ansible-playbook."""

from __future__ import annotations

import asyncio
import importlib.util
import json
from pathlib import Path
from types import ModuleType, SimpleNamespace
from typing import Any

import pytest
import yaml

SOURCE = Path(__file__).resolve().parents[3] / "extensions/eda/plugins/event_source/etcd_health.py"


@pytest.fixture(scope="module")
def source() -> ModuleType:
    # ansible-rulebook also loads the file by its path.
    spec = importlib.util.spec_from_file_location("etcd_health", SOURCE)
    assert spec
    assert spec.loader
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


@pytest.fixture
def inventory(tmp_path: Path) -> Path:
    folder = tmp_path / "inventory"
    folder.mkdir()
    return folder


def program(folder: Path, *actions: str) -> Path:
    """A fake ansible-playbook. Each call writes the next of these decisions, and the last one repeats."""
    path = folder / "ansible-playbook"
    decisions = [
        json.dumps(
            {
                "looked": 1,
                "decision": {"action": action, "reason": "because", "members": [] if action == "nothing" else ["e2"]},
            }
        )
        for action in actions
    ]
    lines = ["#!/bin/sh", f'echo "$@" >> {folder}/calls', f"n=$(wc -l < {folder}/calls)"]
    for number, decision in enumerate(decisions, start=1):
        test = f'[ "$n" -eq {number} ]' if number < len(decisions) else f'[ "$n" -ge {number} ]'
        lines.append(
            f"{test} && {'exit 3' if 'failed' in decision else f'echo {quoted(decision)} > {folder}/inventory/.quorate-watch.json'}"
        )
    path.write_text("\n".join([*lines, "exit 0", ""]), encoding="utf-8")
    path.chmod(0o700)
    return path


def quoted(text: str) -> str:
    return f"'{text}'"


def events(source: ModuleType, count: int, **args: Any) -> list[dict[str, Any]]:
    async def collect() -> list[dict[str, Any]]:
        queue: asyncio.Queue[dict[str, Any]] = asyncio.Queue()
        task = asyncio.create_task(source.main(queue, {"every": 0.01, **args}))
        try:
            return [await asyncio.wait_for(queue.get(), timeout=50) for _number in range(count)]
        finally:
            task.cancel()
            await asyncio.gather(task, return_exceptions=True)

    return asyncio.run(collect())


def test_events_are_sent_for_new_decisions_and_for_each_actionable_one(
    source: ModuleType, tmp_path: Path, inventory: Path
) -> None:
    fake = program(tmp_path, "nothing", "nothing", "wait", "wait", "heal", "heal", "cancel", "cancel", "nothing")
    result = events(source, 7, inventory=str(inventory), ansible_playbook=str(fake))
    assert [event["action"] for event in result] == ["nothing", "wait", "heal", "heal", "cancel", "cancel", "nothing"]
    assert result[2] == {"action": "heal", "reason": "because", "members": ["e2"], "inventory": str(inventory)}


def test_each_action_has_one_rule_and_actionable_ones_run_the_playbook(source: ModuleType) -> None:
    (rulebook,) = yaml.safe_load((SOURCE.parents[2] / "rulebooks/heal_etcd.yml").read_text(encoding="utf-8"))
    for action in ("nothing", "wait", "heal", "cancel", "refuse", "failed"):
        event = SimpleNamespace(action=action)
        matching = [rule for rule in rulebook["rules"] if eval(rule["condition"], {"event": event})]  # noqa: S307 - our own file
        assert ["run_playbook" in rule["action"] for rule in matching] == [action in source.ACTIONABLE]


def test_playbook_runs_in_the_mode_look(source: ModuleType, tmp_path: Path, inventory: Path) -> None:
    fake = program(tmp_path, "nothing")
    events(source, 1, inventory=str(inventory), ansible_playbook=str(fake), arguments=["--vault-password-file=x"])
    expected = f"--inventory={inventory} --extra-vars=heal_mode=look --vault-password-file=x quorate.kubernetes.heal"
    assert (tmp_path / "calls").read_text(encoding="utf-8").splitlines()[0] == expected


def test_failed_check_sends_an_event(source: ModuleType, tmp_path: Path, inventory: Path) -> None:
    (inventory / ".quorate-watch.json").write_text('{"looked": 1, "decision": {"action": "heal"}}', encoding="utf-8")
    result = events(source, 2, inventory=str(inventory), ansible_playbook=str(program(tmp_path, "failed", "nothing")))
    assert [event["action"] for event in result] == ["failed", "nothing"]
    assert "failed with exit code 3" in result[0]["reason"]


def test_check_has_a_timeout(source: ModuleType, tmp_path: Path, inventory: Path) -> None:
    fake = tmp_path / "hangs"
    fake.write_text("#!/bin/sh\nexec sleep 60\n", encoding="ascii")
    fake.chmod(0o700)
    result = events(source, 1, inventory=str(inventory), ansible_playbook=str(fake), timeout=0.2)
    assert result[0]["action"] == "failed"


def test_missing_inventory_is_an_error(source: ModuleType) -> None:
    with pytest.raises(ValueError, match="needs the argument inventory"):
        asyncio.run(source.main(asyncio.Queue(), {}))


def test_memory_is_in_the_directory_of_an_inventory_file(source: ModuleType, inventory: Path) -> None:
    file = inventory / "hosts.yml"
    file.touch()
    assert source.state_path(str(file)) == source.state_path(str(inventory)) == inventory / ".quorate-watch.json"
