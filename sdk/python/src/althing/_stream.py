"""Streams that continue at another member when their member fails."""

import asyncio
from collections.abc import AsyncGenerator, AsyncIterator, Callable
from contextlib import aclosing

import grpc.aio
from google.protobuf.message import Message

from . import errors
from ._transport import Failure, Transport, log, path_of

# Members send a response on each native stream at least every 4 s.
_SILENCE_SECONDS = 7
_PROBE_SECONDS = 4
_REFUSED_PAUSE_SECONDS = 2


class Connection:
    """The sending side of a stream to one member."""

    def __init__(self, token: str = "") -> None:
        self.token = token
        self.open = True
        self._requests: asyncio.Queue[Message | None] = asyncio.Queue()

    def send(self, request: Message | None) -> None:
        """Sends a request, unless the connection has ended. None tells the member that no request follows."""
        self._requests.put_nowait(request)

    def end(self) -> None:
        self.open = False
        self.send(None)

    async def requests(self) -> AsyncIterator[bytes]:
        while (request := await self._requests.get()) is not None:
            yield request.SerializeToString()


class Stream[R: Message]:
    """A stream that begins each connection with the request that `first` returns.

    A refusal before the first response ends the stream, and so does the deletion of a consumer's group. Any other
    refusal is logged and retried, because an operator can correct it. A watch differs: it sends its `probe` whenever
    the member is silent, and ends with any refusal.
    """

    def __init__(
        self,
        transport: Transport,
        method: str,
        response: type[R],
        first: Callable[[], Message],
        probe: Message | None = None,
    ) -> None:
        self._transport = transport
        self._method = method
        self._response = response
        self._first = first
        self._probe = probe
        self.connection = Connection()
        self.reconnects = True
        self.started = False

    async def responses(self) -> AsyncGenerator[R]:
        failures, refusal = 0, ""
        while self.reconnects:
            try:
                async with aclosing(self._connect()) as responses:
                    async for response in responses:
                        self.started, failures, refusal = True, 0, ""
                        yield response
            except errors.UnavailableError as error:
                if failures == 0:
                    log.info("%s reconnects: %s", self._method, error)
            except errors.AlthingError as error:
                is_final = isinstance(error, errors.ClosedError) or error.reason == "GROUP_DELETED"
                if is_final or not self.started or self._probe is not None:
                    raise
                if refusal != str(error):
                    refusal = str(error)
                    log.warning("the cluster refuses %s; retrying: %s", self._method, error)
                await asyncio.sleep(_REFUSED_PAUSE_SECONDS)
            await self._transport.pause(failures)
            failures += 1

    async def _connect(self) -> AsyncGenerator[R]:
        token = await self._transport.token()
        if not self.reconnects:
            return
        member, channel = self._transport.member()
        connection = self.connection = Connection(token)
        connection.send(self._first())
        # A member without a leader gets no changes. This header lets it end the stream instead of staying silent.
        headers = (("hasleader", "true"), *self._transport.headers(token))
        start: grpc.aio.StreamStreamMultiCallable[bytes, bytes] = channel.stream_stream(path_of(self._method))
        call = start(connection.requests(), metadata=headers)
        call.add_done_callback(lambda _: connection.end())
        try:
            with self._transport.running(call):
                async with asyncio.timeout(_SILENCE_SECONDS):
                    received: object = await call.read()
                while isinstance(received, bytes):
                    self._transport.reached()
                    yield self._response.FromString(received)
                    received = await self._read(call)
        except TimeoutError:
            self._transport.unreachable(member, f"no response within {_SILENCE_SECONDS} s")
        except grpc.aio.AioRpcError as status:
            failure = Failure(status)
            self._transport.failed(member, failure)
            if not self._transport.forget_stale_token(token, failure.text):
                raise failure.error() from None
        finally:
            connection.end()

    async def _read(self, call: grpc.aio.StreamStreamCall[bytes, bytes]) -> object:
        if self._probe is None:
            async with asyncio.timeout(_SILENCE_SECONDS):
                return await call.read()
        probing = asyncio.create_task(self._send_probes())
        try:
            return await call.read()
        finally:
            probing.cancel()

    async def _send_probes(self) -> None:
        while True:
            await asyncio.sleep(_PROBE_SECONDS)
            self.connection.send(self._probe)
