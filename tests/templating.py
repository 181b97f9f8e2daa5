"""Ansible's templating inside the process of a test."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.quorate.kubernetes.plugins.filter import (
    as_declared,
    as_list,
    as_mapping,
    call,
    merge_settings,
)


def templar_with(variables: Mapping[str, Any]) -> Templar:
    """A templar with the filters that read variables. Ansible finds those of a collection only if it has imported the collection itself."""
    templar = Templar(loader=DataLoader(), variables=dict(variables))
    for module in (as_declared, as_list, as_mapping, merge_settings, call):
        for name, function in module.FilterModule().filters().items():
            templar.environment.filters[f"quorate.kubernetes.{name}"] = function
    return templar
