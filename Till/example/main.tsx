// An example till (docs/reference/api/till.md). Every sale is queued, with a network or without.
import { useEffect, useState } from "react";
import { createRoot } from "react-dom/client";
import {
  Badge, Card, Column, Empty, Failure, formatAmount, formatName, formatTime, Notice, Page, Stat,
  Stats, Table,
} from "../../Sources/Web/design";
import { openTill, QueuedSale, SaleResult, Status, Till, Upload } from "../library/browser";
import { SaleForm } from "./SaleForm";

type Row = QueuedSale & { result?: SaleResult };

const ROW_COUNT_MAX = 10;

const isLost = ({ result }: Row): boolean => result !== undefined && result.status !== "accepted";

/** The newest sales, and all that will never be charged. */
function shown(rows: Row[]): Row[] {
  return [...rows].sort((a, b) => b.number - a.number)
    .filter((row, place) => place < ROW_COUNT_MAX || isLost(row));
}

function App({ till, first }: { till: Till; first: Status }): JSX.Element {
  const [{ state, device, limits, queue, uploadBy }, setStatus] = useState(first);
  const [rows, setRows] = useState<Row[]>(first.queue);
  const [upload, setUpload] = useState<Upload>();

  useEffect(() => till.keepUploading(async (done) => {
    const results = new Map(done.results.map((result) => [result.number, result]));
    setRows((old) => old.map((row) => ({ ...row, result: results.get(row.number) ?? row.result })));
    setUpload(done);
    setStatus(await till.status());
  }), [till]);

  async function add(sale: QueuedSale): Promise<void> {
    setRows((old) => [...old, sale]);
    setStatus((old) => ({ ...old, queue: [...old.queue, sale] }));
    setStatus(await till.status());
  }

  function badge(row: Row): JSX.Element {
    if (isLost(row)) return <Badge tone="bad">{formatName(row.result?.code ?? "refused")}</Badge>;
    const isQueued = queue.some(({ number }) => number === row.number);
    return isQueued ? <Badge tone="warn">Queued</Badge> : <Badge tone="good">Uploaded</Badge>;
  }

  const columns: Column<Row>[] = [
    { title: "Sale", cell: (row) => row.number },
    { title: "Time", cell: (row) => formatTime(row.storedAt), fill: true },
    { title: "Amount", cell: (row) => formatAmount(row.amount, row.currency), end: true },
    { title: "Status", cell: badge },
  ];
  const sums = limits.flatMap(({ currency, max_sum: most }) => {
    const sum = queue.reduce((all, one) => all + (one.currency === currency ? one.amount : 0), 0);
    return sum > 0 ? [`${formatAmount(sum, currency)} of ${formatAmount(most, currency)}`] : [];
  });
  const isOffline = upload?.error?.code === "unreachable";
  const link = isOffline ? <Badge tone="warn">Offline</Badge> : <Badge tone="good">Online</Badge>;

  return (
    <Page title="Till" badge={upload && link} lead={<code>{device}</code>}>
      {upload?.error && !isOffline && <Failure error={upload.error} />}
      <Stats>
        <Stat label="Queued sales" value={queue.length} note={sums.join(", ")} />
        <Stat label="Upload by" value={uploadBy ? formatTime(uploadBy) : "–"} />
      </Stats>
      <div className="columns">
        <Card title="New sale" lead="The bank is asked later, and the shop bears a decline.">
          {state === "active"
            ? <SaleForm till={till} limits={limits} onSale={add} />
            : <Notice tone="bad">This device is {state}, and takes no more sales.</Notice>}
        </Card>
        <Card title="Latest sales" lead="Approvals and declines are in the merchant's console.">
          <Table
            label="Latest sales" columns={columns} rows={shown(rows)} rowKey={(row) => row.number}
            empty={<Empty title="No sales yet">Switch the network off, and make one.</Empty>}
          />
        </Card>
      </div>
    </Page>
  );
}

async function askShop<T>(path: string, request?: RequestInit): Promise<T> {
  const response = await fetch(path, request);
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

async function start(): Promise<JSX.Element> {
  const { serviceWorker } = navigator;
  if (!serviceWorker.controller) await serviceWorker.register("/worker.js");
  const till = await openTill(await askShop("/settings"));
  // Two new tabs must not register the same key twice.
  await navigator.locks.request("register", async () => {
    if ((await till.status()).state !== "unregistered") return;
    await till.register(await askShop("/register", { method: "POST", body: till.publicKey }));
  });
  await serviceWorker.ready;
  return <App till={till} first={await till.status()} />;
}

const root = createRoot(document.getElementById("till") as HTMLElement);
start()
  .catch((error: Error) => <Failure error={error} retry={() => location.reload()} />)
  .then((page) => root.render(page));
