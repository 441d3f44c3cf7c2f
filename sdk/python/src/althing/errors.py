"""The client's errors. After UnknownOutcomeError a request may have taken effect; after any other error it has not."""


class AlthingError(Exception):
    """The base of all errors. `reason` is the cluster's code for the cause, such as NO_SUCH_TOPIC, or empty."""

    reason: str

    def __init__(self, message: str, reason: str = "") -> None:
        super().__init__(message)
        self.reason = reason


class UnknownOutcomeError(AlthingError):
    """The request may have taken effect. Read the data back before you repeat it."""


class UnavailableError(AlthingError):
    """No member has served the request within the timeout."""


class ClosedError(AlthingError):
    """The client is closed."""


class NotFoundError(AlthingError):
    """The topic, configuration, instance or saga does not exist."""


class DeniedError(AlthingError):
    """The login has failed, or the user lacks a permission."""


class ConflictError(AlthingError):
    """Other writes have conflicted with each attempt of a transaction."""


class CompactedError(AlthingError):
    """The cluster no longer has the revision. Scan the keys again, and watch from there."""


class LockedError(AlthingError):
    """Another client has held the lock for the whole waiting time."""


class LockLostError(AlthingError):
    """The lock was lost, so another client may hold it."""


class Refusal(Exception):
    """Raise this in a participant to refuse a step for good. The cluster then rolls the saga back."""
