import { FormEvent, useState } from "react";
import {
  Badge, Button, Card, Column, Facts, Field, formatCount, formatName, Loaded, Notice, Page, Stat,
  Stats, Time, usePolling,
} from "../design";
import { get } from "./api";
import { Address, Firewall, Found, Refusal } from "./firewallTypes";
import { ChangeButton, List, StateBadge } from "./parts";
import { capital, State } from "./words";

/** Each reading asks every node. */
const PAUSE_MS = 5000;

const MODES: Record<Firewall["mode"], State> = {
  block: ["good", "Blocking"],
  report: ["warn", "Reporting"],
  off: ["bad", "Off"],
};

const code = (text: string): JSX.Element => <div className="wrap"><code>{text}</code></div>;

function figure<Key extends string>(title: string, key: Key): Column<Record<Key, number>> {
  return { title, end: true, cell: (row) => formatCount(row[key]) };
}

function Standing({ banned_until, is_exempt }: Address): JSX.Element {
  if (!banned_until) return <Badge>{is_exempt ? "Never banned" : "Not banned"}</Badge>;
  return <><Badge tone="bad">Banned</Badge> until <Time at={banned_until} /></>;
}

const ADDRESSES: Column<Address>[] = [
  { title: "Address", cell: ({ address }) => <strong>{address}</strong> },
  { title: "State", cell: (row) => <div className="wrap"><Standing {...row} /></div> },
  { title: "Causes", from: "tablet", cell: ({ causes }) => causes.map(formatName).join(", ") },
  { ...figure("Score", "score"), from: "tablet" },
  {
    title: "Change",
    untitled: true,
    end: true,
    cell: ({ address, banned_until }) => banned_until && (
      <ChangeButton change={{ kind: "lift", address }} verb="Lift" object={address} />
    ),
  },
];

const REFUSALS: Column<Refusal>[] = [
  { title: "When", from: "tablet", cell: ({ at }) => at && <Time at={at} /> },
  { title: "Address", from: "tablet", cell: ({ address }) => address },
  {
    title: "Request",
    fill: true,
    cell: ({ request, reason }) => (
      <div className="wrap">
        <code>{request}</code>
        <p className="log-result">{capital(reason)}</p>
      </div>
    ),
  },
  {
    title: "Action",
    cell: ({ action }) => (
      <Badge tone={action === "refused" ? "bad" : "warn"}>{capital(action)}</Badge>
    ),
  },
];

function Answer({ text }: { text: string }): JSX.Element {
  const name = text.startsWith("fw_") ? "refusal" : "address";
  const path = `firewall?${name}=${encodeURIComponent(text)}`;
  const found = usePolling(path, (signal) => get<Found>(path, signal), PAUSE_MS);
  const show = ({ address, refusal }: Found): JSX.Element => {
    if (address) return <List title="Found" columns={ADDRESSES} rows={[address]} />;
    if (!refusal) return <Notice tone="warn">Enter an IP address or a refusal’s id.</Notice>;
    return (
      <Card title="Found">
        <Facts
          facts={[
            ["Reason", capital(refusal.reason)],
            ["Action", refusal.at && capital(refusal.action)],
            ["When", refusal.at ? <Time at={refusal.at} /> : "The request is no longer stored"],
            ["Node", refusal.node],
            ["Address", refusal.address],
            ["Request", refusal.request],
            ["Merchant", refusal.merchant],
          ]}
        />
      </Card>
    );
  };
  return <Loaded from={found}>{show}</Loaded>;
}

function LookUp(): JSX.Element {
  const [text, setText] = useState("");
  const [asked, setAsked] = useState("");
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    setAsked(text.trim());
  };
  return (
    <>
      <Card>
        <form className="stack" role="search" onSubmit={submit}>
          <Field
            label="Address or refusal"
            hint="Such as 203.0.113.9, or the id fw_… that a refused caller was shown."
            type="search"
            value={text}
            onChange={({ target }) => setText(target.value)}
            maxLength={100}
            autoComplete="off"
            spellCheck={false}
          />
          <div className="row"><Button type="submit">Look up</Button></div>
        </form>
      </Card>
      {asked && <Answer text={asked} />}
    </>
  );
}

