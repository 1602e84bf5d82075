# India: stored cards, mandates and the additional factor of authentication.
# Not legal advice. checked: source = compared with the cited text, secondary = with another
# party's account of it, no = with neither.
name: india
version: 1
from: 2022-10-01T00:00:00+05:30
countries: [IN]

parameters:
  # The framework took both limits over from circulars of June 2022 and December 2023.
  - name: mandate_limit
    value: 15000
    citation: RBI/DPSS/2026-27/396, Digital Payments - E-mandate Framework, 21 April 2026
    checked: secondary
  - name: raised_mandate_limit
    value: 100000
    from: 2023-12-12T00:00:00+05:30
    citation: RBI/DPSS/2026-27/396, Digital Payments - E-mandate Framework, 21 April 2026
    checked: secondary
  - name: retain_payments_min_days
    value: 1827
    citation: Prevention of Money-laundering Act 2002, section 12(3)
    checked: source

rules:
  # Only issuers and networks may keep a card, and Sunny has no network tokens.
  - name: card-on-file
    if: ":is_card: and (:card_is_in_area: or is_missing(:card_country:))"
    then: refuse_storing
    citation: RBI/2022-2023/95 of 28 July 2022, paragraph 2
    checked: source
  # So mandates serve only foreign cards and those saved earlier, which the circular wants purged
  # and the pack does not remove. The issuer gives the notice before each debit.
  - name: mandate
    if: >-
      :is_card: and :is_merchant_initiated: and :has_mandate:
      and :converted_amount_in_inr: <= :mandate_limit:
    then: exempt mandate
    citation: RBI/DPSS/2026-27/396, Digital Payments - E-mandate Framework, 21 April 2026
    checked: secondary
  # For insurance, mutual funds and bills of credit cards. The framework names no category codes:
  # these are a guess at the first two.
  - name: raised-mandate
    if: >-
      :is_card: and :is_merchant_initiated: and :has_mandate:
      and :merchant_category: in ('5960', '6300', '6211')
      and :converted_amount_in_inr: <= :raised_mandate_limit:
    then: exempt mandate
    from: 2023-12-12T00:00:00+05:30
    citation: RBI/DPSS/2026-27/396, Digital Payments - E-mandate Framework, 21 April 2026
    checked: no
  - name: additional-factor
    if: ":is_card: and (:card_is_in_area: or is_missing(:card_country:))"
    then: authenticate
    citation: RBI, Authentication Mechanisms for Digital Payment Transactions Directions, 2025
    checked: no

examples:
  - facts: {amount: 100 inr, card_country: IN}
    expect: authenticate
  - facts: {amount: 100 inr, stores_card: true}
    expect: authenticate, refuse_storing
  - facts: {amount: 100 inr, stores_card: true, card_country: US}
    expect: nothing
  - facts: {amount: 100 inr, payment_method_type: upi}
    expect: nothing
  - facts: {amount: 100 inr, is_merchant_initiated: true}
    expect: authenticate
  - facts: {amount: 15000 inr, is_merchant_initiated: true, has_mandate: true}
    expect: exempt mandate
  - facts: {amount: 15000.01 inr, is_merchant_initiated: true, has_mandate: true}
    expect: authenticate
  - at: 2023-12-11T18:29:59Z
    facts: &premium
      {amount: 100000 inr, is_merchant_initiated: true, has_mandate: true, merchant_category: 6300}
    expect: authenticate
  - at: 2023-12-11T18:30:00Z
    facts: *premium
    expect: exempt mandate
