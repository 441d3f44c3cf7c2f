"""Runs the application's callbacks, so that whatever they raise ends only that call."""

import asyncio
import contextvars
import queue
import signal
import threading
import traceback
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from contextlib import suppress
from functools import partial
from typing import Any


_CLEANUP_SECONDS = 1
_ERROR_CHARACTERS_MAX = 500


class CallbackError(Exception):
    """Carries what a callback has raised. That can be any BaseException, such as SystemExit or CancelledError."""

    def __init__(self, error: BaseException) -> None:
        super().__init__()
        self.error = error


class Interrupted(Exception):
    """The callback was cut short from outside, so it has not failed."""


def text_of(error: BaseException) -> str:
    """Returns the error's message, shortened and encodable, even if its `__str__` fails."""
    try:
        return shorten(str(error))
    except BaseException:
        return "(its message cannot be printed)"


def describe(error: BaseException) -> str:
    """Returns the text with which operators see the failure of a callback."""
    return shorten(f"{type(error).__name__}: {text_of(error)}")


def shorten(text: str) -> str:
    return text[:_ERROR_CHARACTERS_MAX].encode(errors="replace").decode()


async def isolated[T](callback: Callable[[], Awaitable[T]], interrupt: asyncio.Future[None] | None = None) -> T:
    """Returns the callback's result, or raises CallbackError. Raises Interrupted if `interrupt` completes first.

    The callback has a task of its own. Only so can its own CancelledError be told from a cancellation of the caller.
    """
    outcome: list[Callable[[], T]] = []

    async def run() -> None:
        try:
            result = await callback()
            outcome.append(lambda: result)
        except BaseException as error:
            if _comes_from_signal(error):
                raise
            outcome.append(partial(_fail, CallbackError(error)))

    task = asyncio.create_task(run())
    try:
        await asyncio.wait([task, interrupt or task], return_when=asyncio.FIRST_COMPLETED)
        if outcome:
            return outcome[0]()
    finally:
        if task.cancel():
            await asyncio.wait([task], timeout=_CLEANUP_SECONDS)
    raise Interrupted("the program stops")


def _fail(error: BaseException) -> Any:
    raise error


def _comes_from_signal(error: BaseException) -> bool:
    """Python raises Ctrl-C, and what a signal handler raises, in whatever code the main thread happens to run."""
    if threading.current_thread() is not threading.main_thread():
        return False
    if isinstance(error, KeyboardInterrupt) and signal.getsignal(signal.SIGINT) is signal.default_int_handler:
        return True
    handlers = [signal.getsignal(number) for number in (signal.SIGINT, signal.SIGTERM)]
    codes = [getattr(getattr(handler, "func", handler), "__code__", None) for handler in handlers]
    return any(frame.f_code in codes for frame, _ in traceback.walk_tb(error.__traceback__))


class Threads:
    """A pool with one thread for each concurrent call. Use it from one event loop.

    ThreadPoolExecutor does not fit. It refuses work once the main thread has returned, although other threads keep
    the program running, and it lets a stuck callback prevent the exit.
    """

    def __init__(self, name: str) -> None:
        self._name = name
        self._jobs: queue.SimpleQueue[Callable[[], None] | None] = queue.SimpleQueue()
        self._size = 0
        self._calls = 0
        self._grow()

    async def call[T](self, function: Callable[..., T], *arguments: object) -> T:
        """Runs the function in a thread, with the caller's context variables."""
        context = contextvars.copy_context()
        # The future always has a result, because it would alter exceptions such as CancelledError and StopIteration.
        outcome: Future[Callable[[], T]] = Future()

        def job() -> None:
            if outcome.set_running_or_notify_cancel():
                try:
                    result = context.run(function, *arguments)
                    outcome.set_result(lambda: result)
                except BaseException as error:
                    outcome.set_result(partial(_fail, error))

        self._calls += 1
        try:
            if self._calls > self._size:
                # If the system refuses another thread, the call waits for one of the existing threads.
                with suppress(RuntimeError):
                    self._grow()
            self._jobs.put(job)
            return (await asyncio.wrap_future(outcome))()
        finally:
            self._calls -= 1

    def close(self) -> None:
        """Ends each thread when it is idle."""
        for _ in range(self._size):
            self._jobs.put(None)

    def _grow(self) -> None:
        threading.Thread(target=self._work, name=self._name, daemon=True).start()
        self._size += 1

    def _work(self) -> None:
        while job := self._jobs.get():
            job()
