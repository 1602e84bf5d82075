// Recurring revenue, churn and failed renewals.
import { Card, Chart, Stat, Stats, formatCount } from "../design";
import { Answer, ViewProps, formatRate, formatsOf, periodName, total } from "./answers";

/** `before` is the revenue, or the number of subscriptions, at the start of the first period. */
type Periods<Row> = Answer<Row & { period: string }> & { before: number };

const labelsOf = ({ data, step }: Periods<unknown>): string[] =>
  data.map((one) => periodName(one.period, step));

const share = (part: number, whole: number): string => formatRate(whole ? part / whole : null);

export function RevenueView({ answer, title }: ViewProps<Periods<{ value: number }>>): JSX.Element {
  const { data, before } = answer;
  const formats = formatsOf(answer.currency);
  const last = data[data.length - 1]?.value ?? 0;
  return (
    <>
      <Stats>
        <Stat label="Per month" value={formats.format(last)} />
        <Stat
          label="Change"
          value={(last < before ? "−" : "+") + formats.format(Math.abs(last - before))}
          note={`At the start: ${formats.format(before)}`}
        />
      </Stats>
      <Card
        title={`${title} by ${answer.step}`}
        lead="Each subscription's latest period as an amount per month, after discounts and
          without tax."
      >
        <Chart
          label={title}
          kind="lines"
          times={labelsOf(answer)}
          series={[{ name: title, values: data.map((one) => one.value) }]}
          {...formats}
        />
      </Card>
    </>
  );
}

type Churn = Periods<{ new: number; ended: number }>;

export function ChurnView({ answer, title }: ViewProps<Churn>): JSX.Element {
  const { data, before } = answer;
  const [begun, ended] = [total(data, (one) => one.new), total(data, (one) => one.ended)];
  return (
    <>
      <Stats>
        <Stat
          label={title}
          value={share(ended, before + begun)}
          note={`${formatCount(ended)} of ${formatCount(before + begun)} have ended`}
        />
        <Stat
          label="Subscriptions"
          value={formatCount(before + begun - ended)}
          note={`At the start: ${formatCount(before)}`}
        />
      </Stats>
      <Card title={`New and ended subscriptions by ${answer.step}`} lead="Trials count too.">
        <Chart
          label={title}
          kind="lines"
          times={labelsOf(answer)}
          series={[
            { name: "New", colour: "good", values: data.map((one) => one.new) },
            { name: "Ended", colour: "bad", values: data.map((one) => one.ended) },
          ]}
        />
      </Card>
    </>
  );
}

const COUNTS = ["renewals", "failed", "recovered"] as const;
type Renewals = Periods<Record<typeof COUNTS[number], number>>;

export function RenewalsView({ answer, title }: ViewProps<Renewals>): JSX.Element {
  const { data } = answer;
  const [all = 0, failed = 0, recovered = 0] = COUNTS.map((it) => total(data, (one) => one[it]));
  return (
    <>
      <Stats>
        <Stat
          label={title}
          value={share(failed, all)}
          note={`${formatCount(failed)} of ${formatCount(all)}`}
        />
        <Stat
          label="Recovered"
          value={share(recovered, failed)}
          note={`${formatCount(recovered)} of ${formatCount(failed)}`}
        />
      </Stats>
      <Card
        title={`${title} by ${answer.step}`}
        lead="Renewals with a failed attempt. A recovered one was paid later."
      >
        <Chart
          label={title}
          kind="bars"
          times={labelsOf(answer)}
          series={[
            { name: "Unpaid", colour: "bad", values: data.map((it) => it.failed - it.recovered) },
            { name: "Recovered", colour: "good", values: data.map((one) => one.recovered) },
          ]}
        />
      </Card>
    </>
  );
}
