"""All that Tryton needs to sell by Sunny."""

import os

import stripe

stripe.api_base = os.environ["SUNNY_API"]
