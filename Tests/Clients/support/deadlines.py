"""A demo whose clock skips past the deadlines of waiting money."""

from collections.abc import Iterator
from contextlib import contextmanager

from support.money import operate
from support.processors import ProcessorDemo


@contextmanager
def started(demo: ProcessorDemo) -> Iterator[ProcessorDemo]:
    """Its books need not agree in the end."""
    try:
        demo.start()
        yield demo
    finally:
        demo.stop()


def skip_time(demo: ProcessorDemo, time: str) -> None:
    operate(demo, "clock", "advance", time, "--wait", 0)
