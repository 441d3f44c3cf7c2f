"""Registering instances of services, and finding them."""

import asyncio
import random
from collections.abc import Mapping, Sequence
from contextlib import aclosing
from dataclasses import dataclass, field

from . import errors
from ._handle import Handle, View
from ._locks import Session
from ._stream import Stream
from ._transport import Effect, Transport, log
from .v1 import services_pb2 as pb


@dataclass(frozen=True)
class Instance:
    """One running copy of a service. `weight` is its share of the calls, relative to other instances."""

    host: str
    port: int
    weight: int = 1
    tags: Sequence[str] = ()
    labels: Mapping[str, str] = field(default_factory=dict)

    @property
    def address(self) -> str:
        """The host and the port, as in a URL."""
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


class Registration(Handle):
    """A registered instance. If it expires during an outage, the client registers it again."""

    def __init__(
        self, transport: Transport, request: pb.RegisterInstanceRequest, session: Session, id: pb.InstanceId
    ) -> None:
        super().__init__(transport, self._keep_registered)
        self._request = request
        self._session = session
        self._id = id

    async def drain(self, wait: float = 10) -> bool:
        """Asks subscribers to stop calling the instance. Returns whether all have confirmed within `wait` seconds."""
        self._request.state = pb.DRAINING
        request = pb.DrainInstanceRequest(id=self._id, wait_millis=int(wait * 1000), by_owner=True)
        response = await self._transport.call(
            "Services.Drain", request, pb.DrainInstanceResponse, Effect.DEDUPLICATED, wait=wait
        )
        return response.confirmed

    async def close(self) -> None:
        """Deregisters the instance. If the cluster cannot be reached, the instance expires after the TTL."""
        try:
            await super().close()
        finally:
            await self._session.close()

    async def _keep_registered(self) -> None:
        while True:
            await asyncio.wait([self._session._ended])
            try:
                self._session, _ = await _register(self._transport, self._request)
            except errors.AlthingError as error:
                if not isinstance(error, errors.UnavailableError):
                    log.warning("cannot register %s again; retrying: %s", self._request.instance.service, error)
                await asyncio.sleep(1)


async def register(transport: Transport, service: str, instance: Instance) -> Registration:
    wire = pb.Instance(
        id=pb.InstanceId(name=instance.address),
        service=service,
        host=instance.host,
        port=instance.port,
        weight=instance.weight,
        tags=instance.tags,
        labels=instance.labels,
    )
    request = pb.RegisterInstanceRequest(instance=wire)
    return Registration(transport, request, *await _register(transport, request))


async def _register(transport: Transport, request: pb.RegisterInstanceRequest) -> tuple[Session, pb.InstanceId]:
    session = await Session._open(transport)
    request.lease = session._id
    try:
        response = await transport.call("Services.Register", request, pb.RegisterInstanceResponse, Effect.DEDUPLICATED)
    except BaseException:
        # The lease is left to expire, because revoking it would cancel a drain that an operator has started.
        session._end()
        raise
    return session, response.id


class Service(View[Sequence[Instance]]):
    """The available instances of a service. If all disappear at once, the last ones stay, as they may still work."""

    def __init__(self, transport: Transport, name: str) -> None:
        self._first = pb.SubscribeRequest(service=name)
        super().__init__(transport, self._follow)

    def pick(self) -> Instance:
        """Returns a random instance by weight. Raises NotFoundError if none has ever been available."""
        instances = self.value
        if not instances:
            raise errors.NotFoundError(f"the service {self._first.service} has no available instance")
        return random.choices(instances, [each.weight for each in instances])[0]

    async def _follow(self) -> None:
        known: dict[tuple[str, str], Instance | None] = {}
        stream = Stream(self._transport, "Services.Subscribe", pb.SubscribeResponse, lambda: self._first)
        async with aclosing(stream.responses()) as responses:
            async for response in responses:
                if not (response.cluster or response.complete or response.instances or response.removed):
                    continue
                if response.complete:
                    known.clear()
                for removed in response.removed:
                    known.pop((removed.node, removed.name), None)
                for each in response.instances:
                    known[each.instance.id.node, each.instance.id.name] = _if_available(each)
                available = tuple(instance for _, instance in sorted(known.items()) if instance)
                if self._version == 0 or (available and available != self.value):
                    self._set(available)
                self._first.known_revision = response.revision
                self._first.known_cluster = response.cluster or self._first.known_cluster
                # A drain waits for this confirmation.
                stream.connection.send(pb.SubscribeRequest(confirmed_revision=response.revision))


def _if_available(registered: pb.ServiceInstance) -> Instance | None:
    wire = registered.instance
    weight = wire.weight if wire.HasField("weight") else 1
    if registered.health == pb.WARNING and wire.HasField("warning_weight"):
        weight = wire.warning_weight
    if registered.state != pb.UP or registered.health == pb.CRITICAL or weight == 0:
        return None
    return Instance(wire.host, wire.port, weight, tuple(wire.tags), dict(wire.labels))
