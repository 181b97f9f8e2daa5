"""Which answers of Traefik prove a route."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _http
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _web


@pytest.mark.parametrize(
    ("answers", "problem"),
    [
        pytest.param({"http": (200, "OK")}, "", id="route"),
        pytest.param({"http": (308, ""), "https": (200, "OK")}, "", id="redirect"),
        pytest.param({"http": (301, ""), "https": (404, "not found\n")}, "HTTP 404 'not found'", id="no route"),
        pytest.param({"http": (200, "shop")}, "HTTP 200 'shop'", id="default backend"),
        pytest.param({"http": (0, "refused")}, "refused", id="down"),
    ],
)
def test_problem(monkeypatch, answers, problem):
    monkeypatch.setattr(
        _http, "send_request", lambda url, **_options: _http.HttpResponse(*answers[url.partition(":")[0]])
    )
    assert _web.check_request("traefik", "host") == problem
