"""A cardholder at the 3-D Secure page of the simulated issuer."""

import requests
import stripe

RETURN = "https://shop.example/thanks?cart=7#top"


def answer(payment: stripe.PaymentIntent, given: str, url: str | None = None) -> requests.Response:
    return requests.post(
        url or payment.next_action.redirect_to_url.url,
        data={"answer": given},
        allow_redirects=False,
        timeout=30,
    )
