// Where the money of a balance transaction is. The API calls it available even after its payout.
import { Link, formatUTCDate } from "../../design";
import { at } from "../addresses";
import { get } from "../api/client";
import { List, Transaction } from "../api/objects";
import { Status } from "../parts/values";

/** The scheduled payout that includes a transaction. */
interface Inclusion {
  payout: string;
  status: string;
  arrival_date: number;
}

export type Funds = Transaction & { inclusion?: Inclusion };

/** Payouts change a few times a day, and finding one reads the merchant's later payouts. */
export const FUNDS_MS = 30_000;

export async function withPayouts(rows: Transaction[], signal: AbortSignal): Promise<Funds[]> {
  if (rows.length === 0) return [];
  const ids = rows.map(({ id }) => id);
  const { data } = await get<List<Inclusion & { id: string }>>(
    "/transaction_payouts", { ids }, signal);
  return rows.map((row) => ({ ...row, inclusion: data.find(({ id }) => id === row.id) }));
}

/** Never "available": a manual payout takes money without naming its transactions. */
export function fundsStatus({ status, inclusion }: Funds): string {
  if (!inclusion) return status === "available" ? "settled" : status;
  return inclusion.status === "paid" ? "paid_out" : `payout_${inclusion.status}`;
}

export function FundsStatuses({ of }: { of: Funds[] }): JSX.Element {
  const statuses = [...new Set(of.map(fundsStatus))];
  return <div className="row">{statuses.map((one) => <Status key={one} of={one} />)}</div>;
}

/** Several captures of one payment can be in several payouts. */
export function PayoutLinks({ of }: { of: Funds[] }): JSX.Element {
  const payouts = new Map(of.flatMap(({ inclusion: one }) => one ? [[one.payout, one]] : []));
  const link = ({ payout, status, arrival_date: arrival }: Inclusion): JSX.Element => (
    <div key={payout}>
      <Link to={at(`payouts/${payout}`)}>
        {status === "paid" ? "Arrived" : "Scheduled for"} {formatUTCDate(arrival)}
      </Link>
    </div>
  );
  return <>{[...payouts.values()].map(link)}</>;
}
