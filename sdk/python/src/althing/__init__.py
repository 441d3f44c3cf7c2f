"""The client of Althing. `Client` blocks, and `aio.Client` is for asyncio. See docs/use/python.md."""

from . import aio
from ._barrier import Barrier
from ._blocking import Client, Lock, Registration, Service, Transaction, View, Worker
from ._bridge import Changes
from ._config import ConfigOptions
from ._keys import Event, Snapshot
from ._messages import ConsumerOptions, Message, MessageOptions
from ._sagas import Call, Saga, Step
from ._services import Instance
from ._transport import Options, Tls
from .errors import (
    AlthingError,
    ClosedError,
    CompactedError,
    ConflictError,
    DeniedError,
    LockedError,
    LockLostError,
    NotFoundError,
    Refusal,
    UnavailableError,
    UnknownOutcomeError,
)

__all__ = [
    "AlthingError",
    "Barrier",
    "Call",
    "Changes",
    "Client",
    "ClosedError",
    "CompactedError",
    "ConfigOptions",
    "ConflictError",
    "ConsumerOptions",
    "DeniedError",
    "Event",
    "Instance",
    "Lock",
    "LockLostError",
    "LockedError",
    "Message",
    "MessageOptions",
    "NotFoundError",
    "Options",
    "Refusal",
    "Registration",
    "Saga",
    "Service",
    "Snapshot",
    "Step",
    "Tls",
    "Transaction",
    "UnavailableError",
    "UnknownOutcomeError",
    "View",
    "Worker",
    "aio",
]
