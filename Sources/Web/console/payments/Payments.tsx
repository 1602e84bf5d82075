import { Card, Empty, Loaded, Page, Segments, navigate, useParameter } from "../../design";
import { usePolling } from "../../design";
import { at } from "../addresses";
import { get } from "../api/client";
import { List } from "../api/objects";
import { NoPayments, TestPayment } from "../developers/TestPayment";
import { Export } from "../parts/Export";
import { Paged, useFilter, usePaged } from "../parts/Paged";
import { PaymentRow, PaymentTable, WITH_CHARGES, WITH_PAYMENTS } from "./PaymentTable";
import { Reading, readingsOf } from "./readings";

const FILTERS = [
  ["", "All"],
  ["succeeded", "Succeeded"],
  ["uncaptured", "Uncaptured"],
  ["failed", "Failed"],
  ["refunded", "Refunded"],
  ["disputed", "Disputed"],
] as const;

export function Payments(): JSX.Element {
  const text = useParameter("q")[0].trim();
  const filter = (word: string): void => navigate(at(word ? `payments?q=${word}` : "payments"));
  return (
    <Page title="Payments" actions={<><Export kind="payments" /><TestPayment /></>}>
      <div><Segments label="Status" options={FILTERS} value={text} onChange={filter} /></div>
      {text ? <Search key={text} text={text} /> : <Newest />}
    </Page>
  );
}

function Newest(): JSX.Element {
  const list = usePaged<PaymentRow>("/v1/payment_intents", WITH_CHARGES);
  return (
    <Card>
      <Paged from={list}>{(rows) => <PaymentTable rows={rows} empty={<NoPayments />} />}</Paged>
    </Card>
  );
}

/** The first reading with a match, or else the first. */
async function likeliest(readings: [Reading, ...Reading[]], signal: AbortSignal): Promise<Reading> {
  for (const reading of readings.length > 1 ? readings : []) {
    const values = { query: reading.query, limit: 1 };
    // The search that follows shows a failure, if it matters.
    const found = await get<List<unknown>>(`/v1/${reading.source}/search`, values, signal)
      .catch(() => undefined);
    if (found?.data.length) return reading;
  }
  return readings[0];
}

function Search({ text }: { text: string }): JSX.Element {
  const readings = readingsOf(text);
  const [chosen, choose] = useFilter("as");
  const reading = usePolling(chosen, async (signal) =>
    readings.find(({ label }) => label === chosen) ?? likeliest(readings, signal));
  const options = readings.map(({ label }) => [label, label] as const);
  const current = reading.data?.label ?? chosen;
  return (
    <Card>
      {!FILTERS.some(([word]) => word === text) && (
        <div className="row readings">
          <span className="soft">Searched as</span>
          {options.length > 1
            ? <Segments label="Searched as" options={options} value={current} onChange={choose} />
            : current}
        </div>
      )}
      <Loaded from={reading}>{(one) => <Matches reading={one} />}</Loaded>
    </Card>
  );
}

function Matches({ reading: { source, query } }: { reading: Reading }): JSX.Element {
  const values = { query, ...(source === "charges" ? WITH_PAYMENTS : WITH_CHARGES) };
  const list = usePaged<PaymentRow>(`/v1/${source}/search`, values);
  const empty = (
    <Empty title="No payment matches">
      Try an amount (<code>10.99</code>, <code>500 jpy</code>), an email address, the last four
      digits of a card, metadata (<code>order:17</code>) or a status, or several of them.
    </Empty>
  );
  return <Paged from={list}>{(rows) => <PaymentTable rows={rows} empty={empty} />}</Paged>;
}
