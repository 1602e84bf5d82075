// The page of charts in both consoles. Its address holds the choices.
import { ReactNode, useMemo, useState } from "react";
import { download } from "../console/parts/download";
import { Zone, ownZone, zoneNames } from "../console/parts/zones";
import { Button, Card, Empty, Failure, Field, Loaded, Page, Select } from "../design";
import { asError, formatName, formatTime, navigate, useParameter, usePolling } from "../design";
import { Answer, Choices, ViewProps } from "./answers";
import { CohortsView, CustomersView } from "./CustomerViews";
import { ForecastView } from "./ForecastView";
import { LimitsView } from "./LimitsView";
import { RingsView } from "./RingsView";
import { SeriesView } from "./SeriesView";
import { ChurnView, RenewalsView, RevenueView } from "./SubscriptionViews";

const FILTERS = { country: "DE", method: "card", brand: "visa", link: "" };
const FILTERED = ["currency", "time_zone", ...Object.keys(FILTERS)];
const TIMED = [...FILTERED, "days", "from", "to", "step"];
const SPLIT = [...TIMED, "by"];
/** Subscriptions and invoices name no payment method. */
const BILLED = TIMED.filter((name) => !(name in FILTERS));

type View = (props: ViewProps<never>) => JSX.Element;
type Measure = [name: string, title: string, view: View, takes: string[]];

const VOLUME: Measure = ["volume", "Volume", SeriesView, SPLIT];
const MEASURES: Measure[] = [
  VOLUME,
  ["payments", "Payments", SeriesView, SPLIT],
  ["approval_rate", "Approval rate", SeriesView, SPLIT],
  ["fees", "Fees", SeriesView, SPLIT],
  ["refunds", "Refunds", SeriesView, SPLIT],
  ["disputes", "Disputes", SeriesView, SPLIT],
  ["dispute_rate", "Dispute rate", SeriesView, SPLIT],
  ["dispute_limits", "Dispute limits", LimitsView, []],
  ["customers", "Returning customers", CustomersView, TIMED],
  ["cohorts", "Cohorts", CohortsView, TIMED],
  ["recurring_revenue", "Recurring revenue", RevenueView, BILLED],
  ["churn", "Churn", ChurnView, BILLED],
  ["failed_renewals", "Failed renewals", RenewalsView, BILLED],
  ["volume_forecast", "Forecast of volume", ForecastView, FILTERED],
  ["cash_forecast", "Forecast of cash for payouts", ForecastView, FILTERED],
  ["rings", "Rings", RingsView, []],
];

type Options = [value: string, label: string][];
const named = (names: string[]): Options => names.map((name) => [name, formatName(name)]);
const STEPS: Options = [["", "Automatic"], ...named(["hour", "day", "week", "month"])];
const SPANS: Options = [
  ["1", "Today"], ["7", "Last 7 days"], ["30", "Last 30 days"], ["90", "Last 90 days"],
  ["365", "Last year"], ["dates", "Between dates"],
];

function choose(changes: Choices): void {
  const query = new URLSearchParams(location.search);
  for (const [name, value] of Object.entries(changes)) {
    if (value) query.set(name, value);
    else query.delete(name);
  }
  navigate(`${location.pathname}?${query}`, { replace: true });
}

/** A choice that is typed. It counts once the field is left, as each one starts a query. */
export function Typed(props: { name: string; type?: string; placeholder?: string }): JSX.Element {
  const [value, setValue] = useParameter(props.name);
  const [draft, setDraft] = useState<string>();
  const finish = (): void => {
    if (draft !== undefined) setValue(draft.trim());
    setDraft(undefined);
  };
  return (
    <Field
      {...props}
      label={formatName(props.name)}
      value={draft ?? value}
      autoComplete="off"
      autoCapitalize="none"
      onChange={(event) => setDraft(event.target.value)}
      onBlur={finish}
      onKeyDown={({ key }) => key === "Enter" && finish()}
    />
  );
}

/** A choice from a list. The address may name a value that the list lacks. */
export function Listed(props: { name: string; label: string; options: Options }): JSX.Element {
  const [value, setValue] = useParameter(props.name);
  const isListed = !value || props.options.some(([one]) => one === value);
  return (
    <Select
      label={props.label}
      options={isListed ? props.options : [...props.options, [value, value]]}
      value={value || props.options[0]?.[0]}
      onChange={(event) => setValue(event.target.value)}
    />
  );
}

