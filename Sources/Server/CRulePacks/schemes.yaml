# The monthly limits of the card schemes' monitoring. Some regions have others: ask your acquirer.
# Not legal advice. checked: source = compared with the cited text, secondary = with another
# party's account of it, no = with neither.
name: schemes
version: 1
from: 2025-06-01

parameters:
  # Fraud reports and disputes, over the month's payments.
  - name: visa_ratio_percent
    value: 2.2
    until: 2026-04-01
    citation: Visa Acquirer Monitoring Program, excessive merchant
    checked: secondary
  - name: visa_ratio_percent
    value: 1.5
    from: 2026-04-01
    citation: Visa Acquirer Monitoring Program, excessive merchant
    checked: secondary
  - name: visa_case_count
    value: 1500
    citation: Visa Acquirer Monitoring Program, excessive merchant
    checked: secondary
  # Disputes, over the payments of the month before.
  - name: mastercard_ratio_percent
    value: 1.5
    citation: Mastercard Excessive Chargeback Program, excessive chargeback merchant
    checked: secondary
  - name: mastercard_case_count
    value: 100
    citation: Mastercard Excessive Chargeback Program, excessive chargeback merchant
    checked: secondary

examples:
  - {at: 2026-03-31, expect: nothing, holds: ":visa_ratio_percent: = 2.2"}
  - {at: 2026-04-01, expect: nothing, holds: ":visa_ratio_percent: = 1.5"}
