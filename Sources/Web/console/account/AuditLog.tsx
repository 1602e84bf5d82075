import { Badge, Card, Column, Empty, Page, Table, Time } from "../../design";
import { byId } from "../api/objects";
import { Paged, usePaged } from "../parts/Paged";
import { Reference, Status } from "../parts/values";

interface Line {
  id: number;
  at: number;
  actor: string;
  actor_kind: "member" | "operator";
  address: string | null;
  action: string;
  object: string | null;
  livemode: boolean | null;
  outcome: "done" | "failed" | "unknown";
  detail: string | null;
}

function Change({ line }: { line: Line }): JSX.Element {
  const { action, object, livemode, detail } = line;
  return (
    <div className="wrapped">
      <strong>{action}</strong>{" "}
      {object && <Reference id={object} mode={livemode ? "live" : "test"} />}{" "}
      {livemode === false && <Badge>Test</Badge>}
      {detail && detail !== "done" && <div className="soft">{detail}</div>}
    </div>
  );
}

function Actor({ line }: { line: Line }): JSX.Element {
  return (
    <>
      <span className="cut" title={line.actor}>{line.actor}</span>
      <div className="aside">
        <Time at={line.at} />{line.actor_kind === "operator" && " · operator"}
      </div>
    </>
  );
}

const COLUMNS: Column<Line>[] = [
  { title: "Who", cell: (line) => <Actor line={line} /> },
  { title: "Action", fill: true, cell: (line) => <Change line={line} /> },
  { title: "From", from: "desk", cell: ({ address }) => <span className="soft">{address}</span> },
  { title: "Outcome", end: true, cell: ({ outcome }) => <Status of={outcome} /> },
];

export function AuditLog(): JSX.Element {
  const list = usePaged<Line>("/audit");
  const empty = <Empty title="Nothing yet">Sign-ins and changes appear here.</Empty>;
  return (
    <Page title="Audit log" lead="What members and operators did in this account, in both modes.">
      <Card>
        <Paged from={list}>
          {(rows) => (
            <Table label="Audit log" columns={COLUMNS} rows={rows} rowKey={byId} empty={empty} />
          )}
        </Paged>
      </Card>
    </Page>
  );
}
