"""The life of a shop on three nodes, through the SDK that merchants install today."""

import itertools
import json
import threading
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest
import stripe
from support import cards
from support.cluster import Cluster
from support.demo import address, run
from support.hooks import HookServer, hook_server
from support.waiting import eventually

# Events that follow the acquirer's answers, whose number depends on how these are bundled.
OF_THE_ACQUIRER = {"charge.updated", "refund.updated", "charge.refund.updated"}

SOLD = ["payment_intent.created", "charge.succeeded", "payment_intent.succeeded"]
HELD = ["payment_intent.created", "charge.succeeded", "payment_intent.amount_capturable_updated"]
RETURNED = ["refund.created", "charge.refunded"]


@pytest.fixture(scope="module")
def cluster(module_path: Path) -> Iterator[Cluster]:
    """Three nodes, which each test leaves running."""
    cluster = Cluster(module_path)
    try:
        yield cluster.start()
        cluster.assert_reconciled()
    finally:
        cluster.stop()


class Shop:
    """A new merchant's program. It sends each request to the next node, and keeps books."""

    def __init__(self, cluster: Cluster):
        made = run(
            *("merchants", "create", "--name", "Corner Shop"),
            *("--dir", cluster.folder, "--output", "json"),
        )
        assert made.returncode == 0, made.stderr
        self.id = json.loads(made.stdout)["merchant"]["id"]
        self.key = json.loads(made.stdout)["secret_key"]
        self.cluster = cluster
        self.request_count = 0
        self.open_at(cluster.names)
        # What was captured by payment, what was given back by refund, and the events by object.
        self.taken: dict[str, int] = {}
        self.returned: dict[str, int] = {}
        self.events: dict[str, list[str]] = defaultdict(list)

    def client_at(self, name: str, retries: int = 2) -> stripe.StripeClient:
        base = address(self.cluster.node_called(name)["http"])
        return stripe.StripeClient(
            self.key, base_addresses={"api": base}, max_network_retries=retries
        )

    def open_at(self, names: Iterable[str]) -> None:
        """Sends requests to these nodes from now on."""
        self._turns = itertools.cycle([self.client_at(name) for name in names])

    def client(self) -> stripe.StripeClient:
        """The SDK at the next node, for one request."""
        self.request_count += 1
        return next(self._turns)

    def api(self) -> Any:
        """The same, as far as the SDK has a method for the request."""
        return self.client().v1

    def sell(self, amount: int, **terms: Any) -> stripe.PaymentIntent:
        """A payment in one request."""
        sale = {"amount": amount, "currency": "usd", "payment_method": "pm_card_visa", **terms}
        payment = self.api().payment_intents.create({**sale, "confirm": True})
        assert (payment.status, payment.amount_received) == ("succeeded", amount)
        self.note_sale(payment, SOLD)
        return payment

    def note_sale(self, payment: stripe.PaymentIntent, events: list[str]) -> None:
        self.taken[payment.id] = payment.amount_received
        self.events[payment.id] += events

    def give_back(self, payment: stripe.PaymentIntent, **terms: Any) -> stripe.Refund:
        refund = self.api().refunds.create({"payment_intent": payment.id, **terms})
        self.returned[refund.id] = refund.amount
        self.events[payment.id] += RETURNED
        return refund


def test_a_shop_opens_sells_loses_a_node_and_balances_its_books(cluster: Cluster) -> None:
    shop = Shop(cluster)
    with hook_server() as hooks:
        endpoint = open_shop(shop, hooks)
        ada = register_customers(shop)
        sell(shop, ada)
        hold(shop, ada)
        lose_a_node(shop)
        refund(shop)
        roll_the_secret(shop, hooks, endpoint)
        make_mistakes(shop)
        say_goodbye(shop, ada)
        balance_the_books(shop, hooks, endpoint.secret)
        assert shop.api().webhook_endpoints.delete(endpoint.id).deleted
    assert shop.request_count >= 80


def open_shop(shop: Shop, hooks: HookServer) -> stripe.WebhookEndpoint:
    """The account, and an address for its events."""
    account = shop.api().accounts.retrieve_current()
    assert (account.id, account.business_profile.name) == (shop.id, "Corner Shop")
    assert account.charges_enabled
    assert shop.api().accounts.retrieve(shop.id).to_dict() == account.to_dict()

    made = shop.api().webhook_endpoints.create({"url": hooks.url, "enabled_events": ["*"]})
    assert made.secret.startswith("whsec_")
    changed = shop.api().webhook_endpoints.update(made.id, {"description": "Till"})
    assert (changed.description, changed.status) == ("Till", "enabled")
    # The secret is shown once.
    assert "secret" not in shop.api().webhook_endpoints.retrieve(made.id)
    assert [one.id for one in shop.api().webhook_endpoints.list().data] == [made.id]
    return made


