"""Waiting for what becomes true in its own time."""

import time
from collections.abc import Callable
from typing import TypeVar

Value = TypeVar("Value")

# Between two looks, at least and at most. A pause is four times as long as its look, so that looks
# that start a program leave the processor to what they wait for.
PAUSE_SECONDS_MIN, PAUSE_SECONDS_MAX = 0.02, 0.25


def eventually(look: Callable[[], Value], within: float = 20, what: str = "") -> Value:
    """Looks again and again until `look` returns something true, and returns that.

    An assertion that fails within `look` counts as not yet, and is what is raised at the end of
    `within` seconds.
    """
    deadline = time.monotonic() + within
    while True:
        failure, begun = None, time.monotonic()
        try:
            found = look()
            if found:
                return found
        except AssertionError as error:
            failure = error
        now = time.monotonic()
        if now > deadline:
            raise failure or AssertionError(f"not within {within} s: {what or look.__name__}")
        time.sleep(min(max(4 * (now - begun), PAUSE_SECONDS_MIN), PAUSE_SECONDS_MAX))


def pass_midnight(within: float) -> None:
    """Waits for the next day of UTC and its settlement, if it begins within so many seconds."""
    settlement_seconds = 10
    rest = (settlement_seconds - time.time()) % 86_400
    if rest < within + settlement_seconds:
        time.sleep(rest)
