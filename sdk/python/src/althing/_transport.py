"""Connections to the members, the login, and the rules for retries."""

import asyncio
import enum
import itertools
import logging
import random
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, TypedDict
from urllib.parse import quote, urlsplit

import grpc
import grpc.aio
from google.protobuf.message import Message
from grpc import StatusCode

from . import errors
from ._runtime import claim_process, require_supported, without_fork_handlers
from .etcd import etcd_pb2

if TYPE_CHECKING:
    from ._handle import Handle

log = logging.getLogger("althing")

ATTEMPT_SECONDS = 3.0
_CHANNEL_OPTIONS = (
    # Pings detect a silent member. Members close connections that ping more often than every 5 s.
    ("grpc.keepalive_time_ms", 10_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.ping_timeout_ms", 5_000),
    ("grpc.http2.max_pings_without_data", 0),
    # With gRPC's default of up to two minutes, a session would expire long after its member has returned.
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 500),
    ("grpc.dns_min_time_between_resolutions_ms", 1_000),
    ("grpc.primary_user_agent", "althing-python"),
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.max_receive_message_length", 64 << 20),
)
_AMBIGUOUS = (StatusCode.DEADLINE_EXCEEDED, StatusCode.CANCELLED, StatusCode.INTERNAL, StatusCode.UNKNOWN)
# gRPC has no API that tells whether a request was sent. If its texts change, the client errs towards "unknown".
_NOT_SENT = ("failed to connect to all addresses", "DNS resolution failed", "errors resolving")
_NOT_FORWARDED = ("etcdserver: no leader", "etcdserver: rpc not supported for learner", "etcdserver: not capable")
_STALE_LOGIN = ("invalid auth token", "revision of auth store is old", "user name is empty")


@dataclass(frozen=True)
class Tls:
    """The PEM files for https endpoints. Without `ca`, gRPC's public authorities are trusted."""

    ca: str | Path | None = None
    certificate: str | Path | None = None
    key: str | Path | None = None


class Options(TypedDict, total=False):
    """The keyword arguments of a client."""

    user: str
    password: str
    """The user's password, or one of its tokens."""
    tls: Tls
    timeout: float
    """The seconds for one request with all its retries; by default 10."""
    ttl: int
    """The seconds without a heartbeat after which a lock or a registration expires; by default 15."""
    application: str
    """The name by which operators recognise this program; by default the name of its script."""


class Effect(enum.Enum):
    """What a request does, which decides whether it can be sent again."""

    NONE = enum.auto()
    DEDUPLICATED = enum.auto()
    UNREPEATABLE = enum.auto()


class Failure:
    """Interprets the status of a failed attempt."""

    def __init__(self, error: grpc.aio.AioRpcError) -> None:
        trailers = error.trailing_metadata() or grpc.aio.Metadata()
        self.code = error.code()
        self.text = error.details() or self.code.name
        self.reason = str(trailers.get("althing-reason") or "")
        self.overloaded = self.text.startswith("etcdserver: too many requests")
        turned_away = self.text.startswith(_NOT_SENT + _NOT_FORWARDED) or self.reason == "NOT_LEADER"
        broken = self.code == StatusCode.UNAVAILABLE or (self.code in _AMBIGUOUS and not self.reason)
        # A response can exceed a limit after its request has taken effect.
        too_large = self.code == StatusCode.RESOURCE_EXHAUSTED and "larger than max" in self.text
        self.temporary = broken or turned_away or self.overloaded
        self.may_have_effect = (broken or too_large) and not turned_away and not trailers.get("althing-not-executed")

    def error(self) -> errors.AlthingError:
        kind = errors.AlthingError
        if self.temporary:
            kind = errors.UnavailableError
        elif self.reason in ("SESSION_LOST", "NOT_HELD"):
            kind = errors.LockLostError
        elif self.reason == "CONFLICT":
            kind = errors.ConflictError
        elif self.code == StatusCode.NOT_FOUND:
            kind = errors.NotFoundError
        elif self.code == StatusCode.OUT_OF_RANGE and "compacted" in self.text:
            kind = errors.CompactedError
        elif (
            self.code in (StatusCode.PERMISSION_DENIED, StatusCode.UNAUTHENTICATED)
            or self.text.startswith("etcdserver: authentication failed")
            or is_stale_login(self.text)
        ):
            kind = errors.DeniedError
        return kind(self.text.removeprefix("althing: "), self.reason)


def is_stale_login(text: str) -> bool:
    return any(f"etcdserver: {each}" in text for each in _STALE_LOGIN)


async def back_off(failures: int) -> None:
    """Pauses for up to half a second. The time is random, so that clients do not all return at once."""
    await asyncio.sleep(random.uniform(0.5, 1) * min(0.01 * 2 ** min(failures, 6), 0.5))


