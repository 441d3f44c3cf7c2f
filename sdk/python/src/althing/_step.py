"""Decides whose fault it is when the step of a message fails."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager

from . import errors
from ._keys import Attempt
from ._messages import Message, Postponed


_OF_CLUSTER = (
    errors.ClosedError,
    errors.CompactedError,
    errors.ConflictError,
    errors.UnavailableError,
    errors.UnknownOutcomeError,
)


@contextmanager
def step_body[T, A: Attempt](handler: Callable[[Message, A], T], message: Message) -> Iterator[Callable[[A], T]]:
    """Yields the body for a transaction. Raises Postponed if a conflict or an outage has ended its last attempt."""
    last: list[A] = []

    def body(attempt: A) -> T:
        last[:] = [attempt]
        return handler(message, attempt)

    try:
        yield body
    except Exception as error:
        failure = last[0]._failure if last else error
        reason = failure.reason if isinstance(failure, errors.AlthingError) else ""
        if isinstance(failure, _OF_CLUSTER) or reason in ("DEADLOCK", "ENDED", "TIMED_OUT"):
            raise Postponed(str(failure)) from error
        raise
