import { Column, Empty, Table, Time, formatAmount, formatName, usePolling } from "../../design";
import { addressOf, at } from "../addresses";
import { Transaction, byId } from "../api/objects";
import { Status, money } from "../parts/values";
import { FUNDS_MS, Funds, fundsStatus, withPayouts } from "./funds";

function type({ reporting_category: category, exchange_rate: rate }: Transaction): JSX.Element {
  return <>{formatName(category)}{rate && <div className="aside">converted</div>}</>;
}

const COLUMNS: Column<Funds>[] = [
  { title: "Type", cell: type },
  {
    title: "Description",
    fill: true,
    from: "tablet",
    cell: (row) => row.description ?? <code className="soft">{row.source}</code>,
  },
  { title: "Amount", end: true, from: "desk", cell: money },
  { title: "Fee", end: true, from: "desk", cell: (row) => formatAmount(row.fee, row.currency) },
  { title: "Net", end: true, cell: (row) => formatAmount(row.net, row.currency) },
  { title: "Funds", cell: (row) => <Status of={fundsStatus(row)} /> },
  { title: "Created", end: true, from: "tablet", cell: (row) => <Time at={row.created} /> },
];

const BRIEF = COLUMNS.filter(({ title }) => title !== "Description" && title !== "Funds");

/** `brief` is for the page of their source. */
export function TransactionTable(props: { rows: Transaction[]; brief?: boolean }): JSX.Element {
  const { brief } = props;
  const asked = brief ? [] : props.rows;
  const key = asked.map(({ id, status }) => id + status).join();
  const { data } = usePolling(key, (signal) => withPayouts(asked, signal), FUNDS_MS);
  const rows = data?.length ? data : props.rows;
  return (
    <Table
      label="Transactions"
      columns={brief ? BRIEF : COLUMNS}
      rows={rows}
      rowKey={byId}
      href={brief ? undefined : ({ source }) => addressOf(source ?? "") ?? at("balance")}
      empty={
        <Empty title="No transactions">
          Each capture, refund, dispute and payout appears here with its fee.
        </Empty>
      }
    />
  );
}
