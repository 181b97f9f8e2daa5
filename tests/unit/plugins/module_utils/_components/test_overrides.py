"""The folders of systemd are below a temporary one. Copies of sh play the programs of components."""

from __future__ import annotations

import contextlib
import json
import os
import shutil
import time

import pytest
import tomllib
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _observe as _artifacts_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import (
    _model,
    _override_plan,
    _overrides,
    _settings_file,
    _unit_file,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _processes
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _toml, _unit_arguments
from tests.processes import run_process

SECRET = "correct-horse-battery"
COMMAND = f"[Service]\nExecStart=\nExecStart=/usr/bin/other --token={SECRET}\n"
UNIT = "[Service]\nEnvironment=NODE=a\nEnvironmentFile=-/nowhere\nExecStart=/opt/program --v=1\n"


@pytest.fixture
def put(tmp_path, monkeypatch):
    monkeypatch.setattr(_model, "UNIT_DIRECTORY", f"{tmp_path}/etc")
    monkeypatch.setattr(_overrides, "EARLIER_UNIT_DIRECTORIES", (f"{tmp_path}/control",))
    monkeypatch.setattr(_overrides, "LATER_UNIT_DIRECTORIES", (f"{tmp_path}/run", f"{tmp_path}/lib"))
    monkeypatch.setattr(_overrides, "CRIO_DROP_INS", f"{tmp_path}/conf.d")
    monkeypatch.setattr(_artifacts_observe, "DIGESTS", f"{tmp_path}/digests.json")
    readers = {
        name: (f"{tmp_path}/{name}/config", reader) for name, (_path, reader) in _override_plan.CONFIGURATIONS.items()
    }
    monkeypatch.setattr(_override_plan, "CONFIGURATIONS", readers)

    def write(files):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text.replace("ROOT", str(tmp_path)))

    return write


def observed(tmp_path, name, *own):
    return _overrides.observe([], {name: {"files": [str(tmp_path / path) for path in (f"etc/{name}.service", *own)]}})


@pytest.mark.parametrize(
    ("name", "path", "text", "words"),
    [
        ("kubelet", "etc/kubelet.service.d/10-old.conf", COMMAND, "replaces the command line"),
        ("kubelet", "run/kubelet.service.d/a.conf", COMMAND, "replaces the command line"),
        (
            "kubelet",
            "lib/kubelet.service.d/10-kubeadm.conf",
            "[Service]\n  ExecStart = \\\n# no\n x",
            "replaces the command line",
        ),
        ("kube-controller-manager", "lib/kube-.service.d/a.conf", COMMAND, "replaces the command line"),
        ("kube-controller-manager", "etc/kube-controller-.service.d/a.conf", COMMAND, "replaces the command line"),
        ("etcd", "run/service.d/a.conf", COMMAND, "replaces the command line"),
        ("etcd", "control/etcd.service", UNIT, "replaces the unit"),
        ("etcd", "control/etcd.service.d/50-inputs.conf", "", "replaces a drop-in"),
        (
            "etcd",
            "etc/etcd.service.d/override.conf",
            "[Service]\nEnvironment=\n",
            "takes away the variable QUORATE_INPUTS",
        ),
        (
            "etcd",
            "etc/etcd.service.d/10.conf",
            "[Service]\nUnsetEnvironment=A QUORATE_INPUTS\n",
            "takes away the variable",
        ),
        ("etcd", "etc/etcd.service.d/a.conf", "[Service]\nEnvironmentFile=\n", "takes away the environment files"),
        (
            "etcd-events",
            "etc/etcd-.service.d/a.conf",
            "[Service]\nEnvironment='ETCD_CONFIG_FILE=/a'\n",
            "turns off all flags",
        ),
        (
            "kubelet",
            "etc/kubelet.service.d/a.conf",
            "[Service]\nBindPaths=/srv:ROOT/kubelet\n",
            "mounts something over",
        ),
    ],
)
def test_override_is_named_without_its_content(put, tmp_path, name, path, text, words):
    put({f"etc/{name}.service": UNIT, "kubelet/config": "a: 1", path: text})
    found = observed(tmp_path, name, "kubelet/config")
    [sentence] = found[name]["blocking"]
    assert sentence.startswith(f"{tmp_path / path} ")
    assert words in sentence
    assert SECRET not in json.dumps(found)


