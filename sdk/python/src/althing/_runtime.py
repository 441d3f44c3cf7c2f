"""Rejects the runtimes in which a client would hang."""

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager

# The process that has first used gRPC for a client. A forked child inherits gRPC's state, but not its threads.
_owner: int | None = None
_FORK_SUPPORT = "GRPC_ENABLE_FORK_SUPPORT"


def require_same_process() -> None:
    """Raises RuntimeError in a process that was forked after the first request of any client."""
    if _owner is not None and _owner != os.getpid():
        raise RuntimeError(
            "this process was forked after a client of Althing had been used, and gRPC does not survive a fork: "
            'use the first client after the fork, or start processes with the method "spawn"'
        )


@contextmanager
def without_fork_handlers() -> Iterator[None]:
    """Keeps gRPC from restarting its threads in forked children, if this block creates the process' first channel.

    While a client has open calls, those threads can abort a child, even one that never uses gRPC. gRPC reads the
    variable only once, so it is removed again, and other programs do not inherit it. A value of the user is kept.
    """
    if _FORK_SUPPORT in os.environ:
        yield
        return
    os.environ[_FORK_SUPPORT] = "0"
    try:
        yield
    finally:
        os.environ.pop(_FORK_SUPPORT, None)


def require_supported() -> None:
    """Raises RuntimeError after a fork, and if a library has replaced threads or sockets by green ones."""
    require_same_process()
    for module, question, names in (
        ("gevent.monkey", "is_module_patched", ("threading", "socket", "select")),
        ("eventlet.patcher", "is_monkey_patched", ("thread", "socket", "select")),
    ):
        is_patched = getattr(sys.modules.get(module), question, None)
        if is_patched and any(map(is_patched, names)):
            raise RuntimeError(
                f"the client of Althing does not support the monkey patching of {module.partition('.')[0]}: "
                "run it in a process with ordinary threads or asyncio, such as Gunicorn's worker class gthread"
            )


def claim_process() -> None:
    """Checks the runtime, and records that this process is about to use gRPC."""
    global _owner
    require_supported()
    _owner = os.getpid()
