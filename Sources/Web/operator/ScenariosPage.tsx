import { FormEvent, useContext, useState } from "react";
import {
  asError, Badge, Button, Card, Column, Empty, Failure, Field, formatDuration, Loaded, Notice, Page,
  Select, Table, useParameter, usePolling,
} from "../design";
import { get, named, post } from "./api";
import { ConsoleContext } from "./parts";
import { RunCard, useRun } from "./RunCard";
import { Scenario } from "./types";
import { BACKENDS } from "./words";

const COLUMNS: Column<Scenario>[] = [
  { title: "Scenario", cell: ({ name }) => name },
  {
    title: "What breaks",
    from: "tablet",
    fill: true,
    cell: ({ about, node_count }) => (
      <div className="wrap">{node_count === 0 && <Badge tone="bad">Mistake</Badge>} {about}</div>
    ),
  },
  { title: "Nodes", end: true, from: "desk", cell: ({ node_count }) => node_count || "–" },
  {
    title: "Load",
    end: true,
    from: "desk",
    cell: ({ seconds }) => (seconds ? formatDuration(seconds * 1000) : "–"),
  },
];

export function ScenariosPage(): JSX.Element {
  const [search, setSearch] = useParameter("search");
  const scenarios = usePolling("scenarios", (signal) => get<Scenario[]>("scenarios", signal));
  const words = search.toLowerCase().split(" ");
  const fits = ({ name, about, faults }: Scenario): boolean =>
    words.every((word) => [name, about, ...faults].join(" ").toLowerCase().includes(word));
  const field = (
    <input
      className="input"
      type="search"
      aria-label="Search scenarios"
      placeholder="Search, such as disk"
      value={search}
      onChange={({ target }) => setSearch(target.value)}
    />
  );
  return (
    <Page
      title="Scenarios"
      lead="A run injects faults into a separate test cluster, and checks every payment."
      actions={field}
    >
      <RunCard status={useRun()} />
      <Loaded from={scenarios}>
        {(all) => (
          <Card>
            <Table
              label="Scenarios"
              columns={COLUMNS}
              rows={all.filter(fits)}
              rowKey={({ name }) => name}
              href={({ name }) => named("/scenarios/one", name)}
              empty={<Empty title="No scenario fits">Try fewer words, or a fault’s name.</Empty>}
            />
          </Card>
        )}
      </Loaded>
    </Page>
  );
}

interface StartProps {
  scenario: Scenario;
  isBusy: boolean;
  onStarted: () => void;
}

function Start({ scenario, isBusy, onStarted }: StartProps): JSX.Element {
  const [backend, setBackend] = useState(scenario.backends[0] ?? "");
  const [seed, setSeed] = useState(scenario.seed);
  const [token, setToken] = useState(Math.random);
  const [error, setError] = useState<Error>();
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    try {
      await post("run", { scenario: scenario.name, backend, seed: seed.trim(), token: `${token}` });
      setToken(Math.random());
      setError(undefined);
    } catch (thrown) {
      setError(asError(thrown));
    }
    onStarted();
  };
  const hint = backend === "simulated"
    ? "Simulated nodes, in virtual time."
    : "Nodes and an acquirer on this machine, in real time.";
  return (
    <form className="stack" onSubmit={submit}>
      <Select
        label="Back-end"
        hint={hint}
        options={scenario.backends.map((name) => [name, BACKENDS[name] ?? name])}
        value={backend}
        onChange={({ target }) => setBackend(target.value)}
      />
      <Field
        label="Seed"
        hint="In the simulator the same seed plays the same run."
        inputMode="numeric"
        value={seed}
        onChange={({ target }) => setSeed(target.value)}
      />
      {error && <Failure error={error} />}
      <div className="row">
        <Button type="submit" kind={isBusy ? "plain" : "primary"} busy={isBusy}>
          Start the run
        </Button>
        {isBusy && <span className="soft">One run at a time.</span>}
      </div>
    </form>
  );
}

export function ScenarioPage(): JSX.Element {
  const { identity } = useContext(ConsoleContext);
  const [name] = useParameter("name");
  const found = usePolling(name, (signal) => get<Scenario>(named("scenario", name), signal));
  const status = useRun();
  const run = status.data?.run;
  const isBusy = run !== undefined && run.state !== "ended";
  const show = (scenario: Scenario): JSX.Element => (
    <div className="split">
      <Card title="What happens">
        <Explanation text={scenario.explanation ?? ""} />
      </Card>
      <Card title="Run it">
        {identity.is_read_only ? <Notice>This console is read-only.</Notice>
          : scenario.backends.length === 0
            ? <Notice>The console cannot play it. <code>sunny chaos run</code> says why.</Notice>
            : <Start key={name} scenario={scenario} isBusy={isBusy} onStarted={status.reload} />}
      </Card>
    </div>
  );
  return (
    <Page title={name} lead={found.data?.about} back={{ to: "/scenarios", label: "Scenarios" }}>
      {(isBusy || run?.scenario === name) && <RunCard status={status} />}
      <Loaded from={found}>{show}</Loaded>
    </Page>
  );
}

/** The text of `sunny chaos explain`, without its title. Indented lines are items. */
function Explanation({ text }: { text: string }): JSX.Element {
  const lines = text.split("\n").filter(Boolean);
  return (
    <div className="prose">
      {lines.slice(lines.length > 1 ? 1 : 0).map((line, place) => (
        <p key={place} className={line.startsWith("  ") ? "item" : undefined}>{line}</p>
      ))}
    </div>
  );
}
