import { Column, formatCount, Loaded, Notice, Page, usePolling } from "../design";
import { get } from "./api";
import { ChangeButton, List, NodeLink, StateBadge } from "./parts";
import { capital, sentence, State } from "./words";

interface Member {
  name: string;
  region: string;
  set?: "blue" | "green";
  standing: string;
  is_up: boolean;
  versions?: string;
  replicas: number;
  leads: number;
}

interface Figures {
  name: string;
  requests: number;
  errors: number;
  payments: number;
  declines: number;
  p90_milliseconds?: number;
}

interface Canary {
  merchants: number;
  all_merchants: number;
  mode: string;
  missing_payments: number;
  figures: Figures[];
}

interface Release {
  stage: "idle" | "blue" | "canary" | "green";
  version: number;
  members: Member[];
  groups: number;
  pending: number;
  obstacle?: string;
  canary?: Canary;
  verdict?: { text: string };
}

interface Edge {
  name: string;
  instance: string;
  jurisdiction: string;
  release: string;
  members: string[];
  requests: number;
}

/** Each reading asks every node. */
const PAUSE_MS = 2000;

const STAGES: Record<Release["stage"], State | undefined> = {
  idle: undefined,
  blue: ["info", "Blue serves"],
  canary: ["warn", "Canary"],
  green: ["good", "Green serves"],
};

function state({ is_up, standing }: Member): State {
  if (!is_up) return ["bad", "Down"];
  return standing === "active" ? ["good", "Up"] : ["warn", capital(standing)];
}

const MEMBERS: Column<Member>[] = [
  { title: "Node", fill: true, cell: ({ name }) => <NodeLink name={name} /> },
  { title: "Region", from: "tablet", cell: ({ region }) => region },
  { title: "Versions", from: "tablet", cell: ({ versions }) => versions ?? "–" },
  { title: "Shards", cell: ({ replicas }) => replicas },
  { title: "Leads", cell: ({ leads }) => leads },
  { title: "State", cell: (member) => <StateBadge state={state(member)} /> },
];

const share = (part: number, all: number): string =>
  (all ? `${(100 * part / all).toFixed(1)} %` : "–");

const FIGURES: Column<Figures>[] = [
  { title: "Shards", fill: true, cell: ({ name }) => capital(name) },
  { title: "Payments", from: "tablet", cell: ({ payments }) => formatCount(payments) },
  { title: "Approved", cell: ({ payments, declines }) => share(payments - declines, payments) },
  { title: "Errors", cell: ({ errors, requests }) => share(errors, requests) },
  {
    title: "p90",
    from: "tablet",
    cell: ({ p90_milliseconds: time }) => (time ? `< ${time} ms` : "–"),
  },
];

const EDGES: Column<Edge>[] = [
  {
    title: "Edge",
    fill: true,
    cell: ({ name, instance }) => (
      <div className="wrap"><strong>{name}</strong> <span className="soft">{instance}</span></div>
    ),
  },
  { title: "Jurisdiction", from: "tablet", cell: ({ jurisdiction }) => jurisdiction },
  { title: "Release", from: "tablet", cell: ({ release }) => release },
  { title: "Members", cell: ({ members }) => members.length },
  { title: "Requests", cell: ({ requests }) => formatCount(requests) },
];

function Sets(release: Release): JSX.Element {
  const { stage, members, canary, verdict, pending, obstacle } = release;
  if (stage === "idle") return <List title="Nodes" rows={members} columns={MEMBERS} />;
  return (
    <>
      {verdict && (
        <Notice tone="bad"><strong>Canary rolled back.</strong> {sentence(verdict.text)}</Notice>
      )}
      {pending > 0 && (
        <Notice tone="info">{pending} of {release.groups} groups have yet to move.</Notice>
      )}
      {obstacle && <Notice tone="warn">The shards cannot switch sets yet: {obstacle}.</Notice>}
      {canary && canary.missing_payments > 0 && (
        <Notice tone="info">
          Approvals and latency are judged after {canary.missing_payments} more payments.
        </Notice>
      )}
      {canary && (
        <List
          title={`Canary: ${canary.merchants} of ${canary.all_merchants} merchants, ${canary.mode} mode`}
          rows={canary.figures}
          columns={FIGURES}
        />
      )}
      {["blue", "green"].map((name) => (
        <List
          key={name}
          title={capital(name)}
          rows={members.filter(({ set }) => set === name)}
          columns={MEMBERS}
          none="No node has joined yet."
        />
      ))}
    </>
  );
}

function lead({ stage, version }: Release): JSX.Element {
  if (stage !== "idle") return <>The cluster is held at version {version}.</>;
  return <>No release is under way. <code>sunny release begin</code> starts one.</>;
}

export function ReleasesPage(): JSX.Element {
  const release = usePolling("release", (signal) => get<Release>("release", signal), PAUSE_MS);
  const edges = usePolling("edges", (signal) => get<{ edges: Edge[] }>("edges", signal), PAUSE_MS);
  const stage = release.data?.stage ?? "idle";
  const badge = STAGES[stage];
  return (
    <Page
      title="Releases"
      badge={badge && <StateBadge state={badge} />}
      lead={release.data && lead(release.data)}
      actions={(stage === "canary" || stage === "green") && (
        <ChangeButton change={{ kind: "rollback" }} verb="Roll back" object="to blue" isMain />
      )}
    >
      <Loaded from={release}>{Sets}</Loaded>
      <Loaded from={edges}>
        {(data) => (
          <List title="Edges" rows={data.edges} columns={EDGES} none="No edge is connected." />
        )}
      </Loaded>
    </Page>
  );
}
