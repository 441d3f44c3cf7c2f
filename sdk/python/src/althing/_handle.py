"""The life cycle of everything that works in the background."""

import asyncio
from collections.abc import AsyncGenerator, Callable, Coroutine, Generator
from typing import Any, Self

from . import errors
from ._runtime import require_same_process
from ._transport import Transport


class Handle:
    """Runs one task until the handle or its client is closed."""

    def __init__(self, transport: Transport, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
        transport.require_usable()
        if transport.closing:
            raise errors.ClosedError("the client is closed")
        self._transport = transport
        self._task = asyncio.create_task(work())
        self._task.add_done_callback(lambda _: transport.handles.discard(self))
        transport.handles.add(self)

    async def close(self) -> None:
        """Stops the work. A second call has no effect."""
        require_same_process()
        self._task.cancel()
        await asyncio.wait([self._task])

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *error: object) -> None:
        await self.close()


class Opening[H: Handle]:
    """A handle that is not open yet. Use it in `async with`, or await it and close the handle yourself."""

    def __init__(self, opening: Coroutine[Any, Any, H]) -> None:
        self._opening = opening

    def __await__(self) -> Generator[Any, None, H]:
        return self._opening.__await__()

    async def __aenter__(self) -> H:
        self._handle = await self
        return self._handle

    async def __aexit__(self, *error: object) -> None:
        await self._handle.__aexit__(*error)


class View[T](Handle):
    """A local value that the cluster keeps up to date."""

    _value: T

    def __init__(self, transport: Transport, work: Callable[[], Coroutine[Any, Any, None]]) -> None:
        super().__init__(transport, work)
        self._version = 0
        self._changed = asyncio.get_running_loop().create_future()

    @property
    def value(self) -> T:
        """The current value. Reading it sends no request."""
        # In a forked process, the value would never change again.
        require_same_process()
        return self._value

    async def __aiter__(self) -> AsyncGenerator[T]:
        """Yields the value now and after each change, until the view is closed. A slow reader skips older values."""
        seen = 0
        while not self._task.done():
            if seen == self._version:
                await self._wait(None)
            else:
                seen = self._version
                yield self.value

    def _set(self, value: T) -> None:
        self._value = value
        self._version += 1
        self._changed.set_result(None)
        self._changed = asyncio.get_running_loop().create_future()

    async def _wait(self, seconds: float | None) -> None:
        require_same_process()
        await asyncio.wait([self._changed, self._task], timeout=seconds, return_when=asyncio.FIRST_COMPLETED)

    async def _start(self) -> Self:
        """Waits for the first value."""
        try:
            await self._wait(self._transport.timeout)
            if self._task.cancelled():
                raise errors.ClosedError("the client was closed")
            if self._task.done():
                self._task.result()
            if self._version == 0:
                raise self._transport.timed_out("the subscription")
        except BaseException:
            self._task.cancel()
            raise
        return self
