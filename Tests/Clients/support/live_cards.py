"""A cluster in live mode whose prices and routing depend on card ranges."""

from typing import Any

import stripe

from support.site import THREE, Site, SiteCluster, must

PRICES = [
    {"origin": ["domestic"], "funding": ["debit"], "basis_points": 20},
    {"origin": ["regional"], "basis_points": 100},
    {"origin": ["international"], "basis_points": 300},
]
ROUTING = {
    "strategy": "cheapest",
    "costs": [
        {"link": "home", "basis_points": 150, "cards": PRICES},
        {"link": "abroad", "basis_points": 200},
    ],
}


def card(prefix: str) -> dict[str, Any]:
    body = prefix.ljust(15, "1")
    doubled = (sum(divmod(int(it) * (2 - at % 2), 10)) for at, it in enumerate(body))
    number = body + str(-sum(doubled) % 10)
    return {"number": number, "exp_month": 12, "exp_year": 2034, "cvc": "123"}


def live_cluster(site: Site) -> SiteCluster:
    """Three nodes with two live links, and a live key of a merchant in Germany."""
    link = {"mode": "live", "address": f"127.0.0.1:{site.port}"}
    links = [link | {"name": name} for name in ("home", "abroad")]
    cluster = SiteCluster(site, *THREE, links=links, banks=None, merchants=[], routing=ROUTING)
    cluster.start()
    made = must("merchants", "create", "--name", "Shop", "--country", "DE", *cluster.asked)
    cluster.key = must("keys", "create", made["merchant"]["id"], "--live", *cluster.asked)[
        "secret_key"
    ]
    return cluster


def pay(cluster: SiteCluster, prefix: str, **changes: Any) -> stripe.PaymentIntent:
    data = {"type": "card", "card": card(prefix)}
    sale = {"amount": 10_000, "currency": "eur", "confirm": True, "expand": ["latest_charge"]}
    return cluster.v1.payment_intents.create({**sale, "payment_method_data": data, **changes})
