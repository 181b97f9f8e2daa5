"""The internal variables that playbooks, stages and roles pass to each other. A misspelt one must not pick a default."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
FILES = [*ROOT.glob("playbooks/**/*.yml"), *ROOT.glob("roles/*/**/*.yml"), *ROOT.glob("roles/*/templates/*")]
TEXT = "\n".join(
    re.sub(r"(?m)(^| )#(?!\}).*$", "", path.read_text("utf-8")) if path.suffix == ".yml" else path.read_text("utf-8")
    for path in FILES
)
PLUGINS = "\n".join(path.read_text("utf-8") for path in ROOT.glob("plugins/**/*.py"))

NAME = r"\b__[a-z]\w*[a-z0-9]\b"
REGISTERED = set(re.findall(rf"(?:register|loop_var): ({NAME})", TEXT))
SET = set(re.findall(rf"({NAME})'?:\s", TEXT)) | REGISTERED
READ = set(re.findall(rf"(?<!register: )(?<!loop_var: )({NAME})(?!:\s)", TEXT)) | (SET & set(re.findall(NAME, PLUGINS)))


def test_each_variable_that_is_read_is_set():
    assert set() == READ - SET


def test_each_variable_that_is_set_is_read():
    assert set() == SET - READ


def test_no_parameter_gets_its_default_where_it_is_read():
    """Declare it in the defaults of its role, or in the vars of its stage."""
    assert set(re.findall(rf"({NAME}) \| default\((?![^()]*, true\))", TEXT)) - REGISTERED == set()
