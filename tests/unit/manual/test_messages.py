"""The messages that a page quotes exist."""

from __future__ import annotations

import pytest

from tests.manual import messages, pages

PAGES = [*pages.for_users(), *pages.of_roles(), pages.ROOT / "SECURITY.md"]


@pytest.mark.parametrize("page", PAGES, ids=pages.label)
def test_quoted_messages_exist(page):
    assert messages.unknown(page) == [], (
        f"Quote the current wording. Add a message of another program to {messages.FOREIGN.name}"
    )


def test_each_foreign_message_is_quoted():
    assert set(messages.foreign()) - {message for page in PAGES for message in messages.quoted(page)} == set()


def test_wrong_message_is_found(page_with):
    text = "`m3 is unreachable; … member may fail`, `etcd has had enough`, `kubectl get pods`, `site --check --diff`, `etcd_flags: {a: b}`"
    assert messages.unknown(page_with(text)) == ["etcd has had enough"]


def test_documentation_is_no_message():
    source = '"""Docstring."""\nDOCUMENTATION = "Option."\nraise Refused(f"{host} is down")'
    assert set(messages.texts_of_python(source)) == {"\0 is down", " is down"}
