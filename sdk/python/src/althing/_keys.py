"""Transactions over keys, which are also the atomic step, and watches."""

import asyncio
import secrets
import time
from collections.abc import AsyncGenerator
from contextlib import aclosing
from dataclasses import dataclass
from typing import Protocol, Self, Unpack

from . import errors
from ._messages import Message, MessageOptions, publish_request, to_bytes
from ._sagas import Saga, begin_request
from ._stream import Stream
from ._transport import Effect, Transport, back_off, is_stale_login
from ._turns import HotKeys, Turn, is_conflict_on
from .etcd.etcd_pb2 import WatchRequest, WatchResponse
from .v1 import keys_pb2 as pb
from .v1.messaging_pb2 import HeldResource

# The cluster rejects a deadline that is more than two minutes away.
_ATTEMPT_SECONDS_MAX = 100
_STEP_FEATURE_LEVEL = 2
# How many keys an attempt reads again, so that it can continue at a newer snapshot.
_REREAD_KEYS_MAX = 16


@dataclass(frozen=True)
class Snapshot:
    """The keys with a prefix, at one revision. Watch from `revision + 1` to miss no change."""

    values: dict[str, bytes]
    revision: int


@dataclass(frozen=True)
class Event:
    """The change of one key. `value` is None if the key was deleted."""

    key: str
    value: bytes | None
    revision: int


class Held(Protocol):
    """A lock or a leadership, of the blocking or the asyncio client."""

    _condition: HeldResource


def _text(key: bytes) -> str:
    return key.decode(errors="surrogateescape")


def _range(prefix: str) -> tuple[bytes, bytes]:
    start = to_bytes(prefix)
    stem = start.rstrip(b"\xff")
    return start or b"\0", stem[:-1] + bytes([stem[-1] + 1]) if stem else b"\0"


