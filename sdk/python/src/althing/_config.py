"""Following a configuration, with a local copy for a start without the cluster."""

import asyncio
import socket
from collections.abc import Callable, Sequence
from contextlib import aclosing
from pathlib import Path
from typing import TypedDict

from . import errors
from ._callbacks import CallbackError, Threads, describe, isolated
from ._copy import LocalCopy
from ._handle import View
from ._reports import Reports
from ._stream import Stream
from ._transport import ATTEMPT_SECONDS, Transport, log
from .v1 import config_pb2 as pb


class ConfigOptions(TypedDict, total=False):
    """The keyword arguments of `follow`. The three parts of the namespace's name default to "default"."""

    organisation: str
    environment: str
    cluster: str
    folder: str | Path
    """Where to keep a local copy, for a start without the cluster."""
    secret: str
    """Encrypts and signs the local copy. Without a secret, only the file's permissions protect the copy."""
    client_id: str
    """The name under which operators see this instance; by default the name of the host."""
    zone: str
    labels: Sequence[str]
    """The labels by which a canary selects this instance."""


class Config[T](View[T]):
    """Keeps the last good value if a release cannot be parsed, or if the file is removed."""

    def __init__(
        self, transport: Transport, application: str, name: str, parse: Callable[[str], T], options: ConfigOptions
    ) -> None:
        if unknown := options.keys() - ConfigOptions.__optional_keys__:
            raise TypeError(f"unknown options {sorted(unknown)}: see althing.ConfigOptions")
        parts = {
            "organisation": options.get("organisation", "default"),
            "application": application,
            "environment": options.get("environment", "default"),
            "cluster": options.get("cluster", "default"),
            "name": name,
        }
        self._path = "/".join(parts.values())
        self._copy = None
        if "folder" in options:
            self._copy = LocalCopy(options["folder"], self._path, options.get("secret", ""))
        elif "secret" in options:
            raise ValueError("the option secret protects the local copy: pass the option folder too")
        self._watched = pb.WatchedConfig(namespace=parts)
        client_id = options.get("client_id", socket.gethostname())
        self._client = pb.ConfigClient(id=client_id, zone=options.get("zone"), labels=options.get("labels"))
        self._parse = parse
        self._text: str | None = None
        self._patience = min(ATTEMPT_SECONDS, transport.timeout / 2)
        self._reports = Reports(transport, self._client)
        self._applying = asyncio.Lock()
        self._stream = Stream(transport, "Configs.Watch", pb.WatchConfigResponse, self._first_request)
        super().__init__(transport, self._follow)

    def _first_request(self) -> pb.WatchConfigRequest:
        return pb.WatchConfigRequest(client=self._client, add=[self._watched], reports_itself=True)

    async def _follow(self) -> None:
        # A slow parser or disk must not delay heartbeats.
        self._thread = Threads("althing-configuration")
        helpers = [asyncio.create_task(self._fall_back()), asyncio.create_task(self._reports.run())]
        try:
            async with aclosing(self._stream.responses()) as responses:
                async for response in responses:
                    for config in response.configs:
                        self._watched.known_version, self._watched.known_revision = config.version, config.revision
                        async with self._applying:
                            await self._apply(config)
        finally:
            for helper in helpers:
                helper.cancel()
            self._thread.close()

    async def _fall_back(self) -> None:
        await asyncio.sleep(self._patience)
        async with self._applying:
            await self._start_from_copy()

    async def _apply(self, config: pb.ClientConfig) -> None:
        if not config.HasField("file"):
            await self._refuse(errors.NotFoundError(f"the configuration {self._path} has no release: publish one"))
            return
        if config.file.text != self._text:
            try:
                value = await self._parsed(config)
            except CallbackError as failure:
                # The message of a parser's error can quote secrets, so it stays on this machine.
                self._reports.report(config, f"the parser has raised {type(failure.error).__name__}")
                await self._refuse(failure.error)
                return
            if self._copy:
                await self._thread.call(self._copy.write, config)
            self._text = config.file.text
            self._set(value)
        self._reports.report(config, None)

    async def _parsed(self, config: pb.ClientConfig) -> T:
        return await isolated(lambda: self._thread.call(self._parse, config.file.text))

    async def _refuse(self, error: BaseException) -> None:
        """Keeps the last value, or raises the error if there is none."""
        await self._start_from_copy()
        if self._version > 0:
            log.error("%s has no usable release, so the last value stays", self._path, exc_info=error)
            return
        # The program is likely to exit now, and a canary that prevents a start must halt too.
        await self._reports.flush(self._patience)
        if isinstance(error, Exception):
            raise error
        raise RuntimeError(f"the parser of {self._path} has raised {describe(error)}") from error

    async def _start_from_copy(self) -> None:
        if self._version == 0 and self._copy and (saved := await self._thread.call(self._copy.read)):
            try:
                self._set(await self._parsed(saved))
            except CallbackError as failure:
                log.warning("the local copy %s cannot be parsed", self._copy.file, exc_info=failure.error)
                return
            self._text = saved.file.text
            self._stream.started = True
            log.warning("%s starts from the local copy %s", self._path, self._copy.file)
