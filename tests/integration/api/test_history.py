"""The probe of the history accepts a real API server, and finds each fault that is planted between it and its clients."""

import contextlib
import json
import subprocess

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from tests.cluster.api import Response
from tests.cluster.history import Operation, check_linearizability
from tests.cluster.history_probe import HistoryProbe

from . import harness


class Relay:
    """Passes requests to an API server. Its subclasses have a fault, which begins when a test sets `armed`."""

    def __init__(self, api):
        self.api = api
        self.armed = False

    def connection(self):
        return contextlib.ExitStack()

    def request(self, path, **options):
        return self.api.request(path, **options | {"connection": None})

    def watch(self, path, *, query):
        return self.api.watch(path, query=query)


class StaleRead(Relay):
    """Once, a client that has written gets the list as the API server had it just before that write."""

    def __init__(self, api):
        super().__init__(api)
        self.written = {}

    def request(self, path, **options):
        version = self.written.pop(options["connection"], None)
        if self.armed and version and "query" in options:
            options["query"] |= {"resourceVersion": version - 1, "resourceVersionMatch": "Exact"}
            self.armed = False
        response = super().request(path, **options)
        if options.get("method") == "PUT" and response.status == 200:
            self.written[options["connection"]] = int(response.data["metadata"]["resourceVersion"])
        return response


class DroppedEvent(Relay):
    def watch(self, path, *, query):
        events = super().watch(path, query=query)
        for event in events:
            if self.armed and event["type"] == "MODIFIED" and (following := next(events, None)):
                self.armed = False
                yield following
            else:
                yield event


class LostWrite(Relay):
    """Once, a write is acknowledged that the API server has only tried."""

    def request(self, path, **options):
        if options.get("method") != "PUT" or not self.armed:
            return super().request(path, **options)
        response = super().request(path, **options, query={"dryRun": "All"})
        if response.status == 200:
            self.armed = False
        return response


class SilentWatch(Relay):
    def watch(self, path, *, query):
        return (event for event in super().watch(path, query=query) if not self.armed)


class UnknownResults(Relay):
    """Writes time out in turn: one has taken effect, one never does, and one does before a later write."""

    def __init__(self, api):
        super().__init__(api)
        self.faults = ["applied", "dropped", "delayed"] * 5
        self.delayed = []

    def request(self, path, **options):
        if options.get("method") != "PUT":
            return super().request(path, **options)
        with contextlib.suppress(IndexError):
            super().request(path, **self.delayed.pop())
        try:
            fault = self.faults.pop()
        except IndexError:
            return super().request(path, **options)
        if fault == "applied":
            super().request(path, **options)
        elif fault == "delayed":
            self.delayed.append(options)
        return Response(500, json.dumps({"message": "etcdserver: request timed out"}))


@pytest.fixture
def start_probe(tmp_path, monkeypatch):
    # The probe saves each history that has a violation.
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    with contextlib.ExitStack() as running:

        def start(*servers):
            named = {f"m{number}": api for number, api in enumerate(servers, start=1)}
            probe = HistoryProbe(named, report=print, every=0.1)
            running.callback(probe.stop)
            probe.start()
            return probe

        yield start


def test_real_api_server_has_no_violation(cluster, start_probe):
    probe = start_probe(cluster.api, cluster.api)
    harness.wait_for(lambda: probe.history.count_contended_writes() >= 40, description="contention", timeout=180)
    assert probe.finish() == []
    assert probe.history.select("conflict")


def test_writes_with_an_unknown_result_are_no_violation(cluster, start_probe):
    relay = UnknownResults(cluster.api)
    probe = start_probe(relay)
    harness.wait_for(lambda: not relay.faults, description="the faults", timeout=180)
    assert probe.finish() == []
    unknown = {write.value for write in probe.history.select("unknown")}
    seen = {read.value for read in probe.history.select("read")}
    assert unknown & seen
    assert unknown - seen


@pytest.mark.parametrize(
    ("fault", "violation"),
    [
        (StaleRead, "not linearizable: no order of the operations explains Operation(kind='read'"),
        (LostWrite, "not linearizable"),
        (DroppedEvent, "m1-watcher has missed or repeated a change"),
    ],
)
def test_planted_fault_is_found(cluster, start_probe, fault, violation):
    relay = fault(cluster.api)
    probe = start_probe(relay)
    relay.armed = True
    harness.wait_for(lambda: not relay.armed, description="the fault", timeout=180)
    violations = probe.finish()
    assert any(violation in found for found in violations), violations


