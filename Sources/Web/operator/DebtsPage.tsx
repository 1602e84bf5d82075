// Merchants' debts by age.
import {
  amountText, Card, Column, Empty, formatAmount, formatWritten, Loaded, Page, Table, usePolling,
} from "../design";
import { amountIn, FormButton } from "./FormDialog";
import {
  amountColumn, MerchantName, merchantPath, ModeSwitch, Money, read, useMode,
} from "./merchantParts";
import { useAfterChanges } from "./parts";
import { Form } from "./types";
import { count } from "./words";

interface Debt extends Money {
  merchant: string;
  name: string;
  is_closed: boolean;
  since: string;
  days: number;
  may_be_older: boolean;
}

function Buttons({ merchant, name, amount, currency }: Debt): JSX.Element {
  const mode = useMode();
  const form = (verb: string, action: string, effect: string): Form => ({
    title: `${verb}: ${name}`,
    verb,
    lead: `${merchant} owes ${formatAmount(amount, currency)} in ${mode} mode. ${effect}`,
    path: `debts/${action}`,
    fixed: { merchant, mode, currency },
    inputs: [
      {
        name: "amount",
        label: `Amount in ${currency.toUpperCase()}`,
        read: amountIn(currency),
        initial: amountText(amount, currency),
      },
      { name: "note", label: "Note", hint: "Such as the bank’s reference. Use each note once." },
    ],
  });
  return (
    <div className="row">
      <FormButton form={form("Book as repaid", "repaid", "Book only money that your bank has.")} />
      <FormButton form={form("Write off", "write-off", "The amount becomes your loss.")} />
    </div>
  );
}

const COLUMNS: Column<Debt>[] = [
  {
    title: "Merchant",
    cell: (it) =>
      <MerchantName id={it.merchant} name={it.name + (it.is_closed ? " (closed)" : "")} />,
  },
  amountColumn("Debt", ({ amount }) => amount),
  { title: "Age", cell: (it) => count(it.days, "day") + (it.may_be_older ? " or more" : "") },
  { title: "Since", from: "desk", cell: ({ since }) => formatWritten(since) },
  { title: "Book", untitled: true, end: true, cell: (debt) => <Buttons {...debt} /> },
];

export function DebtsPage(): JSX.Element {
  const mode = useMode();
  const found = useAfterChanges(
    usePolling(mode, (signal) => read<{ debts: Debt[] }>("debts", { mode }, signal)));
  return (
    <Page title="Debts" lead="Negative balances, the oldest first." actions={<ModeSwitch />}>
      <Card>
        <Loaded from={found}>
          {({ debts }) => (
            <Table
              label="Debts"
              columns={COLUMNS}
              rows={debts}
              rowKey={({ merchant, currency }) => `${merchant} ${currency}`}
              href={({ merchant }) => merchantPath(merchant, mode)}
              empty={<Empty title={`No debts in ${mode} mode`} />}
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
