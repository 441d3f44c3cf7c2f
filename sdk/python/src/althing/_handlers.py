"""Rejects handlers whose body does not run when they are called. Their work would count as done."""

import inspect


_GENERATOR = "a function that contains yield does not run when it is called: remove the yield"
_COROUTINE = "the blocking client cannot run an async function: use althing.aio.Client"


def check_handler(handler: object, *, is_blocking: bool) -> None:
    """Raises TypeError at the start of a worker, before the mistake costs any message an attempt."""
    for function in (handler, type(handler).__call__):
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(_GENERATOR)
        if is_blocking and inspect.iscoroutinefunction(function):
            raise TypeError(_COROUTINE)


def blocking_result[T](result: T) -> T:
    """Finds the same mistakes by the result, because a wrapper such as a lambda hides them from `check_handler`."""
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError(_COROUTINE)
    if inspect.isasyncgen(result) or (inspect.isgenerator(result) and result.gi_code.co_name != "<genexpr>"):
        raise TypeError(_GENERATOR)
    return result
