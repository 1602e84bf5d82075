import { useContext, useEffect, useState } from "react";
import { asError, Badge, Button, Card, Failure, Link, Polled, usePolling } from "../design";
import { get, named, post } from "./api";
import { ConsoleContext } from "./parts";
import { Run } from "./types";
import { BACKENDS } from "./words";

/** What fits in the card. */
const LINES_MAX = 8;
const UNITS: Record<string, number> = { s: 1, min: 60, h: 3600 };

/** The present or last run, followed while it lasts. */
export function useRun(): Polled<{ run?: Run }> {
  const [isRunning, setRunning] = useState(false);
  const status = usePolling(
    "run", (signal) => get<{ run?: Run }>("run", signal), isRunning ? 500 : null);
  const state = status.data?.run?.state ?? "ended";
  useEffect(() => setRunning(state !== "ended"), [state]);
  return status;
}

/** The second of the scenario, from lines such as "12 s  140 requests, …". */
function secondOf(lines: string[]): number {
  return lines.reduce((last, line) => {
    const [, amount, unit = ""] = /^(\d+) (s|min|h) {2}/.exec(line) ?? [];
    return amount ? Number(amount) * (UNITS[unit] ?? 1) : last;
  }, 0);
}

export function RunCard({ status }: { status: Polled<{ run?: Run }> }): JSX.Element | null {
  const { identity } = useContext(ConsoleContext);
  const [error, setError] = useState<Error>();
  const run = status.data?.run;
  if (!run) return null;
  const isOver = run.state === "ended";
  const isPassed = run.lines.some((line) => line.startsWith("passed "));
  const second = Math.min(secondOf(run.lines), run.seconds);
  const stop = () => post("run/stop").then(status.reload, (thrown) => setError(asError(thrown)));
  const words =
    run.state === "stopping" ? "Stopping"
    : second === 0 ? "Starting the cluster"
    : second < run.seconds ? `Second ${second} of ${run.seconds}`
    : "Checking the money";
  const actions = (
    <>
      <span role="status">
        {!isOver ? <Badge tone="info">Running</Badge>
          : !run.report ? <Badge>Ended without a verdict</Badge>
          : isPassed ? <Badge tone="good">Passed</Badge> : <Badge tone="bad">Failed</Badge>}
      </span>
      {run.report && (
        <Link className="button" to={named("/reports/one", run.report)}>Open the report</Link>
      )}
      {!isOver && !identity.is_read_only && (
        <Button kind="danger" busy={run.state === "stopping"} onClick={stop}>Stop</Button>
      )}
    </>
  );
  const failure = error ?? status.error;
  return (
    <Card
      title={`${isOver ? "Last run" : "Run"}: ${run.scenario}`}
      lead={BACKENDS[run.backend] + (isOver ? "" : ` · ${words}`)}
      actions={actions}
    >
      <div className="stack">
        {failure && <Failure error={failure} />}
        {!isOver && <progress aria-label="Progress" max={run.seconds} value={second} />}
        {run.lines.length > 0 && <pre>{run.lines.slice(-LINES_MAX).join("\n")}</pre>}
      </div>
    </Card>
  );
}
