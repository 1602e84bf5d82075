"""A Django site with dj-stripe: `sell`, or only `sync`. Prints its tables' counts by status.

With `serve` it takes commands instead: it saves a member's card by Checkout, and charges it later.
With `subscribe` it prints a subscription's status and invoices after each step of its life.
With `before_move` it fills a database file from Stripe, and with `after_move` it serves from that.
"""

import json
import os
import sys
import time
import uuid
from collections import Counter
from decimal import Decimal
from wsgiref.simple_server import WSGIServer, make_server

import django
import stripe
from django.apps import apps
from django.conf import settings
from django.core.management import call_command
from django.core.wsgi import get_wsgi_application
from front import Front

stripe.api_key = os.environ["STRIPE_SECRET_KEY"]
DATABASE = "shop.sqlite" if sys.argv[1].endswith("_move") else ":memory:"
settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["127.0.0.1", "127.0.0.2"],
    INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes", "djstripe"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": DATABASE}},
    # Its migrations take half a minute, and end in the same tables.
    MIGRATION_MODULES=dict.fromkeys(["auth", "contenttypes", "djstripe"]),
    ROOT_URLCONF="djstripe.urls",
    STRIPE_API_HOST=os.environ["SUNNY_API"],
    STRIPE_TEST_SECRET_KEY=stripe.api_key,
    STRIPE_LIVE_MODE=False,
    DJSTRIPE_FOREIGN_KEY_TO_FIELD="id",
)
django.setup()
call_command("migrate", run_syncdb=True, verbosity=0)

WITH_STATUS = ["PaymentIntent", "Charge", "Refund", "Dispute", "Payout", "BalanceTransaction"]


def model(name):
    return apps.get_model("djstripe", name)


def tables():
    return {
        name: Counter(row.stripe_data["status"] for row in model(name).objects.all())
        for name in WITH_STATUS
    }


def listen():
    WSGIServer.request_queue_size = 64
    server = make_server("127.0.0.1", 0, get_wsgi_application())
    subscribe(f"http://127.0.0.1:{server.server_port}")
    return server


def subscribe(base, events=("*",)):
    name = str(uuid.uuid4())
    endpoint = stripe.WebhookEndpoint.create(
        url=f"{base}/webhook/{name}/", enabled_events=list(events), metadata={"djstripe_uuid": name}
    )
    model("WebhookEndpoint").sync_from_stripe_data(endpoint)


def new_customer():
    user = apps.get_model("auth", "User").objects.create(username="ada", email="ada@example.com")
    return model("Customer").get_or_create(user)[0]


def receive(server):
    """Serves until every event has come, with a valid signature, and was processed."""
    count = len(list(stripe.Event.list(limit=100).auto_paging_iter()))
    while model("Event").objects.count() < count:
        server.handle_request()
        for failed in model("WebhookEventTrigger").objects.filter(processed=False):
            raise AssertionError(failed.traceback or "a signature is wrong")


def sell():
    server = listen()
    customer = new_customer()
    card = customer.add_payment_method("pm_card_visa")
    assert customer.default_payment_method == card
    sale = {"amount": 5000, "currency": "usd", "customer": customer.id, "payment_method": card.id}
    paid = stripe.PaymentIntent.create(**sale, confirm=True, off_session=True)
    held = stripe.PaymentIntent.create(**sale, confirm=True, capture_method="manual")
    stripe.Product.create(name="Mug", id="mug")
    price = stripe.Price.create(product="mug", currency="usd", unit_amount=1200)
    receive(server)
    stripe.Product.modify("mug", default_price=price.id, name="Blue mug")
    model("Charge").objects.get(id=paid.latest_charge).refund(amount=Decimal(12))
    model("PaymentIntent").objects.get(id=held.id)._api_cancel()
    assert card.detach()
    receive(server)
    assert not customer.payment_methods.exists()
    product = model("Product").objects.get()
    assert (product.name, product.prices.get().stripe_data["unit_amount"]) == ("Blue mug", 1200)
    charge = model("Charge").objects.get(id=paid.latest_charge)
    assert charge.stripe_data["amount_refunded"] == 1200


def advance(clock, to):
    clock.advance(frozen_time=to)
    while clock.refresh().status != "ready":
        time.sleep(0.05)


