"""A barrier for DB-API databases. It writes the same rows as the Java SDK's JdbcBarrier, so they can share a table."""

import string
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from typing import Any, Literal

from ._callbacks import text_of
from ._sagas import Call, checked_result
from .errors import Refusal

_TABLE = """CREATE TABLE IF NOT EXISTS althing_barriers (
    transaction_id VARCHAR(128) NOT NULL,
    branch VARCHAR(128) NOT NULL,
    direction VARCHAR(8) NOT NULL,
    outcome VARCHAR(8) NOT NULL,
    result {},
    created TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP,
    PRIMARY KEY (transaction_id, branch, direction){})"""
_INDEX = "CREATE INDEX IF NOT EXISTS althing_barriers_created ON althing_barriers (created)"
_MYSQL_TABLE = (
    _TABLE.format("MEDIUMBLOB", ", INDEX althing_barriers_created (created)")
    + " ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin"
)
# The last two parameters of every statement are the saga and the step.
_ROW = "althing_barriers (direction, outcome, transaction_id, branch) VALUES (?, ?, ?, ?)"
_OF_STEP = "transaction_id = ? AND branch = ?"
_LATE = "the call is late: this branch was undone before"


@dataclass(frozen=True)
class _Dialect:
    schema: tuple[str, ...]
    insert: str = f"INSERT INTO {_ROW} ON CONFLICT DO NOTHING"
    placeholder: str = "%s"
    latest: str = ""
    """The suffix with which a query sees rows that were committed after its transaction began."""


_DIALECTS = {
    "postgresql": _Dialect((_TABLE.format("BYTEA", ""), _INDEX)),
    "mysql": _Dialect((_MYSQL_TABLE,), f"INSERT IGNORE INTO {_ROW}", latest=" LOCK IN SHARE MODE"),
    "sqlite": _Dialect((_TABLE.format("BLOB", ""), _INDEX), placeholder="?"),
}


class Barrier:
    """Lets each call of a saga take effect once, by recording it in the database transaction of its work.

    `connect` returns a connection without autocommit, whose rows are tuples. The barrier closes it after use. All
    methods block and are thread-safe; with asyncio, call them through `asyncio.to_thread`.
    """

    def __init__(self, connect: Callable[[], Any], database: Literal["postgresql", "mysql", "sqlite"]) -> None:
        if database not in _DIALECTS:
            raise ValueError(f"the barrier supports {', '.join(_DIALECTS)}, but not {database}")
        self._connect = connect
        self._dialect = _DIALECTS[database]

    def create_table(self) -> None:
        """Creates the table althing_barriers, unless it exists."""
        with self._transaction() as cursor:
            for statement in self._dialect.schema:
                cursor.execute(statement)

    def run(self, call: Call, work: Callable[[Any], bytes | None]) -> bytes:
        """Calls `work` with a cursor and commits, or rolls back if `work` raises an exception.

        The work is skipped in three cases. A repeated call gets the first result or Refusal. An undo of work that
        was never done succeeds. Work that arrives after its undo raises Refusal.
        """
        try:
            with self._transaction() as cursor:
                rows = _Rows(cursor, self._dialect, call)
                if call.is_undo and not rows.enter_undo():
                    return b""
                if not call.is_undo and not rows.enter():
                    return rows.earlier_result()
                result = checked_result(work(cursor))
                rows.store(result)
                return result
        except Refusal as refusal:
            if call.is_undo:
                raise
            # Record the refusal, because a delayed copy of the call could otherwise succeed.
            with self._transaction() as cursor:
                rows = _Rows(cursor, self._dialect, call)
                if not rows.insert("FORWARD", "REFUSED"):
                    return rows.earlier_result()
                rows.store(text_of(refusal).encode())
            raise

    @contextmanager
    def _transaction(self) -> Iterator[Any]:
        with closing(self._connect()) as connection, closing(connection.cursor()) as cursor:
            if _commits_automatically(connection):
                raise ValueError("a barrier needs transactions: turn autocommit off for its connections")
            try:
                yield cursor
                connection.commit()
            except BaseException:
                connection.rollback()
                raise


def _commits_automatically(connection: Any) -> bool:
    """DB-API has no standard for this question, so this function asks as the common drivers expect."""
    if hasattr(connection, "get_autocommit"):
        return bool(connection.get_autocommit())
    autocommit = getattr(connection, "autocommit", None)
    return autocommit if isinstance(autocommit, bool) else getattr(connection, "isolation_level", "") is None


class _Rows:
    """The rows of one step, within one database transaction."""

    def __init__(self, cursor: Any, dialect: _Dialect, call: Call) -> None:
        self._cursor = cursor
        self._dialect = dialect
        self._call = call
        # The row BEGAN names the run of the saga's id: the last 8 digits of its start time, in base 36.
        digits, rest = "", call.began_millis
        while rest:
            rest, digit = divmod(rest, 36)
            digits = (string.digits + string.ascii_lowercase)[digit] + digits
        self._run = digits[-8:]

    def enter(self) -> bool:
        """Records the work, and returns whether it must run."""
        if not self.insert("FORWARD", "DONE"):
            return False
        if self._run and not self.insert("BEGAN", self._run):
            self._execute(
                f"UPDATE althing_barriers SET outcome = ? WHERE direction = 'BEGAN' AND {_OF_STEP}", self._run
            )
        return True

    def enter_undo(self) -> bool:
        """Records the undo, blocks work that arrives later, and returns whether the undo must run."""
        if not self.insert("BACKWARD", "DONE"):
            return False
        self.insert("TRY", "CLOSED")
        if self.insert("FORWARD", "CLOSED") or self._read("FORWARD")[0] != "DONE":
            return False
        if self._run and self._read("BEGAN")[0] not in ("", self._run):
            # The work belongs to an earlier run of this id. It stays, so it must not count as undone.
            self._execute(
                f"DELETE FROM althing_barriers WHERE (direction = 'BACKWARD' OR outcome = 'CLOSED') AND {_OF_STEP}"
            )
            return False
        return True

    def earlier_result(self) -> bytes:
        outcome, result = self._read("FORWARD")
        if not outcome:
            raise RuntimeError("a row of althing_barriers was deleted meanwhile: call again")
        if outcome == "REFUSED":
            raise Refusal(result.decode())
        if outcome == "CLOSED" or self._read("BACKWARD")[0] == "DONE":
            raise Refusal(_LATE)
        return result

    def store(self, result: bytes) -> None:
        direction = "BACKWARD" if self._call.is_undo else "FORWARD"
        if not self._execute(
            f"UPDATE althing_barriers SET result = ? WHERE direction = ? AND {_OF_STEP}", result, direction
        ):
            raise RuntimeError("the database transaction was rolled back during the work: do not ignore errors there")

    def insert(self, direction: str, outcome: str) -> bool:
        """Returns whether the row is new. Waits for another transaction that inserts the same row."""
        return self._execute(self._dialect.insert, direction, outcome)

    def _read(self, direction: str) -> tuple[str, bytes]:
        query = f"SELECT outcome, result FROM althing_barriers WHERE direction = ? AND {_OF_STEP}"
        self._execute(query + self._dialect.latest, direction)
        rows = self._cursor.fetchall()
        return (rows[0][0], bytes(rows[0][1] or b"")) if rows else ("", b"")

    def _execute(self, statement: str, *values: object) -> bool:
        """Returns whether the statement has changed a row."""
        parameters = (*values, self._call.saga, self._call.step)
        self._cursor.execute(statement.replace("?", self._dialect.placeholder), parameters)
        return bool(self._cursor.rowcount > 0)
