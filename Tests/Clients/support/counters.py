"""The growth of counters that a node's own work also moves."""

from collections.abc import Callable
from statistics import median

ROUND_COUNT = 5


def growth(read: Callable[[], list[float]], work: Callable[[], object]) -> list[float]:
    """What one `work` adds to each counter, as the median of several rounds.

    An echo test, a timer or an earlier test's reversal can fall into any one round.
    """
    rounds = []
    for _ in range(ROUND_COUNT):
        before = read()
        work()
        rounds.append([new - old for old, new in zip(before, read(), strict=True)])
    return [median(counts) for counts in zip(*rounds, strict=True)]
