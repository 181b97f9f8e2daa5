"""Run the playbooks of the collection, to the end or until the test kills them."""

from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from .progress import PROGRESS

PLAYBOOKS = Path(__file__).resolve().parents[2] / "playbooks"
# Set by scenarios that run the installed collection, without the ansible.cfg of the checkout.
INSTALLED = "QUORATE_TEST_INSTALLED"
WITNESS = "quorate.kubernetes.witness"
RECAP = re.compile(r"^(\S+) +: ok=(\d+) +changed=(\d+) +unreachable=(\d+) +failed=(\d+)", re.M)


@dataclass(frozen=True)
class Run:
    """The result of a playbook run."""

    code: int
    output: str

    @property
    def changed(self) -> Mapping[str, int]:
        """The number of changed tasks by host."""
        return {match.group(1): int(match.group(3)) for match in RECAP.finditer(self.output)}

    @property
    def flat_output(self) -> str:
        """The output on one line, because Ansible wraps long lines anywhere."""
        return " ".join(self.output.split())

    @property
    def last_lines(self) -> str:
        """The last 60 lines of the output, for assertion messages."""
        return "\n".join(self.output.splitlines()[-60:])


def inventory_source(inventory: Path) -> Path:
    """What `--inventory` gets. With the defaults of Ansible, the files that runs write into the folder would be read as inventories."""
    return inventory / "hosts.yml" if os.environ.get(INSTALLED) else inventory


def playbook_command(name: str, *, inventory: Path, arguments: tuple[str, ...]) -> list[str]:
    playbook = f"quorate.kubernetes.{name}" if os.environ.get(INSTALLED) else str(PLAYBOOKS / f"{name}.yml")
    return ["ansible-playbook", "-i", str(inventory_source(inventory)), playbook, *arguments]


def environment() -> dict[str, str]:
    # The tests parse the output, so it must not have colours.
    return {**os.environ, "ANSIBLE_FORCE_COLOR": "0", "ANSIBLE_NOCOLOR": "1"}


def run_playbook(name: str, *arguments: str, inventory: Path) -> Run:
    """Run a playbook to its end."""
    return run_and_kill(name, *arguments, inventory=inventory, should_kill=lambda _line: False)


def assert_ok(run: Run) -> Run:
    """Assert that the run succeeded, and return it."""
    assert run.code == 0, run.last_lines
    return run


def assert_unchanged(run: Run) -> Run:
    """Assert that the run changed nothing on any host, and return it."""
    # The quiet output has no recap.
    assert run.changed or re.search(r"^No changes\b", run.output, re.M), run.output
    assert {name: count for name, count in run.changed.items() if count} == {}, run.output
    return run


def assert_no_warning(run: Run) -> Run:
    """Assert that the run printed no warning, and return it."""
    assert re.findall(r"^.*\[(?:DEPRECATION )?WARNING\].*$", run.output, re.M) == []
    return run


def read_objects_confirmation(preview: Run) -> str:
    """The variable with which a preview of restore_objects asks to be confirmed."""
    found = re.search(r"restore_objects_confirmed=\w+", preview.output)
    assert found, preview.last_lines
    return found[0]


def smoke_test_results(run: Run) -> list[str]:
    """The result of each check in the report of the playbook smoke_test."""
    return re.findall(r"^(passed|FAILED|skipped)  ", run.output, re.M)


def module_counts(*, without: str = "") -> dict[str, int]:
    """How many modules the last run executed on each host that it contacted. One module can be left out.

    A wait counts once however long it takes, so that the speed of the machine does not matter.
    """
    last = json.loads(Path(os.environ["QUORATE_EXECUTIONS_PATH"]).read_text(encoding="utf-8").splitlines()[-1])
    counts = {
        name: host["modules"] - host["repeats"] - host["by_module"].get(without, 0)
        for name, host in last["hosts"].items()
    }
    return {name: count for name, count in counts.items() if count}