@pytest.mark.parametrize(
    "files",
    [
        {
            "etc/kubelet.service.d/limits.conf": "[Service]\nLimitNOFILE=9\nMemoryMax=1G\nExecStartPre=/bin/true\nProtectHome=yes\n"
        },
        {"control/kubelet.service.d/50-CPUQuota.conf": "[Service]\nCPUQuota=50%\n"},
        {"etc/kubelet.service.d/proxy.conf": f'[Service]\nEnvironment="HTTP_PROXY=http://a:{SECRET}@b" PATH=/bin\n'},
        {
            "etc/kubelet.service.d/a.conf": "[Service]\nEnvironmentFile=-ROOT/env\n",
            "env": f"TOKEN={SECRET}\n# NODE=b\n",
        },
        {"etc/kubelet.service.d/a.conf": "[Service]\n#ExecStart=\n[Unit]\nExecStart=\n"},
        {"etc/kubelet.service.d/a.conf": "[Service]\nBindReadOnlyPaths=ROOT/kubelet /srv:/mnt\n"},
        {
            "etc/kubelet.service.d/a.conf.off": COMMAND,
            "etc/kube-.service.d/a.conf": COMMAND,
            "etc/kubelet.service.d/.a.conf": COMMAND,
        },
        {"lib/kubelet.service": COMMAND, "run/kubelet.service": ""},
        {"lib/kubelet.service.d/10-kubeadm.conf": COMMAND, "etc/kubelet.service.d/10-kubeadm.conf": ""},
    ],
    ids=["limits", "set-property", "proxy", "file", "comment", "mounts", "not read", "unit of a package", "hidden"],
)
def test_harmless_files_are_no_overrides(put, tmp_path, files):
    put({"etc/kubelet.service": UNIT, "kubelet/config": "a: 1", **files})
    assert observed(tmp_path, "kubelet", "kubelet/config") == {}


def test_drop_in_of_a_package_is_found_on_a_new_host(put):
    put({"lib/kubelet.service.d/10-kubeadm.conf": COMMAND, "lib/firewalld.service.d/a.conf": COMMAND})
    assert list(_overrides.observe(["kubelet", "etcd", "firewalld"], {})) == ["kubelet"]


def test_search_path_with_another_shim(put, tmp_path):
    put({"etc/containerd.service": UNIT, "etc/containerd.service.d/a.conf": "[Service]\nEnvironment=PATH=ROOT/bin\n"})
    assert observed(tmp_path, "containerd") == {}
    put({"bin/containerd-shim-runc-v2": ""})
    (tmp_path / "bin/containerd-shim-runc-v2").chmod(0o755)
    assert "replaces the shim" in observed(tmp_path, "containerd")["containerd"]["blocking"][0]


INCLUDING = "[Service]\nExecStart=/opt/program --config-dir=ROOT/conf.d\n"


@pytest.mark.parametrize(
    ("name", "own", "template", "others", "setting"),
    [
        (
            "kubelet",
            "kubelet/config",
            "kind: K\nb: {b}\na:\n  x: {x}\n",
            {"conf.d/s/1.conf": "kind: L\na: {x: 7, y: SECRET}\n"},
            "a.x",
        ),
        (
            "kubelet",
            "kubelet/config",
            "b: {b}\na:\n  x: {x}\n",
            {"conf.d/1.conf": '{"a": {"x": 7}, "SECRET": 1}'},
            "a.x",
        ),
        (
            "crio",
            "crio/config",
            "[crio.a]\nx = {x}\nb = {b}\n",
            {"conf.d/10-crio.conf": "[crio]\na.x = 7 # SECRET\n"},
            "crio.a.x",
        ),
        (
            "containerd",
            "containerd/config",
            'imports = ["../conf.d/*.toml"]\n[plugins."a.b"]\nx = {x}\nb = {b}\n',
            {"conf.d/1.toml": "version = 3\n[plugins]\n  [plugins.'a.b']\n    x = 7\n    password = 'SECRET'\n"},
            "plugins.a.b.x",
        ),
        (
            "docker",
            "etc/docker.service.d/40-proxy.conf",
            '[Service]\nEnvironment="X={x}"\nEnvironment="B={b}"\n',
            {"run/docker.service.d/10.conf": "[Service]\nEnvironmentFile=ROOT/env\n", "env": "X='7'\nY=SECRET\n"},
            "X",
        ),
    ],
)
def test_only_the_change_of_an_overridden_setting_is_refused(put, tmp_path, name, own, template, others, setting):
    put({f"etc/{name}.service": INCLUDING, own: template.format(x=1, b=1), **others})
    found = observed(tmp_path, name, own)[name]

    def refusals(**values):
        return _override_plan.find_refusals(
            _model.Component(name, files=(_model.File(str(tmp_path / own), template.format(**values)),)), found
        )

    assert refusals(x=1, b=2) == refusals(x=7, b=1) == []
    [refusal] = refusals(x=2, b=1)
    assert f"{list(others)[-1]} overrides {setting} of {name}" in refusal
    assert "SECRET" not in json.dumps(found)


