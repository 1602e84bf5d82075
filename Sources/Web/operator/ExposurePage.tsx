// Merchants by exposure, and the same figures on a merchant's page.
import {
  Badge, Card, Column, Empty, formatAmount, formatWritten, Loaded, Notice, Page, Segments, Stat,
  Stats, Table, useParameter, usePolling,
} from "../design";
import {
  MerchantName, merchantPath, ModeSwitch, Pager, read, select, useMode,
} from "./merchantParts";
import { useAfterChanges } from "./parts";
import { count } from "./words";

interface Funds {
  currency: string;
  has_rate: boolean;
  exposure: number;
  pending: number;
  available: number;
  reserve: number;
  volume: number;
  refunded: number;
  payment_count: number;
  dispute_count: number;
  refund_rate?: number;
  dispute_rate?: number;
}

interface Row {
  id: string;
  name: string;
  is_closed: boolean;
  holds_payouts: boolean;
  warnings: string[];
  counted_from?: string;
  funds: Funds[];
}

interface Ranking {
  days: number;
  merchants: Row[];
}

const WARNINGS: Record<string, string> = {
  dispute_rate: "High dispute rate",
  volume_jump: "Jump in volume",
};

/** Reads a few rows of one shard. */
const PAUSE_MS = 10_000;

/** Dispute rates differ in their second decimal place. */
const percent = new Intl.NumberFormat(undefined, { style: "percent", maximumFractionDigits: 2 });
const rate = (share?: number): string => (share === undefined ? "–" : percent.format(share));

function column(title: string, text: (funds: Funds) => string, from?: "tablet" | "desk") {
  const cell = ({ funds }: Row) => funds.map((one) => <p key={one.currency}>{text(one)}</p>);
  return { title, end: true, from, cell };
}

function Marks({ warnings, holds_payouts, is_closed }: Row): JSX.Element {
  return (
    <div className="row">
      {warnings.map((name) => <Badge key={name} tone="bad">{WARNINGS[name] ?? name}</Badge>)}
      {holds_payouts && <Badge tone="warn">Payouts held</Badge>}
      {is_closed && <Badge>Closed</Badge>}
    </div>
  );
}

const COLUMNS: Column<Row>[] = [
  { title: "Merchant", cell: MerchantName },
  { title: "Warnings", cell: Marks },
  column("Exposure", (it) => formatAmount(it.exposure, it.currency)),
  column("Balance", (it) => formatAmount(it.pending + it.available, it.currency), "desk"),
  column("Reserve", (it) => formatAmount(it.reserve, it.currency), "desk"),
  column("Volume", (it) => formatAmount(it.volume, it.currency), "tablet"),
  column("Refunds", (it) => rate(it.refund_rate), "desk"),
  column("Disputes", (it) => rate(it.dispute_rate), "tablet"),
];

function Uncounted({ rows }: { rows: Row[] }): JSX.Element | null {
  const [day] = rows.flatMap(({ counted_from }) => counted_from ?? []).sort();
  if (!day) return null;
  return <p className="soft">Sales before {formatWritten(day)} are not counted.</p>;
}

function Unrated({ rows }: { rows: Row[] }): JSX.Element | null {
  const unrated = rows.flatMap(({ funds }) => funds).filter(({ has_rate }) => !has_rate);
  const codes = [...new Set(unrated.map(({ currency }) => currency.toUpperCase()))].join(", ");
  if (!codes) return null;
  return (
    <Notice tone="warn">
      There is no exchange rate for {codes}, so the ranking counts one unit as a euro.
      Install rates with <code>sunny rates</code>.
    </Notice>
  );
}

const FILTERS = [["", "All"], ["warned", "With warnings"]] as const;

export function ExposurePage(): JSX.Element {
  const [mode, [only], [after]] = [useMode(), useParameter("only"), useParameter("after")];
  const load = (signal: AbortSignal) => read<Ranking>("exposure", { mode, only, after }, signal);
  const found = usePolling(`${mode} ${only} ${after}`, load);
  const filter = (value: string): void => select("only", value);
  return (
    <Page
      title="Exposure"
      lead="Your loss if each merchant’s sales of the last 30 days came back, the largest first."
      actions={(
        <>
          <Segments<string> label="Show" options={FILTERS} value={only} onChange={filter} />
          <ModeSwitch />
        </>
      )}
    >
      <Loaded from={found}>
        {({ merchants, next }) => (
          <>
            <Unrated rows={merchants} />
            <Card>
              <Table
                label="Merchants by exposure"
                columns={COLUMNS}
                rows={merchants}
                rowKey={({ id }) => id}
                href={({ id }) => merchantPath(id, mode)}
                empty={<Empty title={`No ${only ? "warnings" : "sales"} in ${mode} mode`} />}
              />
            </Card>
            <Uncounted rows={merchants} />
            <Pager next={next} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Figures({ funds, days }: { funds: Funds; days: number }): JSX.Element {
  const money = (minor: number): string => formatAmount(minor, funds.currency);
  const balance = funds.pending + funds.available;
  const payments = `${count(funds.payment_count, "payment")} in ${days} days`;
  const exposure = `Exposure ${money(funds.exposure)}`;
  const chargebacks = count(funds.dispute_count, "chargeback");
  return (
    <Stats>
      <Stat
        label="Balance"
        value={money(balance)}
        note={`${money(funds.available)} available`}
        tone={balance < 0 ? "bad" : undefined}
      />
      <Stat label="Reserve" value={money(funds.reserve)} note={exposure} />
      <Stat label="Volume" value={money(funds.volume)} note={payments} />
      <Stat label="Refund rate" value={rate(funds.refund_rate)} note={money(funds.refunded)} />
      <Stat label="Dispute rate" value={rate(funds.dispute_rate)} note={chargebacks} />
    </Stats>
  );
}

export function MerchantFigures({ merchant }: { merchant: string }): JSX.Element {
  const mode = useMode();
  const load = (signal: AbortSignal) => read<Ranking>("exposure", { merchant, mode }, signal);
  const found = useAfterChanges(usePolling(`${merchant} ${mode}`, load, PAUSE_MS));
  return (
    <Loaded from={found}>
      {({ merchants: [row], days }) => (row?.funds[0] ? (
        <>
          {row.warnings.map((name) => <Notice key={name} tone="bad">{WARNINGS[name]}.</Notice>)}
          {row.funds.map((funds) => <Figures key={funds.currency} funds={funds} days={days} />)}
          <Uncounted rows={[row]} />
        </>
      ) : <p className="soft">There are no sales and no balance in {mode} mode.</p>)}
    </Loaded>
  );
}