class Attempt:
    """One attempt of a transaction. It reads at one snapshot, and buffers its changes until the commit."""

    revision: int = 0
    """The revision of the commit, once it has succeeded. Without changes, it is the revision of the snapshot."""

    def __init__(self, transport: Transport, message: Message | None = None, hot: HotKeys | None = None) -> None:
        self._transport = transport
        self._message = message
        # No further attempt begins after this time.
        self._deadline = time.monotonic() + ((message and message._retry_seconds) or transport.timeout)
        # The cluster's time minus the local monotonic time.
        self._clock_offset_millis = 0.0
        self._hot = hot or HotKeys(transport.timeout)
        self._turn = Turn(transport, self._hot)
        # The keys for whose locks each further attempt waits before it begins.
        self._contended: list[bytes] = []
        self._previous_failure: errors.AlthingError | None = None
        self._has_scanned = False
        self._number = 0
        self._request = pb.CommitKeysRequest(acknowledge=[message._acknowledgement] if message else [])
        self._reads: dict[bytes, int] = {}
        self._writes: dict[str, bytes | None] = {}
        self._reading = asyncio.Lock()
        self._feature_level = 0
        self._failure: errors.AlthingError | None = None
        self._over = False

    def put(self, key: str, value: bytes | str) -> None:
        """Writes a key with the commit."""
        self._require_open()
        self._writes[key] = to_bytes(value)

    def delete(self, key: str) -> None:
        """Deletes a key with the commit."""
        self._require_open()
        self._writes[key] = None

    def publish(self, topic: str, body: bytes | str, **options: Unpack[MessageOptions]) -> None:
        """Publishes a message with the commit."""
        self._require_open()
        self._request.messages.append(publish_request(topic, body, options))

    def start_saga(self, saga: Saga) -> None:
        """Starts a saga with the commit. The commit fails with the reason EXISTS if the saga's id is in use."""
        self._require_open()
        self._request.sagas.append(begin_request(saga))

    def require_held(self, lock: Held) -> None:
        """Lets the commit fail with LockLostError unless the cluster finds the lock still held."""
        self._require_open()
        self._request.held.append(lock._condition)

    def _require_open(self) -> None:
        if self._over:
            raise RuntimeError("the transaction has ended: use it only within its function")
        if self._failure:
            raise self._failure

    async def _read(self, key: bytes, end: bytes = b"") -> pb.ReadKeysResponse:
        # Concurrent first reads would take different snapshots.
        async with self._reading:
            if not end:
                await self._queue_if_hot(key)
            return await self._read_page(key, end)

    async def _read_page(self, key: bytes, end: bytes = b"") -> pb.ReadKeysResponse:
        request = pb.ReadKeysRequest(key=key, range_end=end, snapshot=self._request.snapshot)
        try:
            page = await self._transport.call("KeyTransactions.Read", request, pb.ReadKeysResponse)
        except errors.AlthingError as error:
            # The attempt must not commit, even if the application catches the error.
            self._failure = error
            raise
        self._clock_offset_millis = page.time_millis - time.monotonic() * 1000
        self._request.snapshot = page.snapshot
        self._feature_level = page.feature_level
        return page

    async def _queue_if_hot(self, key: bytes) -> None:
        can_continue = not self._has_scanned and len(self._reads) <= _REREAD_KEYS_MAX
        if can_continue and key in self._hot and key not in self._turn.held and key not in self._reads:
            await self._queue_for(key)

    async def _queue_for(self, key: bytes) -> None:
        """Waits for a lock, and continues at a newer snapshot if the keys read so far are unchanged there."""
        self._contended.append(key)
        try:
            self._request.snapshot = await self._turn.acquire(key, self._deadline)
            for known, revision in self._reads.items():
                found = (await self._read_page(known)).keys
                if revision != (found[0].revision if found else 0):
                    raise errors.ConflictError(f"another write has changed the key '{_text(known)}'", "CONFLICT")
        except errors.AlthingError as error:
            self._failure = error
            raise

    async def _begin(self) -> None:
        for key in list(self._contended):
            await self._queue_for(key)

    def _find_contended(self, failure: errors.AlthingError | None) -> None:
        """Only a written key can be contended, because its lock needs the permission to write it."""
        for key in map(to_bytes, self._writes):
            if failure and is_conflict_on(failure, key):
                self._contended.append(key)
                self._hot.add(key)

    def _identify(self) -> None:
        """Chooses the id, with the cluster's deadline. Doing so late lets the application take as long as it needs."""
        if (holder := self._turn.valid_id()) is not None:
            self._request.transaction.CopyFrom(holder)
        else:
            deadline = time.monotonic() + min(self._transport.timeout, _ATTEMPT_SECONDS_MAX)
            self._request.transaction.deadline_millis = int(deadline * 1000 + self._clock_offset_millis)
            self._request.transaction.id = secrets.randbits(64) | 1

    async def _get(self, key: str) -> bytes | None:
        self._require_open()
        if not key:
            raise ValueError("a key must not be empty")
        if key in self._writes:
            return self._writes[key]
        found = (await self._read(to_bytes(key))).keys
        self._reads[to_bytes(key)] = found[0].revision if found else 0
        return found[0].value if found else None

    async def _scan(self, prefix: str) -> Snapshot:
        self._require_open()
        self._has_scanned = True
        start, end = _range(prefix)
        found: dict[str, bytes | None] = {}
        next_key = start
        while next_key:
            page = await self._read(next_key, end)
            found.update((_text(each.key), each.value) for each in page.keys)
            next_key = page.next_key
        self._request.ranges.add(key=start, range_end=end, count=len(found))
        found.update((key, value) for key, value in self._writes.items() if key.startswith(prefix))
        return Snapshot(
            {key: value for key, value in sorted(found.items()) if value is not None}, self._request.snapshot
        )

    async def _commit(self) -> None:
        self._require_open()
        self._over = True
        request = self._request
        is_step = request.acknowledge or request.held or request.sagas
        if not (is_step or self._writes or request.messages):
            self.revision = request.snapshot
            await self._turn.end(is_committed=False)
            return
        # The attempt before may have ended with its conflict before it could write the key.
        self._find_contended(self._previous_failure)
        for key in self._writes:
            await self._queue_if_hot(to_bytes(key))
        if not self._clock_offset_millis:
            await self._read(b"")
        if is_step and self._feature_level < _STEP_FEATURE_LEVEL:
            # A member of version 1.0 would ignore these parts, and apply the rest.
            text = "acknowledgements, locks and sagas in a commit need feature level 2: finish the upgrade"
            raise errors.AlthingError(text, "FEATURE_LEVEL")
        self._identify()
        request.reads.extend(pb.KeyRead(key=key, revision=revision) for key, revision in self._reads.items())
        for key, value in self._writes.items():
            request.writes.add(key=to_bytes(key), value=value, delete=value is None)
        try:
            response = await self._transport.call(
                "KeyTransactions.Commit", request, pb.CommitKeysResponse, Effect.DEDUPLICATED
            )
            self.revision = response.revision
        except errors.AlthingError as error:
            uncertain = isinstance(error, errors.UnknownOutcomeError) or error.reason == "ENDED"
            self._failure = await self._resolve(error) if uncertain else error
        if self._failure:
            raise self._failure
        await self._turn.end(is_committed=True)

    async def _resolve(self, cause: errors.AlthingError) -> errors.AlthingError | None:
        """Finds out whether the commit has succeeded. If it has not, the cluster blocks its delayed copies."""
        try:
            outcome = await self._transport.call(
                "KeyTransactions.Rollback", self._request.transaction, pb.KeyTransactionOutcome
            )
        except errors.AlthingError:
            outcome = pb.KeyTransactionOutcome()
        if outcome.state == outcome.COMMITTED:
            self.revision = outcome.revision
            return None
        if outcome.state == outcome.ROLLED_BACK:
            return errors.UnavailableError("the commit was not confirmed in time, and was rolled back", "ENDED")
        return errors.UnknownOutcomeError(f"read the keys to find out whether the transaction has committed: {cause}")

    async def _abort(self) -> None:
        self._over = True
        await self._turn.end(is_committed=False)

    async def _retry(self) -> Self | None:
        """Ends this attempt after a failure. Returns the next attempt, if one can succeed."""
        await self._abort()
        reason = self._failure.reason if self._failure else ""
        if reason not in ("CONFLICT", "ENDED", "TIMED_OUT") and not isinstance(self._failure, errors.CompactedError):
            return None
        self._find_contended(self._failure)
        await back_off(self._number)
        following = type(self)(self._transport, self._message, self._hot)
        # Other steps acquire the locks while their handlers run, so the handler's own order avoids deadlocks.
        used = dict.fromkeys([*self._reads, *map(to_bytes, self._writes), *self._contended])
        following._contended = [key for key in used if key in self._contended]
        following._previous_failure = self._failure
        following._deadline, following._number = self._deadline, self._number + 1
        return following if time.monotonic() < self._deadline else None


