"""What consumers and participants share: a bounded number of handlers, and an orderly stop."""

import asyncio
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from typing import Any

from google.protobuf.message import Message

from . import errors
from ._callbacks import CallbackError, Interrupted, isolated, text_of
from ._handle import Handle
from ._runtime import require_same_process
from ._stream import Stream
from ._transport import ATTEMPT_SECONDS, Transport, log

_STOP_SECONDS = 10
# The task of a worker for which the current code runs, also in a handler's thread.
_handling: ContextVar[asyncio.Task[Any] | None] = ContextVar("handling", default=None)


class _Tripwire(asyncio.Future[None]):
    """Calls a function at the moment at which the task that awaits it is cancelled, before any task runs again."""

    def __init__(self, on_cancel: Callable[[], None]) -> None:
        super().__init__()
        self._on_cancel = on_cancel

    def cancel(self, msg: Any = None) -> bool:
        if not self.done():
            self._on_cancel()
        return super().cancel(msg)


class Worker(Handle, ABC):
    """A consumer or a participant, which runs handlers until it is closed."""

    def __init__(self, transport: Transport, stream: Stream[Any], concurrency: int, withdrawal: Message) -> None:
        if concurrency < 1:
            raise ValueError("the concurrency must be at least 1")
        super().__init__(transport, self._run)
        self._task.add_done_callback(self._log_failure)
        self._stream = stream
        self._withdrawal = withdrawal
        loop = asyncio.get_running_loop()
        self._stop_requested: asyncio.Future[None] = loop.create_future()
        self._withdrawn: asyncio.Future[None] = loop.create_future()
        self._interrupted: asyncio.Future[None] = loop.create_future()
        self._failure: Exception | None = None
        self._slots = asyncio.Semaphore(concurrency)
        self._handlers: set[asyncio.Future[None]] = set()

    async def wait(self) -> None:
        """Waits until the worker has stopped. Raises the error that has stopped it, such as a deleted group."""
        require_same_process()
        await asyncio.wait([self._task])
        if not self._task.cancelled():
            self._task.result()

    async def close(self) -> None:
        """Accepts no more work, and waits up to 10 s for running handlers. Unfinished work costs no attempt.

        A cancellation shortens the wait. If a handler of this worker calls it, it only begins the stop.
        """
        require_same_process()
        self._request_stop()
        if not self._is_caller():
            try:
                await asyncio.wait([self._task])
            except asyncio.CancelledError:
                _complete(self._interrupted)
                await asyncio.wait([self._task])
                raise

    @property
    def _stopping(self) -> bool:
        return self._stop_requested.done()

    def _is_caller(self) -> bool:
        """Returns whether the current code is a running handler of this worker, which must not wait for itself."""
        return _handling.get() in self._handlers

    def _request_stop(self) -> None:
        if not self._stopping:
            self._stop_requested.set_result(None)
            self._stream.reconnects = False
            self._stream.connection.send(self._withdrawal)

    async def _run(self) -> None:
        receiver = asyncio.create_task(self._receive())
        tripwire = _Tripwire(self._before_cancellation)
        guard = asyncio.create_task(asyncio.wait_for(tripwire, None))
        try:
            await _first(None, self._stop_requested, receiver)
            self._request_stop()
            await self._drain(receiver)
        finally:
            self._request_stop()
            _complete(tripwire)
            tasks = [guard, receiver, *self._handlers]
            for task in tasks:
                task.cancel()
            await asyncio.wait(tasks)
        if not receiver.cancelled():
            receiver.result()
        if self._failure:
            raise self._failure

    async def _drain(self, receiver: asyncio.Task[None]) -> None:
        """Reports the outcome of all work before the stream ends. The cluster treats anything else as a crash."""
        await _first(ATTEMPT_SECONDS, self._withdrawn, receiver)
        idle = asyncio.gather(*self._handlers, return_exceptions=True)
        await _first(_STOP_SECONDS, idle, self._interrupted)
        _complete(self._interrupted)
        if self._handlers:
            await asyncio.wait(self._handlers, timeout=ATTEMPT_SECONDS)
        # The member ends the stream when it has read all requests.
        self._stream.connection.send(None)
        await _first(1, receiver)

    @abstractmethod
    async def _receive(self) -> None:
        """Reads the stream, and dispatches the work. Completes `_withdrawn` when the stream may be closed."""

    def _before_cancellation(self) -> None:
        """Runs if the worker is still open when `asyncio.run` cancels all tasks. The stream breaks right afterwards."""

    async def _dispatch(self, work: Callable[[], Awaitable[None]]) -> None:
        # The cluster limits the work of one connection, but handlers of an earlier connection may still run.
        await self._slots.acquire()
        handler = asyncio.ensure_future(work())
        self._handlers.add(handler)
        handler.add_done_callback(self._handlers.discard)
        handler.add_done_callback(lambda _: self._slots.release())

    async def _call[T](self, handler: Callable[[], Awaitable[T]]) -> T:
        """Runs a handler. Raises CallbackError if it has failed, and Interrupted if a stop has cut it short."""
        _handling.set(asyncio.current_task())
        try:
            return await isolated(handler, self._interrupted)
        except CallbackError as failure:
            error = failure.error
            if isinstance(error, RuntimeError) and "interpreter shutdown" in text_of(error):
                # All further calls would fail too, whatever their input is.
                self._failure = RuntimeError(
                    f"its handler cannot run after the main thread has returned ({text_of(error)}): "
                    "let the main thread wait for the worker"
                )
                self._request_stop()
            elif not (self._stopping and isinstance(error, errors.ClosedError)):
                raise
            raise Interrupted("the program stops") from error

    def _log_failure(self, task: asyncio.Task[None]) -> None:
        if not task.cancelled() and task.exception():
            log.error("a %s has stopped: %s", type(self).__name__.lower(), task.exception())


async def _first(seconds: float | None, *futures: asyncio.Future[Any]) -> None:
    await asyncio.wait(futures, timeout=seconds, return_when=asyncio.FIRST_COMPLETED)


def _complete(future: asyncio.Future[None]) -> None:
    if not future.done():
        future.set_result(None)
