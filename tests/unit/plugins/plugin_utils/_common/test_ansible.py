"""The undocumented interfaces of Ansible that the collection needs, in a real run of the installed version."""

from __future__ import annotations

import ast
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible

ROOT = Path(__file__).resolve().parents[5]
IMPORT = "import json\nfrom ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible\n"
ACTION = """
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        line = _ansible.get_command_line()
        seen = {
            "raw": _ansible.get_raw_variables(task_vars["hostvars"], "b")["later"] == "{{ unknown }}",
            "missing": dict(_ansible.get_raw_variables(task_vars["hostvars"], "nobody")),
            "line": {name: line[name] for name in ("args", "inventory", "subset", "check", "start_at_task")},
            "settings": [_ansible.get_setting(name) for name in ("INVENTORY_IGNORE_PATTERNS", "COLOR_OK", "NO_SUCH_SETTING")],
            "facts": sorted(_ansible.get_fact_names(task_vars["hostvars"], task_vars["inventory_hostname"])),
            "fact": _ansible.get_fact(task_vars["hostvars"], task_vars["inventory_hostname"], "x"),
            "other": _ansible.load_action(self, "ansible.builtin.fail", module="fail", arguments={"msg": "hello"}).run(task_vars=task_vars)["msg"],
            "extra": list(_ansible.get_extra_variable_names(task_vars["hostvars"])),
            "play": sorted(_ansible.get_play_variable_names(self)),
            "parsed": _ansible.get_parsed_sources(task_vars["hostvars"]),
        }
        facts = {"x": 1, "ansible_x": 2, "extra": 3}
        return {"seen": json.dumps(seen), "ansible_facts": facts}
"""
CALLBACK = """
from ansible.plugins.callback import CallbackBase

class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"

    def v2_playbook_on_start(self, playbook):
        self.seen = {"file": _ansible.get_playbook_path(playbook), "plays": [], "results": []}

    def v2_playbook_on_play_start(self, play):
        self.seen["plays"].append([_ansible.get_uuid(play), _ansible.get_play_hosts(play), _ansible.get_play_hosts(play, all_batches=True)])

    def v2_runner_on_ok(self, result):
        task = _ansible.get_uuid(result.task)
        self.seen["results"].append({"host": result.host.get_name(), "task": task, **json.loads(result.result["seen"])})

    def v2_playbook_on_stats(self, stats):
        self._display.display(json.dumps(self.seen))
"""
INVENTORY = """
all:
  hosts: {a: {}, b: {}, c: {}}
  vars: {later: "{{ unknown }}"}
"""
PLAYBOOK = (
    "[{hosts: all, serial: 1, gather_facts: false, vars: {p: 1}, vars_files: [[none.yml, '{{ \"more\" }}.yml']], "
    "tasks: [{name: Look, look: {}, vars: {t: 1}}, {name: Look, look: {}}]}]"
)
HOST_ACTION = """
import os, signal, time
from pathlib import Path
from ansible.plugins.action import ActionBase

def is_interrupted(action):
    try:
        with _ansible.limit_time(1):
            action._low_level_execute_command("sleep 600")
    except _ansible.NoAnswer:
        return True

def outlive_task(action):
    task_process = os.getpid()
    if _ansible.fork_task():
        try:
            while os.getppid() == task_process:
                time.sleep(0.05)
            action._low_level_execute_command(f"touch {Path.cwd()}/outlived")
        finally:
            os._exit(0)

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        seen = {"pipelines": _ansible.enable_pipelining(self), "user": _ansible.get_ssh_option(self._connection, "remote_user")}
        seen["unknown"] = _ansible.get_ssh_option(self._connection, "no_such_option")
        seen["parent"] = Path(f"/proc/{_ansible.get_ansible_pid()}/stat").read_text().rpartition(")")[2].split()[1]
        seen["interrupted"] = is_interrupted(self)
        seen["timeout"] = signal.alarm(0)
        _ansible.use_key_file(self._connection, "/the/key")
        for _repetition in range(2):
            _ansible.add_ssh_arguments(self._connection, "-o Added=yes")

        seen["remote"] = _ansible.get_remote_path(self, "sent")
        _ansible.send_file(self, _ansible.find_template(self, "text"), to=seen["remote"])
        seen["sent"] = self._low_level_execute_command(f"cat {seen['remote']}")["stdout"]
        _ansible.force_check_mode(self)
        _ansible.turn_off_diff(self)
        seen["modes"] = self._execute_module("ansible.legacy.modes", {}, task_vars=task_vars)["modes"]
        outlive_task(self)
        Path("seen").write_text(json.dumps(seen))
        return {}
"""
MODULE = """
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule({}, supports_check_mode=True)
module.exit_json(modes={"check": module.check_mode, "diff": module._diff})
"""
# It runs the command on this machine.
SSH = """#!/bin/sh
echo "$@" >"$(dirname "$0")/ssh_arguments"
for command; do :; done
case $command in *"sleep 600"*) exec sleep 30 ;; esac
exec sh -c "$command"
"""
HOST_PLAYBOOK = """
- hosts: all
  gather_facts: false
  tasks:
    - {contact: {}, timeout: 900}
    - {name: Says nothing, set_fact: {a: 1}}
    - {name: Says something, debug: {msg: hello}}
    - {name: Waits, wait_for: {path: "{{ playbook_dir }}/outlived", sleep: 1}, connection: local}
"""