def process_tree(pid: int) -> Iterator[int]:
    """The IDs of a process and all its descendants. Process groups do not help, because Ansible workers lead their own."""
    yield pid
    for path in Path(f"/proc/{pid}/task").glob("*/children"):
        for child in path.read_text(encoding="ascii").split():
            yield from process_tree(int(child))


def is_running(pid: int) -> bool:
    """Whether a thread of a process has neither stopped nor ended."""
    for path in Path(f"/proc/{pid}/task").glob("*/stat"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if path.read_bytes().rpartition(b")")[2].split()[0] not in b"TtZX":
                return True
    return False


def kill_process_tree(pid: int) -> None:
    """Kill a run and everything that it started, as if the control node had crashed."""
    stopped = []
    # Stop each process before its children are listed. A worker that started after the list would survive, and run the next task.
    for each in process_tree(pid):
        with contextlib.suppress(ProcessLookupError):
            os.kill(each, signal.SIGSTOP)
            stopped.append(each)
            # The signal is not instant: a process that is in the middle of a fork finishes it first.
            while is_running(each):
                time.sleep(0.001)
    for each in stopped:
        with contextlib.suppress(ProcessLookupError):
            os.kill(each, signal.SIGKILL)


def run_and_kill(name: str, *arguments: str, inventory: Path, should_kill: Callable[[str], bool]) -> Run:
    """Run a playbook, and kill it when `should_kill` returns true for a line of its output."""
    output_lines = []
    command = playbook_command(name, inventory=inventory, arguments=arguments)
    with subprocess.Popen(
        command,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        env=environment(),
        stdin=subprocess.DEVNULL,
    ) as process:
        assert process.stdout
        for line in process.stdout:
            output_lines.append(line)
            if line.startswith(("PLAY [", "TASK [")):
                PROGRESS.activity = f"{name}: {line.rstrip().rstrip('*')}"
            if should_kill(line):
                kill_process_tree(process.pid)
                break
    return Run(code=process.returncode, output="".join(output_lines))


def kill_playbook_at(name: str, *arguments: str, inventory: Path, task: str, line: str) -> str:
    """Run a playbook, and kill it when a task prints a line that matches. Returns the output until then."""
    in_task = False

    def should_kill(text: str) -> bool:
        nonlocal in_task
        if text.startswith("TASK ["):
            in_task = task in text
        return in_task and re.match(line, text) is not None

    run = run_and_kill(name, *arguments, inventory=inventory, should_kill=should_kill)
    assert run.code == -signal.SIGKILL, f"the run ended before it was killed:\n{run.last_lines}"
    return run.output


def kill_playbook_when(name: str, *arguments: str, inventory: Path, condition: Callable[[], bool]) -> str:
    """Run a playbook, and kill it when a condition is true. An exception counts as false. Returns the output until then."""
    command = playbook_command(name, inventory=inventory, arguments=arguments)
    with (
        tempfile.TemporaryFile("w+", encoding="utf-8") as output,
        subprocess.Popen(
            command, stdout=output, stderr=subprocess.STDOUT, env=environment(), stdin=subprocess.DEVNULL
        ) as process,
    ):
        while process.poll() is None:
            with contextlib.suppress(AssertionError, LookupError, OSError):
                if condition():
                    kill_process_tree(process.pid)
                    break
            time.sleep(0.1)
        code = process.wait()
        output.seek(0)
        run = Run(code=code, output=output.read())
    assert run.code == -signal.SIGKILL, f"the run ended before it was killed:\n{run.last_lines}"
    return run.output


def kill_playbook_after(name: str, *, inventory: Path, tasks: int) -> Run:
    """Run a playbook, and kill it when it starts the next task after this number of tasks."""
    started = 0

    def should_kill(text: str) -> bool:
        nonlocal started
        started += text.startswith("TASK [")
        return started > tasks

    return run_and_kill(name, inventory=inventory, should_kill=should_kill)