def follow_subscription():
    """Only webhooks change the tables between its creation and its cancellation."""
    server = listen()
    clock = stripe.test_helpers.TestClock.create(frozen_time=int(time.time()))
    customer = model("Customer").sync_from_stripe_data(stripe.Customer.create(test_clock=clock.id))
    customer.add_payment_method("pm_card_visa")
    price = stripe.Price.create(
        currency="usd",
        unit_amount=1500,
        recurring={"interval": "month"},
        product_data={"name": "Club"},
    )
    coupon = stripe.Coupon.create(percent_off=10, duration="forever")
    subscription = customer.subscribe(
        price=price.id, trial_period_days=7, discounts=[{"coupon": coupon.id}]
    )
    steps = []

    def note():
        receive(server)
        subscription.refresh_from_db()
        invoices = customer.invoices.order_by("created")
        # dj-stripe drops the lines that it cannot read.
        assert model("LineItem").objects.count() == len(invoices)
        steps.append(
            [subscription.status, [[it.status, it.stripe_data["total"]] for it in invoices]]
        )

    def renew():
        # A renewal's invoice is charged an hour after the period has begun.
        advance(clock, subscription.items.get().stripe_data["current_period_end"] + 7200)
        note()

    note()
    renew()
    renew()
    customer.add_payment_method("pm_card_chargeCustomerFail")
    renew()
    subscription.cancel(at_period_end=False)
    note()
    sync("Coupon", "Subscription", "SubscriptionItem", "Invoice", "InvoiceItem", "TaxRate")
    return steps


def serve():
    # Enough to outlast the election of a leader.
    stripe.max_network_retries = 8
    front, site = Front(), get_wsgi_application()
    subscribe(front.base)
    customer = new_customer()

    def ask_for_card():
        session = model("Session")._api_create(
            mode="setup", currency="usd", customer=customer.id, success_url=f"{front.base}/thanks"
        )
        return model("Session").sync_from_stripe_data(session).stripe_data["url"]

    def cards():
        """Only webhooks fill this table."""
        return [method.stripe_data["card"]["last4"] for method in customer.payment_methods.all()]

    def charge(amount):
        sale = {"amount": amount, "currency": "usd", "customer": customer.id}
        card = customer.payment_methods.get()
        return model("PaymentIntent")._api_create(
            **sale, payment_method=card.id, confirm=True, off_session=True
        )["id"]

    def application(request, respond):
        if request["PATH_INFO"] != "/thanks":
            return site(request, respond)
        respond("200 OK", [("Content-Type", "text/html")])
        return [b"<h1>Thanks</h1>"]

    front.serve(application, ask_for_card, cards, charge, tables, sync)


def rows():
    """The primary keys by id, of the objects that move."""
    names = ["Customer", "PaymentMethod", "Product", "Price", "Subscription", "SubscriptionItem"]
    return {name: dict(model(name).objects.values_list("id", "pk")) for name in names}


def before_move():
    subscribe(
        "http://127.0.0.1:1", [f"customer.subscription.{it}" for it in ("updated", "deleted")]
    )
    for one in stripe.Subscription.list(status="all", limit=100).auto_paging_iter():
        model("Subscription").sync_from_stripe_data(one)
    endpoint = model("WebhookEndpoint").objects.get()
    return {"rows": rows(), "endpoint": endpoint.id}


def after_move():
    """It changes its key and gets a second endpoint, as the manual says."""
    model("APIKey").objects.update(secret=stripe.api_key)
    front = Front()
    subscribe(front.base, model("WebhookEndpoint").objects.get().enabled_events)

    def subscriptions():
        failed = model("WebhookEventTrigger").objects.filter(processed=False)
        return {
            "failed": [it.traceback or "a signature is wrong" for it in failed[:1]],
            "event_count": model("WebhookEventTrigger").objects.count(),
            "states": {
                it.id: [it.status, it.stripe_data["items"]["data"][0]["current_period_end"]]
                for it in model("Subscription").objects.all()
            },
        }

    def cancel(name):
        model("Subscription").objects.get(id=name).cancel(at_period_end=True)

    front.serve(get_wsgi_application(), rows, subscriptions, cancel)


def sync(*further):
    """dj-stripe reports what it cannot read, and goes on."""
    with open("sync.log", "w") as log, open("errors.log", "w+") as errors:
        names = ["Customer", "PaymentMethod", "SetupIntent", "Product", "Price", *WITH_STATUS]
        call_command("djstripe_sync_models", *names, *further, stdout=log, stderr=errors)
        errors.seek(0)
        assert not (text := errors.read()), text[:2000]


if sys.argv[1] == "after_move":
    after_move()
    sys.exit()
model("APIKey").objects.get_or_create_by_api_key(stripe.api_key)
if sys.argv[1] == "before_move":
    print(json.dumps(before_move()))
    sys.exit()
if sys.argv[1] == "serve":
    serve()
    sys.exit()
if sys.argv[1] == "subscribe":
    print(json.dumps(follow_subscription()))
    sys.exit()
if sys.argv[1] == "sell":
    sell()
sync()
print(json.dumps(tables()))
