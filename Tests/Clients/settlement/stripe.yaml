# The shape of Stripe's itemized payout reconciliation: each batch is paid, without a row for it.
columns:
  kind: reporting_category
  reference: "payment_metadata[rrn]"
  case: source_id
  date: created_utc
  batch: automatic_payout_id
  currency: currency
  gross: gross
  fees: fee
  net: net
kinds:
  sale: charge
  refund: refund
  refund_returned: refund_failure
  funds_withdrawn: dispute
  funds_reinstated: dispute_reversal
  fee: fee
