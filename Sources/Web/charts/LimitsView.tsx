import { Badge, Card, Column, Table, formatCount, formatName } from "../design";
import { Answer, ViewProps, formatRate, grouped, periodName } from "./answers";

interface Month {
  account: string;
  scheme: string;
  period: string;
  cases: number;
  rate: number | null;
  cases_limit: number;
  rate_limit: number;
  /** 1 at the limit. */
  progress: number;
}

function Rate({ of }: { of: Month }): JSX.Element {
  const rate = formatRate(of.rate);
  if (of.progress >= 1) return <Badge tone="bad">{rate}, excessive</Badge>;
  return (of.rate ?? 0) >= of.rate_limit ? <Badge tone="warn">{rate}, high</Badge> : <>{rate}</>;
}

const LEAD = "A merchant is excessive in a month that reaches both the rate and the number of "
  + "cases. The schemes count by their own records, so these are estimates.";

export function LimitsView({ answer, title }: ViewProps<Answer<Month>>): JSX.Element {
  const rows = grouped(answer.data, (one) => `${one.account} ${one.scheme}`)
    .flatMap(([, months]) => months.slice(-1).map((now) => ({ ...now, months: months.reverse() })))
    .sort((one, other) => other.progress - one.progress);
  type Row = typeof rows[number];
  const rates = (rows[0]?.months ?? []).map(({ period }, at): Column<Row> => ({
    title: periodName(period, "month"),
    end: true,
    cell: ({ months: { [at]: month } }) => month && <Rate of={month} />,
  }));
  const scheme = (row: Row): JSX.Element => (
    <>
      {formatName(row.scheme)}, limit {formatRate(row.rate_limit)}
      <p className="soft"><code>{row.account}</code></p>
    </>
  );
  const way = (row: Row): JSX.Element => (
    <>
      <progress className="limit" value={row.progress} aria-label="Share of the limit" />
      <p className="soft">{formatCount(row.cases)} of {formatCount(row.cases_limit)} cases</p>
    </>
  );
  return (
    <Card title={title} lead={LEAD}>
      <Table
        label={title}
        rows={rows}
        rowKey={(_, index) => index}
        columns={[{ title: "Scheme", cell: scheme }, { title: "This month", cell: way }, ...rates]}
      />
    </Card>
  );
}
