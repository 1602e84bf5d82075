# The United States: records, and cards from embargoed countries. It demands no authentication.
# Not legal advice. checked: source = compared with the cited text, secondary = with another
# party's account of it, no = with neither.
name: us
version: 1
from: 2020-01-01
countries: [US, AS, GU, MP, PR, VI]

parameters:
  # For third-party networks. Card payments have no minimum.
  - name: form_1099k_amount_usd
    value: 20000
    citation: 26 U.S.C. 6050W(e); IRS FS-2025-08
    checked: secondary
  - name: form_1099k_count
    value: 200
    citation: 26 U.S.C. 6050W(e); IRS FS-2025-08
    checked: secondary
  # For transactions that are subject to OFAC's regulations, taken here to be all.
  - name: retain_payments_min_days
    value: 1827
    until: 2025-03-12
    citation: 31 CFR 501.601
    checked: source
  - name: retain_payments_min_days
    value: 3653
    from: 2025-03-12
    citation: 31 CFR 501.601, as amended by 89 FR 74832
    checked: source

rules:
  # General licences are not considered.
  - name: embargo
    if: ":card_country: in ('CU', 'IR', 'KP')"
    then: refuse
    citation: 31 CFR parts 515, 560 and 510
    checked: no

examples:
  - facts: {amount: 900 usd, card_country: US}
    expect: nothing
  - facts: {amount: 9 usd, card_country: KP}
    expect: refuse
  - {at: 2025-03-11, expect: nothing, holds: ":retain_payments_min_days: = 1827"}
  - {at: 2025-03-12, expect: nothing, holds: ":retain_payments_min_days: = 3653"}
