"""Compares the public API with baseline.txt; see docs/understand/compatibility.md. These tests need no cluster.

`python3 test_api.py --rewrite` records the additions to the API.
"""

import inspect
import re
import sys
import types
import typing
import unittest
from pathlib import Path

import althing

BASELINE = Path(__file__).resolve().parents[1] / "baseline.txt"
HEAD = """\
# The public API that each version 1.x must keep. tests/test_api.py writes it, and compares with it.
# A version must keep each line, and must not add a line with "!" to an existing function or class.
"""
PROTOCOLS = {"__init__", "__enter__", "__exit__", "__iter__", "__next__"}
PROTOCOLS |= {"__aenter__", "__aexit__", "__aiter__", "__await__"}


def text_of(annotation):
    """Omits modules, so that code can move between them, and spells unions alike in all versions of Python."""
    arguments = typing.get_args(annotation)
    origin = typing.get_origin(annotation)
    if origin in (typing.Union, types.UnionType):
        return " | ".join(map(text_of, arguments))
    if isinstance(annotation, list):
        return f"[{', '.join(map(text_of, annotation))}]"
    if origin:
        return text_of(origin) + text_of(list(arguments))
    if annotation in (None, type(None)):
        return "None"
    return getattr(annotation, "__name__", None) or re.sub(r"^typing\.", "", repr(annotation))


def function_lines(owner, function):
    signature = inspect.signature(function)
    kind = "async " if inspect.iscoroutinefunction(function) else ""
    yield f"{owner} {kind}returns {text_of(signature.return_annotation)}"
    for position, parameter in enumerate(signature.parameters.values()):
        if not parameter.name.startswith("_") and parameter.name != "self":
            place = (
                f"at {position}" if parameter.kind is parameter.POSITIONAL_OR_KEYWORD else parameter.kind.description
            )
            yield f"{owner} takes {parameter.name}: {text_of(parameter.annotation)}, {place}"
            if parameter.default is not parameter.empty:
                yield f"{owner} defaults {parameter.name} to {parameter.default!r}"
            elif parameter.kind not in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD):
                yield f"{owner} ! requires {parameter.name}"


def class_lines(owner, cls, public):
    yield f"{owner} exists"
    for base in cls.__mro__[1:]:
        if base in public or base is Exception:
            yield f"{owner} extends {base.__name__}"
        if base.__module__ == "builtins":
            break
    for key in getattr(cls, "__required_keys__", ()):
        yield f"{owner} ! requires {key}"
    members = {}
    for base in reversed(cls.__mro__):
        if base.__module__.partition(".")[0] == cls.__module__.partition(".")[0]:
            members |= vars(base)
            for name, annotation in inspect.get_annotations(base).items():
                if not name.startswith("_"):
                    yield f"{owner} has {name}: {text_of(annotation)}"
    for name, member in members.items():
        # Users construct only the classes whose parameters they can name.
        is_internal = name == "__init__" and {"transport", "handle", "source", "opening"} & set(
            inspect.signature(member).parameters
        )
        if is_internal or (name.startswith("_") and name not in PROTOCOLS):
            continue
        if isinstance(member, property):
            yield f"{owner} has {name}: {text_of(inspect.signature(member.fget).return_annotation)}"
        elif inspect.isfunction(member):
            yield from function_lines(f"{owner}.{name}", member)


def surface_of(names):
    """Returns one line for each property on which a program can rely. Its first word is the class or function."""
    classes = [each for each in names.values() if inspect.isclass(each)]
    lines = {f"{name} exists" for name in names}
    for name, each in names.items():
        if each in classes:
            lines.update(class_lines(name, each, classes))
        elif inspect.isfunction(each):
            lines.update(function_lines(name, each))
    return lines


def breaks(baseline, current):
    owners = {line.split()[0] for line in baseline}
    lost = [f"lost: {line}" for line in baseline - current if " ! " not in line]
    demanded = [f"new: {line}" for line in current - baseline if " ! " in line and line.split()[0] in owners]
    return sorted(lost + demanded)


def current_surface():
    names = {name: getattr(althing, name) for name in althing.__all__}
    return surface_of(names | {f"aio.{name}": getattr(althing.aio, name) for name in althing.aio.__all__})


def released_surface():
    return set(BASELINE.read_text().removeprefix(HEAD).splitlines())


class ApiTest(unittest.TestCase):
    def test_programs_that_use_the_released_api_still_run(self):
        self.assertTrue(released_surface())
        found = breaks(released_surface(), current_surface())
        self.assertFalse(found, "Users rely on the old form, so keep and deprecate it:\n" + "\n".join(found))

    def test_the_comparison_rejects_exactly_the_incompatible_changes(self):
        released = """
class Error(Exception): pass
class Lost(Error): token: int
class Options(__import__("typing").TypedDict, total=False): user: str
class Client:
    def __enter__(self): pass
    async def put(self, key: str, value: str, *, wait: int = 3) -> int: pass
"""

        def surface(source):
            names = {"__name__": "sample"}
            exec(source, names)
            return surface_of({name: each for name, each in names.items() if not name.startswith("_")})

        for old, new, is_breaking in [
            ("class Client", "class Other", True),
            ("Lost(Error)", "Lost(Exception)", True),
            ("token: int", "token: str", True),
            ("total=False", "total=True", True),
            ("user", "name", True),
            ("__enter__", "_enter", True),
            ("async def", "def", True),
            ("key: str, value: str", "value: str, key: str", True),
            ("value: str, *", "*, value: str", True),
            ("= 3", "= 4", True),
            ("= 3", "", True),
            ("= 3", "= 3, ttl: int", True),
            ("-> int", "-> int | None", True),
            ("= 3", "= 3, ttl: int = 0", False),
            ("value: str", 'value: str = ""', False),
            ("user: str", "user: str; password: str", False),
            ("    async", "    def get(self, key): pass\n    async", False),
        ]:
            with self.subTest(old=old, new=new):
                self.assertEqual(bool(breaks(surface(released), surface(released.replace(old, new)))), is_breaking)


if __name__ == "__main__" and sys.argv[1:] == ["--rewrite"]:
    if found := breaks(released_surface(), current_surface()):
        sys.exit("\n".join(found))
    BASELINE.write_text(HEAD + "\n".join(sorted(current_surface())) + "\n")
