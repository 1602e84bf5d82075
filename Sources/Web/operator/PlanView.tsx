import { Notice, Table } from "../design";
import { Move, Offer, Plan } from "./types";
import { capital, sentence } from "./words";

const REASONS: Record<Move["reason"], string> = {
  transfer: "At once",
  hand_over: "Handed over",
  home: "Returns to its home region",
  load: "Balances the load",
};

function Arrow({ from, to }: { from: string | number; to: string | number }): JSX.Element {
  if (from === to) return <span className="soft">{to}, unchanged</span>;
  return (
    <>
      {from} <span aria-hidden="true" className="soft">→</span>
      <span className="visually-hidden">to</span> <strong>{to}</strong>
    </>
  );
}

function Leaders({ moves, loads }: Plan): JSX.Element {
  if (moves.length === 0) return <p>No leader moves.</p>;
  return (
    <>
      <div className="plan-moves">
        <Table
          label="Leaders that move"
          rows={moves}
          rowKey={(_, place) => place}
          columns={[
            { title: "What moves", cell: ({ group }) => capital(group) },
            { title: "Leader", cell: ({ from, to }) => <Arrow from={from} to={to} /> },
            { title: "How", from: "tablet", cell: ({ reason }) => REASONS[reason] },
          ]}
        />
      </div>
      <ul className="plan-loads" aria-label="Shards that each node leads">
        {loads.map(({ node, before, after }) => (
          <li key={node}>
            <span className="soft">{node} leads</span> <Arrow from={before} to={after} />
          </li>
        ))}
      </ul>
      {moves.some(({ reason }) => reason === "load") && (
        <p className="field-hint">
          This is a forecast. Nodes balance the load one shard at a time, and may move other shards.
        </p>
      )}
    </>
  );
}

export function PlanView({ plan }: Offer): JSX.Element {
  if (plan.refusal) {
    return <Notice tone="bad"><strong>Not possible now.</strong> {sentence(plan.refusal)}</Notice>;
  }
  return (
    <>
      {plan.warnings.map((text) => <Notice key={text} tone="warn">{sentence(text)}</Notice>)}
      {plan.split && <p>The new shard {plan.split.child} gets slots {plan.split.slots}.</p>}
      {plan.loads.length > 0 && <Leaders {...plan} />}
      {plan.routes.map(({ region, mode, before = "no link", after = "no link" }) => (
        <p key={region}>New {mode} payments in {region} take <Arrow from={before} to={after} /></p>
      ))}
    </>
  );
}