def register_customers(shop: Shop) -> stripe.Customer:
    """Ada with a card that was typed in, and Bob with one from the start."""
    ada = shop.api().customers.create(
        {"name": "Ada", "email": "ada@example.com", "metadata": {"table": "4"}}
    )
    bob = shop.api().customers.create({"name": "Bob", "payment_method": "pm_card_mastercard"})
    [bobs] = shop.api().customers.payment_methods.list(bob.id).data
    assert (bobs.card.brand, bobs.customer) == ("mastercard", bob.id)
    assert [one.id for one in shop.api().customers.list().data] == [bob.id, ada.id]

    card = shop.api().payment_methods.create({"type": "card", "card": cards.card()})
    assert (card.card.last4, card.customer) == ("4242", None)
    assert shop.api().payment_methods.attach(card.id, {"customer": ada.id}).customer == ada.id
    changed = shop.api().payment_methods.update(
        card.id, {"card": {"exp_year": 2035}, "billing_details": {"name": "Ada Lovelace"}}
    )
    assert (changed.card.exp_year, changed.billing_details.name) == (2035, "Ada Lovelace")
    found = shop.api().payment_methods.retrieve(card.id, {"expand": ["customer"]})
    assert found.customer.email == "ada@example.com"
    listed = shop.api().payment_methods.list({"customer": ada.id, "type": "card"})
    assert [one.id for one in listed.data] == [card.id]

    ada = shop.api().customers.update(
        ada.id, {"phone": "555 0100", "invoice_settings": {"default_payment_method": card.id}}
    )
    assert (ada.phone, ada.metadata["table"]) == ("555 0100", "4")
    assert shop.api().customers.retrieve(ada.id).to_dict() == ada.to_dict()
    shop.events[ada.id] += ["customer.created", "customer.updated"]
    shop.events[bob.id] += ["customer.created"]
    shop.events[bobs.id] += ["payment_method.attached"]
    shop.events[card.id] += ["payment_method.attached", "payment_method.updated"]
    return ada


def sell(shop: Shop, ada: stripe.Customer) -> None:
    """Payments step by step, at once, after a decline, and twice with one key."""
    card = ada.invoice_settings.default_payment_method
    cart = shop.api().payment_intents.create(
        {"amount": 900, "currency": "usd", "customer": ada.id, "metadata": {"order": "1"}}
    )
    assert cart.status == "requires_payment_method"
    cart = shop.api().payment_intents.update(
        cart.id, {"amount": 10_000, "currency": "usd", "payment_method": card}
    )
    assert (cart.status, cart.amount) == ("requires_confirmation", 10_000)
    # As the customer's browser sees it.
    seen = shop.api().payment_intents.retrieve(cart.id, {"client_secret": cart.client_secret})
    assert seen.id == cart.id
    paid = shop.api().payment_intents.confirm(cart.id)
    assert (paid.status, paid.amount_received) == ("succeeded", 10_000)
    shop.note_sale(paid, SOLD)
    whole = shop.api().payment_intents.retrieve(
        cart.id, {"expand": ["customer", "payment_method", "latest_charge.balance_transaction"]}
    )
    assert (whole.customer.name, whole.payment_method.card.last4) == ("Ada", "4242")
    balance = whole.latest_charge.balance_transaction
    assert (balance.amount, balance.fee, balance.net) == (10_000, 320, 9680)

    shop.sell(2500, customer=ada.id, payment_method=card, off_session=True)

    with pytest.raises(stripe.CardError) as caught:
        shop.api().payment_intents.create(
            {
                "amount": 1200,
                "currency": "usd",
                "payment_method": "pm_card_visa_chargeDeclinedInsufficientFunds",
                "confirm": True,
            }
        )
    assert (caught.value.code, caught.value.http_status) == ("card_declined", 402)
    assert caught.value.error.decline_code == "insufficient_funds"
    declined = caught.value.error.payment_intent
    assert declined.status == "requires_payment_method"
    paid = shop.api().payment_intents.confirm(declined.id, {"payment_method": "pm_card_amex"})
    assert paid.status == "succeeded"
    failed = ["charge.failed", "payment_intent.payment_failed"]
    shop.note_sale(paid, [SOLD[0], *failed, *SOLD[1:]])

    sale = {"amount": 700, "currency": "usd", "payment_method": "pm_card_visa", "confirm": True}
    key = {"idempotency_key": f"order-17-of-{shop.id}"}
    first, again, third = (shop.api().payment_intents.create(sale, key) for _ in range(3))
    assert first.last_response.body == again.last_response.body == third.last_response.body
    assert again.last_response.headers["Idempotent-Replayed"] == "true"
    shop.note_sale(first, SOLD)
    with pytest.raises(stripe.IdempotencyError):
        shop.api().payment_intents.create({**sale, "amount": 701}, key)


