"""The variables, playbooks, plugins, units and targets of make that a page names exist."""

from __future__ import annotations

import pytest

from tests.manual import names, pages


def unknown(page):
    return (
        names.unknown_variables(page)
        | names.unknown_content(page)
        | names.unknown_targets(page)
        | names.unknown_units(page)
    )


@pytest.mark.parametrize("page", pages.for_users(), ids=pages.label)
def test_names_exist(page):
    assert unknown(page) == set()


@pytest.mark.parametrize(
    "page", [page for page in pages.everything() if page not in pages.for_users()], ids=pages.label
)
def test_commands_of_other_pages_exist(page):
    assert names.unknown_targets(page) | names.unknown_units(page) == set()


@pytest.mark.parametrize(
    ("text", "wrong"),
    [
        ("Set `etcd_quota_bytes` or `etcd_quota: 1`.", "etcd_quota"),
        ("Add `-e remove_host=m1`.", "remove_host"),
        ("Run `quorate.kubernetes.site` or `quorate.kubernetes.install`.", "install"),
        ("```sh\nexport KUBECONFIG=$(make -s config INVENTORY=x)\n```", "config"),
        ("```sh\nssh root@m1 sudo systemctl restart --no-block kubelet flannel\n```", "flannel"),
        ("Read `journalctl -u etcd --unit=apiserver`.", "apiserver"),
        ("Stop `quorate-renew.timer` and `quorate-renewal.timer`.", "quorate-renewal.timer"),
    ],
)
def test_wrong_name_is_found(text, wrong, page_with):
    assert unknown(page_with(text)) == {wrong}
