"""The vars plugin light_start, which saves work while Ansible reads a playbook."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import is_trusted_as_template, trust_as_template

from ansible_collections.quorate.kubernetes.plugins.vars import light_start


def test_copies_of_a_file_share_only_strings_and_tags(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    # This removes the change of the plugin after the test.
    for immutable in (trust_as_template("text"), trust_as_template("text")._ansible_tags_mapping):
        monkeypatch.setattr(type(immutable), "__deepcopy__", None, raising=False)
    path, loader = tmp_path / "main.yml", DataLoader()
    path.write_text('names: ["{{ name }}", !unsafe "{{ name }}"]', encoding="utf-8")

    assert light_start.VarsModule().get_vars(loader, str(tmp_path), []) == {}

    first, second = (loader.load_from_file(str(path), trusted_as_template=True)["names"] for _copy in range(2))
    assert first is not second
    assert first[0] is second[0]
    assert first._ansible_tags_mapping is second._ansible_tags_mapping
    assert [is_trusted_as_template(text) for text in second] == [True, False]
