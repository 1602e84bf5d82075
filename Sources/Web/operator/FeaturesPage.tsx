import { FormEvent, useContext, useState } from "react";
import {
  Badge, Button, Card, Column, Field, Loaded, Notice, Page, Select, Table, usePolling,
} from "../design";
import { get } from "./api";
import { ChangeButton, ConsoleContext } from "./parts";
import { Cluster } from "./types";

const PAUSE_MS = 2000;

interface Scope {
  region?: string;
  merchant?: string;
}

interface Rule extends Scope {
  percent: number;
  isDefault?: boolean;
}

interface Flag {
  name: string;
  help: string;
  rules: Rule[];
  /** For the merchant that was looked up. */
  verdict?: { is_on: boolean; from_percent: number; rule?: Rule };
}

export function scopeOf({ region, merchant }: Scope): string {
  return merchant ?? (region ? `region ${region}` : "all merchants");
}

function Value({ percent }: Rule): JSX.Element {
  if (percent === 0) return <Badge tone="bad">Off</Badge>;
  return percent === 100 ? <Badge tone="good">On</Badge> : <Badge tone="warn">{percent}%</Badge>;
}

function Rules({ name, help, rules }: Flag): JSX.Element {
  const hasWidest = rules.some(({ region, merchant }) => !region && !merchant);
  const columns: Column<Rule>[] = [
    { title: "For", fill: true, cell: scopeOf },
    { title: "Value", cell: Value },
    {
      title: "Change",
      untitled: true,
      end: true,
      cell: ({ isDefault, region, merchant }) => isDefault ? "By default" : (
        <ChangeButton
          change={{ kind: "unset_feature", flag: name, region, merchant }}
          verb="Remove"
          object={`the rule of ${name} for ${scopeOf({ region, merchant })}`}
        />
      ),
    },
  ];
  const rows = hasWidest ? rules : [{ percent: 100, isDefault: true }, ...rules];
  return (
    <Card title={name}>
      <p className="soft">{help}</p>
      <Table label={`Rules of ${name}`} columns={columns} rows={rows} rowKey={scopeOf} />
    </Card>
  );
}

function entries(event: FormEvent<HTMLFormElement>): Record<string, string | undefined> {
  event.preventDefault();
  const form = [...new FormData(event.currentTarget)];
  return Object.fromEntries(form.map(([name, value]) => [name, `${value}`.trim()]));
}

function NewRule({ flags, regions }: { flags: Flag[]; regions: string[] }): JSX.Element {
  const { propose } = useContext(ConsoleContext);
  const [scope, setScope] = useState("all");
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    const { flag = "", value = "", region, merchant } = entries(event);
    propose({ kind: "set_feature", flag, value: value.toLowerCase(), region, merchant });
  };
  return (
    <Card title="Set a rule">
      <form className="stack" onSubmit={submit} autoComplete="off" spellCheck={false}>
        <Select label="Flag" name="flag" options={flags.map(({ name }) => [name, name])} />
        <Select
          label="For"
          options={[["all", "All merchants"], ["region", "A region"], ["one", "One merchant"]]}
          value={scope}
          onChange={({ target }) => setScope(target.value)}
        />
        {scope === "region" && (
          <Select label="Region" name="region" options={regions.map((name) => [name, name])} />
        )}
        {scope === "one" && <Field label="Merchant" name="merchant" required maxLength={40} />}
        <Field
          label="Value"
          name="value"
          hint={scope === "one" ? "on or off" : "on, off, or a share of the merchants such as 25%"}
          required
          maxLength={8}
        />
        <div className="row"><Button type="submit" kind="primary">Set…</Button></div>
      </form>
    </Card>
  );
}

const VERDICTS: Column<Flag>[] = [
  { title: "Flag", cell: ({ name }) => name },
  { title: "Value", cell: ({ verdict }) => <Value percent={verdict?.is_on ? 100 : 0} /> },
  { title: "Rule", cell: ({ verdict }) => (verdict?.rule ? scopeOf(verdict.rule) : "default") },
  { title: "On from", from: "tablet", end: true, cell: (it) => `${it.verdict?.from_percent}%` },
];

function useFlags(path: string) {
  const load = async (signal: AbortSignal) => (await get<{ flags: Flag[] }>(path, signal)).flags;
  return usePolling(path, load, PAUSE_MS);
}

function Verdicts({ merchant }: { merchant: string }): JSX.Element {
  const polled = useFlags(`features?merchant=${encodeURIComponent(merchant)}`);
  const show = (flags: Flag[]): JSX.Element => flags[0]?.verdict
    ? <Table label="Its flags" columns={VERDICTS} rows={flags} rowKey={({ name }) => name} />
    : <Notice tone="warn">Enter a merchant’s id, such as acct_….</Notice>;
  return <Loaded from={polled}>{show}</Loaded>;
}

function LookUp(): JSX.Element {
  const [merchant, setMerchant] = useState<string>();
  return (
    <Card title="A merchant’s flags">
      <form className="stack" role="search" onSubmit={(event) => setMerchant(entries(event).id)}>
        <Field label="Account" name="id" type="search" hint="Its id, acct_…" maxLength={40} />
        <div className="row"><Button type="submit">Look up</Button></div>
      </form>
      {merchant && <Verdicts merchant={merchant} />}
    </Card>
  );
}

export function FeaturesPage({ cluster }: { cluster: Cluster }): JSX.Element {
  const { operator } = useContext(ConsoleContext).identity;
  const polled = useFlags("features");
  const regions = [...new Set(cluster.map.nodes.map(({ region }) => region))].sort();
  const show = (flags: Flag[]): JSX.Element => (
    <div className="columns">
      {flags.map((flag) => <Rules key={flag.name} {...flag} />)}
      {operator && <NewRule flags={flags} regions={regions} />}
      <LookUp />
    </div>
  );
  return (
    <Page
      title="Feature flags"
      lead="The most specific rule applies. Raising a percentage turns no merchant off."
    >
      <Loaded from={polled}>{show}</Loaded>
    </Page>
  );
}
