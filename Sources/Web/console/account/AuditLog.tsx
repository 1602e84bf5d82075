import { Badge, Card, Empty, Page, Time } from "../../design";
import { Paged, usePaged } from "../parts/Paged";
import { Reference, Status } from "../parts/values";

interface Line {
  id: number;
  at: number;
  actor: string;
  actor_kind: "member" | "operator" | "move";
  address: string | null;
  action: string;
  object: string | null;
  livemode: boolean | null;
  outcome: "done" | "failed" | "unknown";
  detail: string | null;
}

function Entry({ line }: { line: Line }): JSX.Element {
  const { action, object, livemode, detail, outcome } = line;
  const actor = line.actor_kind === "operator" ? `Operator ${line.actor}` : line.actor;
  return (
    <li className="audit-entry">
      <div>
        <p className="row">
          <strong>{action}</strong>
          {object && <Reference id={object} mode={livemode ? "live" : "test"} />}
          {livemode === false && <Badge>Test</Badge>}
          {outcome !== "done" && <Status of={outcome} />}
        </p>
        {detail !== "done" && <p className="soft">{detail}</p>}
      </div>
      <div>
        <p>{actor}</p>
        <p className="aside"><Time at={line.at} />{line.address && ` · ${line.address}`}</p>
      </div>
    </li>
  );
}

function Entries({ lines }: { lines: Line[] }): JSX.Element {
  if (lines.length === 0) return <Empty title="Nothing yet">Changes appear here.</Empty>;
  return <ol className="items">{lines.map((line) => <Entry key={line.id} line={line} />)}</ol>;
}

export function AuditLog(): JSX.Element {
  const list = usePaged<Line>("/audit");
  return (
    <Page title="Audit log" lead="Changes by your team and by operators, in test and live mode.">
      <Card><Paged from={list}>{(lines) => <Entries lines={lines} />}</Paged></Card>
    </Page>
  );
}