def test_watch_that_falls_silent_is_found(cluster, start_probe):
    relay = SilentWatch(cluster.api)
    probe = start_probe(relay)
    relay.armed = True
    (violation,) = probe.finish(within=2)
    assert "m1-watcher" in violation


def run_etcd_program(name, *arguments):
    subprocess.run([harness.program("etcd", name), *arguments], capture_output=True, check=True)


@pytest.mark.long
@pytest.mark.parametrize("skips_revisions", [True, False])
def test_restore_has_to_skip_revisions(tmp_path, start_probe, skips_revisions):
    """Without that, the restored cluster uses old versions again, and watches go on."""
    authority = harness.Authority(tmp_path / "pki")
    snapshot = tmp_path / "snapshot.db"
    with harness.start_cluster(tmp_path, authority=authority) as cluster:
        relay = Relay(cluster.api)
        probe = start_probe(relay)
        run_etcd_program("etcdctl", f"--endpoints={cluster.etcd}", "snapshot", "save", snapshot)
        saved = len(probe.history.select("swap"))
        harness.wait_for(lambda: len(probe.history.select("swap")) > saved + 100, description="writes", timeout=180)
    with contextlib.ExitStack() as running:
        with probe.expect_restore():
            (tmp_path / "etcd").rename(tmp_path / "former")
            peer = "http://127.0.0.1:2380"
            member = {"name": "default", "initial_cluster": f"default={peer}", "token": "new", "peer_urls": peer}
            arguments = _snapshot_plan.build_restore_arguments(member, path=str(snapshot), target=f"{tmp_path}/etcd")
            if not skips_revisions:
                arguments = [word for word in arguments if not word.startswith(("--bump-revision", "--mark-compacted"))]
            run_etcd_program("etcdutl", *arguments)
            relay.api = running.enter_context(harness.start_cluster(tmp_path, authority=authority)).api
        violations = probe.finish()
    if skips_revisions:
        assert violations == []
    else:
        assert any("has gone on after a restore" in found for found in violations), violations


def operations(*steps):
    """Operations that do not overlap. A step is a kind, the expected value and the value."""
    return [
        Operation(kind, "client", call=2 * number, end=2 * number + 1, expected=expected, value=value)
        for number, (kind, expected, value) in enumerate(steps)
    ]


RESTORE = ("restore", "", "")
# The steps after a first write of a, and whether they are linearizable.
HISTORIES = {
    "unknown write never takes effect": ([("unknown", "a", "b"), ("read", "", "a")], True),
    "unknown write takes effect late": ([("unknown", "a", "b"), ("read", "", "a"), ("read", "", "b")], True),
    "unknown write causes a conflict": ([("unknown", "a", "b"), ("conflict", "a", "c")], True),
    "unknown write is undone": ([("unknown", "a", "b"), ("read", "", "b"), ("read", "", "a")], False),
    "unknown write ignores its condition": ([("swap", "a", "b"), ("unknown", "a", "c"), ("read", "", "c")], False),
    "unknown write is read before its call": ([("read", "", "b"), ("unknown", "a", "b")], False),
    "two writes replace one value": ([("swap", "a", "b"), ("swap", "a", "c")], False),
    "conflict without a cause": ([("conflict", "a", "b")], False),
    "restore goes back": ([("swap", "a", "b"), RESTORE, ("read", "", "a"), ("swap", "a", "c")], True),
    "former data returns": ([("swap", "a", "b"), RESTORE, ("read", "", "a"), ("read", "", "b")], False),
    "many unknown writes hide no stale read": (
        [*(("unknown", "a", f"u{number}") for number in range(300)), ("swap", "a", "b"), ("read", "", "a")],
        False,
    ),
}


@pytest.mark.parametrize(("steps", "linearizable"), HISTORIES.values(), ids=HISTORIES)
def test_model(steps, linearizable):
    violations = check_linearizability(operations(("swap", "", "a"), *steps))
    assert [text.split(":")[0] for text in violations] == ([] if linearizable else ["not linearizable"])


def test_check_that_times_out_is_no_pass():
    """Porcupine has to try each subset of these reads."""
    reads = [Operation("read", "client", call=0, end=1)] * 60
    (violation,) = check_linearizability([*reads, Operation("read", "client", 2, 3, value="a")], timeout="100ms")
    assert "has not decided" in violation
