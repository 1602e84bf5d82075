import {
  Badge, Card, Column, Empty, formatCount, formatDuration, Link, Loaded, Notice, Page, Stat, Stats,
  Table, Time, useParameter, usePolling,
} from "../design";
import { get, named } from "./api";
import { Guard } from "./parts";
import { RunPlot } from "./RunPlot";
import { Reports, Step, Summary, Verdict } from "./types";
import { BACKENDS, capital, count } from "./words";

type Row = Summary & { at: number; path: string };

const served = ({ availability }: Summary): string =>
  availability === undefined ? "–" : `${formatCount(Math.floor(availability * 10) / 10)} %`;

const duration = (milliseconds?: number): string =>
  milliseconds === undefined ? "–" : formatDuration(milliseconds);

function Result({ is_passed }: Summary): JSX.Element {
  return is_passed ? <Badge tone="good">Passed</Badge> : <Badge tone="bad">Failed</Badge>;
}

const COLUMNS: Column<Row>[] = [
  { title: "Scenario", fill: true, cell: ({ scenario }) => scenario },
  { title: "Verdict", cell: (row) => <Result {...row} /> },
  { title: "When", from: "tablet", cell: ({ at }) => <Time at={at} /> },
  { title: "Back-end", from: "desk", cell: ({ backend }) => BACKENDS[backend] ?? backend },
  { title: "Served in time", end: true, from: "tablet", cell: served },
  { title: "p99", end: true, from: "tablet", cell: (row) => duration(row.p99_milliseconds) },
];

function List({ folder, files, skipped_count }: Reports): JSX.Element {
  const rows = files.flatMap(({ name, written_milliseconds, verdicts }) =>
    verdicts.map((verdict, place) => ({
      ...verdict,
      at: written_milliseconds / 1000,
      path: `${named("/reports/one", name)}&place=${place}`,
    })));
  const action = <Link className="button" to="/scenarios">Run a scenario</Link>;
  const empty = (
    <Empty title="No reports yet" action={action}>
      Run a scenario, or let <code>sunny chaos run --json FILE</code> write into the folder below.
    </Empty>
  );
  return (
    <>
      <Card>
        <Table
          label="Reports"
          columns={COLUMNS}
          rows={rows}
          rowKey={({ path }) => path}
          href={({ path }) => path}
          empty={empty}
        />
      </Card>
      <p className="field-hint">
        From <code>{folder}</code>.{" "}
        {skipped_count > 0 && `Left out: ${count(skipped_count, "file")}, unreadable or too old.`}
      </p>
    </>
  );
}

export function ReportsPage(): JSX.Element {
  const reports = usePolling("reports", (signal) => get<Reports>("reports", signal), 10_000);
  return (
    <Page title="Reports" lead="The verdicts of chaos runs, the newest first.">
      <Loaded from={reports}>{List}</Loaded>
    </Page>
  );
}

const STEP_COLUMNS: Column<Step>[] = [
  { title: "Fault", cell: ({ fault }) => <strong>{fault}</strong> },
  { title: "Target", from: "tablet", cell: ({ subject }) => subject ?? "–" },
  { title: "At", end: true, from: "tablet", cell: (step) => duration(step.begin_milliseconds) },
  { title: "Felt for", end: true, cell: (step) => duration(step.recovery_milliseconds) },
  {
    title: "Proof that it took effect",
    fill: true,
    cell: ({ evidence }) => (evidence
      ? <div className="wrap">{evidence}</div>
      : <Badge tone="bad">None</Badge>),
  },
];

interface Check {
  isKept: boolean;
  text: string;
  value?: string;
  details?: string[];
}

/** A broken promise may have a line for each payment. */
const DETAILS_MAX = 20;

function Checks({ checks }: { checks: Check[] }): JSX.Element {
  return (
    <ul className="checks">
      {checks.map(({ isKept, text, value, details = [] }, place) => (
        <li key={place}>
          <Badge tone={isKept ? "good" : "bad"}>{isKept ? "Kept" : "Broken"}</Badge>
          <div>
            {text}{value && <>: <strong>{value}</strong></>}
            {details.length > 0 && <pre>{details.slice(0, DETAILS_MAX).join("\n")}</pre>}
          </div>
        </li>
      ))}
    </ul>
  );
}

const BACK = { to: "/reports", label: "Reports" };

function Report({ verdict }: { verdict: Verdict }): JSX.Element {
  const promises = verdict.promises.map(({ promise, is_kept, details }) =>
    ({ isKept: is_kept, text: capital(promise), details }));
  const figures = verdict.figures.map(({ what, is_kept, value = "not measured" }) =>
    ({ isKept: is_kept, text: capital(what), value }));
  const kept = promises.filter(({ isKept }) => isKept).length;
  const faults = [
    ...[...promises, ...figures].filter(({ isKept }) => !isKept).map(({ text }) => text),
    ...verdict.steps.filter(({ evidence }) => !evidence).map(({ name }) => `${name} has an effect`),
  ];
  return (
    <Page title={verdict.scenario} badge={<Result {...verdict} />} lead={verdict.about} back={BACK}>
      {verdict.abort_reason && <Notice tone="bad">Aborted: {verdict.abort_reason}.</Notice>}
      {faults.length > 0 && (
        <Notice tone="bad"><strong>Failed checks:</strong> {faults.join(". ")}.</Notice>
      )}
      <Stats>
        <Stat
          label="Promises kept"
          value={`${kept} of ${promises.length}`}
          tone={kept < promises.length ? "bad" : undefined}
        />
        <Stat label="Served within a second" value={served(verdict)} />
        <Stat label="p99" value={duration(verdict.p99_milliseconds)} />
        <Stat
          label="Payments"
          value={formatCount(verdict.payments)}
          note={count(verdict.requests, "request")}
        />
      </Stats>
      <Card title="What customers felt"><RunPlot verdict={verdict} /></Card>
      <Card title="What broke" lead={verdict.expect}>
        <Table label="Faults" columns={STEP_COLUMNS} rows={verdict.steps} rowKey={(_, at) => at} />
      </Card>
      <div className="columns">
        <Card title="Promises"><Checks checks={promises} /></Card>
        <Card title="Figures"><Checks checks={figures} /></Card>
      </div>
      <Card title="Play it again"><pre>{verdict.replay}</pre></Card>
    </Page>
  );
}

export function ReportPage(): JSX.Element {
  const [name] = useParameter("name");
  const [place] = useParameter("place");
  const file = usePolling(name, (signal) => get<Verdict[]>(named("report", name), signal));
  const verdict = file.data?.[Number(place)];
  if (!verdict) {
    return (
      <Page title="Report" back={BACK}>
        <Loaded from={file}>{() => <Notice tone="bad">There is no such report.</Notice>}</Loaded>
      </Page>
    );
  }
  return (
    <Guard key={`${name} ${place}`} message={`${name} is damaged. Run its scenario again.`}>
      <Report verdict={verdict} />
    </Guard>
  );
}
