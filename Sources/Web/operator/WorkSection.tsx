import { Badge, Card, Column, Table, usePolling } from "../design";
import { get } from "./api";

const PAUSE_MS = 5000;

interface Work {
  id: string;
  name: string;
  state: "trapped" | "failed" | "paused";
  node: string;
  detail: string;
}

const STATES = { trapped: "Crashed", failed: "Failed", paused: "Paused" } as const;

const COLUMNS: Column<Work>[] = [
  { title: "Id", cell: ({ id }) => <code>{id}</code> },
  {
    title: "State",
    cell: ({ state }) => <Badge tone={state === "paused" ? "warn" : "bad"}>{STATES[state]}</Badge>,
  },
  { title: "Work", fill: true, cell: ({ name, detail }) => (detail ? `${name}; ${detail}` : name) },
  { title: "Node", from: "tablet", cell: ({ node }) => node },
];

/** Shown only while some work is set aside or paused. */
export function WorkSection(): JSX.Element | null {
  const { data } = usePolling("work", (signal) => get<{ work: Work[] }>("work", signal), PAUSE_MS);
  if (!data?.work.length) return null;
  return (
    <Card
      title="Work that is set aside"
      lead="It waits for sunny work retry, or for sunny work resume if it is paused."
    >
      <Table label="Work that is set aside" columns={COLUMNS} rows={data.work} rowKey={({ id }) => id} />
    </Card>
  );
}
