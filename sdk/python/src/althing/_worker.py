"""What consumers and participants share: a bounded number of handlers, and an orderly stop."""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from typing import Any

from google.protobuf.message import Message

from ._handle import Handle
from ._stream import Stream
from ._transport import ATTEMPT_SECONDS, Transport, log

_STOP_SECONDS = 10
_ERROR_CHARACTERS_MAX = 500


def describe(error: Exception) -> str:
    """Returns the text with which operators see the failure of a handler."""
    return shorten(f"{type(error).__name__}: {error}")


def shorten(text: str) -> str:
    return text[:_ERROR_CHARACTERS_MAX].encode(errors="replace").decode()


class Worker(Handle, ABC):
    """A consumer or a participant, which runs handlers until it is closed."""

    def __init__(self, transport: Transport, stream: Stream[Any], concurrency: int, withdrawal: Message) -> None:
        if concurrency < 1:
            raise ValueError("the concurrency must be at least 1")
        super().__init__(transport, self._receive)
        self._task.add_done_callback(self._log_failure)
        self._stream = stream
        self._withdrawal = withdrawal
        self._withdrawn = asyncio.get_running_loop().create_future()
        self._slots = asyncio.Semaphore(concurrency)
        self._handlers: set[asyncio.Future[None]] = set()

    async def wait(self) -> None:
        """Waits until the worker is closed. Raises the error if the cluster has refused to start it."""
        await asyncio.wait([self._task])
        if not self._task.cancelled():
            self._task.result()

    async def close(self) -> None:
        """Accepts no more work, and waits up to 10 s for running handlers. The cluster repeats unfinished work."""
        if not self._stopping:
            self._stream.reconnects = False
            self._stream.connection.send(self._withdrawal)
        try:
            await asyncio.wait(
                [self._withdrawn, self._task], timeout=ATTEMPT_SECONDS, return_when=asyncio.FIRST_COMPLETED
            )
            if self._handlers:
                await asyncio.wait(self._handlers, timeout=_STOP_SECONDS)
            # The member ends the stream when it has read all requests.
            self._stream.connection.send(None)
            await asyncio.wait([self._task], timeout=1)
        finally:
            for handler in self._handlers:
                handler.cancel()
            await super().close()

    @property
    def _stopping(self) -> bool:
        return not self._stream.reconnects

    @abstractmethod
    async def _receive(self) -> None:
        """Reads the stream, and dispatches the work. Completes `_withdrawn` when the stream may be closed."""

    async def _dispatch(self, work: Callable[[], Awaitable[None]]) -> None:
        # The cluster limits the work of one connection, but handlers of an earlier connection may still run.
        await self._slots.acquire()
        handler = asyncio.ensure_future(work())
        self._handlers.add(handler)
        handler.add_done_callback(self._handlers.discard)
        handler.add_done_callback(lambda _: self._slots.release())

    def _log_failure(self, task: asyncio.Task[None]) -> None:
        if not task.cancelled() and task.exception():
            log.error("a %s has stopped: %s", type(self).__name__.lower(), task.exception())
