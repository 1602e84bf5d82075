"""Measures the outage after the links' owner loses its route for good, on three nodes.

    make bench-routes ARGS="--runs 3"

It fails if a run misses its goal.
"""

import argparse
import sys
import tempfile
from pathlib import Path

from support.routes import LOSSES, outage
from support.site import running_site

GOAL_SECONDS = {"refused": 5, "vanishing": 15, "stalled": 15}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=3)
    runs, has_missed = parser.parse_args().runs, False
    for how in LOSSES:
        times = []
        for _ in range(runs):
            with tempfile.TemporaryDirectory() as folder, running_site(Path(folder)) as site:
                times.append(outage(site, how))
        shown = ", ".join(f"{it:.1f}" for it in times)
        print(f"{how}: payments succeed after {shown} s; goal {GOAL_SECONDS[how]} s", flush=True)
        has_missed |= max(times) > GOAL_SECONDS[how]
    return int(has_missed)


if __name__ == "__main__":
    sys.exit(main())