function Summary(wall: Firewall): JSX.Element {
  const sum = (name: "refused" | "reported" | "limited"): string =>
    formatCount(wall.nodes.reduce((total, node) => total + node[name], 0));
  return (
    <>
      {wall.decoys.filter(({ touches }) => touches > 0).map(({ id, kind, place, last_address }) => (
        <Notice key={id} tone="bad">
          <strong>A decoy {kind} was used</strong>, last from {last_address}. Planted in: {place}
        </Notice>
      ))}
      {wall.mode !== "block" && (
        <Notice tone="warn">
          Rules, bans and the Core Rule Set block no requests. To enforce them, run{" "}
          <code>sunny firewall mode block</code>.
        </Notice>
      )}
      {wall.silent_nodes.length > 0 && (
        <Notice tone="warn">
          The counts omit nodes that are down or run an older release:{" "}
          {wall.silent_nodes.join(", ")}.
        </Notice>
      )}
      <Stats>
        <Stat label="Refused" value={sum("refused")} />
        <Stat label="Only reported" value={sum("reported")} />
        <Stat label="Rate limited" value={sum("limited")} />
        <Stat
          label="Banned addresses"
          value={formatCount(wall.banned_count)}
          note={`of ${formatCount(wall.scored_count)} with a score`}
        />
      </Stats>
    </>
  );
}

function Traffic({ addresses, refusals, unusual, heaviest }: Firewall): JSX.Element {
  return (
    <>
      <List title="Addresses" rows={addresses} columns={ADDRESSES} none="No address has a score." />
      <List title="Latest refusals" rows={refusals} columns={REFUSALS} />
      <List
        title="Unusual traffic"
        rows={unusual}
        columns={[
          { title: "Merchant", cell: ({ merchant, mode }) => `${merchant}, ${mode}` },
          { title: "Route", from: "tablet", cell: ({ route }) => code(route) },
          { title: "Node", from: "tablet", cell: ({ node }) => node },
          figure("Requests a minute", "requests"),
          figure("Baseline", "baseline"),
        ]}
      />
      <List
        title="Heaviest addresses"
        rows={heaviest}
        columns={[
          { title: "Address", cell: ({ address }) => address },
          figure("Recent requests", "requests"),
        ]}
      />
    </>
  );
}

function Policy({ rules, decoys, limits, nodes }: Firewall): JSX.Element {
  return (
    <>
      <List
        title="Rules"
        rows={rules}
        none={<>Try one with <code>sunny firewall rules add</code>.</>}
        columns={[
          { title: "Id", from: "tablet", cell: ({ id }) => id },
          { title: "Rule", fill: true, cell: ({ rule }) => code(rule) },
          { title: "State", cell: ({ is_enforced }) => (is_enforced ? "Enforced" : "Shadow") },
          figure("Hits", "hits"),
        ]}
      />
      <List
        title="Decoys"
        rows={decoys}
        none={<>Make one with <code>sunny firewall decoys plant</code>.</>}
        columns={[
          {
            title: "Decoy",
            cell: ({ kind, shown }) => (kind === "path" ? shown : `${capital(kind)} …${shown}`),
          },
          { title: "Place", fill: true, cell: ({ place }) => <div className="wrap">{place}</div> },
          { title: "Last use", from: "tablet", cell: ({ last_at: at }) => at && <Time at={at} /> },
          figure("Uses", "touches"),
        ]}
      />
      <List
        title="Limits"
        rows={limits}
        none={<>Set one with <code>sunny firewall limits set</code>.</>}
        columns={[
          { title: "Limit", cell: ({ name }) => name },
          {
            title: "For the whole cluster",
            end: true,
            cell: ({ name, value }) =>
              `${formatCount(value)} ${name === "surge" ? "times the baseline" : "a second"}`,
          },
        ]}
      />
      <List
        title="By node"
        rows={nodes}
        columns={[
          { title: "Node", cell: ({ name }) => name },
          { title: "Mode", cell: ({ mode }) => <StateBadge state={MODES[mode]} /> },
          { title: "Core Rule Set", from: "tablet", cell: (node) => capital(node.core_rule_set) },
          figure("CrowdSec’s bans", "listed"),
          figure("Refused", "refused"),
        ]}
      />
    </>
  );
}

export function FirewallPage(): JSX.Element {
  const polled = usePolling("", (signal) => get<Firewall>("firewall", signal), PAUSE_MS);
  const show = (wall: Firewall): JSX.Element => (
    <><Summary {...wall} /><LookUp /><Traffic {...wall} /><Policy {...wall} /></>
  );
  return (
    <Page
      title="Firewall"
      badge={polled.data && <StateBadge state={MODES[polled.data.mode]} />}
      lead="Counts reset when a node restarts. Bans do not block requests with a valid secret key."
    >
      <Loaded from={polled}>{show}</Loaded>
    </Page>
  );
}