def write_files(folder: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")


def run_playbook(folder: Path, *arguments: str, **settings: str) -> subprocess.CompletedProcess[str]:
    """Run book.yml of a folder. Only the given settings differ from Ansible's defaults."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"ANSIBLE_COLLECTIONS_PATH": str(ROOT / "collections"), **settings}
    command = [sys.executable, "-m", "ansible", "playbook", *arguments, "book.yml"]
    run = subprocess.run(
        command, env=environment, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert run.returncode == 0, run.stdout + run.stderr
    return run


@pytest.fixture(scope="module")
def seen(tmp_path_factory: pytest.TempPathFactory) -> Any:
    """What an action and a callback have read in one run."""
    folder = tmp_path_factory.mktemp("ansible")
    files = {"action_plugins/look.py": IMPORT + ACTION, "callback_plugins/tell.py": IMPORT + CALLBACK}
    write_files(folder, {**files, "hosts.yml": INVENTORY, "book.yml": PLAYBOOK, "more.yml": "f: 1"})
    arguments = ("--inventory=hosts.yml", "--limit=a,b", "--check", "--extra-vars=extra=0", "--connection=elsewhere")
    connections = str(ROOT / "tests/unit/plugins/callback/fixtures/connection_plugins")
    run = run_playbook(
        folder,
        *arguments,
        ANSIBLE_CONNECTION_PLUGINS=connections,
        ANSIBLE_STDOUT_CALLBACK="tell",
        ANSIBLE_INVENTORY_IGNORE_REGEX="^pki$",
    )
    assert "WARNING]" not in run.stderr
    return json.loads(run.stdout)


def test_raw_variables_are_not_evaluated(seen: Any) -> None:
    assert (seen["results"][0]["raw"], seen["results"][0]["missing"]) == (True, {})


def test_facts_have_their_full_names(seen: Any) -> None:
    assert [one["facts"] for one in seen["results"]] == [[], ["ansible_x", "x"]] * 2


def test_single_fact(seen: Any) -> None:
    assert [one["fact"] for one in seen["results"]] == [None, 1] * 2


def test_origins_of_variables(seen: Any) -> None:
    assert (seen["results"][0]["extra"], seen["results"][0]["play"]) == (["extra"], ["f", "p", "t"])


def test_parsed_sources(seen: Any) -> None:
    assert [Path(source).name for source in seen["results"][0]["parsed"]] == ["hosts.yml"]


def test_other_action_gets_its_own_arguments(seen: Any) -> None:
    assert seen["results"][0]["other"] == "hello"


def test_command_line(seen: Any) -> None:
    line = dict(seen["results"][0]["line"])
    assert [Path(source).name for source in line.pop("inventory")] == ["hosts.yml"]
    assert line == {"args": ["book.yml"], "subset": "a,b", "check": True, "start_at_task": None}


def test_settings(seen: Any) -> None:
    assert seen["results"][0]["settings"] == [["^pki$"], "green", None]


def test_tasks_with_the_same_name_differ_and_are_the_same_in_each_batch(seen: Any) -> None:
    first, second, *others = (one["task"] for one in seen["results"])
    assert first != second
    assert others == [first, second]


def test_playbook_and_batches(seen: Any) -> None:
    play = seen["plays"][0][0]
    assert Path(seen["file"]).name == "book.yml"
    assert seen["plays"] == [[play, ["a"], ["a", "b"]], [play, ["b"], ["a", "b"]]]


@pytest.fixture(scope="module")
def contact(tmp_path_factory: pytest.TempPathFactory) -> Any:
    """What an action has seen of a host, through Ansible's plugin for SSH and a script in place of ssh."""
    folder = tmp_path_factory.mktemp("contact")
    files = {"action_plugins/contact.py": IMPORT + HOST_ACTION, "library/modes.py": MODULE, "templates/text": "content"}
    write_files(folder, {**files, "book.yml": HOST_PLAYBOOK, "ssh": SSH})
    (folder / "ssh").chmod(0o755)
    run = run_playbook(
        folder,
        "--inventory=a,",
        "--diff",
        "--user=anna",
        "--ssh-extra-args=-o Given=yes",
        ANSIBLE_PYTHON_INTERPRETER=sys.executable,
        ANSIBLE_REMOTE_TMP=str(folder / "remote"),
        ANSIBLE_SSH_CONTROL_PATH_DIR=str(folder / "control"),
        ANSIBLE_SSH_EXECUTABLE=str(folder / "ssh"),
        ANSIBLE_SSH_TRANSFER_METHOD="piped",
        ANSIBLE_STDOUT_CALLBACK="quorate.kubernetes.quiet",
    )
    return {**json.loads((folder / "seen").read_text(encoding="utf-8")), "folder": folder, "output": run.stdout}


def test_options_of_ssh(contact: Any) -> None:
    arguments = (contact["folder"] / "ssh_arguments").read_text(encoding="utf-8")
    assert (contact["user"], contact["unknown"], contact["pipelines"]) == ("anna", "", True)
    assert re.findall(r"(\w+)=yes", arguments)[-2:] == ["Given", "Added"]
    assert 'IdentityFile="/the/key"' in arguments


def test_task_is_a_child_of_ansible(contact: Any) -> None:
    assert int(contact["parent"]) == os.getpid()


def test_fork_uses_the_connection_after_its_task(contact: Any) -> None:
    assert (contact["folder"] / "outlived").exists()


def test_time_limit_interrupts_a_command_and_keeps_the_timeout_of_the_task(contact: Any) -> None:
    assert contact["interrupted"]
    assert 0 < contact["timeout"] <= 900


def test_sent_file_lasts_as_long_as_its_task(contact: Any) -> None:
    assert contact["sent"] == "content"
    assert Path(contact["remote"]).is_relative_to(contact["folder"] / "remote")
    assert not Path(contact["remote"]).exists()


def test_module_gets_the_modes_that_the_action_has_set(contact: Any) -> None:
    assert contact["modes"] == {"check": True, "diff": False}


def test_result_with_a_message(contact: Any) -> None:
    assert "a: hello" in contact["output"]
    assert "Says nothing" not in contact["output"]


@pytest.mark.lab  # needs OpenSSH
def test_agent_that_ansible_has_started(tmp_path: Path) -> None:
    action = (
        ACTION.partition("        line =")[0]
        + "        import os\n"
        + "        return {'msg': [_ansible.is_own_ssh_agent(socket) for socket in (os.environ['SSH_AUTH_SOCK'], '')]}"
    )
    book = "[{hosts: localhost, gather_facts: false, tasks: [look: {}]}]"
    write_files(tmp_path, {"action_plugins/look.py": IMPORT + action, "book.yml": book})
    assert '"msg": [true, false]' in run_playbook(tmp_path, "-v", ANSIBLE_SSH_AGENT="auto").stdout


def test_variable_of_an_include(tmp_path: Path) -> None:
    action = (
        ACTION.partition("        line =")[0] + "        return {'msg': _ansible.get_task_variable(self._task, 'step')}"
    )
    book = "[{hosts: localhost, gather_facts: false, tasks: [{include_tasks: look.yml, loop: [first], loop_control: {loop_var: step}}]}]"
    write_files(tmp_path, {"action_plugins/look.py": IMPORT + action, "book.yml": book, "look.yml": "[{look: {}}]"})
    assert '"msg": "first"' in run_playbook(tmp_path, "-v").stdout


HIDING_ACTION = """
from ansible.plugins.action import ActionBase

class ActionModule(ActionBase):
    def run(self, tmp=None, task_vars=None):
        with _ansible.censor_connection(self._connection):
            self._low_level_execute_command("echo censored-$((1 + 1))")
        self._low_level_execute_command("echo printed-$((1 + 1))")
        warnings = self._execute_module("ansible.legacy.warns", {}, task_vars=task_vars)["warnings"]
        _ansible.rewrite_pending_warnings(str.upper)
        self._display.display(f"has a password: {_ansible.has_vault_password()}")
        _ansible.register_secrets(["registered"])
        result = {"changed": True, "data": "omitted", "diff": {"prepared": "a registered text"}}
        result["warnings"] = [_ansible.get_warning_text(warning).upper() for warning in warnings]
        _ansible.omit_from_verbose_output(result)
        return result
"""


def test_what_hides_vaulted_texts(tmp_path: Path) -> None:
    """C(test_vault_origins.py) tests the functions that tell the origin of a value."""
    files = {
        "action_plugins/hide.py": IMPORT + HIDING_ACTION,
        "library/warns.py": MODULE.replace("module.exit_json", "module.warn('careful')\nmodule.exit_json"),
        "book.yml": "[{hosts: all, gather_facts: false, tasks: [hide: {}]}]",
        "ssh": SSH,
    }
    write_files(tmp_path, files)
    (tmp_path / "ssh").chmod(0o755)
    run = run_playbook(
        tmp_path,
        "--inventory=a,",
        "--diff",
        "-vvv",
        ANSIBLE_PIPELINING="true",
        ANSIBLE_PYTHON_INTERPRETER=sys.executable,
        ANSIBLE_SSH_CONTROL_PATH_DIR=str(tmp_path / "control"),
        ANSIBLE_SSH_EXECUTABLE=str(tmp_path / "ssh"),
    )
    output = run.stdout + run.stderr
    can_mask = _ansible.masks_secrets()
    assert [text in output for text in ("censored-2", "printed-2", "omitted")] == [False, not can_mask, False]
    assert ("a $REDACTED$ text" if can_mask else "a registered text") in output
    assert re.findall(r"(?i)\[WARNING\]: (careful)", output) == ["CAREFUL"]
    assert "has a password: False" in output


def test_vault_has_the_format_of_ansible_vault(tmp_path: Path) -> None:
    encrypted = _ansible.create_vault("right").encrypt(b"content")
    (tmp_path / "file").write_bytes(encrypted)
    (tmp_path / "passphrase").write_text("right", encoding="ascii")
    command = [sys.executable, "-m", "ansible", "vault", "decrypt", "--vault-password-file=passphrase", "file"]
    subprocess.run(command, cwd=tmp_path, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    assert (tmp_path / "file").read_bytes() == _ansible.create_vault("right").decrypt(encrypted) == b"content"
    with pytest.raises(AnsibleError):
        _ansible.create_vault("wrong").decrypt(encrypted)


def test_no_other_plugin_imports_undocumented_parts_of_ansible() -> None:
    documented = (
        r"ansible\.(errors|module_utils|plugins\.\w+|release|template import trust_as_template|utils\.display)\b"
    )
    imports = [
        f"{path.name}: {found}"
        for path in ROOT.glob("plugins/**/*.py")
        for found in re.findall(r"(?m)^\s*(?:from|import) (ansible[. ].*)", path.read_text(encoding="utf-8"))
        if path.name != "_ansible.py" and not re.match(documented, found)
    ]
    assert imports == []


CUSTOMARY_NAMES = {
    # Ansible's guide for developers names these, or each action plugin of Ansible needs them.
    *("_connection", "_display", "_loader", "_task", "_templar"),
    *("_execute_module", "_low_level_execute_command"),
    *("_add_host_to_composed_groups", "_add_host_to_keyed_groups", "_read_config_data", "_set_composite_vars"),
    # Of the module os.
    "_exit",
}


def find_private_uses(sources: dict[str, str]) -> list[str]:
    """Find private attributes that no source defines, and changes of a task or a connection other than its arguments."""
    nodes = [(name, node) for name, source in sources.items() for node in ast.walk(ast.parse(source))]
    known = set(CUSTOMARY_NAMES)
    for _name, node in nodes:
        if isinstance(node, ast.FunctionDef):
            known.add(node.name)
        elif isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store):
            known.add(node.id)
        elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store) and ast.unparse(node.value) == "self":
            known.add(node.attr)
    uses = []
    for name, node in nodes:
        if not isinstance(node, ast.Attribute):
            continue
        is_private = re.match("_[a-z]", node.attr) and node.attr not in known
        changes_task = isinstance(node.ctx, ast.Store) and re.search(
            r"(self|action)\._task\.(?!args$)", ast.unparse(node)
        )
        changes_connection = node.attr == "set_option" and ast.unparse(node.value) != "self"
        if is_private or changes_task or changes_connection:
            uses.append(f"{name}: {ast.unparse(node)}")
    return uses


@pytest.mark.parametrize(
    "line", ["self._connection._shell", "self._make_tmp_path()", "self._task.diff = False", "ssh.set_option('a', 1)"]
)
def test_private_use_is_found(line: str) -> None:
    assert len(find_private_uses({"file": line})) == 1


def test_no_other_plugin_uses_private_parts_of_ansible() -> None:
    sources = {
        str(path.relative_to(ROOT)): path.read_text(encoding="utf-8")
        for path in ROOT.glob("plugins/**/*.py")
        if path.name != "_ansible.py" and not {"module_utils", "modules"}.intersection(path.relative_to(ROOT).parts)
    }
    assert find_private_uses(sources) == []
