from __future__ import annotations

import datetime
import time

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values import _variable_rules, _window_end

BERLIN = "Europe/Berlin"


def resolve(text, timezone, start):
    return _window_end.resolve(text, timezone=timezone, start=datetime.datetime.fromisoformat(start))


@pytest.mark.parametrize(
    ("text", "timezone", "start", "end"),
    [
        pytest.param("23:30", "UTC", "2027-01-04T22:00Z", "2027-01-04T23:30Z", id="today"),
        pytest.param("04:00", "UTC", "2027-01-04T22:00Z", "2027-01-05T04:00Z", id="after midnight"),
        pytest.param("4:00", "UTC", "2027-01-05T01:00Z", "2027-01-05T04:00Z", id="started after midnight"),
        pytest.param("04:00", "UTC", "2027-01-05T04:05Z", "2027-01-05T04:00Z", id="started late"),
        pytest.param("23:30", "UTC", "2027-01-05T00:10Z", "2027-01-04T23:30Z", id="started late, after midnight"),
        pytest.param("07:00", "UTC", "2027-01-04T18:00Z", "2027-01-04T07:00Z", id="more than 12 hours ahead"),
        pytest.param("04:00", BERLIN, "2027-01-04T23:30Z", "2027-01-05T03:00Z", id="winter"),
        pytest.param("04:00", BERLIN, "2027-07-04T20:00Z", "2027-07-05T02:00Z", id="summer"),
        pytest.param("04:00", "Pacific/Auckland", "2027-01-04T10:00Z", "2027-01-04T15:00Z", id="another date there"),
        pytest.param("04:00", BERLIN, "2027-03-27T21:00Z", "2027-03-28T02:00Z", id="after the clocks change"),
        pytest.param("02:30", BERLIN, "2027-03-27T21:00Z", "2027-03-28T00:30Z", id="skipped time"),
        pytest.param("02:30", BERLIN, "2027-10-30T21:00Z", "2027-10-31T00:30Z", id="repeated time"),
        pytest.param("04:00-05:00", BERLIN, "2027-01-05T03:00Z", "2027-01-05T09:00Z", id="offset wins"),
        pytest.param("2027-01-09 04:00", BERLIN, "2027-01-04T22:00Z", "2027-01-09T03:00Z", id="date"),
        pytest.param("2027-01-09T04:00:30+0100", "", "2027-01-04T22:00Z", "2027-01-09T03:00:30Z", id="date -Is"),
    ],
)
def test_time_is_resolved(text, timezone, start, end):
    assert resolve(text, timezone, start).timestamp() == datetime.datetime.fromisoformat(end).timestamp()


def test_default_zone_is_that_of_the_control_node(monkeypatch):
    with monkeypatch.context() as patch:
        patch.setenv("TZ", BERLIN)
        time.tzset()
        end = resolve("04:00", "", "2027-03-27T21:00Z")
    time.tzset()
    assert end.isoformat() == "2027-03-28T04:00:00+02:00"


# YAML reads 22:30 without quotes as 1350.
@pytest.mark.parametrize(
    "text",
    [
        "1350",
        "4",
        "4h",
        "24:00",
        "04:60",
        "4:00pm",
        "04:00 CET",
        "2027-01-05",
        "2027-02-30T04:00",
        "0001-01-01T00:00+01",
    ],
)
def test_other_text_is_refused(text):
    assert list(_variable_rules.check_value("cluster_window_end", text))


@pytest.mark.parametrize("name", ["Berlin", "Europe", "+01:00", "../etc/passwd", "/etc/localtime", "zone.tab"])
def test_unknown_zone_is_refused(name):
    assert list(_variable_rules.check_value("cluster_window_timezone", name))
