import {
  Badge, Button, Card, Column, Empty, Loaded, Notice, Page, Table, Time, useParameter, usePolling,
} from "../design";
import { get } from "./api";
import { Log, LogEntry } from "./types";
import { count, sentence } from "./words";

/** From "2026-11-28 11:40:38 UTC". */
function When({ text }: { text: string }): JSX.Element {
  const milliseconds = Date.parse(text.replace(" ", "T").replace(" UTC", "Z"));
  return milliseconds ? <Time at={milliseconds / 1000} /> : <>{text}</>;
}

function Result({ entry }: { entry: LogEntry }): JSX.Element {
  if (entry.is_done === undefined) return <Badge tone="warn">No result</Badge>;
  return entry.is_done ? <Badge tone="good">Done</Badge> : <Badge tone="bad">Not done</Badge>;
}

const COLUMNS: Column<LogEntry>[] = [
  { title: "Line", from: "tablet", cell: ({ number }) => <span className="soft">{number}</span> },
  { title: "When", from: "tablet", cell: ({ at }) => <When text={at} /> },
  {
    title: "Who",
    cell: ({ operator }) => (operator ? <strong>{operator}</strong> : <Badge>Unsigned</Badge>),
  },
  {
    title: "What",
    fill: true,
    cell: ({ request, result }) => (
      <div className="wrap">
        <code>{request}</code>
        {result && result.trim() !== "done" && <p className="log-result">{result}</p>}
      </div>
    ),
  },
  { title: "Result", cell: (entry) => <Result entry={entry} /> },
];

function Check({ log }: { log: Log }): JSX.Element {
  if (log.fault) {
    return (
      <Notice tone="bad">
        <strong>The log is not whole.</strong> {sentence(log.fault)} Keep a copy:{" "}
        <code>sunny audit --verify --output json</code>
      </Notice>
    );
  }
  return log.is_checked ? (
    <Notice tone="good">
      The chain and the signatures of {count(log.line_count, "line")} were checked on this machine.
    </Notice>
  ) : (
    <Notice>Not checked: start the console with <code>--operator</code>.</Notice>
  );
}

export function LogPage(): JSX.Element {
  const [before, setBefore] = useParameter("before");
  const path = `log?before=${Number(before) || ""}`;
  const log = usePolling(path, (signal) => get<Log>(path, signal));
  const show = (log: Log): JSX.Element => (
    <>
      {(log.line_count > 0 || log.fault) && <Check log={log} />}
      <Card>
        <Table
          label="Changes"
          columns={COLUMNS}
          rows={log.entries}
          rowKey={({ number }) => number}
          empty={
            <Empty title="No changes yet">
              Each change by an operator shows here, from this console or the command line.
            </Empty>
          }
        />
      </Card>
      <div className="row">
        {before && <Button onClick={() => setBefore("")}>Newest</Button>}
        {log.has_more && (
          <Button onClick={() => setBefore(`${log.entries[log.entries.length - 1]?.number}`)}>
            Older
          </Button>
        )}
      </div>
    </>
  );
  return (
    <Page
      title="Operators’ log"
      lead="Who changed what, the newest first."
      actions={<Button onClick={log.reload}>Refresh</Button>}
    >
      <Loaded from={log}>{show}</Loaded>
    </Page>
  );
}