def hold(shop: Shop, ada: stripe.Customer) -> None:
    """A hold that is raised and captured in parts, one that is released, and an empty cart."""
    terms = {
        "amount": 5000,
        "currency": "usd",
        "payment_method": "pm_card_visa",
        "capture_method": "manual",
        "confirm": True,
    }
    options = {
        "request_incremental_authorization": "if_available",
        "request_multicapture": "if_available",
    }
    room = shop.api().payment_intents.create(
        {**terms, "customer": ada.id, "payment_method": ada.invoice_settings.default_payment_method}
        | {"payment_method_options": {"card": options}}
    )
    assert (room.status, room.amount_capturable) == ("requires_capture", 5000)
    room = shop.api().payment_intents.increment_authorization(room.id, {"amount": 6000})
    assert room.amount_capturable == 6000
    room = shop.api().payment_intents.capture(
        room.id, {"amount_to_capture": 2000, "final_capture": False}
    )
    assert (room.status, room.amount_received) == ("requires_capture", 2000)
    room = shop.api().payment_intents.capture(room.id, {"amount_to_capture": 3500})
    assert (room.status, room.amount_received) == ("succeeded", 5500)
    captured = [HELD[2], "charge.captured", "payment_intent.succeeded"]
    shop.note_sale(room, [*HELD, HELD[2], *captured])

    released = shop.api().payment_intents.create(terms)
    canceled = shop.api().payment_intents.cancel(
        released.id, {"cancellation_reason": "requested_by_customer"}
    )
    assert (canceled.status, canceled.amount_capturable) == ("canceled", 0)
    assert canceled.cancellation_reason == "requested_by_customer"
    with pytest.raises(stripe.InvalidRequestError) as caught:
        shop.api().payment_intents.capture(released.id)
    assert caught.value.code == "payment_intent_unexpected_state"
    shop.note_sale(canceled, [*HELD, "payment_intent.canceled"])

    cart = shop.api().payment_intents.create({"amount": 900, "currency": "usd"})
    cart = shop.api().payment_intents.cancel(cart.id)
    shop.note_sale(cart, ["payment_intent.created", "payment_intent.canceled"])

    adas = shop.api().payment_intents.list({"customer": ada.id})
    assert [payment.amount_received for payment in adas.data] == [5500, 2500, 10_000]


def lose_a_node(shop: Shop) -> None:
    """The node that leads the shop's data is killed, and comes back after some sales."""
    lost = leader_that_takes(shop.cluster, lambda: shop.sell(1000))
    shop.cluster.kill(lost)
    sale = {"amount": 1001, "currency": "usd", "payment_method": "pm_card_visa", "confirm": True}
    key = {"idempotency_key": f"order-18-of-{shop.id}"}
    shop.request_count += 1
    with pytest.raises(stripe.APIConnectionError):
        shop.client_at(lost, retries=0).v1.payment_intents.create(sale, key)

    shop.open_at(name for name in shop.cluster.names if name != lost)
    payment = shop.api().payment_intents.create(sale, key)
    assert payment.status == "succeeded"
    shop.note_sale(payment, SOLD)
    sold = [payment, *(shop.sell(1002 + number) for number in range(6))]
    shop.give_back(sold[-1])
    for payment in sold[:-1]:
        assert shop.api().payment_intents.retrieve(payment.id).to_dict() == payment.to_dict()

    shop.cluster.restart_all(lost)
    shop.open_at([lost])
    listed = shop.api().payment_intents.list({"limit": len(sold)})
    assert [payment.id for payment in listed.data] == [payment.id for payment in sold[::-1]]
    shop.sell(1010)
    shop.open_at(shop.cluster.names)


def leader_that_takes(cluster: Cluster, write: Callable[[], object]) -> str:
    """The node that leads the shard which grows with a write."""

    def shards() -> list[dict[str, Any]]:
        return cluster.status(cluster.names[0])["shards"]

    before = {shard["shard"]: shard["commit_index"] for shard in shards()}
    write()
    return max(shards(), key=lambda one: one["commit_index"] - before[one["shard"]])["leader"]


