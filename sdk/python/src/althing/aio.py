"""The client for asyncio. Heartbeats run in your event loop, so code that blocks the loop can lose locks."""

import asyncio
from collections.abc import AsyncGenerator, Awaitable, Callable, Sequence
from contextvars import Context
from typing import Self, Unpack

from google.protobuf.message import Message as Request

from . import _keys, _locks, _sagas, _services
from ._config import Config, ConfigOptions
from ._handle import Opening, View
from ._handlers import check_handler
from ._keys import Attempt, Event, Held, Snapshot
from ._locks import Lock
from ._messages import Consumer, ConsumerOptions, Message, MessageOptions, Producers, publish_request, to_bytes
from ._runtime import require_same_process
from ._sagas import Call, Participant, Saga
from ._services import Instance, Registration, Service
from ._step import step_body
from ._transport import ATTEMPT_SECONDS, Effect, Options, Transport
from ._turns import HotKeys
from ._worker import Worker
from .v1 import coordination_pb2 as coordination
from .v1.transactions_pb2 import TransactionChangeResponse

__all__ = ["Client", "Lock", "Opening", "Registration", "Service", "Transaction", "View", "Worker"]


class Transaction(Attempt):
    """A serializable transaction. Its reads see one snapshot, and its own writes."""

    async def get(self, key: str) -> bytes | None:
        """Returns the value of a key, or None if the key does not exist."""
        return await self._get(key)

    async def scan(self, prefix: str) -> Snapshot:
        """Returns all keys with a prefix."""
        return await self._scan(prefix)