DATA = {
    "a": {"b.c": "x y", "list": ["p", "q"], "on": True, "deep": {"n": 5}},
    "url": "http://a#b",
    "empty": "",
    "last": 1,
}


def test_notations_of_the_same_settings_agree():
    expected = {
        "a.b.c": "xy",
        "a.list": "p,q",
        "a.on": "true",
        "a.deep.n": "5",
        "url": "http://a#b",
        "empty": "",
        "last": "1",
    }
    by_hand = "url = 'http://a#b' # c\nempty = ''\nlast=1\n[a]\n'b.c' = 'x y'\nlist = [\n 'p', # d\n 'q',\n]\non = true\ndeep = {n = 5}\n"
    assert tomllib.loads(by_hand) == DATA
    assert [_settings_file.parse_toml(text) for text in (_toml.to_toml(DATA), by_hand)] == [expected] * 2
    assert [_settings_file.parse_yaml(text) for text in (yaml.safe_dump(DATA), json.dumps(DATA))] == [expected] * 2


def test_command_has_the_arguments_that_the_flags_were_written_for():
    flags = {
        "a": 'it\'s "quoted" \\ and $HOME ${HOME} %n %% ; #',
        "b": ["x", "y z"],
        "c": "\\x41\\n",
        "d": "100%",
        "e": "ä#",
    }
    unit = f"[Service]\nExecStart=/opt/a \\\n{_unit_arguments.format_unit_arguments(flags)}\nRestart=always\n"
    assert _unit_file.parse_command(unit) == [
        "/opt/a",
        *(f"--{name}={_unit_arguments.format_scalar(value)}" for name, value in flags.items()),
    ]


@pytest.mark.parametrize(
    "value", ["/a $FLAGS", "/a --name=%H", "-/a", "/a \\x41", "/a 'b\\\\c'", "/a\nExecStart=/b", '/a "b']
)
def test_command_that_only_systemd_knows_is_not_compared(value):
    assert _unit_file.parse_command(f"[Service]\nExecStart={value}\n") == []


@pytest.fixture
def start(put, tmp_path, monkeypatch):
    """Start the program of a component, whose unit has one flag and one variable."""
    processes, record = contextlib.ExitStack(), {}
    monkeypatch.setattr(_artifacts_observe, "read_record", lambda: record)
    monkeypatch.setattr(_overrides, "MIN_PROCESS_AGE", -1)

    def process(name, *flags, written="--v=1", **environment):
        record[program := shutil.copy(shutil.which("sh"), str(tmp_path / name))] = "0755"
        put({f"etc/{name}.service": f'[Service]\nEnvironment=NODE=a\nExecStart={program} -c "read line" {written}\n'})
        command = [program, "-c", "read line", *flags]
        return processes.enter_context(run_process(command, {"NODE": "a", **environment}))

    with processes:
        yield process


def deviations(tmp_path, pid):
    return _overrides.find_deviations(
        "kubelet", pid, _overrides.read_own_files("kubelet", [f"{tmp_path}/etc/kubelet.service"])
    )