def refund(shop: Shop) -> None:
    """A part, the rest, and nothing beyond."""
    payment = shop.sell(4000, description="A kettle")
    part = shop.give_back(payment, amount=1500, reason="requested_by_customer")
    assert (part.amount, part.reason) == (1500, "requested_by_customer")
    changed = shop.api().refunds.update(part.id, {"metadata": {"dent": "yes"}})
    assert changed.metadata["dent"] == "yes"
    charge = shop.api().charges.retrieve(payment.latest_charge, {"expand": ["refunds"]})
    assert (charge.amount_refunded, charge.refunded) == (1500, False)
    assert [one.id for one in charge.refunds.data] == [part.id]

    rest = shop.give_back(payment)
    assert rest.amount == 2500
    with pytest.raises(stripe.InvalidRequestError) as caught:
        shop.api().refunds.create({"payment_intent": payment.id})
    assert caught.value.code == "charge_already_refunded"
    with pytest.raises(stripe.InvalidRequestError):
        shop.api().refunds.cancel(rest.id)
    found = shop.api().refunds.retrieve(rest.id, {"expand": ["charge", "balance_transaction"]})
    assert (found.status, found.charge.refunded) == ("succeeded", True)
    assert found.balance_transaction.amount == -2500
    both = shop.api().refunds.list({"payment_intent": payment.id})
    assert [one.id for one in both.data] == [rest.id, part.id]


def roll_the_secret(shop: Shop, hooks: HookServer, endpoint: stripe.WebhookEndpoint) -> None:
    """Both secrets sign for an hour, and an event comes again on request."""
    rolled = shop.client().raw_request(
        "post", f"/v1/webhook_endpoints/{endpoint.id}/roll_secret", expires_in=3600
    )
    secret = json.loads(rolled.body)["secret"]
    assert secret != endpoint.secret
    payment = shop.sell(3000)

    def deliveries(known: str) -> list[stripe.Event]:
        with hooks.lock:
            received = [pair for pair in hooks.received if payment.id.encode() in pair[1]]
        return [
            stripe.Webhook.construct_event(body, headers["Stripe-Signature"], known)
            for headers, body in received
        ]

    eventually(lambda: {event.type for event in deliveries(secret)} == set(SOLD))
    assert {event.type for event in deliveries(endpoint.secret)} == set(SOLD)
    with pytest.raises(stripe.SignatureVerificationError):
        deliveries("whsec_unknown")

    [told] = [event for event in deliveries(secret) if event.type == "payment_intent.succeeded"]
    assert told.data.object.to_dict() == payment.to_dict()
    assert shop.api().events.retrieve(told.id).data.object.to_dict() == payment.to_dict()
    shop.client().raw_request("post", f"/v1/events/{told.id}/retry", webhook_endpoint=endpoint.id)
    eventually(lambda: [event.id for event in deliveries(secret)].count(told.id) == 2)


def make_mistakes(shop: Shop) -> None:
    """What the SDK raises for each kind of mistake."""
    with pytest.raises(stripe.InvalidRequestError) as caught:
        shop.api().payment_intents.create({"amount": 1, "currency": "usd"})
    assert (caught.value.code, caught.value.param) == ("amount_too_small", "amount")
    with pytest.raises(stripe.InvalidRequestError) as caught:
        shop.api().payment_intents.create({"currency": "usd"})
    assert (caught.value.code, caught.value.param) == ("parameter_missing", "amount")
    with pytest.raises(stripe.InvalidRequestError) as caught:
        shop.api().charges.retrieve("ch_unknown")
    assert (caught.value.code, caught.value.http_status) == ("resource_missing", 404)
    with pytest.raises(stripe.CardError) as caught:
        shop.api().payment_methods.create({"type": "card", "card": cards.card(exp_month=13)})
    assert caught.value.code == "invalid_expiry_month"
    with pytest.raises(stripe.AuthenticationError) as caught:
        shop.api().customers.list(options={"api_key": "sk_test_unknown"})
    assert caught.value.http_status == 401


