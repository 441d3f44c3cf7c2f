"""The blocking client. It has no logic of its own: each method waits for the asyncio client."""

import threading
from collections.abc import Callable, Sequence
from functools import partial
from typing import Self, Unpack

from google.protobuf.message import Message as Request

from . import aio
from ._bridge import Changes, run, start_worker
from ._config import ConfigOptions
from ._handle import Handle
from ._handlers import blocking_result, check_handler
from ._keys import Attempt, Event, Held, Snapshot
from ._messages import Consumer, ConsumerOptions, Message, MessageOptions
from ._sagas import Call, Saga
from ._services import Instance
from ._step import step_body
from ._transport import Options
from ._turns import HotKeys


class _Handle[H: Handle]:
    def __init__(self, handle: H) -> None:
        self._handle = handle

    def close(self) -> None:
        """Releases, deregisters or stops this object. A second call has no effect."""
        run(self._handle.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        run(self._handle.__aexit__(*error))


class Lock(_Handle[aio.Lock]):
    """A held lock or leadership. Leaving its `with` block releases it, and raises LockLostError if it was lost."""

    token: int
    """The fencing token, which is greater than the tokens of all earlier holders."""
    lost: threading.Event
    """Is set when another client may hold the lock, unless you have released it before."""

    def __init__(self, handle: aio.Lock) -> None:
        super().__init__(handle)
        self.token = handle.token
        self.lost = handle._lost_for_threads
        self._condition = handle._condition

    @property
    def held(self) -> bool:
        """Whether the lock cannot have expired. A pause can follow this check, so only the token protects data."""
        return self._handle.held


class View[T](_Handle[aio.View[T]]):
    """A local value that the cluster keeps up to date."""

    @property
    def value(self) -> T:
        """The current value. Reading it sends no request."""
        return self._handle.value

    def __iter__(self) -> Changes[T]:
        """Yields the value now and after each change, until the view is closed. A slow reader skips older values."""
        return Changes(aiter(self._handle))


class Service(View[Sequence[Instance]]):
    """The available instances of a service. If all disappear at once, the last ones stay, as they may still work."""

    _handle: aio.Service

    def pick(self) -> Instance:
        """Returns a random instance by weight. Raises NotFoundError if none has ever been available."""
        return self._handle.pick()


class Registration(_Handle[aio.Registration]):
    """A registered instance. If it expires during an outage, the client registers it again."""

    def drain(self, wait: float = 10) -> bool:
        """Asks subscribers to stop calling the instance. Returns whether all have confirmed within `wait` seconds."""
        return run(self._handle.drain(wait))


class Worker(_Handle[aio.Worker]):
    """A consumer or a participant, whose handlers run in threads. It does not keep the program running.

    Closing it, or the exit of the program, waits up to 10 s for running handlers. Unfinished work costs no attempt.
    """

    def wait(self) -> None:
        """Waits until the worker has stopped. Raises the error that has stopped it, such as a deleted group."""
        run(self._handle.wait())


class Transaction(Attempt):
    """A serializable transaction. Its reads see one snapshot, and its own writes. Not thread-safe."""

    def get(self, key: str) -> bytes | None:
        """Returns the value of a key, or None if the key does not exist."""
        return run(self._get(key))

    def scan(self, prefix: str) -> Snapshot:
        """Returns all keys with a prefix."""
        return run(self._scan(prefix))


class Client:
    """A thread-safe client of one cluster. It connects with its first request.

    `endpoints` are the URLs of the members, as a list or separated by commas. Requests are retried at other members
    until the timeout, and never take effect twice. Texts are stored as UTF-8.
    """

    def __init__(self, endpoints: str | Sequence[str], **options: Unpack[Options]) -> None:
        self._client = aio.Client(endpoints, **options)

    def get(self, key: str) -> bytes | None:
        """Returns the current value of a key, or None if the key does not exist."""
        return run(self._client.get(key))

    def scan(self, prefix: str) -> Snapshot:
        """Returns all keys with a prefix, at the current revision."""
        return run(self._client.scan(prefix))

    def put(self, key: str, value: bytes | str, *, held: Held | None = None) -> int:
        """Writes a key, and returns the revision. Raises LockLostError instead if the lock `held` was lost."""
        return run(self._client.put(key, value, held=held))

    def delete(self, key: str, *, held: Held | None = None) -> int:
        """Deletes a key, and returns the revision. Raises LockLostError instead if the lock `held` was lost."""
        return run(self._client.delete(key, held=held))

    def transact[T](self, body: Callable[[Transaction], T]) -> T:
        """Runs `body` in this thread, commits its changes atomically, and returns its result.

        After a conflict, `body` runs again, until the client's timeout. If `body` raises an exception, nothing changes.
        """
        return self._transact(body, None)

    def watch(self, prefix: str, revision: int = 0) -> Changes[Event]:
        """Yields each change of the keys with a prefix once and in order, also across failures of members.

        It begins at `revision` or, with 0, when the iteration starts. It raises CompactedError if changes are gone.
        """
        return Changes(self._client.watch(prefix, revision))

    def lock(self, name: str, *, wait: float | None = None) -> Lock:
        """Waits in the queue of a lock. Raises LockedError after `wait` seconds. The lock is not reentrant."""
        return Lock(run(self._client.lock(name, wait=wait)))

    def campaign(self, name: str, value: bytes | str, *, wait: float | None = None) -> Lock:
        """Waits like `lock` until this client leads an election, and publishes `value` for `leader`."""
        return Lock(run(self._client.campaign(name, value, wait=wait)))

    def leader(self, name: str) -> bytes | None:
        """Returns the value of an election's leader, or None if there is no leader."""
        return run(self._client.leader(name))

    def follow[T](
        self, application: str, name: str, parse: Callable[[str], T], **options: Unpack[ConfigOptions]
    ) -> View[T]:
        """Follows a configuration file, and waits for its first value. `parse` converts the text, as `json.loads` does.

        If a release cannot be parsed, the last value stays, and the cluster gets a report that can halt a canary. The
        parser's error is logged, so it should not quote secrets. The local copy provides the first value if the cluster
        has no usable release, or does not respond within 3 s.
        """
        return View(run(self._client.follow(application, name, parse, **options)))

    def register(self, service: str, instance: Instance) -> Registration:
        """Keeps an instance registered until the registration is closed."""
        return Registration(run(self._client.register(service, instance)))

    def discover(self, service: str) -> Service:
        """Follows the available instances of a service, and waits for the first list."""
        return Service(run(self._client.discover(service)))

    def publish(self, topic: str, body: bytes | str, **options: Unpack[MessageOptions]) -> None:
        """Stores a message once, however often the client has to retry. The topic must exist."""
        run(self._client.publish(topic, body, **options))

    def consume(
        self, topic: str, group: str, handler: Callable[[Message], object], **options: Unpack[ConsumerOptions]
    ) -> Worker:
        """Passes each message to the handler at least once. After an exception, the message is delivered again."""
        check_handler(handler, is_blocking=True)
        start = partial(self._client.consume, topic, group, **options)
        return Worker(run(start_worker(start, handler)))

    def process(
        self,
        topic: str,
        group: str,
        handler: Callable[[Message, Transaction], object],
        **options: Unpack[ConsumerOptions],
    ) -> Worker:
        """Commits the handler's transaction with the acknowledgement, so that it takes effect exactly once.

        The handler itself can run several times for a message, so it should have no other effects.
        """
        check_handler(handler, is_blocking=True)
        hot = HotKeys(options.get("processing_time"))

        def step(message: Message) -> None:
            with step_body(handler, message) as body:
                self._transact(body, message, hot)

        start = partial(Consumer, self._client._transport, topic, group, options=options, commits=True)
        return Worker(run(start_worker(start, step)))

    def start_saga(self, saga: Saga) -> None:
        """Stores a saga, which the cluster then runs to its end. Fails with EXISTS if a different saga has its id."""
        run(self._client.start_saga(saga))

    def wait_for_saga(self, saga_id: str, *, wait: float | None = None) -> bool:
        """Returns True when a saga has committed, and False when it is undone. Raises TimeoutError after `wait`."""
        return run(self._client.wait_for_saga(saga_id, wait=wait))

    def participate(self, name: str, handler: Callable[[Call], bytes | None], *, concurrency: int = 16) -> Worker:
        """Runs the steps of sagas whose target is "worker:NAME".

        The handler returns a result for later steps, or raises Refusal. After another exception, the call is repeated.
        """
        check_handler(handler, is_blocking=True)
        start = partial(self._client.participate, name, concurrency=concurrency)
        return Worker(run(start_worker(start, handler)))

    def call[R: Request](self, method: str, request: Request, response: type[R]) -> R:
        """Makes any unary call of the native API, such as "Messaging.SaveTopic", with the classes in `althing.v1`.

        The request is retried only while it certainly has had no effect.
        """
        return run(self._client.call(method, request, response))

    def close(self) -> None:
        """Stops the workers, releases locks and registrations, and disconnects."""
        run(self._client.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()

    def _transact[T](self, body: Callable[[Transaction], T], message: Message | None, hot: HotKeys | None = None) -> T:
        transaction = Transaction(self._client._transport, message, hot)
        while True:
            try:
                if transaction._contended:
                    run(transaction._begin())
                result = blocking_result(body(transaction))
                run(transaction._commit())
                return result
            except Exception:
                if (following := run(transaction._retry())) is None:
                    raise
                transaction = following
            except BaseException:
                run(transaction._abort())
                raise