@pytest.mark.parametrize(
    ("flags", "environment", "expected"),
    [
        (["--v=1"], {"OTHER": "b"}, []),
        ([], {}, ["it runs with another command line than its unit has: --v"]),
        (
            ["--v=1", f"--token={SECRET}", SECRET],
            {},
            ["it runs with another command line than its unit has: --token, arguments"],
        ),
        (["--v=1"], {"NODE": SECRET}, ["it runs with another environment than its unit has: NODE"]),
    ],
)
def test_process_is_held_against_its_unit(start, tmp_path, flags, environment, expected):
    assert deviations(tmp_path, start("kubelet", *flags, **environment)) == expected


@pytest.mark.parametrize(("flags", "text"), [([], COMMAND), (["--v=1"], "[Service]\nEnvironment=NODE=b\n")])
def test_no_restart_while_it_would_bring_the_override_again(start, put, tmp_path, flags, text):
    put({"etc/kubelet.service.d/a.conf": text})
    assert deviations(tmp_path, start("kubelet", *flags, NODE="b")) == []


def test_included_file_that_was_removed_after_the_start(start, put, tmp_path, monkeypatch):
    put({"conf.d/a.conf": "a: 1"})
    pid = start("kubelet", flag := f"--config-dir={tmp_path}/conf.d", written=flag)
    assert deviations(tmp_path, pid) == []
    (tmp_path / "conf.d/a.conf").unlink()
    monkeypatch.setattr(_processes, "read_start_time", lambda _pid: time.time() - 60)
    assert deviations(tmp_path, pid) == [f"{tmp_path}/conf.d/ has changed since its start"]


@pytest.mark.parametrize(
    ("flags", "environment", "is_found"),
    [
        (["--data-dir=/data"], {}, True),
        (["--data-dir=/data"], {"QUORATE_INPUTS": "1"}, False),
        (["--data-dir=drill"], {}, False),
    ],
)
def test_process_that_was_started_by_hand(start, tmp_path, flags, environment, is_found):
    pid = start("etcd", *flags, written="--data-dir=/data", **environment)
    assert (f"The process {pid} runs etcd outside of its unit" in str(observed(tmp_path, "etcd"))) is is_found


@pytest.mark.parametrize(("by", "is_other"), [("sh", False), ("true", True)])
def test_program_that_was_replaced_counts_only_with_other_content(start, tmp_path, by, is_other):
    pid, program = start("kubelet"), str(tmp_path / "kubelet")
    os.unlink(program)
    found = {"unit": {"program": program}, "program_digest": _overrides.compute_binary_digest(pid)}
    assert bool(_model.list_deviations(found, {"artifacts": {program: _files.hash_file(shutil.which(by))}})) is is_other


@pytest.mark.lab  # the records belong to root
@pytest.mark.parametrize(
    ("installed", "is_other"), [("sh", False), ("true", True)], ids=["file was altered", "file was installed"]
)
def test_process_needs_no_restart_if_only_its_file_was_altered(start, tmp_path, monkeypatch, installed, is_other):
    monkeypatch.setattr(_artifacts_observe, "CONTENTS", str(tmp_path / "contents.json"))
    pid, program = start("kubelet"), str(tmp_path / "kubelet")
    _artifacts_observe.record_installed_digests({program: _files.hash_file(shutil.which(installed))})
    os.unlink(program)
    shutil.copy(shutil.which("true"), program)
    found = {"unit": {"program": program}, "program_digest": _overrides.compute_binary_digest(pid)}
    assert bool(_model.list_deviations(found, {"artifacts": {program: _files.hash_file(program)}})) is is_other


@pytest.mark.parametrize(
    ("written", "running", "expected"),
    [
        ("ROOT/haproxy -Ws -f a", "ROOT/haproxy -sf 7 -x sockpair@4 -Ws -f a", []),
        ("ROOT/haproxy -Ws -f a", "ROOT/haproxy -Ws -f b", ["arguments"]),
        ("/usr/bin/env python3 a --b=1", "python3 a --b=2", ["--b"]),
        ("/usr/bin/env python3 guard keepalived", "keepalived", []),
        ("/bin/sh -c kubelet", "kubelet", []),
    ],
)
def test_programs_of_the_operating_system(tmp_path, written, running, expected):
    shutil.copy(shutil.which("sh"), tmp_path / "haproxy")
    assert (
        _overrides._find_differing_flags(*(line.replace("ROOT", str(tmp_path)).split() for line in (written, running)))
        == expected
    )
