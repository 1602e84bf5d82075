import { ReactNode } from "react";
import {
  Card, Column, CopyButton, Empty, Facts, Loaded, Page, Segments, Select, Table,
} from "../../design";
import { Time } from "../../design";
import { useCan } from "../access/session";
import { at } from "../addresses";
import { post } from "../api/client";
import { Endpoint, List, MerchantEvent, byId } from "../api/objects";
import { useGet } from "../api/useGet";
import { CustomerName } from "../customers/CustomerName";
import { Action } from "../parts/Action";
import { CopyableId } from "../parts/Copy";
import { Detail } from "../parts/Detail";
import { Entries } from "../parts/forms";
import { Paged, useFilter, usePaged } from "../parts/Paged";
import { Reference, money } from "../parts/values";

const TYPES = [
  ["", "All"],
  ["payment_intent.*", "Payments"],
  ["refund.*", "Refunds"],
  ["charge.dispute.*", "Disputes"],
  ["customer.*", "Customers"],
  ["payout.*", "Payouts"],
] as const;

function amountOf({ data: { object: { amount, currency } } }: MerchantEvent): ReactNode {
  return amount !== undefined && currency && money({ amount, currency });
}

interface EventTableProps {
  rows: MerchantEvent[];
  empty: ReactNode;
  /** For the page of their object. */
  brief?: boolean;
}

export function EventTable({ rows, empty, brief }: EventTableProps): JSX.Element {
  const about: Column<MerchantEvent>[] = [
    {
      title: "Object",
      from: "desk",
      cell: ({ data: { object: { id } } }) => id?.startsWith("cus_")
        ? <span className="cut"><CustomerName id={id} /></span>
        : <code className="soft">{id}</code>,
    },
    { title: "Amount", end: true, from: "tablet", cell: amountOf },
  ];
  const columns: Column<MerchantEvent>[] = [
    { title: "Type", fill: true, cell: ({ type }) => <code className="event-type">{type}</code> },
    ...(brief ? [] : about),
    { title: "Created", end: true, cell: ({ created }) => <Time at={created} /> },
  ];
  const href = ({ id }: MerchantEvent): string => at(`events/${id}`);
  return <Table label="Events" rowKey={byId} {...{ columns, rows, href, empty }} />;
}

export function Events(): JSX.Element {
  const [type, setType] = useFilter("type");
  const list = usePaged<MerchantEvent>("/v1/events", { type: type || undefined });
  const empty = <Empty title="No events">Each change appears here, and stays for 30 days.</Empty>;
  return (
    <Page title="Events">
      <div><Segments label="Type" options={TYPES} value={type} onChange={setType} /></div>
      <Card><Paged from={list}>{(rows) => <EventTable rows={rows} empty={empty} />}</Paged></Card>
    </Page>
  );
}

export async function resend(event: string, endpoint: string): Promise<string> {
  await post(`/v1/events/${event}/retry`, { webhook_endpoint: endpoint });
  return "The event is on its way.";
}

function EndpointChoice(): JSX.Element {
  const endpoints = useGet<List<Endpoint>>("/v1/webhook_endpoints", { limit: 100 });
  return (
    <Loaded from={endpoints}>
      {({ data }) => (
        <Select
          label="Endpoint"
          name="endpoint"
          options={data.map(({ id, url }) => [id, url])}
          hint={data.length === 0 && "You have none yet. Add one under Webhooks."}
          required
        />
      )}
    </Loaded>
  );
}

export function EventPage({ id }: { id: string }): JSX.Element {
  const found = useGet<MerchantEvent>(`/v1/events/${id}`);
  const run = (entries: Entries): Promise<string> => resend(id, entries.text("endpoint"));
  const actions = useCan("develop") && <Action label="Resend" run={run}><EndpointChoice /></Action>;
  const json = JSON.stringify(found.data, null, 2);
  return (
    <Detail noun="Event" from={found}>
      {({ type, created, request, data: { object } }, back) => (
        <Page title={type} back={back} actions={actions}>
          <Card title="Details">
            <Facts
              facts={[
                ["ID", <CopyableId id={id} />],
                ["Created", <Time at={created} />],
                ["Object", object.id && <Reference id={object.id} />],
                ["Payment", object.payment_intent && <Reference id={object.payment_intent} />],
                ["Customer", object.customer && <Reference id={object.customer} />],
                ["Request", request.id && <code>{request.id}</code>],
              ]}
            />
          </Card>
          <Card title="Body" actions={<CopyButton text={json} what="body" />}>
            <pre>{json}</pre>
          </Card>
        </Page>
      )}
    </Detail>
  );
}