async def watch(transport: Transport, prefix: str, revision: int) -> AsyncGenerator[Event]:
    """Yields the changes from `revision` on. Each connection begins at the first revision that is still missing."""
    start, end = _range(prefix)

    def first() -> WatchRequest:
        return WatchRequest(create=WatchRequest.Create(key=start, range_end=end, start_revision=revision))

    # Without reports of progress, a watch of quiet keys would fall behind a compaction, and could not resume.
    probe = WatchRequest(progress=WatchRequest.Progress())
    while True:
        stream = Stream(transport, "/etcdserverpb.Watch/Watch", WatchResponse, first, probe)
        async with aclosing(stream.responses()) as responses:
            async for response in responses:
                if response.canceled:
                    break
                # Older events can follow the response that confirms the creation.
                if not response.events and (revision == 0 or not response.created):
                    revision = max(revision, response.header.revision + 1)
                for event in response.events:
                    revision = event.kv.mod_revision + 1
                    yield Event(_text(event.kv.key), None if event.deleted else event.kv.value, event.kv.mod_revision)
        if response.compact_revision:
            raise errors.CompactedError(f"revision {revision} is compacted: scan the keys again, and watch from there")
        reason = response.cancel_reason
        if not transport.forget_stale_token(stream.connection.token, reason):
            denied = "permission denied" in reason or is_stale_login(reason)
            raise errors.DeniedError(reason) if denied else errors.AlthingError(reason)
        await back_off(3)
