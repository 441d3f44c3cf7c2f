"""Runs the asyncio client for blocking callers, in one background thread for the whole process."""

import asyncio
import atexit
import inspect
import sys
import threading
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterator
from functools import cache
from typing import Self

from ._callbacks import Threads
from ._handlers import blocking_result
from ._runtime import claim_process, require_same_process
from ._worker import Worker


_starting = threading.Lock()
# Only the thread of the event loop changes this set.
_workers: set[Worker] = set()


@cache
def _start() -> tuple[asyncio.AbstractEventLoop, threading.Thread]:
    loop = asyncio.new_event_loop()
    thread = threading.Thread(target=loop.run_forever, name="althing", daemon=True)
    thread.start()
    return loop, thread


def _loop() -> asyncio.AbstractEventLoop:
    claim_process()
    if sys.is_finalizing():
        raise RuntimeError("the interpreter has stopped the client's thread: close the client before the exit")
    with _starting:
        loop, thread = _start()
    if thread is threading.current_thread():
        raise RuntimeError("the client's own thread cannot wait for the client, such as in a log handler or __del__")
    return loop


def run[T](work: Awaitable[T]) -> T:
    """Waits for the result. An interrupt, such as Ctrl-C, cancels the work."""

    async def wait() -> T:
        return await work

    try:
        loop = _loop()
    except RuntimeError:
        if inspect.iscoroutine(work):
            work.close()
        raise
    future = asyncio.run_coroutine_threadsafe(wait(), loop)
    try:
        return future.result()
    finally:
        future.cancel()


async def start_worker[T, A](
    start: Callable[[Callable[[A], Awaitable[T]]], Worker], handler: Callable[[A], T]
) -> Worker:
    """Starts a worker whose handlers run in threads of their own, so that they cannot delay heartbeats."""
    threads = Threads("althing-handler")
    try:
        worker = start(lambda argument: threads.call(lambda: blocking_result(handler(argument))))
    except BaseException:
        threads.close()
        raise
    if not _workers:
        # Hooks run in reverse order, so this one runs before those that close what the handlers use.
        atexit.unregister(_stop_workers)
        atexit.register(_stop_workers)
    _workers.add(worker)
    worker._task.add_done_callback(lambda _: _workers.discard(worker))
    worker._task.add_done_callback(lambda _: threads.close())
    return worker


def _stop_workers() -> None:
    """Stops the workers that are still open at the exit, so that the exit costs their messages no attempt."""

    async def stop() -> None:
        await asyncio.gather(*(worker.close() for worker in _workers))

    try:
        require_same_process()
    except RuntimeError:
        # The workers belong to the parent of this forked process.
        return
    try:
        run(stop())
    except KeyboardInterrupt:
        # The interrupt has ended the wait for the handlers. Giving their messages back takes only a moment.
        run(stop())


class Changes[T](Iterator[T]):
    """An iterator that waits for the next change. Any thread may close it, which ends the iteration."""

    def __init__(self, source: AsyncGenerator[T]) -> None:
        self._source = source
        self._pending: asyncio.Future[T] | None = None

    def __next__(self) -> T:
        try:
            return run(self._next())
        except StopAsyncIteration:
            raise StopIteration from None

    def close(self) -> None:
        """Ends the iteration."""
        run(self._close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    async def _next(self) -> T:
        # After an interrupt, the next call continues the same read, so that no change is lost.
        pending = self._pending = self._pending or asyncio.ensure_future(anext(self._source))
        await asyncio.wait([pending])
        if pending.cancelled():
            raise StopAsyncIteration
        if self._pending is pending:
            self._pending = None
        return pending.result()

    async def _close(self) -> None:
        pending = self._pending
        self._pending = asyncio.get_running_loop().create_future()
        self._pending.cancel()
        if pending and pending.cancel():
            await asyncio.wait([pending])
        await self._source.aclose()
