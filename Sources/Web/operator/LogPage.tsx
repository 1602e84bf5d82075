import { useState } from "react";
import {
  Badge, Button, Card, Column, Empty, Loaded, Notice, Page, Table, Time, useParameter, usePolling,
} from "../design";
import { get } from "./api";
import { Log, LogCheck, LogEntry } from "./types";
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
    cell: ({ who, merchant }) => (
      <div className="log-who">
        {who ? <strong>{who}</strong> : <Badge>Unsigned</Badge>}
        {merchant && <p className="log-result">{merchant}</p>}
      </div>
    ),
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

/** Reads the whole log, which may take a while. */
function Check({ round }: { round: number }): JSX.Element {
  const check = usePolling(`${round}`, (signal) => get<LogCheck>("log/check", signal));
  const show = ({ fault, line_count, hidden_lines }: LogCheck): JSX.Element => (fault ? (
    <Notice tone="bad">
      <strong>The log failed verification.</strong> {sentence(fault)} Keep a copy:{" "}
      <code>sunny audit --verify --output json</code>
    </Notice>
  ) : (
    <Notice tone="good">
      The hash chain of {count(line_count, "line")} and the operators’ signatures were checked on
      this machine.
      {hidden_lines.length > 0 && ` These lines hide a card number, so only their position in the
        chain was checked: ${hidden_lines.join(", ")}.`}
    </Notice>
  ));
  return <Loaded from={check}>{show}</Loaded>;
}

export function LogPage(): JSX.Element {
  const [before, setBefore] = useParameter("before");
  const [checks, setChecks] = useState(0);
  const path = `log?before=${Number(before) || ""}`;
  const log = usePolling(path, (signal) => get<Log>(path, signal));
  const show = ({ entries, older }: Log): JSX.Element => (
    <>
      <Card>
        <Table
          label="Changes"
          columns={COLUMNS}
          rows={entries}
          rowKey={({ number }) => number}
          empty={
            <Empty title="No changes yet">
              Each change by an operator or by a merchant’s team shows here.
            </Empty>
          }
        />
      </Card>
      <div className="row">
        {before && <Button onClick={() => setBefore("")}>Newest</Button>}
        {older && <Button onClick={() => setBefore(`${older}`)}>Older</Button>}
      </div>
    </>
  );
  const actions = (
    <>
      <Button onClick={log.reload}>Refresh</Button>
      <Button onClick={() => setChecks(checks + 1)}>Verify</Button>
    </>
  );
  return (
    <Page title="Audit log" lead="Who changed what, the newest first." actions={actions}>
      {checks > 0 && <Check round={checks} />}
      <Loaded from={log}>{show}</Loaded>
    </Page>
  );
}
