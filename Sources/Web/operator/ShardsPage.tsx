import { ReactNode, useState } from "react";
import {
  Badge, Button, Card, Column, Empty, formatCount, Page, Segments, Table, useParameter,
} from "../design";
import { isWell, margin } from "./health";
import { ChangeButton, NodeLink, ReplicaBadge, StateBadge } from "./parts";
import { Cluster, LinkShard, Shard } from "./types";
import { State } from "./words";
import { WorkSection } from "./WorkSection";

/** A cluster may have 16,384 shards, and each row is drawn at each reading. */
const PAGE_ROWS = 64;

function shardState(shard: Shard): State {
  if (margin(shard) < 0) return ["bad", "No majority"];
  if (!shard.leader) return ["warn", "No leader"];
  if (!shard.is_settled) return ["info", "Moving"];
  return isWell(shard) ? ["good", "Replicated"] : ["warn", "Degraded"];
}

function Transfer({ shard: { number, leader, replicas } }: { shard: Shard }): JSX.Element | null {
  const others = replicas.filter(({ state }) => state !== "leader");
  const target = others.find(({ state }) => state === "follower") ?? others[0];
  if (!target || !leader) return null;
  const change = { kind: "transfer", shard: number, node: target.node } as const;
  return <ChangeButton change={change} verb="Transfer" object={`shard ${number}`} />;
}

function Changes({ shard }: { shard: Shard }): JSX.Element {
  const change = { kind: "split", shard: shard.number } as const;
  const name = `shard ${shard.number}`;
  return (
    <div className="shard-changes">
      <Transfer shard={shard} />
      {shard.slots && <ChangeButton change={change} verb="Split" object={name} />}
    </div>
  );
}

const COLUMNS: Column<Shard>[] = [
  { title: "Shard", cell: ({ number }) => <strong>{number}</strong> },
  { title: "State", cell: (shard) => <StateBadge state={shardState(shard)} /> },
  { title: "Leader", cell: ({ leader }) => <NodeLink name={leader} /> },
  { title: "Slots", from: "desk", cell: ({ slots }) => slots ?? "None" },
  { title: "Home", from: "desk", cell: ({ home }) => home ?? "Anywhere" },
  {
    title: "Replicas",
    from: "tablet",
    fill: true,
    cell: ({ replicas }) => (
      <div className="row">
        {replicas.map((one) => <ReplicaBadge key={one.node} replica={one} />)}
      </div>
    ),
  },
  { title: "Term", end: true, from: "desk", cell: ({ term }) => formatCount(term) },
  { title: "Committed", end: true, from: "desk", cell: (shard) => formatCount(shard.commit_index) },
  { title: "Change", untitled: true, end: true, cell: (shard) => <Changes shard={shard} /> },
];

export function ShardTable({ shards, empty }: { shards: Shard[]; empty: ReactNode }): JSX.Element {
  const [limit, setLimit] = useState(PAGE_ROWS);
  return (
    <>
      <Table
        label="Shards"
        columns={COLUMNS}
        rows={shards.slice(0, limit)}
        rowKey={({ number }) => number}
        empty={empty}
      />
      {shards.length > limit && (
        <Button onClick={() => setLimit(limit + PAGE_ROWS)}>
          Show more of {formatCount(shards.length)}
        </Button>
      )}
    </>
  );
}

const LINK_COLUMNS: Column<LinkShard>[] = [
  { title: "Region", cell: ({ region }) => <strong>{region}</strong> },
  { title: "Leader", cell: ({ leader }) => <NodeLink name={leader} /> },
  {
    title: "Replicas",
    fill: true,
    cell: ({ replicas, is_settled }) => (
      <>{replicas.join(", ")} {!is_settled && <Badge tone="info">Moving</Badge>}</>
    ),
  },
];

const FILTERS = [["", "All"], ["attention", "Need attention"], ["moving", "Moving"]] as const;

export function ShardsPage({ cluster: { map } }: { cluster: Cluster }): JSX.Element {
  const [filter, setFilter] = useParameter("show");
  const shards = map.shards.filter((shard) =>
    filter === "moving" ? !shard.is_settled : filter !== "attention" || !isWell(shard));
  const empty = filter === "moving"
    ? <Empty title="No shard is moving">Shards move when a node joins or leaves.</Empty>
    : <Empty title="No shard needs attention">Each has a leader and all its replicas.</Empty>;
  return (
    <Page
      title="Shards"
      lead="Each merchant belongs to one shard. A majority of its replicas commits each change."
      actions={
        <Segments<string> label="Show" options={FILTERS} value={filter} onChange={setFilter} />
      }
    >
      <WorkSection />
      <Card><ShardTable shards={shards} empty={empty} /></Card>
      <Card title="Link shards" lead="Each leader runs its region’s links to acquirers.">
        <Table
          label="Link shards"
          columns={LINK_COLUMNS}
          rows={map.link_shards}
          rowKey={({ region }) => region}
          empty={<Empty title="None yet">Start a majority of the nodes.</Empty>}
        />
      </Card>
    </Page>
  );
}
