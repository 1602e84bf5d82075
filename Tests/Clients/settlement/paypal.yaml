# The shape of PayPal's settlement report: unsigned hundredths, and rows of several types.
units: hundredths
columns:
  kind: Transaction Event Code
  reference: Invoice ID
  date: Transaction Completion Date
  currency: Gross Transaction Currency
  gross: Gross Transaction Amount
  side: Transaction Debit or Credit
  fees: Fee Amount
  fee_side: Fee Debit or Credit
kinds:
  sale: T00*
  refund: T1107
  chargeback: T1201
  fee: T01*
  payout: T04*
  ignored: [SF, SC, RF, RC]
  total: FF
