// A sum or a rate over time, its trend, and its groups.
import { Card, Chart, Stat, Stats, Table, formatCount, formatPercent } from "../design";
import { Answer, ViewProps, formatRate, formatsOf, grouped, periodName, total } from "./answers";

interface Cell {
  group: string;
  value: number;
  /** Only of a rate. */
  base?: number;
}

type Series = Answer<Cell & { period: string }> & { before: Cell[]; days: number };

const MONEY = ["volume", "fees", "refunds"];
const COLOURS = [1, 2, 3, 5, 6] as const;
/** Rates are drawn in basis points, as the axis has whole numbers. */
const POINTS = 10_000;

export function SeriesView({ answer, title }: ViewProps<Series>): JSX.Element {
  const { data, before, days } = answer;
  const isRate = data[0]?.base !== undefined;
  const formats = isRate
    ? { format: (points: number) => formatRate(points / POINTS) }
    : formatsOf(MONEY.includes(answer.measure) ? answer.currency : null);
  const figure = (cells: Cell[]): number | null => {
    const [value, base] = [total(cells, (one) => one.value), total(cells, (one) => one.base)];
    return !isRate ? value : base ? value / base * POINTS : null;
  };
  const shown = (cells: Cell[]): string => {
    const value = figure(cells);
    return value === null ? "–" : formats.format(value);
  };
  const trend = (cells: Cell[], earlier: Cell[]): string => {
    const [now, then] = [figure(cells), figure(earlier)];
    if (now === null || then === null || (!isRate && then <= 0)) return "–";
    const change = Math.abs(now - then);
    const size = isRate ? `${(change / 100).toFixed(2)} points` : formatPercent(change / then);
    return (now < then ? "−" : "+") + size;
  };

  const groups = grouped(data, (one) => one.group);
  const labels = groups[0]?.[1].map((one) => periodName(one.period, answer.step)) ?? [];
  const values = (from: number, to?: number): (number | null)[] => labels.map((_, at) =>
    figure(groups.slice(from, to).flatMap(([, cells]) => cells[at] ?? [])));
  const isSplit = groups[0]?.[0] !== "all";
  const series = groups.slice(0, COLOURS.length).map(([name], at) => (
    { name: isSplit ? name : title, colour: COLOURS[at], values: values(at, at + 1) }));
  const rest = { name: "All others", colour: 4 as const, values: values(COLOURS.length) };
  const earlier = (name: string): Cell[] => before.filter((one) => one.group === name);
  const counts = [total(data, (one) => one.value), total(data, (one) => one.base)];
  return (
    <>
      <Stats>
        <Stat
          label={title}
          value={shown(data)}
          note={isRate && counts.map(formatCount).join(" of ")}
        />
        <Stat
          label="Trend"
          value={trend(data, before)}
          note={`${days === 1 ? "The day" : `The ${days} days`} before: ${shown(before)}`}
        />
      </Stats>
      <Card title={`${title} by ${answer.step}`}>
        <Chart
          label={title}
          kind={isRate || data.some((one) => one.value < 0) ? "lines" : "bars"}
          times={labels}
          series={groups.length > COLOURS.length ? [...series, rest] : series}
          {...formats}
        />
      </Card>
      {isSplit && (
        <Card>
          <Table
            label="Groups"
            rows={groups}
            rowKey={([name]) => name}
            columns={[
              { title: "Group", fill: true, cell: ([name]) => name },
              { title, end: true, cell: ([, cells]) => shown(cells) },
              { title: "Before", end: true, from: "tablet", cell: ([one]) => shown(earlier(one)) },
              { title: "Trend", end: true, cell: ([name, cells]) => trend(cells, earlier(name)) },
            ]}
          />
        </Card>
      )}
    </>
  );
}
