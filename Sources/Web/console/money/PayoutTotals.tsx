import { Card, Column, Loaded, Table, formatAmount, formatCount, usePolling } from "../../design";
import { get } from "../api/client";
import { Payout } from "../api/objects";

/** The last three are shown only where they are not zero. */
const LINES = [
  ["charges", "Charges"],
  ["refunds", "Refunds"],
  ["disputes", "Disputes"],
  ["fees", "Fees"],
  ["other_payouts", "Manual and returned payouts"],
  ["adjustments", "Adjustments"],
  ["carried", "Carried over or reserved"],
] as const;

type Totals = Record<typeof LINES[number][0] | "count", number>;
type Row = readonly [label: string, amount: number];

/** The server adds up a large payout over several requests. */
async function fetchTotals(id: string, signal: AbortSignal): Promise<Totals> {
  let cursor: string | undefined;
  for (;;) {
    const values = { starting_after: cursor };
    const part = await get<Totals | { next: string }>(`/payout_totals/${id}`, values, signal);
    if (!("next" in part)) return part;
    cursor = part.next;
  }
}

export function PayoutTotals({ payout }: { payout: Payout }): JSX.Element {
  const found = usePolling(payout.id, (signal) => fetchTotals(payout.id, signal));
  const columns: Column<Row>[] = [
    { title: "Item", fill: true, cell: ([label]) => label },
    { title: "Sum", end: true, cell: ([, amount]) => formatAmount(amount, payout.currency) },
  ];
  const rows = (totals: Totals): Row[] => [
    ...LINES.filter(([name], place) => place < 4 || totals[name] !== 0)
      .map(([name, label]): Row => [label, totals[name]]),
    ["Payout", payout.amount],
  ];
  const count = found.data?.count;
  const note = count !== undefined && (
    <span className="soft">{formatCount(count)} {count === 1 ? "transaction" : "transactions"}</span>
  );
  return (
    <Card title="Totals" actions={note}>
      <Loaded from={found}>
        {(totals) => (
          <Table label="Totals" columns={columns} rows={rows(totals)} rowKey={([label]) => label} />
        )}
      </Loaded>
    </Card>
  );
}
