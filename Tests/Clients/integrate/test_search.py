"""Searches in the public API's query language."""

from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
import stripe
from support.amounts import next_amount
from support.checkout import new_session
from support.demo import Demo
from support.money import Merchant, operate
from support.waiting import eventually


def pay(demo: Demo, token: str = "pm_card_visa", **terms: object) -> stripe.PaymentIntent:
    return demo.client.v1.payment_intents.create(
        {
            "amount": next_amount(),
            "currency": "usd",
            "payment_method": token,
            "confirm": True,
            **terms,
        }
    )


def test_payments_are_found_by_what_the_shop_knows(demo: Demo) -> None:
    paid = [pay(demo, metadata={"basket": "Search 1"}) for _ in range(5)]
    held = pay(demo, metadata={"basket": "Search 1"}, capture_method="manual")

    def found(query: str) -> list[str]:
        page = demo.client.v1.payment_intents.search({"query": query, "limit": 2})
        assert page.object == "search_result"
        return [payment.id for payment in page.auto_paging_iter()]

    wanted = [payment.id for payment in reversed(paid)]
    assert found("metadata['basket']:'search 1' AND status:'succeeded'") == wanted
    assert found('metadata["basket"]~"arch" AND -status:"succeeded"') == [held.id]
    assert found(f"amount:{paid[2].amount} AND metadata['basket']:'Search 1'") == [paid[2].id]
    assert found(f"metadata['basket']:'Search 1' AND created>{held.created + 9}") == []
    either = found(f"amount:{paid[0].amount} OR amount:{paid[4].amount}")
    assert either == [paid[4].id, paid[0].id]


def test_charges_and_customers_are_found(demo: Demo) -> None:
    customer = demo.client.v1.customers.create({"email": "Find@me.example", "name": "It's me"})
    payment = pay(demo, "pm_card_mastercard", customer=customer.id)
    charges = demo.client.v1.charges.search(
        {"query": f"customer:'{customer.id}' AND payment_method_details.card.last4:4444"}
    )
    assert [charge.id for charge in charges.data] == [payment.latest_charge]
    for query in ("email:'find@me.example'", "name:'It\\'s me'", 'name:"it\'s ME"'):
        people = demo.client.v1.customers.search({"query": query})
        assert [person.id for person in people.data] == [customer.id]
    listed = demo.client.v1.customers.list({"email": "Find@me.example"})
    assert [person.id for person in listed.data] == [customer.id]


def ids(service: Any, query: str, limit: int = 100) -> list[str]:
    return [it.id for it in service.search({"query": query, "limit": limit}).auto_paging_iter()]


def test_payments_are_found_by_emails_and_description(demo: Demo) -> None:
    v1, card = demo.client.v1, {"number": "4242424242424242", "exp_month": 12, "exp_year": 2040}
    method = v1.payment_methods.create(
        {"type": "card", "card": card, "billing_details": {"email": "Holder@search.example"}}
    )
    payment = pay(demo, method.id, receipt_email="Buyer@search.example", description="Caf\u00e9 7")
    for query in ("receipt_email:'buyer@search.example'", "description:'CAFE\u0301 7'"):
        assert ids(v1.payment_intents, query) == [payment.id]
        assert ids(v1.charges, query) == [payment.latest_charge]
    by_holder = ids(v1.charges, "billing_details.email:'holder@search.example'")
    assert by_holder == [payment.latest_charge]


def test_a_blank_joins_conditions_and_keywords_have_any_case(demo: Demo) -> None:
    payments, basket = demo.client.v1.payment_intents, "metadata['basket']:'joined'"
    paid = pay(demo, metadata={"basket": "joined", "gift": "yes"})
    held = pay(demo, metadata={"basket": "joined"}, capture_method="manual")
    for query in (
        f"{basket} status:'succeeded'",
        f"{basket} and -status:'requires_capture' currency:'USD'",
        f"{basket} amount={paid.amount}",
        f"{basket} -metadata['gift']:NULL",
    ):
        assert ids(payments, query) == [paid.id]
    assert ids(payments, f"amount:{paid.amount} or amount:'{held.amount}'")[:2] == [
        held.id,
        paid.id,
    ]


def test_a_name_is_found_by_its_words_in_their_order(demo: Demo) -> None:
    customers = demo.client.v1.customers
    long = customers.create({"name": "Uno Dos, Tres Cuatro", "email": "x.uno@words.example"}).id
    short = customers.create({"name": "uno dos tres", "email": "uno@words.example"}).id
    assert ids(customers, "name:'uno dos tres'") == ids(customers, "name:'DOS'") == [short, long]
    assert ids(customers, "name:'dos cuatro' OR name:'tres dos'") == [long]
    assert ids(customers, "name:'uno do'") == []
    assert ids(customers, "email:'uno@words.example'") == [short]


def test_charges_are_found_by_how_much_is_refunded(demo: Demo) -> None:
    v1, basket = demo.client.v1, "metadata['basket']:'refunds'"
    whole, part, kept = (pay(demo, metadata={"basket": "refunds"}) for _ in range(3))
    v1.refunds.create({"payment_intent": whole.id})
    v1.refunds.create({"payment_intent": part.id, "amount": 1})
    for value, payment in [("'true'", whole), ("'false'", part), ("null", kept)]:
        assert ids(v1.charges, f"{basket} refunded:{value}") == [payment.latest_charge]
    assert len(ids(v1.charges, f"{basket} disputed:'false'")) == 3
    assert ids(v1.charges, f"{basket} payment_method_details.card_present.last4:4242") == []
    with pytest.raises(stripe.InvalidRequestError, match="disputed is"):
        ids(v1.charges, "disputed:'yes'")


