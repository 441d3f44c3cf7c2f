"""Following a configuration, with a local copy for a start without the cluster."""

import asyncio
import os
import socket
import tempfile
from collections.abc import Callable, Sequence
from contextlib import aclosing
from pathlib import Path
from typing import TypedDict
from urllib.parse import quote

from . import errors
from ._handle import T, View
from ._stream import Stream
from ._transport import ATTEMPT_SECONDS, Transport, log
from .v1 import config_pb2 as pb


class ConfigOptions(TypedDict, total=False):
    """The keyword arguments of `follow`. The three parts of the namespace's name default to "default"."""

    organisation: str
    environment: str
    cluster: str
    folder: str | Path
    """Where to keep a local copy. Only its owner can read the copy, but secrets in it are not encrypted."""
    client_id: str
    """The name under which operators see this instance; by default the name of the host."""
    zone: str
    labels: Sequence[str]
    """The labels by which a canary selects this instance."""


class Config(View[T]):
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
        self._copy = Path(options["folder"], quote(self._path, safe="") + ".txt") if "folder" in options else None
        self._watched = pb.WatchedConfig(namespace=parts)
        client_id = options.get("client_id", socket.gethostname())
        self._client = pb.ConfigClient(id=client_id, zone=options.get("zone"), labels=options.get("labels"))
        self._parse = parse
        self._text: str | None = None
        self._stream = Stream(transport, "Configs.Watch", pb.WatchConfigResponse, self._first_request)
        super().__init__(transport, self._follow)

    def _first_request(self) -> pb.WatchConfigRequest:
        return pb.WatchConfigRequest(client=self._client, add=[self._watched])

    async def _follow(self) -> None:
        patience = min(ATTEMPT_SECONDS, self._transport.timeout / 2)
        fallback = asyncio.get_running_loop().call_later(patience, self._start_from_copy)
        try:
            async with aclosing(self._stream.responses()) as responses:
                async for response in responses:
                    for config in response.configs:
                        await self._apply(config)
        finally:
            fallback.cancel()

    async def _apply(self, config: pb.ClientConfig) -> None:
        self._watched.known_version, self._watched.known_revision = config.version, config.revision
        try:
            if not config.HasField("file"):
                raise errors.NotFoundError(f"the configuration {self._path} has no release: publish one")
            if config.file.text == self._text:
                return
            # A slow parser or disk must not delay heartbeats.
            value = await asyncio.to_thread(self._parse, config.file.text)
        except Exception as error:
            self._start_from_copy()
            if self._version == 0:
                raise
            # The text of a parser's error can quote secrets.
            log.error("%s has no usable release (%s), so the last value stays", self._path, type(error).__name__)
            return
        if self._copy:
            await asyncio.to_thread(_save, self._copy, config.file.text)
        self._text = config.file.text
        self._set(value)

    def _start_from_copy(self) -> None:
        if self._version == 0 and self._copy and self._copy.exists():
            try:
                text = self._copy.read_bytes().decode()
                self._set(self._parse(text))
                self._text = text
                self._stream.started = True
                log.warning("%s starts from the local copy %s", self._path, self._copy)
            except Exception as error:
                log.warning("the local copy %s is not usable (%s)", self._copy, type(error).__name__)


def _save(file: Path, text: str) -> None:
    """Replaces the file atomically, so that a crash leaves either the old or the new copy."""
    try:
        file.parent.mkdir(parents=True, exist_ok=True)
        descriptor, temporary = tempfile.mkstemp(dir=file.parent)
        try:
            with open(descriptor, "wb") as output:
                output.write(text.encode())
                output.flush()
                os.fsync(descriptor)
            os.replace(temporary, file)
        finally:
            Path(temporary).unlink(missing_ok=True)
    except OSError as error:
        log.warning("cannot save the local copy %s: %s", file, error)
