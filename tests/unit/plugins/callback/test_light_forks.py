"""The callback light_forks, which saves work in the processes that Ansible forks."""

from __future__ import annotations

import gc
import os
import sys
from collections.abc import Iterator
from pathlib import Path

import jinja2
import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.plugins import loader
from ansible.template import Templar, trust_as_template
from ansible.utils.collection_loader import _collection_finder
from ansible.vars import manager

from ansible_collections.quorate.kubernetes.plugins.callback import light_forks

LOADER = _collection_finder._AnsibleCollectionPkgLoaderBase


@pytest.fixture
def thresholds(monkeypatch: pytest.MonkeyPatch) -> Iterator[tuple[int, int, int]]:
    """Thresholds of the garbage collector. They and all functions that the callback replaces are restored after the test."""
    monkeypatch.setattr(jinja2.Environment, "compile", jinja2.Environment.compile)
    for plugins in (loader.filter_loader, loader.test_loader):
        monkeypatch.setattr(plugins, "get", plugins.get)
    monkeypatch.setattr(LOADER, "get_code", LOADER.get_code)
    monkeypatch.setattr(manager, "namespace_facts", manager.namespace_facts)
    # Only ansible-playbook can load the filters of a collection.
    monkeypatch.setattr(light_forks, "FILTERS", ["ansible.builtin.combine"])
    monkeypatch.setattr(light_forks, "JINJA_FILTERS", ())
    original = gc.get_threshold()
    yield original
    gc.set_threshold(*original)


def test_worker_processes_inherit_the_threshold(thresholds: tuple[int, int, int]) -> None:
    light_forks.CallbackModule()
    reader, writer = os.pipe()
    if (child := os.fork()) == 0:
        os.write(writer, repr(gc.get_threshold()).encode())
        os._exit(0)
    os.waitpid(child, 0)
    assert os.read(reader, 100).decode() == repr((light_forks.THRESHOLD, *thresholds[1:]))
    assert gc.isenabled()


@pytest.mark.usefixtures("thresholds")
def test_templates_work_as_before() -> None:
    light_forks.CallbackModule()
    environment = jinja2.Environment(autoescape=True)
    texts = [environment.from_string("{{ name }} {{ '\\n' | length }}").render(name=name) for name in ("m1", "m2")]
    assert texts == ["m1 1", "m2 1"]
    with pytest.raises(jinja2.TemplateSyntaxError, match="unexpected"):
        environment.from_string("{{ name ! }}")


def shared(folder: Path, monkeypatch: pytest.MonkeyPatch, *, lasting: str | None = None) -> list[str]:
    """Let this process take compiled templates from a folder. Returns the list of templates that it compiles itself."""
    compiled: list[str] = []
    original = light_forks.CompiledTemplates(str(folder))._compile

    def compile_template(environment: jinja2.Environment, source: str, *arguments: object, **options: object) -> object:
        compiled.append(source)
        return original(environment, source, *arguments, **options)  # type: ignore[call-overload]

    monkeypatch.setattr(jinja2.Environment, "compile", compile_template)
    templates = light_forks.CompiledTemplates(str(folder), lasting=lasting)
    monkeypatch.setattr(jinja2.Environment, "compile", templates.as_method())
    return compiled


@pytest.mark.parametrize(
    ("source", "trim_blocks", "compiles"),
    [
        ("{% if x %}\n{{ x }}{% endif %}", False, False),
        ("{{ 'a\\b' }}", False, False),
        # The same text means something else with other settings.
        ("{% if x %}\n{{ x }}{% endif %}", True, True),
        ("{{ y }}", False, True),
    ],
)
def test_only_the_first_process_compiles_a_template(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, source: str, *, trim_blocks: bool, compiles: bool
) -> None:
    for text in ("{% if x %}\n{{ x }}{% endif %}", "{{ 'a\\b' }}"):
        with monkeypatch.context() as first:
            assert shared(tmp_path, first) == []
            jinja2.Environment(autoescape=True).from_string(text)
    with monkeypatch.context() as second:
        compiled = shared(tmp_path, second)
        text = jinja2.Environment(autoescape=True, trim_blocks=trim_blocks).from_string(source).render(x=1)
    assert compiled == ([source] if compiles else [])
    assert text == jinja2.Environment(autoescape=True, trim_blocks=trim_blocks).from_string(source).render(x=1)


