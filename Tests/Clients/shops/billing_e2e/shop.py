"""Plays the scenarios that billing-e2e ships. Prints the name of each, and whether it passed."""

import json
import os
import sys
from contextlib import redirect_stdout
from functools import partial
from pathlib import Path
from xml.etree import ElementTree

import stripe
from billing_e2e import cli

# All that it needs to use Sunny: its client ignores `stripe.api_base`.
stripe.StripeClient = partial(stripe.StripeClient, base_addresses={"api": os.environ["SUNNY_API"]})

key = os.environ["STRIPE_SECRET_KEY"]
prices = {
    name: stripe.StripeClient(key)
    .v1.prices.create(
        {
            "currency": "usd",
            "unit_amount": amount,
            "recurring": {"interval": "month"},
            "product_data": {"name": name},
        }
    )
    .id
    for name, amount in {"monthly_price": 1000, "upgrade_price": 3000}.items()
}
Path("billing-e2e.yml").write_text(json.dumps({"stripe": {"key": key}, "vars": prices}))

try:
    with redirect_stdout(sys.stderr):
        cli.main([sys.argv[1], str(cli.BUILTIN), "--junit", "report.xml"])
except SystemExit as end:
    if end.code:
        raise
cases = ElementTree.parse("report.xml").iter("testcase")
print(json.dumps({it.get("name"): it.find("failure") is None for it in cases}))