def path_of(method: str) -> str:
    """Returns the gRPC path of a native method, such as "Locks.Look". A complete path is returned unchanged."""
    return method if method.startswith("/") else "/althing.v1." + method.replace(".", "/")


class Transport:
    """Sends all requests to one member until that member fails, and then to the next."""

    def __init__(self, endpoints: str | Sequence[str], options: Options) -> None:
        require_supported()
        if unknown := options.keys() - Options.__optional_keys__:
            raise TypeError(f"unknown options {sorted(unknown)}: choose from {sorted(Options.__optional_keys__)}")
        self._urls = [urlsplit(url) for url in (endpoints.split(",") if isinstance(endpoints, str) else endpoints)]
        schemes = ("https",) if "tls" in options else ("http", "https")
        if not self._urls or any(url.scheme not in schemes or not url.port for url in self._urls):
            raise ValueError("write each endpoint as https://HOST:PORT or, without the option tls, http://HOST:PORT")
        tls = options.get("tls", Tls())
        self._pems = [Path(file).read_bytes() if file else None for file in (tls.ca, tls.key, tls.certificate)]
        self.timeout = options.get("timeout", 10.0)
        self.ttl = options.get("ttl", 15)
        if self.timeout <= 0 or self.ttl <= 0:
            raise ValueError("the options timeout and ttl must be positive")
        self.application = options.get("application", Path(sys.argv[0]).name)
        self._login = etcd_pb2.AuthenticateRequest(name=options.get("user"), password=options.get("password"))
        self._token: str | None = None
        self._logging_in = asyncio.Lock()
        self._channels: dict[int, grpc.aio.Channel] = {}
        self._preferred = random.randrange(len(self._urls))
        self._calls: set[grpc.aio.Call] = set()
        self._failures: dict[str, str] = {}
        # The members that have failed since the last response, and whether the log says that all have.
        self._unreachable: set[str] = set()
        self._is_cut_off = False
        self._loop: asyncio.AbstractEventLoop | None = None
        self._closed = False
        # While the client closes its handles, they can still send requests, but no new handle starts.
        self.closing = False
        self.handles: set[Handle] = set()

    def require_usable(self) -> None:
        """Raises RuntimeError if gRPC would hang in this process or event loop."""
        claim_process()
        try:
            loop = asyncio.get_running_loop()
        except RuntimeError:
            raise RuntimeError("althing.aio needs a running event loop of asyncio: or use althing.Client") from None
        self._loop = self._loop or loop
        if loop is not self._loop:
            raise RuntimeError("this client belongs to another event loop: create one client for each loop")

    def member(self) -> tuple[int, grpc.aio.Channel]:
        """Returns the number of the preferred member, and the channel to it."""
        if self._closed:
            raise errors.ClosedError("the client is closed")
        self.require_usable()
        member, url = self._preferred, self._urls[self._preferred]
        if member not in self._channels:
            with without_fork_handlers():
                self._channels[member] = (
                    grpc.aio.secure_channel(url.netloc, grpc.ssl_channel_credentials(*self._pems), _CHANNEL_OPTIONS)
                    if url.scheme == "https"
                    else grpc.aio.insecure_channel(url.netloc, _CHANNEL_OPTIONS)
                )
        return member, self._channels[member]

    def reached(self) -> None:
        """Records that the cluster has responded."""
        self._unreachable.clear()
        if self._is_cut_off:
            self._is_cut_off = False
            # Without a configuration, Python prints only warnings, and the first message must not be the last word.
            log.warning("the client has reached the cluster again")

    def unreachable(self, member: int, cause: str) -> None:
        """Turns to the next member. Logs once when all members have failed since the last response."""
        if self._preferred == member:
            self._preferred = (member + 1) % len(self._urls)
        self._failures[self._urls[member].netloc] = cause
        self._unreachable.add(self._urls[member].netloc)
        if not self._is_cut_off and all(url.netloc in self._unreachable for url in self._urls):
            self._is_cut_off = True
            log.warning("the client cannot reach the cluster, and keeps trying.%s", self._causes())

    def failed(self, member: int, failure: Failure) -> None:
        if failure.overloaded:
            # All members share one log, so another member would be just as busy.
            self._failures[self._urls[member].netloc] = failure.text
        if failure.temporary and not failure.overloaded:
            self.unreachable(member, failure.text)
        else:
            self.reached()

    def timed_out(self, what: str) -> errors.AlthingError:
        return errors.UnavailableError(
            f"{what} has timed out; the option timeout is {self.timeout:g} s. "
            f"Is a majority of the members reachable?{self._causes()}"
        )

    def _causes(self) -> str:
        return "".join(f" The last failure of {member} was: {text}." for member, text in self._failures.items())

    async def pause(self, failures: int) -> None:
        """Pauses between attempts. The pause grows only after all members have been tried."""
        await back_off(min(failures // len(self._urls), 4))

    async def token(self) -> str:
        """Returns the token of the login, or an empty text if the client needs none."""
        if not self._login.name:
            return ""
        async with self._logging_in:
            if self._token is None:
                try:
                    method = "/etcdserverpb.Auth/Authenticate"
                    self._token = (await self.call(method, self._login, etcd_pb2.AuthenticateResponse)).token
                except errors.AlthingError as error:
                    if "authentication is not enabled" not in str(error):
                        raise
                    self._token = ""
            return self._token

    def forget_stale_token(self, token: str, error_text: str) -> bool:
        """Returns whether a new login can cure this error. If so, the next request logs in."""
        stale = bool(self._login.name) and is_stale_login(error_text)
        if stale and self._token == token:
            self._token = None
        return stale

    @contextmanager
    def running(self, call: grpc.aio.Call) -> Iterator[None]:
        """Cancels the call at the end of the block, or when the client is closed."""
        self._calls.add(call)
        try:
            yield
        except asyncio.CancelledError:
            # gRPC reports a cancelled call as if the caller's task had been cancelled.
            task = asyncio.current_task()
            if self._closed and task and not task.cancelling():
                raise errors.ClosedError("the client was closed") from None
            raise
        finally:
            self._calls.discard(call)
            call.cancel()

    async def call[R: Message](
        self,
        method: str,
        request: Message,
        response: type[R],
        effect: Effect = Effect.NONE,
        *,
        wait: float | None = 0,
        attempt_seconds: float = ATTEMPT_SECONDS,
        on_send: Callable[[float], None] = lambda _: None,
    ) -> R:
        """Sends a request, and retries at other members where that is safe.

        `wait` is how long the member may hold the request on purpose; None for ever. `on_send` receives the time at
        which each attempt begins.
        """
        if not self._closed:
            self.require_usable()
        limit = None if wait is None or effect is Effect.UNREPEATABLE else attempt_seconds + wait
        uncertain = in_flight = False
        try:
            async with asyncio.timeout(None if wait is None else self.timeout + wait):
                for attempt in itertools.count():
                    token = "" if request is self._login else await self.token()
                    member, channel = self.member()
                    send = channel.unary_unary(path_of(method), type(request).SerializeToString, response.FromString)
                    on_send(time.monotonic())
                    call = send(request, timeout=limit, metadata=self.headers(token))
                    in_flight = True
                    try:
                        with self.running(call):
                            result: R = await call
                            self.reached()
                            return result
                    except grpc.aio.AioRpcError as status:
                        failure = Failure(status)
                    in_flight = False
                    uncertain |= failure.may_have_effect
                    self.failed(member, failure)
                    curable = self.forget_stale_token(token, failure.text) or failure.temporary
                    if not curable or (uncertain and effect is Effect.UNREPEATABLE):
                        raise failure.error()
                    await self.pause(attempt)
        except errors.AlthingError as refusal:
            error = refusal
        except TimeoutError:
            if in_flight:
                self.unreachable(member, self._failures.get(self._urls[member].netloc, "no response in time"))
            error = self.timed_out(method)
        if effect is not Effect.NONE and (uncertain or in_flight):
            raise errors.UnknownOutcomeError(f"{method} may have taken effect: {error}", error.reason) from error
        raise error

    def headers(self, token: str | None) -> tuple[tuple[str, str], ...]:
        """Returns the metadata of a call. Operators see the application's name in the views of who uses what."""
        application = ("althing-application", quote(self.application[:96], errors="replace"))
        return (application, ("token", token)) if token else (application,)

    def send_blocking(self, method: str, request: Message) -> None:
        """Makes one attempt without the event loop, for the moment at which the loop shuts down. Logs a failure."""
        url = self._urls[self._preferred]
        channel = (
            grpc.secure_channel(url.netloc, grpc.ssl_channel_credentials(*self._pems), _CHANNEL_OPTIONS)
            if url.scheme == "https"
            else grpc.insecure_channel(url.netloc, _CHANNEL_OPTIONS)
        )
        send: grpc.UnaryUnaryMultiCallable[bytes, bytes] = channel.unary_unary(path_of(method))
        try:
            send(request.SerializeToString(), timeout=ATTEMPT_SECONDS, metadata=self.headers(self._token))
        except grpc.RpcError as error:
            log.warning("%s has failed while the event loop shuts down: %s", method, error)
        finally:
            channel.close()

    async def close(self) -> None:
        self._closed = True
        for call in list(self._calls):
            call.cancel()
        await asyncio.gather(*(channel.close() for channel in self._channels.values()))
