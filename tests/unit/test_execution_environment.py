"""The execution environment has each program that the collection runs on the control node."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
STARTERS = re.compile(
    r"subprocess\.(run|Popen|call|check_call|check_output)|_host\.run|shutil\.which|os\.(system|popen|exec\w+|spawn\w+)"
)
# The packages of the programs, in Debian and in the RHEL family. The others are named like their package.
PACKAGES = {
    **dict.fromkeys(("ssh", "ssh-add", "ssh-agent", "ssh-keygen"), ("openssh-client", "openssh-clients")),
    "git": ("git", "git-core"),
    "gpgv": ("gpgv", "gnupg2"),
    "pip3": ("python3-pip", "python3-pip"),
    "ps": ("procps", "procps-ng"),
}
# The programs of the files that compute a command.
COMPUTED = {
    "_state/_pki/_external_signer.py": (),  # that of the user
    "_action/_ssh_login.py": ("ssh", "ssh-add", "ssh-keygen"),
    "_operations/_charts/_helm.py": ("helm",),
    "_operations/_bundle/_control.py": ("pip3",),
    "_define/_artifacts/_bundle_contents.py": (),  # Python, and what it has installed
    "_define/_artifacts/_signatures.py": ("cosign", "gpgv"),
}


def programs_in(source):
    """The programs that Python code starts. None stands for one whose name it computes."""
    nodes = list(ast.walk(ast.parse(source))) if STARTERS.search(source) else []
    assigned = [(ast.unparse(node.targets[0]), node.value) for node in nodes if isinstance(node, ast.Assign)]

    def names(node):
        if isinstance(node, ast.Constant):
            return {node.value}
        if isinstance(node, (ast.List, ast.Tuple)) and node.elts:
            return names(node.elts[0])
        if isinstance(node, ast.BoolOp):
            return names(node.values[-1])
        values = [value for name, value in assigned if name == ast.unparse(node)]
        return set().union(*map(names, values)) if values else {None}

    calls = [node for node in nodes if isinstance(node, ast.Call) and STARTERS.fullmatch(ast.unparse(node.func))]
    return {name for call in calls for name in (names(call.args[0]) if call.args else [None])}


def programs_of_the_control_node():
    found = {"ssh": "Ansible"}
    for path in ROOT.glob("plugins/**/*.py"):
        if path.relative_to(ROOT).parts[1] not in ("modules", "module_utils"):
            names, file = programs_in(path.read_text("utf-8")), "/".join(path.relative_to(ROOT).parts[2:])
            assert None not in names or file in COMPUTED, f"add the programs that {path} runs to COMPUTED"
            found |= dict.fromkeys([*filter(None, names), *COMPUTED.get(file, ())], file)
    return found


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ("subprocess.run(['helm', *words])", {"helm"}),
        ("command = [setting() or 'helm', 'list']\nsubprocess.Popen(command)", {"helm"}),
        ("HELM = 'helm'\nshutil.which(HELM)", {"helm"}),
        ("def run(words): subprocess.run(words)", {None}),
        ("other.run(['helm'])", set()),
    ],
)
def test_programs_are_found(source, expected):
    assert programs_in(source) == expected


@pytest.mark.parametrize(("index", "platform"), [(0, "dpkg"), (1, "rpm")])
def test_environment_has_all_programs(index, platform):
    installed = re.findall(rf"(?m)^([\w.+-]+) \[.*\bplatform:{platform}\b", (ROOT / "bindep.txt").read_text("utf-8"))
    steps = yaml.safe_load((ROOT / "docs/examples/execution-environment.yml").read_text("utf-8"))[
        "additional_build_steps"
    ]["append_final"]
    copied = re.findall(r"(?m)^(?:COPY|RUN) .* /usr/local/bin/(\S+)$", "\n".join(steps))
    missing = {
        program: file
        for program, file in programs_of_the_control_node().items()
        if program not in copied and PACKAGES.get(program, (program, program))[index] not in installed
    }
    assert missing == {}, "add their packages to bindep.txt"
