"""Damaged data of etcd is told from other failures. The files are what real members printed, without the levels info and warn."""

from __future__ import annotations

import time
from pathlib import Path
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _failure_cause
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _damage
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _system, _units

JOURNALS = Path(__file__).parents[1] / "fixtures/journals"
ZEROED, NO_LOG = (JOURNALS / f"etcd-3.7/{name}.txt" for name in ("database-header-zeroed", "log-missing"))


def observe(
    folder: Path,
    lines: list[str],
    *,
    active: str = "failed",
    age: float = -5,
    log: str = "member/wal",
    has_log: bool = True,
) -> str:
    """C(age) is how long before the last change of the data the start has ended."""
    (folder / log).mkdir(parents=True)
    (folder / log / ("0.wal" if has_log else "0.tmp")).touch()
    state = _units.UnitState(True, active, True, False, 0, "a", False, 0, 0)
    with (
        mock.patch.object(_units, "read_unit_states", return_value={"etcd.service": state}),
        mock.patch.object(
            _units, "read_failed_invocation", return_value=_units.InvocationLog(lines, ended=time.time() - age)
        ),
    ):
        return _damage.observe("etcd.service", directory=str(folder), log=str(folder / log))


@pytest.mark.parametrize(
    "path", sorted(JOURNALS.glob("etcd-*/*.txt")), ids=lambda path: f"{path.parent.name}-{path.stem}"
)
def test_only_failures_of_the_database_or_the_log_are_damage(path: Path, tmp_path: Path) -> None:
    lines, has_log = path.read_text().splitlines(), path.stem != "log-missing"
    is_damage = path.stem.startswith(("database-", "log-"))
    assert _failure_cause.find_causes(lines)
    assert bool(observe(tmp_path, lines, has_log=has_log)) == is_damage
    # The control node has only the excerpt of a failed start.
    assert bool(_damage.find_evidence(_failure_cause.build_excerpt(lines).splitlines())) == (is_damage and has_log)


@pytest.mark.parametrize(
    ("options", "is_damage"),
    [
        pytest.param({"log": "ssd/wal"}, True, id="log in its own directory"),
        pytest.param({"active": "activating", "age": 5}, True, id="the next start has touched the data"),
        pytest.param({"age": 5}, False, id="somebody has put other data there"),
        pytest.param({"active": "active"}, False, id="it runs"),
        pytest.param({"has_log": False}, False, id="the inventory names another directory"),
    ],
)
def test_journal_counts_only_for_the_data_that_is_there(options: dict, is_damage: bool, tmp_path: Path) -> None:
    assert bool(observe(tmp_path, ZEROED.read_text().splitlines(), **options)) == is_damage


def test_log_is_not_missing_on_a_host_that_joins_or_lacks_its_disk(tmp_path: Path) -> None:
    lines = NO_LOG.read_text().splitlines()
    assert (
        observe(tmp_path / "a", ['{"level":"warn","msg":"failed to get cluster response"}', *lines], has_log=False)
        == ""
    )
    with mock.patch.object(_system, "inspect_directory", return_value={"unmounted": "/var/lib/etcd"}):
        assert observe(tmp_path / "b", lines, has_log=False) == ""
