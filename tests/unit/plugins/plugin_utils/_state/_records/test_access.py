"""Which kubeconfigs the playbook history lists."""

from __future__ import annotations

import datetime

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _access

NOW = datetime.datetime.fromisoformat("2027-03-01T12:00:00Z").timestamp()
DAY = 86400
JANUARY, FEBRUARY = "2027-01-01T00:00:00Z", "2027-02-01T00:00:00Z"
OF_FORMAT_8 = {"anna": {"number": 1, "groups": ["ops"], "until": "2027-03-05"}}


def file(*groups, seconds=DAY, issuer="current", after=""):
    exempting = [f"quorate:issued-after:{after}"] if after else []
    return _access.File(groups=[*groups, *exempting], expires=int(NOW + seconds), issuer=issuer)


def list_lines(access, *, revocations=(), has_dropped_ca=False):
    working = _access.select_working(access, now=NOW, trusted={"current"}, revocations=dict(revocations))
    return [_access.describe(name, files, has_dropped_ca=has_dropped_ca) for name, files in working.items()]


@pytest.mark.parametrize(
    ("given", "revocations", "is_listed"),
    [
        pytest.param(file(), {"bert": JANUARY}, True, id="valid"),
        pytest.param(file(seconds=-60), {}, False, id="expired today"),
        pytest.param(file(issuer="former"), {}, False, id="former CA"),
        pytest.param(file(), {"anna": JANUARY}, False, id="revoked"),
        pytest.param(file(after=JANUARY), {"anna": JANUARY}, True, id="written after the revocation"),
        pytest.param(file(after=JANUARY), {"anna": JANUARY, "*": FEBRUARY}, False, id="before a restore"),
        pytest.param(file(after=FEBRUARY), {"anna": JANUARY, "*": FEBRUARY}, True, id="after a restore"),
        pytest.param(file(after=JANUARY), {"anna": FEBRUARY, "*": JANUARY}, False, id="revoked after a restore"),
    ],
)
def test_only_a_file_that_works_is_listed(given, revocations, is_listed):
    lines = list_lines(_access.add({}, "anna", given, now=NOW - DAY), revocations=revocations)
    assert lines == (["anna has a kubeconfig until 2027-03-02"] if is_listed else [])


def test_date_and_groups_are_those_of_the_files_that_work():
    access = _access.add({}, "anna", file("admins", seconds=90 * DAY, issuer="former"), now=NOW)
    access = _access.add(access, "anna", file("ops"), now=NOW)
    assert list_lines(access) == ["anna has a kubeconfig until 2027-03-02, in the groups ops"]
    assert list_lines(_access.merge([_access.end(access, "anna"), access])) == []


def test_summary_of_an_earlier_format_is_read_and_kept():
    assert list_lines(OF_FORMAT_8) == ["anna has a kubeconfig until 2027-03-05, in the groups ops"]
    assert list_lines(OF_FORMAT_8, revocations={"*": JANUARY}) == []
    assert list_lines(OF_FORMAT_8, has_dropped_ca=True)[0].startswith("anna may have")
    anna = _access.add(OF_FORMAT_8, "anna", file("dev", after=JANUARY), now=NOW)["anna"]
    assert (anna["number"], anna["groups"], anna["until"]) == (2, ["dev", "ops"], "2027-03-05")


def test_expired_files_are_forgotten():
    access = _access.add(OF_FORMAT_8, "anna", file(seconds=60 * DAY), now=NOW + 30 * DAY)
    assert access["anna"]["files"] == [file(seconds=60 * DAY)]