def say_goodbye(shop: Shop, ada: stripe.Customer) -> None:
    """A card that was detached pays no more, and neither does a customer who was deleted."""
    card = ada.invoice_settings.default_payment_method
    assert shop.api().payment_methods.detach(card).customer is None
    sale = {"amount": 800, "currency": "usd", "customer": ada.id, "confirm": True}
    with pytest.raises(stripe.InvalidRequestError):
        shop.api().payment_intents.create({**sale, "payment_method": card})
    assert shop.api().customers.delete(ada.id).deleted
    assert shop.api().customers.retrieve(ada.id).deleted
    with pytest.raises(stripe.InvalidRequestError) as caught:
        shop.api().payment_intents.create({**sale, "payment_method": "pm_card_visa"})
    assert caught.value.param == "customer"
    shop.events[card] += ["payment_method.detached"]
    shop.events[ada.id] += ["customer.updated", "customer.deleted"]


def balance_the_books(shop: Shop, hooks: HookServer, secret: str) -> None:
    """Lists, events and deliveries agree with the shop's own books."""
    everything = {"limit": 100}
    payments = shop.api().payment_intents.list(everything).data
    assert {payment.id: payment.amount_received for payment in payments} == shop.taken
    charges = shop.api().charges.list(everything).data
    assert sum(charge.amount_captured for charge in charges) == sum(shop.taken.values())
    refunds = shop.api().refunds.list(everything).data
    assert {refund.id: refund.amount for refund in refunds} == shop.returned
    # One that was sent while a node was lost may take longer.
    for refund in refunds:
        eventually(lambda id=refund.id: shop.api().refunds.retrieve(id).status == "succeeded")

    events = list(shop.api().events.list({"limit": 10}).auto_paging_iter())[::-1]
    told = defaultdict(list)
    for event in events:
        if event.type not in OF_THE_ACQUIRER:
            subject = event.data.object
            told[getattr(subject, "payment_intent", subject.id)].append(event.type)
    assert told == shop.events
    succeeded = [event for event in events if event.type == "payment_intent.succeeded"]
    total = sum(event.data.object.amount_received for event in succeeded)
    assert total == sum(shop.taken.values())
    given = [event.data.object.amount for event in events if event.type == "refund.created"]
    assert sum(given) == sum(shop.returned.values())

    ids = {event.id for event in events}
    eventually(lambda: {event.id for event in hooks.events(secret)} == ids, within=60)


@pytest.mark.long
def test_paging_shows_each_object_once_while_others_are_added(cluster: Cluster) -> None:
    shop = Shop(cluster)
    first, second, third = (shop.client_at(name) for name in cluster.names)
    oldest = first.v1.customers.create().id

    def add(client: stripe.StripeClient) -> list[str]:
        return [client.v1.customers.create().id for _ in range(250)]

    with ThreadPoolExecutor(4) as threads:
        rows = list(threads.map(add, [first, second, third, first]))
    known = {customer for row in rows for customer in row}
    assert len(known) == 1000

    added: list[str] = []
    is_done = threading.Event()

    def add_more() -> None:
        while not is_done.is_set():
            added.append(third.v1.customers.create().id)

    with ThreadPoolExecutor(1) as thread:
        adding = thread.submit(add_more)
        try:
            eventually(lambda: added)
            count = len(added)
            page = first.v1.customers.list({"limit": 50})
            down = [customer.id for customer in page.auto_paging_iter()]
            assert len(added) > count
            page = second.v1.customers.list({"limit": 50, "ending_before": oldest})
            up = [customer.id for customer in page.auto_paging_iter()]
        finally:
            is_done.set()
        adding.result()

    assert len(down) == len(set(down))
    assert len(up) == len(set(up))
    there_at_the_start = known | set(added[:count])
    assert there_at_the_start <= set(down)
    assert there_at_the_start <= set(up)
    in_order = [customer for customer in up if customer in known]
    assert len(in_order) == 1000
    assert [customer for customer in down if customer in known] == in_order[::-1]
    for row in rows:
        members = set(row)
        assert [customer for customer in in_order if customer in members] == row


def test_an_amount_is_changed_without_naming_the_currency(cluster: Cluster) -> None:
    payments = Shop(cluster).api().payment_intents
    cart = payments.create({"amount": 900, "currency": "usd"})
    assert payments.update(cart.id, {"amount": 1200}).amount == 1200


def test_an_event_tells_the_earlier_value_of_what_changed_only(cluster: Cluster) -> None:
    api = Shop(cluster).api()
    customer = api.customers.create({"metadata": {"table": "4", "diet": "vegan"}})
    api.customers.update(customer.id, {"metadata": {"table": "5"}})
    [event] = api.events.list({"type": "customer.updated"}).data
    assert event.data.previous_attributes.to_dict() == {"metadata": {"table": "4"}}
