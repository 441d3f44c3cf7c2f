"""Starting sagas, and running their steps."""

import math
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import aclosing, suppress
from dataclasses import dataclass, field
from functools import partial

from . import errors
from ._callbacks import CallbackError, Interrupted, describe, text_of
from ._messages import to_bytes
from ._stream import Connection, Stream
from ._transport import Transport, log
from ._worker import Worker
from .v1 import transactions_pb2 as pb

_POLL_SECONDS = 10
_RESULT_BYTES_MAX = 65_536


@dataclass(frozen=True)
class Step:
    """A step of a saga. `target` is "worker:NAME" for a program that calls `participate`, or a URL.

    `undo` is the action at the same target that compensates `action`; None if there is nothing to undo.
    """

    name: str
    target: str
    action: str
    undo: str | None = None
    input: bytes | str = b""


@dataclass(frozen=True)
class Saga:
    """Steps that the cluster runs in order. It undoes them after a refusal, or after `timeout` seconds.

    Starting the same saga again has no effect, so derive `id` from the business operation.
    """

    id: str
    steps: Sequence[Step]
    application: str = "default"
    timeout: float = 60


@dataclass(frozen=True)
class Call:
    """The cluster's request to run or undo a step. It can arrive twice or late, so pass it through a Barrier."""

    saga: str
    step: str
    action: str = ""
    is_undo: bool = False
    input: bytes = b""
    results: Mapping[str, bytes] = field(default_factory=dict)
    """The results of the earlier steps, by their names."""
    attempt: int = 1
    began_millis: int = 0
    """When the saga began. It tells apart the runs of an id that is used again after its retention."""


def begin_request(saga: Saga) -> pb.BeginTransactionRequest:
    if not saga.id:
        raise ValueError("a saga needs an id, so that a retry cannot start it twice")
    millis = math.ceil(saga.timeout * 1000)
    request = pb.BeginTransactionRequest(id=saga.id, kind=pb.SAGA, application=saga.application, timeout_millis=millis)
    for step in saga.steps:
        request.branches.add(
            name=step.name,
            after=[previous.name for previous in request.branches[-1:]],
            forward=pb.BranchCall(target=step.target, action=step.action),
            backward=None if step.undo is None else pb.BranchCall(target=step.target, action=step.undo),
            input=to_bytes(step.input),
        )
    return request


async def wait_for_saga(transport: Transport, saga_id: str) -> bool:
    request = pb.GetTransactionRequest(id=saga_id, wait_millis=_POLL_SECONDS * 1000)
    while True:
        with suppress(errors.UnavailableError):
            found = await transport.call("Transactions.Get", request, pb.TransactionDescription, wait=_POLL_SECONDS)
            if found.summary.state in (pb.COMMITTED, pb.ROLLED_BACK):
                return found.summary.state == pb.COMMITTED


def checked_result(result: bytes | None) -> bytes:
    if not isinstance(result, bytes | None) or len(result or b"") > _RESULT_BYTES_MAX:
        raise ValueError(f"a step must return None, or at most {_RESULT_BYTES_MAX} bytes")
    return result or b""


class Participant(Worker):
    """Runs the calls for one worker name."""

    def __init__(
        self, transport: Transport, name: str, handler: Callable[[Call], Awaitable[bytes | None]], concurrency: int
    ) -> None:
        first = pb.ParticipateRequest(participant=name, concurrency=concurrency)
        stream = Stream(transport, "Transactions.Participate", pb.ParticipateResponse, lambda: first)
        super().__init__(transport, stream, concurrency, pb.ParticipateRequest(concurrency=-1))
        # Members do not confirm this withdrawal. They repeat the calls that were in transit.
        self._withdrawn.set_result(None)
        self._handler = handler

    async def _receive(self) -> None:
        async with aclosing(self._stream.responses()) as responses:
            async for response in responses:
                for call in response.calls:
                    await self._dispatch(partial(self._handle, call, self._stream.connection))

    async def _handle(self, wire: pb.ParticipantCall, connection: Connection) -> None:
        answer = pb.ParticipantAnswer(call=wire.call, outcome="FAILED")
        call = Call(
            saga=wire.transaction,
            step=wire.branch,
            action=wire.action,
            is_undo=wire.direction == pb.BACKWARD,
            input=wire.input,
            results=dict(wire.results),
            attempt=wire.attempt,
            began_millis=wire.began_millis,
        )
        if self._stopping:
            answer.answer = "the program stops"
        elif wire.kind != pb.SAGA:
            answer.answer = "the Python client takes part only in sagas: use the Java SDK or HTTP for this branch"
        else:
            try:
                answer.result = await self._call(partial(self._result_of, call))
                answer.outcome = answer.SUCCEEDED
            except Interrupted as interruption:
                answer.answer = str(interruption)
            except CallbackError as failure:
                error = failure.error
                if isinstance(error, errors.Refusal):
                    answer.outcome, answer.answer = answer.REFUSED, text_of(error)
                else:
                    log.warning("the action %s of the saga %s has failed", call.action, call.saga, exc_info=error)
                    answer.answer = describe(error)
        # The number of a call is valid only on the connection on which it has arrived.
        connection.send(pb.ParticipateRequest(answers=[answer]))

    async def _result_of(self, call: Call) -> bytes:
        return checked_result(await self._handler(call))
