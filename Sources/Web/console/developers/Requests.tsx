import { Badge, Card, Column, Empty, Loaded, Notice, Page, Segments, Table } from "../../design";
import { Time, formatDuration, useParameter } from "../../design";
import { byId } from "../api/objects";
import { LIVE_MS, useGet } from "../api/useGet";
import { Reference } from "../parts/values";

/** Each node remembers the requests that it served; an answer says how many of them took part. */
export interface Coverage {
  nodes: number;
  nodes_answered: number;
}

interface LoggedRequest {
  id: string;
  at: number;
  method: string;
  route: string;
  object: string | null;
  status: number;
  error_code: string | null;
  duration_ms: number;
  node: string;
  key: string;
}

export function MissingNodes({ of }: { of: Coverage }): JSX.Element | null {
  if (of.nodes_answered >= of.nodes) return null;
  return (
    <Notice>
      {of.nodes_answered} of {of.nodes} nodes answered. Requests and deliveries of the others are
      missing here; payments are not.
    </Notice>
  );
}

export function HTTPStatus({ status }: { status: number }): JSX.Element {
  const tone = status >= 500 ? "bad" : status >= 300 ? "warn" : "good";
  return status ? <Badge tone={tone}>{status}</Badge> : <Badge tone="bad">No answer</Badge>;
}

const COLUMNS: Column<LoggedRequest>[] = [
  { title: "Status", cell: ({ status }) => <HTTPStatus status={status} /> },
  {
    title: "Request",
    fill: true,
    cell: ({ method, route, error_code, id, node, key }) => (
      <>
        <code>{method} {route}</code> <span className="soft">{error_code}</span>
        <div className="aside">{[id, key, node].filter(Boolean).join(" · ")}</div>
      </>
    ),
  },
  { title: "Object", from: "desk", cell: ({ object }) => object && <Reference id={object} /> },
  { title: "Duration", end: true, from: "tablet", cell: (it) => formatDuration(it.duration_ms) },
  { title: "Time", end: true, from: "tablet", cell: ({ at }) => <Time at={at} /> },
];

const FILTERS = [["", "All"], ["true", "Failed"]] as const;

export function Requests(): JSX.Element {
  const [failed, setFailed] = useParameter("failed");
  const values = { failed: failed ? true : undefined };
  const log = useGet<Coverage & { data: LoggedRequest[] }>("/requests", values, LIVE_MS);
  const empty = (
    <Empty title={failed ? "No failed requests" : "No requests"}>
      Requests with your API keys appear here within seconds.
    </Empty>
  );
  return (
    <Page
      title="Requests"
      lead="The newest 100, without their bodies. A node's restart clears its part of the log."
      actions={<Segments label="Show" options={FILTERS} value={failed} onChange={setFailed} />}
    >
      {log.data && <MissingNodes of={log.data} />}
      <Card>
        <Loaded from={log}>
          {({ data: rows }) => (
            <Table label="Requests" columns={COLUMNS} rows={rows} rowKey={byId} empty={empty} />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
