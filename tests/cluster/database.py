"""The PostgreSQL of docs/examples/postgres.yml, with a client that numbers its rows."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path

from .wait import wait_until

# It is not TEST_SECRET, because the image takes it from the environment, which the search for secrets reads.
PASSWORD = "password-of-the-database"
EXEC = ("kubectl", "exec", "--stdin", "--namespace=shop", "database-0", "--container=postgres", "--")
PSQL = (*EXEC, "psql", "--quiet", "--no-align", "--tuples-only", "--set=ON_ERROR_STOP=1")
INSERT = "INSERT INTO orders SELECT coalesce(max(id), 0) + 1, repeat(md5(random()::text), 30) FROM orders RETURNING id"


@dataclasses.dataclass(frozen=True)
class Database:
    """Its table has the rows 1 to N.

    Attributes:
        environment: PATH and KUBECONFIG for kubectl.
        log: the file with the number of each row that the database has acknowledged to the last client.
    """

    environment: Mapping[str, str]
    log: Path

    def create_table(self) -> None:
        self._query("CREATE TABLE IF NOT EXISTS orders (id int PRIMARY KEY, note text)")
        self._query("CREATE EXTENSION IF NOT EXISTS amcheck")

    @contextlib.contextmanager
    def writing(self) -> Iterator[None]:
        """Add rows until the block ends, or the database stops."""
        with (
            self.log.open("w", encoding="utf-8") as log,
            subprocess.Popen(PSQL, env=self._env, stdin=subprocess.PIPE, stdout=log, text=True) as client,
        ):
            assert client.stdin
            client.stdin.write(f"{INSERT} \\watch 0.05\n")
            client.stdin.close()
            try:
                wait_until("the first row", self.find_last_acknowledged, within=60)
                yield
            finally:
                client.kill()

    def find_last_acknowledged(self) -> int:
        return max((int(word) for word in self.log.read_text(encoding="utf-8").split() if word.isdigit()), default=0)

    def count_rows(self) -> int:
        """Check that no row is missing in between, and that the index agrees with the table."""
        self._query("SELECT bt_index_check('orders_pkey', true)")
        count, last = self._query("SELECT count(*), max(id) FROM orders").split("|")
        assert int(count) == int(last)
        return int(count)

    def has_started_from_base_backup(self) -> bool:
        return self._query("SELECT size IS NOT NULL FROM pg_stat_file('backup_label.old', true)") == "t"

    @property
    def _env(self) -> dict[str, str]:
        return {**os.environ, **self.environment}

    def _query(self, sql: str) -> str:
        done = subprocess.run(PSQL, env=self._env, input=sql, capture_output=True, text=True, check=False, timeout=120)
        assert done.returncode == 0, done.stderr
        return done.stdout.strip()
