"""Measures a large table of card ranges: making its pack, installing it on three nodes while one
client pays, and a node's start.

    make bench-card-ranges ARGS="--rows 3000000"
"""

import argparse
import random
import resource
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bench_settlement import megabytes
from support.site import THREE, SiteCluster, must, running_site
from support.waiting import eventually


def write_table(path: Path, row_count: int) -> None:
    """Ranges of 6 to 11 digits in no order, many inside others."""
    chance = random.Random(1)
    prefixes: set[int] = set()
    while len(prefixes) < row_count:
        scale = 10 ** chance.choice([5, 7, 8, 8, 10, 10])
        prefixes.add(chance.randrange(4 * scale, 6 * scale))
    with path.open("w") as file:
        file.write("bin,issuer,country,funding,product\n")
        for prefix in prefixes:
            country = chance.choice(["DE", "FRA", "840", "BR", "IN"])
            product = f"Product {chance.randrange(200)}"
            file.write(f"{prefix},Some Bank,{country},{chance.choice('CDP')},{product}\n")


def timed(what: str, work: Callable[[], object]) -> None:
    begun = time.monotonic()
    work()
    print(f"{what}: {time.monotonic() - begun:.1f} s")


def while_paying(cluster: SiteCluster, what: str, work: Callable[[], object]) -> None:
    times: list[float] = []
    with ThreadPoolExecutor(1) as pool:
        done = pool.submit(timed, what, work)
        while not done.done():
            begun = time.monotonic()
            cluster.pay(1000)
            times.append(time.monotonic() - begun)
        done.result()
    times.sort()
    median, slowest = (1000 * times[place] for place in (len(times) // 2, -1))
    print(f"  {len(times)} payments: median {median:.0f} ms, slowest {slowest:.0f} ms")
    sizes = [f"{megabytes([it.pid])}" for it in cluster.processes.values()]
    print(f"  memory of the nodes: {', '.join(sizes)} MB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=3_000_000)
    row_count = parser.parse_args().rows
    with tempfile.TemporaryDirectory() as name, running_site(Path(name)) as site:
        table, pack = site.folder / "bins.csv", site.folder / "ranges.pack"
        write_table(table, row_count)
        cluster = SiteCluster(site, *THREE)
        signer = ["--operator", cluster.operator]
        timed(
            f"pack {row_count} rows", lambda: must("ranges", "pack", table, "--to", pack, *signer)
        )
        peak = resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss // 1000
        print(f"  {pack.stat().st_size / 1e6:.0f} MB, with at most {peak} MB of memory")
        cluster.start()
        while_paying(cluster, "wait", lambda: time.sleep(5))
        while_paying(cluster, "install", lambda: must("packs", "install", pack, *cluster.asked))

        def comes_back() -> None:
            cluster.start_node("ap-1")
            eventually(lambda: '"pack"' in cluster.read("/admin/ranges", 2), within=300)

        cluster.kill("ap-1")
        timed("a node starts, and has the pack", comes_back)
        cluster.lose_disk("ap-1")
        timed("the same with an empty disk", comes_back)


if __name__ == "__main__":
    main()