class Client:
    """A client of one cluster, for one event loop. It connects with its first request.

    The methods have the same contracts as those of `althing.Client`. A cancelled write may still take effect.
    """

    def __init__(self, endpoints: str | Sequence[str], **options: Unpack[Options]) -> None:
        self._transport = Transport(endpoints, options)
        self._producers = Producers(self._transport)

    async def get(self, key: str) -> bytes | None:
        """Returns the current value of a key, or None."""
        return await self.transact(lambda transaction: transaction.get(key))

    async def scan(self, prefix: str) -> Snapshot:
        """Returns all keys with a prefix, at the current revision."""
        return await self.transact(lambda transaction: transaction.scan(prefix))

    async def put(self, key: str, value: bytes | str, *, held: Held | None = None) -> int:
        """Writes a key, if the lock `held` is still held. Returns the revision."""
        return await self._write(lambda transaction: transaction.put(key, value), held)

    async def delete(self, key: str, *, held: Held | None = None) -> int:
        """Deletes a key, if the lock `held` is still held. Returns the revision."""
        return await self._write(lambda transaction: transaction.delete(key), held)

    async def transact[T](self, body: Callable[[Transaction], Awaitable[T]]) -> T:
        """Runs `body`, commits its changes, and returns its result. After a conflict, `body` runs again."""
        return await self._transact(body, None)

    def watch(self, prefix: str, revision: int = 0) -> AsyncGenerator[Event]:
        """Yields each change once and in order, from `revision` on; with 0, from the start of the iteration."""
        return _keys.watch(self._transport, prefix, revision)

    def lock(self, name: str, *, wait: float | None = None) -> Opening[Lock]:
        """Waits for a lock. Raises LockedError after `wait` seconds."""
        return Opening(_locks.acquire(self._transport, coordination.Resource(name=name), b"", wait))

    def campaign(self, name: str, value: bytes | str, *, wait: float | None = None) -> Opening[Lock]:
        """Waits until this client leads an election, and publishes `value` for `leader`."""
        resource = coordination.Resource(kind=coordination.ELECTION, name=name)
        return Opening(_locks.acquire(self._transport, resource, to_bytes(value), wait))

    async def leader(self, name: str) -> bytes | None:
        """Returns the value of an election's leader, or None."""
        request = coordination.LookRequest(kind=coordination.ELECTION, name=name, limit=1)
        state = await self._transport.call("Locks.Look", request, coordination.ResourceState)
        return state.holders[0].value if state.holders else None

    def follow[T](
        self, application: str, name: str, parse: Callable[[str], T], **options: Unpack[ConfigOptions]
    ) -> Opening[View[T]]:
        """Follows a configuration file, and waits for its first value."""

        async def start() -> View[T]:
            return await Config(self._transport, application, name, parse, options)._start()

        return Opening(start())

    def register(self, service: str, instance: Instance) -> Opening[Registration]:
        """Keeps an instance registered until the registration is closed."""
        return Opening(_services.register(self._transport, service, instance))

    def discover(self, service: str) -> Opening[Service]:
        """Follows the available instances of a service, and waits for the first list."""

        async def start() -> Service:
            return await Service(self._transport, service)._start()

        return Opening(start())

    async def publish(self, topic: str, body: bytes | str, **options: Unpack[MessageOptions]) -> None:
        """Stores a message once, however often the client has to retry."""
        await self._producers.publish(publish_request(topic, body, options))

    def consume(
        self,
        topic: str,
        group: str,
        handler: Callable[[Message], Awaitable[object]],
        **options: Unpack[ConsumerOptions],
    ) -> Worker:
        """Passes each message to the handler at least once. An exception rejects the message."""
        check_handler(handler, is_blocking=False)
        return Consumer(self._transport, topic, group, handler, options, commits=False)

    def process(
        self,
        topic: str,
        group: str,
        handler: Callable[[Message, Transaction], Awaitable[object]],
        **options: Unpack[ConsumerOptions],
    ) -> Worker:
        """Commits the handler's transaction with the acknowledgement, so that it takes effect exactly once."""
        check_handler(handler, is_blocking=False)
        hot = HotKeys(options.get("processing_time"))

        async def step(message: Message) -> None:
            with step_body(handler, message) as body:
                await self._transact(body, message, hot)

        return Consumer(self._transport, topic, group, step, options, commits=True)

    async def start_saga(self, saga: Saga) -> None:
        """Stores a saga. The cluster then runs it to its end."""
        request = _sagas.begin_request(saga)
        await self._transport.call("Transactions.Begin", request, TransactionChangeResponse, Effect.DEDUPLICATED)

    async def wait_for_saga(self, saga_id: str, *, wait: float | None = None) -> bool:
        """Returns True when a saga has committed, and False when it is undone. Raises TimeoutError after `wait`."""
        async with asyncio.timeout(wait):
            return await _sagas.wait_for_saga(self._transport, saga_id)

    def participate(
        self, name: str, handler: Callable[[Call], Awaitable[bytes | None]], *, concurrency: int = 16
    ) -> Worker:
        """Runs the steps with the target "worker:NAME". The handler returns a result, or raises Refusal."""
        check_handler(handler, is_blocking=False)
        return Participant(self._transport, name, handler, concurrency)

    async def call[R: Request](self, method: str, request: Request, response: type[R]) -> R:
        """Makes any unary call of the native API, such as "Messaging.SaveTopic"."""
        return await self._transport.call(method, request, response, Effect.UNREPEATABLE)

    async def close(self) -> None:
        """Stops the workers, releases locks and registrations, and disconnects."""
        require_same_process()
        transport = self._transport
        if any(isinstance(each, Worker) and each._is_caller() for each in transport.handles):
            # The stop waits for the handler that has called this method.
            self._closing = asyncio.create_task(self.close(), context=Context())
            return
        try:
            # Running handlers may still need their locks.
            await asyncio.gather(*(each.close() for each in transport.handles if isinstance(each, Worker)))
        finally:
            transport.closing = True
            closed = asyncio.gather(*(each.close() for each in transport.handles))
            try:
                await asyncio.wait([closed], timeout=ATTEMPT_SECONDS)
            finally:
                await transport.close()
            await closed

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *error: object) -> None:
        await self.close()

    async def _write(self, change: Callable[[Transaction], None], held: Held | None) -> int:
        async def body(transaction: Transaction) -> Transaction:
            change(transaction)
            if held:
                transaction.require_held(held)
            return transaction

        return (await self.transact(body)).revision

    async def _transact[T](
        self, body: Callable[[Transaction], Awaitable[T]], message: Message | None, hot: HotKeys | None = None
    ) -> T:
        transaction = Transaction(self._transport, message, hot)
        while True:
            try:
                await transaction._begin()
                result = await body(transaction)
                await transaction._commit()
                return result
            except Exception:
                if (following := await transaction._retry()) is None:
                    raise
                transaction = following
            except BaseException:
                await transaction._abort()
                raise
