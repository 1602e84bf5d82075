import { Button, Card, Column, Empty, Link, Loaded, Table, Time } from "../../design";
import { formatCount, formatDuration } from "../../design";
import { at } from "../addresses";
import { LIVE_MS, useGet } from "../api/useGet";
import { useTask } from "../parts/forms";
import { announce } from "../parts/Toast";
import { Reference } from "../parts/values";
import { resend } from "./Events";
import { Coverage, HTTPStatus, MissingNodes } from "./Requests";

interface Attempt {
  event: string;
  type: string;
  at: number;
  status: number | null;
  error: string | null;
  duration_ms: number;
  try: number;
}

interface Waiting {
  event: string;
  tries: number;
  next_try: number;
}

const ATTEMPT_COLUMNS: Column<Attempt>[] = [
  { title: "Answer", cell: ({ status }) => <HTTPStatus status={status ?? 0} /> },
  {
    title: "Event",
    fill: true,
    cell: ({ event, type, error }) => (
      <>
        <Link to={at(`events/${event}`)}><code>{type}</code></Link>
        {error && <div className="aside" title={error}>{error}</div>}
      </>
    ),
  },
  { title: "Try", end: true, from: "desk", cell: (attempt) => attempt.try },
  { title: "Duration", end: true, from: "desk", cell: (it) => formatDuration(it.duration_ms) },
  { title: "Time", end: true, from: "tablet", cell: (attempt) => <Time at={attempt.at} /> },
];

const WAITING_COLUMNS: Column<Waiting>[] = [
  { title: "Event", fill: true, cell: ({ event }) => <Reference id={event} /> },
  { title: "Tries", end: true, from: "tablet", cell: ({ tries }) => tries },
  { title: "Next try", end: true, cell: ({ next_try }) => <Time at={next_try} /> },
];

function Resend({ send }: { send: () => Promise<string> }): JSX.Element {
  const task = useTask();
  const onClick = (): void => task.run(() =>
    send().then(announce, (error: Error) => announce(`Not sent. ${error.message}`)));
  return <Button small busy={task.isBusy} onClick={onClick}>Resend</Button>;
}

export function Deliveries({ endpoint }: { endpoint: string }): JSX.Element {
  type Report = Coverage & { data: Attempt[]; waiting: Waiting[]; backlog: number };
  const report = useGet<Report>("/deliveries", { endpoint }, LIVE_MS);
  const again: Column<{ event: string }> = {
    title: "Actions",
    untitled: true,
    end: true,
    cell: ({ event }) => <Resend send={() => resend(event, endpoint).finally(report.reload)} />,
  };
  return (
    <Loaded from={report}>
      {({ data, waiting, backlog, ...coverage }) => (
        <>
          <MissingNodes of={coverage} />
          {waiting.length > 0 && (
            <Card title="Waiting for a retry">
              <Table<Waiting>
                label="Waiting for a retry"
                columns={[...WAITING_COLUMNS, again]}
                rows={waiting}
                rowKey={({ event }) => event}
              />
            </Card>
          )}
          <Card
            title="Recent deliveries"
            lead={backlog > 0 && `Up to ${formatCount(backlog)} still to be sent.`}
          >
            <Table<Attempt>
              label="Recent deliveries"
              columns={[...ATTEMPT_COLUMNS, again]}
              rows={data}
              rowKey={(_, index) => data.length - index}
              empty={<Empty title="No recent deliveries">The next event appears here.</Empty>}
            />
          </Card>
        </>
      )}
    </Loaded>
  );
}
