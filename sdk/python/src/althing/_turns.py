"""Lets transactions queue for the lock of a key that has had a conflict, instead of conflicting again.

The locks only avoid conflicts. The cluster still checks each commit, so losing a lock is always safe.
"""

import asyncio
import contextlib
import secrets
import time

from . import errors
from ._transport import ATTEMPT_SECONDS, Transport
from .v1 import keys_pb2 as pb

_HOT_KEYS_MAX = 64
_TURN_SECONDS_MIN = 10
# The cluster rejects a deadline that is more than two minutes away.
_TURN_SECONDS_MAX = 100
# How many times as long as the last attempt a turn is.
_TURN_FACTOR = 3
_NAMED_BYTES_MAX = 200


def is_conflict_on(error: errors.AlthingError, key: bytes) -> bool:
    """The cluster names the key of a conflict in its message: in quotes, and cut to 200 bytes."""
    return error.reason == "CONFLICT" and f"'{key[:_NAMED_BYTES_MAX].decode(errors='replace')}'" in str(error)


class HotKeys:
    """The keys on which one consumer, or one transaction, has recently had conflicts.

    It also chooses the length of a turn. A turn should be short, because the lock of a handler that hangs or crashes
    stays until its turn ends. But it must cover the wait and the run of the handler, so it adapts to the last attempt.
    """

    def __init__(self, turn_seconds_max: float | None) -> None:
        self.last_attempt_seconds = 0.0
        self._turn_seconds_max = min(turn_seconds_max or _TURN_SECONDS_MAX, _TURN_SECONDS_MAX)
        # The key with the oldest conflict comes first.
        self._hot_until: dict[bytes, float] = {}

    def turn_seconds(self) -> float:
        return min(self._turn_seconds_max, max(_TURN_SECONDS_MIN, _TURN_FACTOR * self.last_attempt_seconds))

    def add(self, key: bytes) -> None:
        self._hot_until.pop(key, None)
        self._hot_until[key] = time.monotonic() + self.turn_seconds()
        if len(self._hot_until) > _HOT_KEYS_MAX:
            del self._hot_until[next(iter(self._hot_until))]

    def __contains__(self, key: bytes) -> bool:
        return key in self._hot_until and time.monotonic() < self._hot_until[key]


class Turn:
    """The locks of one attempt, which the cluster releases with its commit or after a limited time."""

    def __init__(self, transport: Transport, hot: HotKeys) -> None:
        self.held: set[bytes] = set()
        self._transport = transport
        self._hot = hot
        self._began = time.monotonic()
        self._id = pb.KeyTransactionId()
        self._ends = 0.0

    def valid_id(self) -> pb.KeyTransactionId | None:
        """Returns the id that holds or awaits the locks, or None if there is none or it has expired."""
        return self._id if time.monotonic() < self._ends else None

    async def acquire(self, key: bytes, deadline: float) -> int:
        """Waits for a lock until the deadline. Returns a snapshot that has the writes of the earlier holders."""
        while time.monotonic() < deadline:
            if self.valid_id() is None:
                await self._start()
            request = pb.LockKeyRequest(transaction=self._id, key=key)
            try:
                response = await self._transport.call("KeyTransactions.Lock", request, pb.LockKeyResponse, wait=1)
            except errors.AlthingError as error:
                if error.reason == "DEADLOCK":
                    raise errors.ConflictError(str(error), "CONFLICT") from error
                if error.reason != "TIMED_OUT":
                    raise
                self._ends = 0
                continue
            if response.granted:
                self.held.add(key)
                return response.snapshot
        raise errors.ConflictError(f"other transactions have held the lock of {key!r} until the time limit", "CONFLICT")

    async def end(self, *, is_committed: bool) -> None:
        """Releases the locks, unless a commit has done so. If that fails, they expire with the turn."""
        self._hot.last_attempt_seconds = time.monotonic() - self._began
        must_release = self.valid_id() is not None and not is_committed
        self._ends = 0
        if must_release:
            with contextlib.suppress(errors.AlthingError, TimeoutError):
                async with asyncio.timeout(ATTEMPT_SECONDS):
                    await self._transport.call("KeyTransactions.Rollback", self._id, pb.KeyTransactionOutcome)

    async def _start(self) -> None:
        if self._id.id:
            # The last turn was too short.
            self._hot.last_attempt_seconds = time.monotonic() - self._began
        self.held.clear()
        page = await self._transport.call("KeyTransactions.Read", pb.ReadKeysRequest(), pb.ReadKeysResponse)
        seconds = self._hot.turn_seconds()
        deadline_millis = page.time_millis + int(seconds * 1000)
        self._id = pb.KeyTransactionId(deadline_millis=deadline_millis, id=secrets.randbits(64) | 1)
        self._ends = time.monotonic() + seconds