function Span({ choices: { days = "30", from, to } }: { choices: Choices }): JSX.Element {
  const today = new Date().toISOString().slice(0, 10);
  const change = (value: string): void => choose(value === "dates"
    ? { days: "", from: `${today.slice(0, 8)}01`, to: today }
    : { days: value, from: "", to: "" });
  const isListed = SPANS.some(([one]) => one === days);
  return (
    <>
      <Select
        label="Time"
        options={isListed ? SPANS : [...SPANS, [days, `Last ${days} days`]]}
        value={from || to ? "dates" : days}
        onChange={(event) => change(event.target.value)}
      />
      {(from || to) && <><Typed name="from" type="date" /><Typed name="to" type="date" /></>}
      <Listed name="step" label="Step" options={STEPS} />
    </>
  );
}

/** Nodes take a zone's rules from the browser. Throws for an unknown zone. */
function withZone(choices: Choices): Choices {
  const time_zone = choices.time_zone ?? ownZone();
  return { ...choices, time_zone, utc_offsets: new Zone(time_zone).rules() };
}

export type Reply = Answer | { unavailable: string };

interface ComposerProps extends Pick<ViewProps<never>, "customer"> {
  lead: string;
  load: (choices: Choices, signal: AbortSignal) => Promise<Reply>;
  /** Left out for a person who may not export. */
  csv?: (choices: Choices) => Promise<BlobPart>;
  /** An operator's choice of merchants, and its controls. */
  scope?: { choices: Choices; controls: ReactNode };
  actions?: (choices: Choices) => ReactNode;
  children?: ReactNode;
}

export function Composer(props: ComposerProps): JSX.Element {
  const { lead, load, csv, scope, actions, customer, children } = props;
  const [chosen] = useParameter("measure");
  const [measure, title, View, takes] = MEASURES.find(([name]) => name === chosen) ?? VOLUME;
  const given = SPLIT.map((name) => [name, useParameter(name)[0]] as const)
    .filter(([name, value]) => value && takes.includes(name));
  const choices: Choices = { measure, ...Object.fromEntries(given), ...scope?.choices };
  const reply = usePolling(JSON.stringify(choices), (signal) => load(withZone(choices), signal));
  const answer = reply.data && "data" in reply.data ? reply.data : undefined;

  const [failure, setFailure] = useState<Error>();
  const save = (): void => {
    setFailure(undefined);
    csv?.(withZone(choices)).then(
      (file) => download(`${measure}.csv`, [file]),
      (thrown) => setFailure(asError(thrown)),
    );
  };
  const buttons = answer && (
    <>
      {csv && measure !== "rings" && <Button onClick={save}>Export</Button>}
      {measure !== "rings" && actions?.(choices)}
    </>
  );
  const zones = useMemo((): Options => [["", "This browser's"], ...named(zoneNames())], []);
  const splits = named([...Object.keys(FILTERS), ...scope ? ["account"] : []]);
  const currencies: Options = [
    ["", /volume|fees|refunds|cash|revenue/.test(measure) ? "The most used" : "All"],
    ...(answer?.currencies ?? []).map((code): Options[0] => [code, code.toUpperCase()]),
  ];
  const filterCount = given.filter(([name]) => name in FILTERS || name === "time_zone").length;
  const show = (found: Reply): JSX.Element => {
    if ("unavailable" in found) {
      return <Card><Empty title="Chart unavailable">{found.unavailable}</Empty></Card>;
    }
    if (found.data.length > 0) return <View answer={found as never} {...{ title, customer }} />;
    const action = choices.mode === "live"
      && <Button onClick={() => choose({ mode: "test" })}>Show test mode</Button>;
    const reason = found.withheld ?? "No data for these choices";
    return <Card><Empty title={reason} action={action} /></Card>;
  };
  return (
    <Page title="Charts" lead={lead} actions={buttons}>
      <Card>
        <div className="stack">
          <div className="choices">
            <Listed name="measure" label="Show" options={MEASURES.map(([a, b]) => [a, b])} />
            {takes.includes("by") && (
              <Listed name="by" label="Split by" options={[["", "Nothing"], ...splits]} />
            )}
            {takes.includes("days") && <Span choices={choices} />}
            {takes.length > 0 && <Listed name="currency" label="Currency" options={currencies} />}
            {scope?.controls}
          </div>
          {takes.length > 0 && (
            <details>
              <summary>Filters and time zone{filterCount > 0 && `: ${filterCount} set`}</summary>
              <div className="choices">
                {takes.includes("link") && Object.entries(FILTERS).map(([name, example]) => (
                  <Typed key={name} name={name} placeholder={example && `such as ${example}`} />
                ))}
                <Listed name="time_zone" label="Time zone" options={zones} />
              </div>
            </details>
          )}
        </div>
      </Card>
      {failure && <Failure error={failure} />}
      <Loaded from={reply}>{show}</Loaded>
      {answer?.exported && <p className="soft">Last update: {formatTime(answer.exported)}.</p>}
      {children}
    </Page>
  );
}
