# The shape of Adyen's settlement details report.
files: settlement_detail_report_*.csv
time_zone: +01:00
adds_up_to_zero: true
columns:
  kind: Type
  reference: Merchant Reference
  case: Modification Reference
  date: Creation Date
  batch: [Merchant Account, Batch Number]
  currency: Gross Currency
  gross: [Gross Credit (GC), -Gross Debit (GC)]
  net_currency: Net Currency
  net: [Net Credit (NC), -Net Debit (NC)]
  fees: [Commission (NC), Markup (NC), Scheme Fees (NC), Interchange (NC)]
kinds:
  sale: Settled
  refund: Refunded
  refund_returned: RefundedReversed
  funds_withdrawn: Chargeback
  funds_reinstated: ChargebackReversed
  chargeback: SecondChargeback
  fee: [Fee, InvoiceDeduction, PaymentCost, MiscCosts]
  reserve: [DepositCorrection, ReserveAdjustment]
  carried: Balancetransfer
  payout: MerchantPayout
