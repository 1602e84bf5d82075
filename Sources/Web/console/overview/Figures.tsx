// The figures and charts of the overview.
import { useState } from "react";
import { Card, Chart, Stat, Stats } from "../../design";
import { formatAmount, formatCount, formatDuration, formatPercent } from "../../design";
import { Coverage, MissingNodes } from "../developers/Requests";

interface Bucket {
  at: number;
  approved: number;
  declined: number;
  volume: Record<string, number>;
}

interface Traffic {
  at: number;
  requests: number;
  refused: number;
  errors: number;
  p50_ms: number | null;
  p99_ms: number | null;
}

export interface Report {
  buckets: Bucket[];
  traffic: Coverage & { buckets: Traffic[] };
}

const NONE = "–";
const CURRENCY = "sunny.currency";

const duration = (ms?: number | null): string => typeof ms === "number" ? formatDuration(ms) : NONE;

function sum<T>(rows: T[], value: (row: T) => number): number {
  return rows.reduce((total, row) => total + value(row), 0);
}

/** Those with sales in the most buckets first, as amounts in two currencies do not compare. */
function currenciesOf(buckets: Bucket[]): string[] {
  const all = buckets.flatMap(({ volume }) => Object.keys(volume));
  const count = (code: string): number => all.filter((one) => one === code).length;
  const inOrderOfTies = [...new Set(["usd", "eur", "gbp", ...all])].filter(count);
  return inOrderOfTies.sort((one, other) => count(other) - count(one));
}

function Headline({ report, currency }: { report: Report; currency: string }): JSX.Element {
  const { buckets, traffic: { buckets: traffic } } = report;
  const others = currenciesOf(buckets).length - 1;
  const approved = sum(buckets, (one) => one.approved);
  const attempts = approved + sum(buckets, (one) => one.declined);
  const errors = sum(traffic, (one) => one.errors);
  // Percentiles of several buckets cannot be combined, so the newest one speaks.
  const latest = [...traffic].reverse().find((one) => one.p50_ms !== null);
  return (
    <Stats>
      <Stat
        label="Volume"
        value={formatAmount(sum(buckets, (one) => one.volume[currency] ?? 0), currency)}
        note={others > 0
          ? `and ${others} more ${others === 1 ? "currency" : "currencies"}`
          : "before fees and refunds"}
      />
      <Stat
        label="Approval rate"
        value={attempts ? formatPercent(approved / attempts) : NONE}
        note={`${formatCount(approved)} of ${formatCount(attempts)} attempts`}
      />
      <Stat
        label="Median latency"
        value={duration(latest?.p50_ms)}
        note={latest
          ? `${formatPercent(0.99)} within ${duration(latest.p99_ms)}`
          : "no requests this hour"}
      />
      <Stat
        label="Server errors"
        value={formatCount(errors)}
        tone={errors > 0 ? "bad" : undefined}
        note={`in ${formatCount(sum(traffic, (one) => one.requests))} requests this hour`}
      />
    </Stats>
  );
}

function TrafficCharts({ traffic }: { traffic: Traffic[] }): JSX.Element {
  const times = traffic.map((one) => one.at);
  const served = traffic.map((one) => one.requests - one.refused - one.errors);
  return (
    <div className="columns">
      <Card title="API requests, last hour">
        <Chart
          label="API requests"
          kind="bars"
          times={times}
          series={[
            { name: "Succeeded", colour: 2, values: served },
            { name: "Refused (4xx)", colour: 4, values: traffic.map((one) => one.refused) },
            { name: "Errors (5xx)", colour: "bad", values: traffic.map((one) => one.errors) },
          ]}
        />
      </Card>
      <Card title="Latency, last hour">
        <Chart
          label="Latency"
          kind="lines"
          times={times}
          format={formatDuration}
          series={[
            { name: "Median", colour: 2, values: traffic.map((one) => one.p50_ms) },
            { name: "99th percentile", colour: 1, values: traffic.map((one) => one.p99_ms) },
          ]}
        />
      </Card>
    </div>
  );
}

/** The member's choice, which this browser keeps. */
function useCurrency(): [string, (currency: string) => void] {
  const [currency, setCurrency] = useState(localStorage.getItem(CURRENCY) ?? "");
  const choose = (chosen: string): void => {
    localStorage.setItem(CURRENCY, chosen);
    setCurrency(chosen);
  };
  return [currency, choose];
}

export function Figures({ report }: { report: Report }): JSX.Element {
  const { buckets, traffic } = report;
  const [chosen, choose] = useCurrency();
  const currencies = currenciesOf(buckets);
  const currency = currencies.includes(chosen) ? chosen : currencies[0] ?? "usd";
  const times = buckets.map((one) => one.at);
  const volume = buckets.map((one) => one.volume[currency] ?? 0);
  const picker = currencies.length > 1 && (
    <select
      className="input compact"
      aria-label="Currency"
      value={currency}
      onChange={({ target }) => choose(target.value)}
    >
      {currencies.map((code) => <option key={code} value={code}>{code.toUpperCase()}</option>)}
    </select>
  );
  return (
    <>
      <Headline report={report} currency={currency} />
      <div className="columns">
        <Card title="Volume" actions={picker}>
          <Chart
            label="Volume"
            kind="bars"
            times={times}
            format={(amount) => formatAmount(amount, currency)}
            formatTick={(amount) => formatAmount(amount, currency, true)}
            series={[{ name: currency.toUpperCase(), values: volume }]}
          />
        </Card>
        <Card title="Attempts">
          <Chart
            label="Attempts"
            kind="bars"
            times={times}
            series={[
              { name: "Approved", colour: 2, values: buckets.map((one) => one.approved) },
              { name: "Declined", colour: "bad", values: buckets.map((one) => one.declined) },
            ]}
          />
        </Card>
      </div>
      <MissingNodes of={traffic} />
      <TrafficCharts traffic={traffic.buckets} />
    </>
  );
}
