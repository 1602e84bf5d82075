# The United Kingdom: strong customer authentication and its exemptions.
# Not legal advice. checked: source = compared with the cited text, secondary = with another
# party's account of it, no = with neither.
name: uk
version: 1
from: 2021-01-01
countries: [GB, GI]

parameters:
  - name: low_value_limit
    value: 25
    citation: FCA SCA-RTS, Article 16(a)
    checked: source
  - name: risk_limit_1
    value: 85
    citation: FCA SCA-RTS, Appendix
    checked: secondary
  - name: risk_rate_1
    value: 0.13
    citation: FCA SCA-RTS, Appendix
    checked: no
  - name: risk_limit_2
    value: 220
    citation: FCA SCA-RTS, Appendix
    checked: secondary
  - name: risk_rate_2
    value: 0.06
    citation: FCA SCA-RTS, Appendix
    checked: no
  - name: risk_limit_3
    value: 440
    citation: FCA SCA-RTS, Appendix
    checked: secondary
  - name: risk_rate_3
    value: 0.01
    citation: FCA SCA-RTS, Appendix
    checked: no
  # Five years with two leap days.
  - name: retain_payments_min_days
    value: 1827
    citation: Payment Services Regulations 2017, regulation 31
    checked: source

rules:
  - name: one-leg-out
    if: ":is_card: and not :card_is_in_area:"
    then: exempt one_leg_out
    citation: FCA, Payment Services and Electronic Money - Our Approach, chapter 20
    checked: no
  - name: merchant-initiated
    if: ":is_card: and :is_merchant_initiated: and :has_mandate:"
    then: exempt merchant_initiated
    citation: FCA, Payment Services and Electronic Money - Our Approach, chapter 20
    checked: no
  - name: mail-order
    if: ":is_card: and :is_mail_order:"
    then: exempt mail_order
    citation: FCA, Payment Services and Electronic Money - Our Approach, chapter 20
    checked: no
  # Later payments rest on this one, so no exemption applies.
  - name: saved-card
    if: ":is_card: and (:stores_card: or :is_setup:)"
    then: authenticate
    citation: Payment Services Regulations 2017, regulation 100(1)(c)
    checked: secondary
  # Only the issuer sees all payments of a card: it keeps the sum and the count of Article 16(b)
  # and (c), and declines softly once they are reached.
  - name: low-value
    if: ":is_card: and :converted_amount_in_gbp: <= :low_value_limit:"
    then: exempt low_value
    citation: FCA SCA-RTS, Article 16
    checked: source
  # Only for a provider whose monitoring and audit meet Articles 3 and 18 to 20.
  - name: risk-analysis
    if: >-
      :is_card: and not :is_elevated_risk: and (
      :fraud_rate_percent: <= :risk_rate_1: and :converted_amount_in_gbp: <= :risk_limit_1: or
      :fraud_rate_percent: <= :risk_rate_2: and :converted_amount_in_gbp: <= :risk_limit_2: or
      :fraud_rate_percent: <= :risk_rate_3: and :converted_amount_in_gbp: <= :risk_limit_3:)
    then: exempt risk_analysis
    citation: FCA SCA-RTS, Article 18
    checked: secondary
  - name: strong-authentication
    if: ":is_card:"
    then: authenticate
    citation: Payment Services Regulations 2017, regulation 100(1)(b)
    checked: secondary

examples:
  - facts: {amount: 25 gbp, card_country: GB}
    expect: exempt low_value
  - facts: {amount: 25.01 gbp, card_country: GB}
    expect: authenticate
  - facts: {amount: 900 gbp}
    expect: authenticate
  - facts: {amount: 900 gbp, card_country: US}
    expect: exempt one_leg_out
  - facts: {amount: 900 gbp, merchant_country: US}
    expect: nothing
  - facts: {amount: 900 gbp, payment_method_type: sepa_debit}
    expect: nothing
  - facts: {amount: 900 gbp, is_merchant_initiated: true}
    expect: authenticate
  - facts: {amount: 900 gbp, is_merchant_initiated: true, has_mandate: true}
    expect: exempt merchant_initiated
  - facts: {amount: 900 gbp, is_mail_order: true}
    expect: exempt mail_order
  - facts: {amount: 5 gbp, stores_card: true}
    expect: authenticate
  - facts: {is_setup: true}
    expect: authenticate
  - facts: {amount: 85 gbp, fraud_rate_percent: 0.13}
    expect: exempt risk_analysis
  - facts: {amount: 85.01 gbp, fraud_rate_percent: 0.13}
    expect: authenticate
  - facts: {amount: 220 gbp, fraud_rate_percent: 0.06}
    expect: exempt risk_analysis
  - facts: {amount: 220.01 gbp, fraud_rate_percent: 0.06}
    expect: authenticate
  - facts: {amount: 440 gbp, fraud_rate_percent: 0.01}
    expect: exempt risk_analysis
  - facts: {amount: 440.01 gbp, fraud_rate_percent: 0.01}
    expect: authenticate
  - facts: {amount: 50 gbp, fraud_rate_percent: 0.131}
    expect: authenticate
  - facts: {amount: 50 gbp, fraud_rate_percent: 0, is_elevated_risk: true}
    expect: authenticate
