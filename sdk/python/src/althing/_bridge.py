"""Runs the asyncio client for blocking callers, in one background thread for the whole process."""

import asyncio
import inspect
import os
import threading
from collections.abc import AsyncGenerator, Awaitable, Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Self, TypeVar

from ._handle import T
from ._worker import Worker

A = TypeVar("A")

_starting = threading.Lock()
# The key is the id of the process, because a forked child does not inherit the thread.
_loops: dict[int, asyncio.AbstractEventLoop] = {}


def _loop() -> asyncio.AbstractEventLoop:
    with _starting:
        if not _loops:
            loop = _loops[os.getpid()] = asyncio.new_event_loop()
            threading.Thread(target=loop.run_forever, name="althing", daemon=True).start()
        if os.getpid() not in _loops:
            raise RuntimeError("gRPC does not survive a fork: use the first client after the fork, or use spawn")
        return _loops[os.getpid()]


def run(work: Awaitable[T]) -> T:
    """Waits for the result. An interrupt, such as Ctrl-C, cancels the work."""

    async def wait() -> T:
        return await work

    future = asyncio.run_coroutine_threadsafe(wait(), _loop())
    try:
        return future.result()
    finally:
        future.cancel()


def blocking_result(result: T) -> T:
    """Rejects the result of an `async def` function, whose work would count as done without having run."""
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError("the blocking client cannot run an async function: use althing.aio.Client")
    return result


async def start_worker(
    start: Callable[[Callable[[A], Awaitable[T]]], Worker], handler: Callable[[A], T], threads: int
) -> Worker:
    """Starts a worker whose handlers run in threads of their own, so that they cannot delay heartbeats."""
    pool = ThreadPoolExecutor(threads, "althing-handler")

    def handle(argument: A) -> T:
        try:
            return blocking_result(handler(argument))
        except (SystemExit, StopIteration) as error:
            # SystemExit would stop the event loop of all clients, and a future cannot carry StopIteration.
            raise RuntimeError(f"the handler has raised {error!r}") from error

    worker = start(lambda argument: asyncio.wrap_future(pool.submit(handle, argument)))
    worker._task.add_done_callback(lambda _: pool.shutdown(wait=False))
    return worker


class Changes(Iterator[T]):
    """An iterator that waits for the next change. Any thread may close it, which ends the iteration."""

    def __init__(self, source: AsyncGenerator[T, None]) -> None:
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
