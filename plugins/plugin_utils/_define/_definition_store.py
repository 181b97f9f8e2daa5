# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps the evaluated definitions of hosts in the temporary directory of the run.

A variable would cost memory for each host, and -v would print it.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import secrets
import shutil
from collections.abc import Iterable, Mapping
from typing import Any

from .._common._facts import _observation
from .._common._run_files import _journal, _run_folder
from .._settings._variables import _expressions, _references

with contextlib.suppress(ImportError):  # _x509.py reports it.
    from cryptography.fernet import Fernet, InvalidToken

_KEY = base64.urlsafe_b64encode(secrets.token_bytes(32))
"""Definitions hold secrets, and a killed run leaves its directory behind. So their key is only in memory.

The processes of the tasks inherit it from that of Ansible. One that did not would evaluate the definition again.
"""

NOT_COMPARED = frozenset({"ansible_facts", "ansible_search_path", "host_observation", "hostvars", "vars"})
"""Variables that differ in each task, although what the roles define does not."""


def find_inputs(variables: Mapping[str, Any], *, own_texts: list[str], other_texts: list[str]) -> set[str] | None:
    """Return the variables that some texts of the collection and of the user may have read.

    Return None if that is unknown, or if a change of one would not be noticed. Such a part must not be stored.
    """
    variables = {**_expressions.load_all_role_variables(), **variables}
    inputs: set[str] = set()
    pending: list[tuple[Any, bool]] = [(own_texts, True), (other_texts, False)]
    while pending:
        value, is_own = pending.pop()
        names = set(_references.list_words(value)) if is_own else _references.list_names(value)
        if names is None or not (is_own or NOT_COMPARED.isdisjoint(names)):
            return None
        values = {name: variables.get(name) for name in names - inputs - _references.WITHOUT_EXPRESSIONS}
        pending += [(value, _expressions.is_of_role(name, value)) for name, value in values.items()]
        inputs |= names
    return inputs


def save(part: str, arguments: Mapping[str, Any], *, variables: Mapping[str, Any], inputs: Iterable[str]) -> None:
    """Store a part of the definition of a host. C(inputs) are the names of the variables that it may have read."""
    names = sorted(set(inputs).difference(NOT_COMPARED))
    entry = {"arguments": arguments, "inputs": names, "digest": _hash_inputs(names, variables)}
    token = Fernet(_KEY).encrypt(json.dumps(entry).encode())
    _run_folder.write(f"{_get_directory(variables)}/{part}", token.decode())


def load(part: str, variables: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return what L(save) has stored, unless its inputs have changed."""
    token = _run_folder.read(f"{_get_directory(variables)}/{part}")
    if token is None:
        return None
    try:
        entry = json.loads(Fernet(_KEY).decrypt(token))
    except InvalidToken:
        return None
    if entry["digest"] != _hash_inputs(entry["inputs"], variables):
        return None
    return dict(entry["arguments"])


def forget(variables: Mapping[str, Any]) -> None:
    """Drop all parts of the definition of a host."""
    shutil.rmtree(_run_folder.path(_get_directory(variables)), ignore_errors=True)


def forget_all() -> None:
    """Drop the definitions of all hosts."""
    shutil.rmtree(_run_folder.path("definitions"), ignore_errors=True)


def _get_directory(variables: Mapping[str, Any]) -> str:
    return f"definitions/{_journal.digest(str(variables['inventory_hostname']))}"


def _hash_inputs(names: Iterable[str], variables: Mapping[str, Any]) -> str:
    """Hash the variables as they are written, and the facts.

    Each restart changes the observation, but the run still wants what it has planned.
    """
    values = {name: variables[name] for name in names if name in variables}
    facts = {name: value for name, value in variables.get("ansible_facts", {}).items() if name != _observation.FACT}
    # A value of the vault stays encrypted: the host may not need it, and the run may lack its password.
    text = json.dumps([values, facts], default=lambda value: type(value).__name__, skipkeys=True)
    return hashlib.sha256(text.encode()).hexdigest()
