"""Reports to the cluster whether this instance has applied a release. The reports halt or promote canaries."""

import asyncio
import random
from contextlib import suppress

from . import errors
from ._locks import Session
from ._transport import Transport, log
from .v1 import config_pb2 as pb

_PAUSE_SECONDS = 2
# Thousands of instances can apply a release at once. Their reports must not delay its delivery to others.
_SUCCESS_DELAY_SECONDS = (0.5, 2)


class Reports:
    """Keeps the latest report about one namespace in the cluster. It has a session, so it ends with the program."""

    def __init__(self, transport: Transport, client: pb.ConfigClient) -> None:
        self._transport = transport
        self._request = pb.ReportConfigRequest(client=client)
        self._session: Session | None = None
        self._timer: asyncio.TimerHandle | None = None
        self._due = asyncio.Event()
        self._delivered = asyncio.Event()

    def report(self, config: pb.ClientConfig, failure: str | None) -> None:
        """Queues a report. A failure is sent at once."""
        if not config.sources:
            return
        del self._request.releases[:]
        self._request.releases.add(
            source=config.sources[0], status=pb.REFUSED if failure else pb.APPLIED, message=failure or ""
        )
        self._delivered.clear()
        if self._timer:
            self._timer.cancel()
        delay = 0 if failure else random.uniform(*_SUCCESS_DELAY_SECONDS)
        self._timer = asyncio.get_running_loop().call_later(delay, self._due.set)

    async def flush(self, seconds: float) -> None:
        """Waits until the cluster has responded to the latest report."""
        if self._request.releases:
            with suppress(TimeoutError):
                await asyncio.wait_for(self._delivered.wait(), seconds)

    async def run(self) -> None:
        """Sends the reports until it is cancelled, and then lets the cluster delete them."""
        logged = ""
        try:
            while await self._due.wait():
                self._due.clear()
                try:
                    await self._send()
                except errors.ClosedError:
                    return
                except errors.AlthingError as error:
                    if not isinstance(error, errors.UnavailableError) and str(error) != logged:
                        logged = str(error)
                        log.warning("the cluster refuses a report about a configuration: %s", error)
                    if not isinstance(error, errors.DeniedError) and error.reason != "NO_SUCH_RELEASE":
                        await asyncio.sleep(_PAUSE_SECONDS)
                        self._due.set()
                if not self._due.is_set():
                    self._delivered.set()
        finally:
            if self._session:
                self._session._revokes = True
                self._session._end()

    async def _send(self) -> None:
        if self._session is None or self._session._ended.done():
            self._session = await Session._open(self._transport)
            self._session._ended.add_done_callback(lambda _: self._due.set())
        self._request.lease = self._session._id
        await self._transport.call("Configs.Report", self._request, pb.ConfigChangeResponse)
