"""Settlement files that a test delivers, and the operator's view of them."""

import json
import time
from typing import Any

from support.demo import Demo
from support.money import file_of, operate
from support.waiting import eventually


def listing(demo: Demo) -> dict[str, Any]:
    return operate(demo, "settlement", "list", "--limit", 100)


def sums(demo: Demo, currency: str) -> dict[str, int]:
    return next(it for it in listing(demo)["accounts"][0]["sums"] if it["currency"] == currency)


class Clerk:
    """Writes the files in the place of the acquirer, which has been killed."""

    def __init__(self, demo):
        self.demo = demo
        demo.kill_acquirer()
        self.count = len(list(file_of(demo, 1).parent.glob("*.csv")))

    def line(self, payment, amount=None, currency="usd"):
        records = map(json.loads, self.demo.page("/admin/payments")[2].splitlines())
        trace = next(it for it in records if it["id"] == payment.id)["attempts"][0]["trace"]
        item = f"{trace['terminal']}-{trace['stan']}"
        return f"sale,{trace['reference']},{item},{amount or payment.amount},{currency}"

    def text(self, *lines, days=0, cut_over=""):
        """The next file."""
        self.count += 1
        day = time.strftime("%F", time.gmtime(time.time() + days * 86_400))
        total = sum(int(line.split(",")[3]) for line in lines) % 10**15
        header = f"header,1,acquirer-1,{self.count},{day},{cut_over}"
        return "\n".join([header, *lines, f"trailer,{len(lines)},{total}\n"])

    def put(self, text, number=None):
        file_of(self.demo, number or self.count).write_bytes(text.encode())

    def deliver(self, text, number=None):
        self.put(text, number)
        name = f"acquirer-1:{self.count}"
        eventually(lambda: self.show(name).get("file", {}).get("is_read"))
        return self.show(name)

    def show(self, name):
        return operate(self.demo, "settlement", "show", name)