@pytest.mark.long
def test_rare_filters_find_their_objects_from_both_ends(demo: Demo) -> None:
    """Each list is longer than one reading, so that its index is made and used."""
    shop = Merchant(demo)
    operate(demo, "merchants", "update", shop.id, "--key-requests", 60_000)
    v1, person = shop.v1, shop.v1.customers.create().id

    def add_rare() -> None:
        payment = shop.pay(900, currency="eur")
        v1.refunds.create({"payment_intent": payment.id})
        new_session(v1, 900, customer=person)
        eventually(lambda: all(it.balance_transaction for it in v1.refunds.list().data))

    def check(service: Any, filters: dict[str, str], is_wanted: Any, count: int) -> None:
        listed = list(service.list({"limit": 100}).auto_paging_iter())
        wanted = [it.id for it in listed if is_wanted(it)]
        assert len(wanted) == count and len(listed) > 140
        older = service.list({**filters, "limit": 1}).auto_paging_iter()
        assert [it.id for it in older] == wanted
        newer = service.list({**filters, "limit": 1, "ending_before": wanted[-1]})
        assert [it.id for it in newer.auto_paging_iter()] == wanted[-2::-1]
        assert service.list({**filters, "created": {"lt": listed[-1].created}}).data == []

    def check_all(count: int) -> None:
        transactions = v1.balance_transactions
        check(v1.events, {"type": "refund.created"}, lambda it: it.type == "refund.created", count)
        check(transactions, {"type": "refund"}, lambda it: it.type == "refund", count)
        check(transactions, {"currency": "eur"}, lambda it: it.currency == "eur", 2 * count)
        check(v1.checkout.sessions, {"customer": person}, lambda it: it.customer == person, count)

    add_rare()
    with ThreadPoolExecutor(4) as threads:
        list(threads.map(lambda it: (shop.pay(it), new_session(v1, it)), range(1000, 1170)))
    add_rare()
    check_all(2)
    eventually(lambda: demo.metric("sunny_search_indexes_warming") == 0)
    add_rare()
    check_all(3)
    oldest = v1.checkout.sessions.list({"customer": person}).data[-1].id
    v1.checkout.sessions.expire(oldest)
    assert [it.id for it in v1.checkout.sessions.list({"status": "expired"}).data] == [oldest]


@pytest.mark.long
def test_an_index_misses_no_change(new_demo: Demo) -> None:
    shop = Merchant(new_demo)
    operate(new_demo, "merchants", "update", shop.id, "--key-requests", 60_000)
    v1, payments = shop.v1, shop.v1.payment_intents
    person = v1.customers.create({"email": "gone@search.example"})
    held = shop.pay(500, capture_method="manual", customer=person.id, receipt_email=person.email)

    def create(number: int) -> None:
        payments.create({"amount": 1000 + number, "currency": "usd", "metadata": {"n": number % 7}})

    with ThreadPoolExecutor(4) as threads:
        list(threads.map(create, range(300)))
    listed = list(payments.list({"limit": 100}).auto_paging_iter())

    def await_index() -> None:
        assert ids(payments, "amount:1") == ids(v1.customers, "email:'none'") == []
        eventually(lambda: new_demo.metric("sunny_search_indexes_warming") == 0)

    await_index()
    assert new_demo.metric("sunny_search_index_bytes") > 300 * 4
    sevenths = [it.id for it in listed if it.amount >= 1000 and (it.amount - 1000) % 7 == 3]
    assert ids(payments, "metadata['n']:'3'", limit=9) == sevenths
    assert ids(payments, "status:'requires_capture'") == [held.id]

    # Each search follows its change at once.
    payments.capture(held.id)
    assert ids(payments, "status:'succeeded'") == [held.id]
    assert ids(payments, "status:'requires_capture'") == []
    for payment in listed[::60]:
        payments.update(payment.id, {"metadata": {"late": payment.id}})
        assert ids(payments, f"metadata['late']:'{payment.id}'") == [payment.id]
    new = shop.pay(77, "mastercard")
    assert ids(v1.charges, "payment_method_details.card.last4:4444") == [new.latest_charge]
    v1.customers.update(person.id, {"name": "Renamed"})
    assert ids(v1.customers, "name:'renamed'") == [person.id]

    new_demo.restart_node()
    assert new_demo.metric("sunny_search_index_bytes") == 0
    assert ids(payments, "receipt_email:'gone@search.example'") == [held.id]
    await_index()
    operate(new_demo, "vault", "erase", person.id)
    assert ids(payments, "receipt_email:'gone@search.example'") == []
    assert ids(v1.customers, "name:'renamed'") == []


@pytest.mark.parametrize(
    "query",
    [
        "status",
        "status:succeeded",
        "status:'succeeded",
        "status:'succeeded'status:'canceled'",
        "status:'a' status:'b' OR status:'c'",
        "status:'a' OR",
        "status:'a' AND status:'b' OR status:'c'",
        "amount~'123'",
        "amount>'many'",
        "status>'a'",
        "card:'4242'",
        "metadata:'x'",
        "metadata['a'",
        "' OR 1=1; --",
        "-",
        "AND",
        " AND ".join(["amount:1"] * 11),
        "status~'ab'",
        "(" * 1000,
    ],
)
def test_a_query_that_does_not_parse_is_refused(demo: Demo, query: str) -> None:
    with pytest.raises(stripe.InvalidRequestError) as caught:
        demo.client.v1.payment_intents.search({"query": query})
    assert caught.value.param == "query"
