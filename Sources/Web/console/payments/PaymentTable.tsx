import { ReactNode } from "react";
import { Column, Table, Time } from "../../design";
import { at } from "../addresses";
import { Charge, Payment } from "../api/objects";
import { CustomerName } from "../customers/CustomerName";
import { MethodLabel } from "../parts/methods";
import { Status, money } from "../parts/values";
import { statusOfCharge, statusOfPayment } from "./status";

/** The parameter with which lists of payments come as the table needs them. */
export const WITH_CHARGES = { expand: ["data.latest_charge"] };
/** The same for charges. */
export const WITH_PAYMENTS = { expand: ["data.payment_intent"] };

type BareCharge = Omit<Charge, "payment_intent">;
type FoundCharge = BareCharge & { payment_intent: { id: string; status: string } };

/** Searches for a card find charges, which stand for their payments. */
export type PaymentRow = Payment | FoundCharge;

const isCharge = (row: PaymentRow): row is FoundCharge => "payment_intent" in row;
const chargeOf = (row: PaymentRow): BareCharge | null => isCharge(row) ? row : row.latest_charge;
const paymentOf = (row: PaymentRow): string => isCharge(row) ? row.payment_intent.id : row.id;
const statusOf = (row: PaymentRow): string =>
  isCharge(row) ? statusOfCharge(row, row.payment_intent) : statusOfPayment(row);

function payer(row: PaymentRow): ReactNode {
  const billing = chargeOf(row)?.billing_details;
  const known = billing?.name ?? row.receipt_email ?? billing?.email;
  const name = row.customer ? <CustomerName id={row.customer} otherwise={known} /> : known;
  return <span className="cut">{name}</span>;
}

/** A phone has no columns for the payer and the order. */
function status(row: PaymentRow): ReactNode {
  const billing = chargeOf(row)?.billing_details;
  const known = row.description ?? billing?.name ?? row.receipt_email ?? billing?.email;
  return <><Status of={statusOf(row)} /><span className="cut aside on-phone">{known}</span></>;
}

function method(row: PaymentRow): ReactNode {
  const charge = chargeOf(row);
  return charge && <MethodLabel of={charge.payment_method_details} />;
}

const COLUMNS: Column<PaymentRow>[] = [
  { title: "Amount", end: true, cell: money },
  { title: "Status", cell: status },
  {
    title: "Description",
    fill: true,
    from: "tablet",
    cell: (row) => row.description ?? <code className="soft">{paymentOf(row)}</code>,
  },
  { title: "Customer", from: "desk", cell: payer },
  { title: "Method", from: "desk", cell: method },
  { title: "Created", end: true, cell: (row) => <Time at={row.created} /> },
];

export function PaymentTable(props: { rows: PaymentRow[]; empty: ReactNode }): JSX.Element {
  return (
    <Table
      label="Payments"
      columns={COLUMNS}
      rowKey={(row) => row.id}
      href={(row) => at(`payments/${paymentOf(row)}`)}
      {...props}
    />
  );
}
