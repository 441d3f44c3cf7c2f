"""Publishing and consuming messages."""

import asyncio
import math
import os
import socket
import uuid
from collections.abc import Awaitable, Callable, Mapping
from contextlib import aclosing
from copy import copy
from dataclasses import dataclass, field
from functools import partial
from typing import TypedDict

from . import errors
from ._callbacks import CallbackError, Interrupted, describe
from ._stream import Connection, Stream
from ._transport import Effect, Transport, log
from ._worker import Worker
from .v1 import messaging_pb2 as pb

# Declaring requests as answered in groups saves the cluster a write for most requests.
_ANSWERED_TOGETHER = 10
# The number of messages already bounds the memory of a consumer.
_UNLIMITED_BYTES = 1 << 62
_DELAY_OF_GROUP = -1
_POSTPONED_MILLIS = 500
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
    """A delivered message. `attempt` is 1 plus its failed attempts, so 1 does not prove a first delivery."""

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


class Postponed(Exception):
    """A conflict or an outage has prevented a step. Its handler has not failed, so the message loses no attempt."""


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
        self._first = pb.ConsumeRequest(
            topic=topic,
            group=group,
            filter=options.get("filter"),
            expires_after_millis=math.ceil(self._processing_seconds * 1000),
            more_bytes=_UNLIMITED_BYTES,
        )
        stream = Stream(transport, "Messaging.Consume", pb.ConsumeResponse, self._first_request)
        self._idle = options.get("concurrency", 1)
        super().__init__(transport, stream, self._idle, pb.ConsumeRequest(more_messages=-1))
        self._topic = topic
        self._group = group
        self._handler = handler
        self._commits = commits
        # The outcome so far of each message that this consumer holds, by its handle.
        self._held: dict[str, pb.Settlement] = {}

    def _first_request(self) -> pb.ConsumeRequest:
        # A message that had to wait for a handler of an earlier connection could expire without having begun.
        self._first.more_messages = self._idle
        return copy(self._first)

    async def _receive(self) -> None:
        async with aclosing(self._stream.responses()) as responses:
            async for response in responses:
                # With this revision, a later connection fails if the group was deleted, and does not create it again.
                self._first.group_revision = self._first.group_revision or response.group_revision
                self._idle -= len(response.messages)
                for received in response.messages:
                    self._held[received.handle] = pb.Settlement(handles=[received.handle], outcome="GIVEN_BACK")
                    await self._dispatch(partial(self._handle, received, self._stream.connection))
                if response.confirmed_withdrawals:
                    self._withdrawn.set_result(None)

    async def _handle(self, received: pb.ReceivedMessage, connection: Connection) -> None:
        settlement = self._held[received.handle]
        try:
            # After the end of its connection, the message goes to another consumer. Handling it could break the order.
            if connection.open and not self._stopping:
                await self._run_handler(received, settlement)
            if not (self._commits and settlement.outcome == pb.Settlement.ACKNOWLEDGED):
                request = pb.SettleRequest(topic=self._topic, group=self._group, settle=[settlement])
                await self._transport.call("Messaging.Settle", request, pb.SettleResponse)
        except errors.AlthingError as error:
            log.warning("a message of %s may be delivered again: %s", self._topic, error)
            if isinstance(error, errors.UnavailableError):
                # The stream can outlast an overload. The message would then be held until it expires.
                connection.send(pb.ConsumeRequest(settle=[settlement]))
        finally:
            self._held.pop(received.handle, None)
            self._idle += 1
            if not self._stopping:
                self._stream.connection.send(pb.ConsumeRequest(more_messages=1))

    async def _run_handler(self, received: pb.ReceivedMessage, settlement: pb.Settlement) -> None:
        """Runs the handler, and records its outcome in the settlement."""
        overdue = asyncio.get_running_loop().call_later(self._processing_seconds, self._warn_overdue)
        try:
            await self._call(partial(self._handler, self._message(received)))
            settlement.outcome = pb.Settlement.ACKNOWLEDGED
        except Interrupted:
            log.warning("a handler of %s has not finished before the stop, so its message is given back", self._topic)
        except CallbackError as failure:
            error = failure.error
            if isinstance(error, Postponed):
                log.warning("a step of %s could not commit, so its message is given back: %s", self._topic, error)
                settlement.delay_millis = _POSTPONED_MILLIS
            else:
                log.warning("attempt %d of a message of %s has failed", received.attempt, self._topic, exc_info=error)
                settlement.outcome, settlement.delay_millis = pb.Settlement.REJECTED, _DELAY_OF_GROUP
                settlement.error = describe(error)
                settlement.consumer = f"{self._transport.application} on {socket.gethostname()}, pid {os.getpid()}"
        finally:
            overdue.cancel()

    def _before_cancellation(self) -> None:
        request = pb.SettleRequest(topic=self._topic, group=self._group, settle=self._held.values())
        for settlement in request.settle:
            if settlement.outcome == pb.Settlement.GIVEN_BACK:
                # Without a delay, the message could come straight back on the stream that is about to break.
                settlement.delay_millis = _POSTPONED_MILLIS
        if request.settle:
            self._transport.send_blocking("Messaging.Settle", request)

    def _warn_overdue(self) -> None:
        log.warning(
            "a handler of %s has exceeded its processing time of %g s, so its message is delivered again: "
            "if the handler needs more time, raise the option processing_time",
            self._topic,
            self._processing_seconds,
        )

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
