# The European Economic Area: strong customer authentication and its exemptions.
# Not legal advice. checked: source = compared with the cited text, secondary = with another
# party's account of it, no = with neither.
name: eea
version: 1
from: 2019-09-14
countries: [AT, BE, BG, CY, CZ, DE, DK, EE, ES, FI, FR, GR, HR, HU, IE, IT, LT, LU, LV, MT, NL, PL,
  PT, RO, SE, SI, SK, IS, LI, NO, AX, GF, GP, MF, MQ, RE, YT]

parameters:
  - name: low_value_limit
    value: 30
    citation: Regulation (EU) 2018/389, Article 16(a)
    checked: source
  - name: risk_limit_1
    value: 100
    citation: Regulation (EU) 2018/389, Annex
    checked: secondary
  - name: risk_rate_1
    value: 0.13
    citation: Regulation (EU) 2018/389, Annex
    checked: secondary
  - name: risk_limit_2
    value: 250
    citation: Regulation (EU) 2018/389, Annex
    checked: secondary
  - name: risk_rate_2
    value: 0.06
    citation: Regulation (EU) 2018/389, Annex
    checked: secondary
  - name: risk_limit_3
    value: 500
    citation: Regulation (EU) 2018/389, Annex
    checked: secondary
  - name: risk_rate_3
    value: 0.01
    citation: Regulation (EU) 2018/389, Annex
    checked: secondary
  # A payee is reported with more cross-border payments in a quarter.
  - name: cesop_payment_count
    value: 25
    from: 2024-01-01
    citation: Directive 2006/112/EC, Article 243b(2), inserted by Directive (EU) 2020/284
    checked: secondary
  # Five years with two leap days.
  - name: retain_payments_min_days
    value: 1827
    citation: Directive (EU) 2015/2366, Article 21
    checked: source

rules:
  - name: one-leg-out
    if: ":is_card: and not :card_is_in_area:"
    then: exempt one_leg_out
    citation: Directive (EU) 2015/2366, Article 2(4); EBA Q&A 2018_4233
    checked: no
  - name: merchant-initiated
    if: ":is_card: and :is_merchant_initiated: and :has_mandate:"
    then: exempt merchant_initiated
    citation: Directive (EU) 2015/2366, Article 97(1); EBA Q&A 2018_4031
    checked: secondary
  - name: mail-order
    if: ":is_card: and :is_mail_order:"
    then: exempt mail_order
    citation: Directive (EU) 2015/2366, recital 95
    checked: no
  # Later payments rest on this one, so no exemption applies.
  - name: saved-card
    if: ":is_card: and (:stores_card: or :is_setup:)"
    then: authenticate
    citation: Directive (EU) 2015/2366, Article 97(1)(c)
    checked: source
  # Only the issuer sees all payments of a card: it keeps the sum and the count of Article 16(b)
  # and (c), and declines softly once they are reached.
  - name: low-value
    if: ":is_card: and :converted_amount_in_eur: <= :low_value_limit:"
    then: exempt low_value
    citation: Regulation (EU) 2018/389, Article 16
    checked: source
  # Only for a provider whose monitoring and audit meet Articles 3 and 18 to 20.
  - name: risk-analysis
    if: >-
      :is_card: and not :is_elevated_risk: and (
      :fraud_rate_percent: <= :risk_rate_1: and :converted_amount_in_eur: <= :risk_limit_1: or
      :fraud_rate_percent: <= :risk_rate_2: and :converted_amount_in_eur: <= :risk_limit_2: or
      :fraud_rate_percent: <= :risk_rate_3: and :converted_amount_in_eur: <= :risk_limit_3:)
    then: exempt risk_analysis
    citation: Regulation (EU) 2018/389, Article 18
    checked: secondary
  - name: strong-authentication
    if: ":is_card:"
    then: authenticate
    citation: Directive (EU) 2015/2366, Article 97(1)(b)
    checked: source

examples:
  - facts: {amount: 30 eur, card_country: DE}
    expect: exempt low_value
  - facts: {amount: 30.01 eur, card_country: DE}
    expect: authenticate
  - facts: {amount: 900 eur}
    expect: authenticate
  - facts: {amount: 900 eur, card_country: US}
    expect: exempt one_leg_out
  - facts: {amount: 900 eur, merchant_country: US}
    expect: nothing
  - facts: {amount: 900 eur, payment_method_type: sepa_debit}
    expect: nothing
  - facts: {amount: 900 eur, is_merchant_initiated: true}
    expect: authenticate
  - facts: {amount: 900 eur, is_merchant_initiated: true, has_mandate: true}
    expect: exempt merchant_initiated
  - facts: {amount: 900 eur, is_mail_order: true}
    expect: exempt mail_order
  - facts: {amount: 5 eur, stores_card: true}
    expect: authenticate
  - facts: {is_setup: true}
    expect: authenticate
  - facts: {amount: 100 eur, fraud_rate_percent: 0.13}
    expect: exempt risk_analysis
  - facts: {amount: 100.01 eur, fraud_rate_percent: 0.13}
    expect: authenticate
  - facts: {amount: 250 eur, fraud_rate_percent: 0.06}
    expect: exempt risk_analysis
  - facts: {amount: 250.01 eur, fraud_rate_percent: 0.06}
    expect: authenticate
  - facts: {amount: 500 eur, fraud_rate_percent: 0.01}
    expect: exempt risk_analysis
  - facts: {amount: 500.01 eur, fraud_rate_percent: 0.01}
    expect: authenticate
  - facts: {amount: 50 eur, fraud_rate_percent: 0.131}
    expect: authenticate
  - facts: {amount: 50 eur, fraud_rate_percent: 0, is_elevated_risk: true}
    expect: authenticate
