"""Sessions, and the locks and leaderships that are held in them.

Each lock has a session of its own. Closing that session releases the lock, leaves the queue, and makes the cluster
reject delayed copies of the request. If the session cannot be closed, it expires. So no failure leaves a lock behind.
"""

import asyncio
import os
import socket
import threading
import time
from contextlib import suppress
from typing import Self

from . import errors
from ._handle import Handle
from ._runtime import require_same_process
from ._transport import ATTEMPT_SECONDS, Transport, log
from .v1 import coordination_pb2 as pb
from .v1.messaging_pb2 import HeldResource

# The client trusts only this part of a TTL, because the cluster's clock may run faster.
_TRUSTED_PART = 0.98


class Session(Handle):
    """A lease with three heartbeats per TTL. The TTL counts from when the last successful heartbeat was sent."""

    def __init__(self, transport: Transport, opened: pb.OpenSessionResponse, sent: float) -> None:
        super().__init__(transport, self._run)
        self._id = opened.session
        self._ttl = opened.ttl_seconds
        self._renewed = sent
        self._ended = asyncio.get_running_loop().create_future()
        self._revokes = False
        self._heartbeats = asyncio.create_task(self._keep_alive())
        self._heartbeats.add_done_callback(lambda _: self._end())

    @classmethod
    async def _open(cls, transport: Transport) -> Self:
        if transport.closing:
            raise errors.ClosedError("the client is closed")
        request = pb.OpenSessionRequest(ttl_seconds=transport.ttl, label=f"pid {os.getpid()}")
        request.host, request.application = socket.gethostname(), transport.application
        sent: list[float] = []
        # A retry can open a second session, which holds nothing and expires.
        opened = await transport.call("Sessions.Open", request, pb.OpenSessionResponse, on_send=sent.append)
        return cls(transport, opened, sent[-1])

    def _remaining(self) -> float:
        return 0 if self._ended.done() else self._renewed + self._ttl * _TRUSTED_PART - time.monotonic()

    def _end(self) -> None:
        if not self._ended.done():
            self._ended.set_result(None)
            self._heartbeats.cancel()

    async def _run(self) -> None:
        await asyncio.wait([self._heartbeats])
        if self._revokes:
            with suppress(errors.AlthingError):
                await self._transport.call(
                    "Sessions.Close", pb.CloseSessionRequest(session=self._id), pb.CloseSessionResponse
                )

    async def _keep_alive(self) -> None:
        """Returns when the session is lost, or when an operator has released its lock."""
        request = pb.KeepSessionAliveRequest(session=self._id)
        interval = self._ttl / 3
        while self._remaining() > 0:
            sent: list[float] = []
            try:
                async with asyncio.timeout(self._remaining()):
                    await asyncio.sleep(max(self._renewed + interval - time.monotonic(), interval / 10))
                    response = await self._transport.call(
                        "Sessions.KeepAlive",
                        request,
                        pb.KeepSessionAliveResponse,
                        attempt_seconds=min(interval, ATTEMPT_SECONDS),
                        on_send=sent.append,
                    )
            except TimeoutError, errors.LockLostError:
                return
            except errors.AlthingError as error:
                if not isinstance(error, errors.UnavailableError):
                    log.warning("a heartbeat has failed: %s", error)
                continue
            if response.taken_revision or self._remaining() <= 0:
                return
            self._renewed = sent[-1]

    async def close(self) -> None:
        """Releases what is held. If the cluster cannot be reached, it does so itself after the TTL."""
        require_same_process()
        self._revokes = True
        self._end()
        await asyncio.wait([self._task])


class Lock(Session):
    """A held lock or leadership. Leaving `async with` releases it, and raises LockLostError if it was lost."""

    token: int
    """The fencing token, which is greater than the tokens of all earlier holders."""
    lost: asyncio.Event
    """Is set when another client may hold the lock, unless you have released it before."""
    _condition: HeldResource

    def __init__(self, transport: Transport, opened: pb.OpenSessionResponse, sent: float) -> None:
        super().__init__(transport, opened, sent)
        self.lost = asyncio.Event()
        self._lost_for_threads = threading.Event()
        self._released = False
        self._revokes = True

    @property
    def held(self) -> bool:
        """Whether the lock cannot have expired. A pause can follow this check, so only the token protects data."""
        require_same_process()
        return self._remaining() > 0

    def _end(self) -> None:
        super()._end()
        if not self._released:
            self.lost.set()
            self._lost_for_threads.set()

    async def close(self) -> None:
        """Releases the lock. If the cluster cannot be reached, the lock expires after the TTL."""
        self._released |= self.held and not self._transport.closing
        await super().close()

    async def __aexit__(self, *error: object) -> None:
        await self.close()
        if self.lost.is_set() and error[0] is None:
            raise errors.LockLostError(f"'{self._condition.resource.name}' was lost before the end of the block")

    async def _acquire(self, resource: pb.Resource, value: bytes, wait: float | None) -> bool:
        """Returns False if the session has ended during the wait."""
        claimant = pb.Claimant(session=self._id, owner="1")
        millis = -1 if wait is None else int(wait * 1000)
        request = pb.AcquireRequest(claimant=claimant, request=1, resources=[resource], wait_millis=millis, value=value)
        call = asyncio.create_task(self._transport.call("Locks.Acquire", request, pb.AcquireResponse, wait=wait))
        try:
            await asyncio.wait([call, self._ended], return_when=asyncio.FIRST_COMPLETED)
        finally:
            call.cancel()
        if not call.done() or isinstance(call.exception(), errors.LockLostError) or not self.held:
            return False
        if not call.result().acquired:
            raise errors.LockedError(f"another client holds '{resource.name}'")
        self.token = call.result().tokens[0]
        self._condition = HeldResource(claimant=claimant, resource=resource, token=self.token)
        return True


async def acquire(transport: Transport, resource: pb.Resource, value: bytes, wait: float | None) -> Lock:
    began = time.monotonic()
    while True:
        lock = await Lock._open(transport)
        acquired = False
        try:
            remaining = None if wait is None else max(0, began + wait - time.monotonic())
            acquired = await lock._acquire(resource, value, remaining)
        finally:
            if not acquired:
                lock._end()
        if acquired:
            return lock
        if remaining == 0:
            raise transport.timed_out(f"acquiring '{resource.name}'")
