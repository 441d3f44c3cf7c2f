"""Publishing and consuming messages."""

import math
import os
import socket
import uuid
from collections.abc import Awaitable, Callable, Mapping
from contextlib import aclosing
from dataclasses import dataclass, field
from functools import partial
from typing import TypedDict

from . import errors
from ._stream import Connection, Stream
from ._transport import Effect, Transport, log
from ._worker import Worker, describe
from .v1 import messaging_pb2 as pb

# Declaring requests as answered in groups saves the cluster a write for most requests.
_ANSWERED_TOGETHER = 10
# The number of messages already bounds the memory of a consumer.
_UNLIMITED_BYTES = 1 << 62
_DELAY_OF_GROUP = -1
_PROCESSING_SECONDS = 300


class MessageOptions(TypedDict, total=False):
    """The keyword arguments of `publish`."""

    id: str
    order_key: str
    """Ordered groups get messages with the same order key one after the other."""
    tag: str
    properties: Mapping[str, str]


class ConsumerOptions(TypedDict, total=False):
    """The keyword arguments of `consume` and `process`."""

    concurrency: int
    """How many handlers run at the same time; by default 1."""
    processing_time: float
    """The seconds after which an unfinished message goes to another consumer; by default 300."""
    filter: str
    """The tags that the whole group receives, such as "paid || cancelled"; by default all."""


@dataclass(frozen=True)
class Message:
    """A delivered message. `attempt` counts its deliveries to the group, starting at 1."""

    body: bytes
    id: str = ""
    order_key: str = ""
    tag: str = ""
    properties: Mapping[str, str] = field(default_factory=dict)
    attempt: int = 1
    _acknowledgement: pb.Acknowledgement = field(default_factory=pb.Acknowledgement, repr=False)
    _retry_seconds: float = field(default=0, repr=False, compare=False)
    """How long the step of this message is repeated after conflicts."""

    @property
    def text(self) -> str:
        """The body, decoded as UTF-8."""
        return self.body.decode()


def to_bytes(value: bytes | str) -> bytes:
    if not isinstance(value, bytes | str):
        raise TypeError(f"pass bytes or str, not {type(value).__name__}")
    return value.encode(errors="surrogateescape") if isinstance(value, str) else value


def publish_request(topic: str, body: bytes | str, options: MessageOptions) -> pb.PublishRequest:
    return pb.PublishRequest(topic=topic, messages=[pb.TopicMessage(body=to_bytes(body), **options)])


class Producers:
    """Numbers requests, so that the cluster recognises a retry. Each producer name has one request at a time."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._idle: list[tuple[str, int]] = []

    async def publish(self, request: pb.PublishRequest) -> None:
        request.producer, request.sequence = self._idle.pop() if self._idle else (str(uuid.uuid4()), 0)
        request.answered_below = request.sequence - request.sequence % _ANSWERED_TOGETHER
        try:
            await self._transport.call("Messaging.Publish", request, pb.PublishResponse, Effect.DEDUPLICATED)
        finally:
            self._idle.append((request.producer, request.sequence + 1))


class Consumer(Worker):
    """Requests one message for each idle handler. With `commits`, the handler acknowledges its message itself."""

    def __init__(
        self,
        transport: Transport,
        topic: str,
        group: str,
        handler: Callable[[Message], Awaitable[object]],
        options: ConsumerOptions,
        *,
        commits: bool,
    ) -> None:
        if unknown := options.keys() - ConsumerOptions.__optional_keys__:
            raise TypeError(f"unknown options {sorted(unknown)}: see althing.ConsumerOptions")
        self._processing_seconds = options.get("processing_time") or _PROCESSING_SECONDS
        first = pb.ConsumeRequest(
            topic=topic,
            group=group,
            filter=options.get("filter"),
            expires_after_millis=math.ceil(self._processing_seconds * 1000),
            more_messages=options.get("concurrency", 1),
            more_bytes=_UNLIMITED_BYTES,
        )
        stream = Stream(transport, "Messaging.Consume", pb.ConsumeResponse, lambda: first)
        super().__init__(transport, stream, first.more_messages, pb.ConsumeRequest(more_messages=-1))
        self._topic = topic
        self._group = group
        self._handler = handler
        self._commits = commits

    async def _receive(self) -> None:
        async with aclosing(self._stream.responses()) as responses:
            async for response in responses:
                for received in response.messages:
                    await self._dispatch(partial(self._handle, received, self._stream.connection))
                if response.confirmed_withdrawals:
                    self._withdrawn.set_result(None)

    async def _handle(self, received: pb.ReceivedMessage, connection: Connection) -> None:
        try:
            await self._run_and_settle(received, connection)
        finally:
            if not self._stopping:
                connection.send(pb.ConsumeRequest(more_messages=1))

    async def _run_and_settle(self, received: pb.ReceivedMessage, connection: Connection) -> None:
        settlement = pb.Settlement(handles=[received.handle], outcome="GIVEN_BACK", delay_millis=_DELAY_OF_GROUP)
        # After the end of its connection, the message goes to another consumer. Handling it could break the order.
        if connection.open and not self._stopping:
            try:
                await self._handler(self._message(received))
                settlement.outcome = pb.Settlement.ACKNOWLEDGED
            except Exception as error:
                log.warning("attempt %d of a message of %s has failed", received.attempt, self._topic, exc_info=True)
                settlement.outcome = pb.Settlement.REJECTED
                settlement.error = describe(error)
                settlement.consumer = f"{self._transport.application} on {socket.gethostname()}, pid {os.getpid()}"
        if not (self._commits and settlement.outcome == pb.Settlement.ACKNOWLEDGED):
            request = pb.SettleRequest(topic=self._topic, group=self._group, settle=[settlement])
            try:
                await self._transport.call("Messaging.Settle", request, pb.SettleResponse)
            except errors.AlthingError as error:
                log.warning("a message of %s may be delivered again: %s", self._topic, error)

    def _message(self, received: pb.ReceivedMessage) -> Message:
        sent = received.message
        acknowledgement = pb.Acknowledgement(topic=self._topic, group=self._group, handles=[received.handle])
        return Message(
            sent.body,
            sent.id,
            sent.order_key,
            sent.tag,
            dict(sent.properties),
            received.attempt,
            acknowledgement,
            # A run that begins in the first half of the processing time still ends within it.
            self._processing_seconds / 2,
        )
