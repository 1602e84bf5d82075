import { Card, Column, Empty, Page, Table, Time, formatName } from "../../design";
import { at } from "../addresses";
import { Refund, byId } from "../api/objects";
import { Export } from "../parts/Export";
import { Paged, usePaged } from "../parts/Paged";
import { Status, money } from "../parts/values";

/** The payer's bank finds the refund by it. Only ISO 8583 acquirers pass one on. */
function bankReference({ destination_details: { card } }: Refund): JSX.Element {
  return card?.reference ? <code>{card.reference}</code> : <span className="soft">None</span>;
}

/** `brief` is for the page of their payment. */
export function RefundTable({ rows, brief }: { rows: Refund[]; brief?: boolean }): JSX.Element {
  const reason: Column<Refund> = {
    title: "Reason",
    from: "desk",
    cell: (refund) => refund.reason && formatName(refund.reason),
  };
  const columns: Column<Refund>[] = [
    { title: "Amount", end: true, cell: money },
    { title: "Status", cell: (refund) => <Status of={refund.status} /> },
    {
      title: "ID",
      fill: true,
      from: "tablet",
      cell: ({ id }) => <code className="soft">{id}</code>,
    },
    { title: "Bank reference", from: "tablet", cell: bankReference },
    ...(brief ? [] : [reason]),
    { title: "Created", end: true, cell: (refund) => <Time at={refund.created} /> },
  ];
  return (
    <Table
      label="Refunds"
      columns={columns}
      rows={rows}
      rowKey={byId}
      href={brief ? undefined : (refund) => at(`payments/${refund.payment_intent}`)}
      empty={<Empty title="No refunds">Refund a payment from its page, in whole or in part.</Empty>}
    />
  );
}

export function Refunds(): JSX.Element {
  const list = usePaged<Refund>("/v1/refunds");
  return (
    <Page title="Refunds" actions={<Export kind="refunds" />}>
      <Card><Paged from={list}>{(rows) => <RefundTable rows={rows} />}</Paged></Card>
    </Page>
  );
}
