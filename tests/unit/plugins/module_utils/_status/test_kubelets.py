"""The probe of kubelets, while an API server is silent."""

from __future__ import annotations

import contextlib
import types

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._client import KubernetesError
from ansible_collections.quorate.kubernetes.plugins.module_utils._status import _observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._status._reader import ProbeContext
from tests.clock import Clock

STATUS = {"conditions": [{"type": "Ready", "status": "True"}], "daemonEndpoints": {"kubeletEndpoint": {"Port": 10250}}}
NODES = [{"metadata": {"name": name}, "spec": {}, "status": STATUS} for name in ("w1", "w2")]


class Reader:
    """m1 is silent. m2 never reaches w1, and misses w2 once."""

    servers = ("m1", "m2")

    def __init__(self):
        self.has_missed = False

    def connect(self, server, **_options):
        return contextlib.nullcontext(types.SimpleNamespace(get_text=lambda path: self.answer(server, str(path))))

    def answer(self, server, path):
        if server == "m1":
            raise KubernetesError("m1 has timed out")
        if "/w2/" in path:
            if self.has_missed:
                return "ok"
            self.has_missed = True
        raise KubernetesError(f"GET {path} failed: connection refused", status=503)


def test_silent_api_server_hides_nothing_that_the_others_find_twice(monkeypatch):
    monkeypatch.setattr(_observe, "time", Clock())
    result = _observe.run_probe(_observe.PROBES["kubelets"], ProbeContext(Reader(), 0, "", NODES))
    assert [(one.subject, one.node, one.cause) for one in result.symptoms] == [("m2", "w1", "connection refused")]
    assert result.failure == "m1 has timed out"
