// A run on one time line: faults and leaders as lanes, above the requests and their latency.
import { ReactNode } from "react";
import { formatDuration } from "../design";
import { Second, Verdict } from "./types";

interface Span {
  from: number;
  to: number;
  text: string;
}

function Lane(props: { label: string; scale?: string; children: ReactNode }): JSX.Element {
  return (
    <>
      <div className="plot-label">{props.label}{props.scale && <small>{props.scale}</small>}</div>
      <div>{props.children}</div>
    </>
  );
}

function Spans(props: { spans: Span[]; end: number; kind: string }): JSX.Element {
  const share = (seconds: number): string => `${(100 * Math.min(seconds, props.end)) / props.end}%`;
  return (
    <div className="plot-spans">
      {props.spans.filter(({ from }) => from < props.end).map(({ from, to, text }, place) => (
        <span
          key={place}
          className={props.kind}
          title={`${text}, from ${formatDuration(from * 1000)}`}
          style={{ left: share(from), width: share(Math.min(to, props.end) - from) }}
        >
          {text}
        </span>
      ))}
    </div>
  );
}

function bars(seconds: Second[], part: (second: Second) => [base: number, height: number]): string {
  return seconds.map(part).map(([base, height], at) =>
    (height > 0 ? `M${at + 0.15} ${-base}v${-height}h.7v${height}z` : "")).join("");
}

function line(values: (number | undefined)[]): string {
  return values.map((value, at) => {
    if (value === undefined) return "";
    return `${values[at - 1] === undefined ? "M" : "L"}${at + 0.5} ${-value}h0`;
  }).join("");
}

export function RunPlot({ verdict }: { verdict: Verdict }): JSX.Element {
  const { seconds, steps, leaders } = verdict;
  const end = Math.max(seconds.length, 1);
  const faults = steps.flatMap(({ fault, subject = "", begin_milliseconds: from, ...step }) =>
    from === undefined ? [] : [{
      from: from / 1000, to: (step.end_milliseconds ?? from) / 1000, text: `${fault} ${subject}`,
    }]);
  const terms = leaders.map(({ node, since_milliseconds }, place) => ({
    from: Math.max(since_milliseconds, 0) / 1000,
    to: (leaders[place + 1]?.since_milliseconds ?? Infinity) / 1000,
    text: node,
  }));
  const came = ({ payments, requests }: Second): number => payments ?? requests;
  const most = Math.max(1, ...seconds.map(came));
  const slowest = Math.max(1, ...seconds.map(({ p99_milliseconds }) => p99_milliseconds ?? 0));
  const late = seconds.reduce((sum, one) => sum + came(one) - one.served, 0);
  const area = (top: number, label: string, paths: ReactNode): JSX.Element => (
    <svg
      viewBox={`0 ${-top} ${end} ${top}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
    >
      {faults.map(({ from, to }, place) => (
        <path key={place} className="plot-band" d={`M${from} 0V${-top}H${Math.min(to, end)}V0z`} />
      ))}
      {paths}
    </svg>
  );
  return (
    <figure className="chart">
      <div className="plot">
        {faults.map((fault, place) => (
          <Lane key={place} label={place === 0 ? "Faults" : ""}>
            <Spans spans={[fault]} end={end} kind="tone-bad" />
          </Lane>
        ))}
        <Lane label="Leader"><Spans spans={terms} end={end} kind="tone-info" /></Lane>
        <Lane label="Payments" scale={`up to ${most}/s`}>
          {area(most, `Payments in each second: ${late} were slow or failed.`, (
            <>
              <path className="plot-bar colour-2" d={bars(seconds, ({ served }) => [0, served])} />
              <path
                className="plot-bar colour-bad"
                d={bars(seconds, (one) => [one.served, came(one) - one.served])}
              />
            </>
          ))}
        </Lane>
        <Lane label="Latency" scale={`up to ${formatDuration(slowest)}`}>
          {area(slowest, `Latency in each second: at most ${formatDuration(slowest)}.`, (
            <>
              <path
                className="chart-line colour-1"
                d={line(seconds.map((one) => one.p99_milliseconds))}
              />
              <path
                className="chart-line colour-3"
                d={line(seconds.map((one) => one.median_milliseconds))}
              />
            </>
          ))}
        </Lane>
        <Lane label="">
          <div className="plot-axis">
            {[0, 0.5, 1].map((share) => <span key={share}>{share * end} s</span>)}
          </div>
        </Lane>
      </div>
      <figcaption>
        <span className="chart-key colour-2">Served within a second</span>
        <span className="chart-key colour-bad">Slow or failed</span>
        <span className="chart-key colour-3">Median</span>
        <span className="chart-key colour-1">p99</span>
      </figcaption>
    </figure>
  );
}