@pytest.mark.parametrize(
    ("source", "optimized", "kept"),
    [
        pytest.param("{{ pki_directory }}", False, True, id="template of a role"),
        pytest.param("{{ pki_directory }}:password", False, False, id="template of the inventory"),
        pytest.param("{{ pki_directory }}", True, False, id="optimized template"),
    ],
)
def test_which_templates_are_kept_for_later_runs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, source: str, *, optimized: bool, kept: bool
) -> None:
    for name in ("first", "second"):
        with monkeypatch.context() as run:
            compiled = shared(tmp_path / name, run, lasting=str(tmp_path))
            jinja2.Environment(autoescape=True, optimized=optimized).from_string(source)
    assert compiled == ([] if kept else [source])
    assert any(tmp_path.iterdir()) == kept


def test_a_stored_template_calls_its_filters_again(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    compiled = shared(tmp_path, monkeypatch)
    for home in ("/home/first", "/home/second"):
        monkeypatch.setenv("HOME", home)
        assert Templar(DataLoader()).template(trust_as_template("{{ '~' | expanduser }}")) == home
    assert len(compiled) == 1


def test_a_damaged_file_is_ignored(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for _run in range(2):
        with monkeypatch.context() as run:
            shared(tmp_path, run)
            assert jinja2.Environment(autoescape=True).from_string("{{ x }}").render(x=1) == "1"
        next(tmp_path.iterdir()).write_bytes(b"")


def test_templates_work_without_the_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    compiled = shared(tmp_path / "absent", monkeypatch)
    assert jinja2.Environment(autoescape=True).from_string("{{ x }}").render(x=1) == "1"
    assert compiled == ["{{ x }}"]


def test_a_backslash_keeps_its_two_meanings(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Ansible reads backslashes in variables as they are, but as escapes in files of templates."""
    compiled = shared(tmp_path, monkeypatch)
    source = trust_as_template("{{ 'a\\tb' }}")
    texts = [Templar(DataLoader()).template(source, escape_backslashes=escape) for escape in (True, False, True)]
    assert texts == ["a\\tb", "a\tb", "a\\tb"]
    assert len(compiled) == 2


@pytest.mark.usefixtures("thresholds")
def test_worker_processes_need_not_search_for_filters(monkeypatch: pytest.MonkeyPatch) -> None:
    light_forks.CallbackModule()
    monkeypatch.setattr(type(loader.filter_loader), "get_with_context", None)
    assert loader.filter_loader.get("ansible.builtin.combine").j2_function({"a": 1}, {"b": 2}) == {"a": 1, "b": 2}


@pytest.mark.usefixtures("thresholds")
def test_files_of_a_collection_are_compiled_in_one_run_only(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    class Loader(LOADER):  # type: ignore[misc, valid-type]
        def __init__(self) -> None:
            """Like the loader of Ansible, for one file."""

        def get_filename(self, _name: str) -> str:
            return str(tmp_path / "example.py")

    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    (tmp_path / "example.py").write_text("VALUE = 1\n", encoding="utf-8")
    light_forks.CallbackModule()
    for _run in range(2):
        assert Loader().get_code("example").co_names == ("VALUE",)
        assert len(list((tmp_path / "__pycache__").iterdir())) == 1


@pytest.mark.usefixtures("thresholds")
def test_all_facts_except_the_observation_are_copied() -> None:
    facts = {"host_observation": {"run": "now"}, "ansible_env": {"HOME": "/root"}}
    expected = manager.namespace_facts(facts)
    light_forks.CallbackModule()
    found = manager.namespace_facts(facts)
    assert found == expected
    assert found["ansible_facts"]["host_observation"] is facts["host_observation"]
    assert found["ansible_facts"]["env"] is not facts["ansible_env"]
    assert manager.namespace_facts({}) == {"ansible_facts": {}}
