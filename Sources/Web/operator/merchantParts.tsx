// Types and parts that the pages of merchants and payouts share.
import {
  Button, Column, formatAmount, formatName, formatWritten, navigate, Segments, useParameter,
} from "../design";
import { get, named } from "./api";
import { StateBadge } from "./parts";
import { sentence, State } from "./words";

export type Mode = "live" | "test";

export interface Key {
  number: number;
  mode: Mode;
  name: string;
  hint?: string;
  access: string[];
  created: string;
  ends?: string;
  is_valid: boolean;
}

export interface Money {
  amount: number;
  currency: string;
}

export interface Price {
  method: string;
  origin?: string;
  basis_points: number;
  fixed_minor_units: number;
}

export interface Merchant {
  id: string;
  name: string;
  created: string;
  closed?: string;
  follows_files: boolean;
  basis_points: number;
  fixed_minor_units: number;
  dispute_minor_units: number;
  fee_currency?: string;
  conversion_basis_points?: number;
  exempt_fields?: string[];
  settlement_currencies?: string[];
  test_balance_limit: string;
  live_balance_limit: string;
  card_declines?: number;
  address_declines?: number;
  key_requests?: number;
  country?: string;
  address?: Partial<Record<"line1" | "line2" | "postal_code" | "city" | "state", string>>;
  tax_id?: string;
  keys: Key[];
  controls?: string[];
  prices?: Price[];
}

export interface PayoutPlan {
  schedule: string;
  accounts: { ends_in: string; holder: string; currency?: string; usable_from: string }[];
  held_back?: { amount: number; currency: string; reason: string; words: string }[];
}

export interface Payout {
  id: string;
  amount: number;
  currency: string;
  state: "pending" | "unknown" | "accepted" | "paid" | "failed" | "canceled";
  created: number;
  is_scheduled: boolean;
  departure: string;
  account_ends_in: string;
  failure_code?: string;
}

/** Reads an admin page of a node. Empty parameters are left out. */
export async function read<T>(page: string, query: Record<string, string>, signal: AbortSignal) {
  const given = Object.entries(query).filter(([, value]) => value);
  const text = given.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join("&");
  const found = await get<T & { next?: string; refusal?: string }>(`${page}?${text}`, signal);
  if (found.refusal) throw new Error(sentence(found.refusal));
  return found;
}

export const merchantPath = (id: string, mode?: Mode): string =>
  named("/merchants/one", id) + (mode === "test" ? "&mode=test" : "");

export const useMode = (): Mode => (useParameter("mode")[0] === "test" ? "test" : "live");

/** Another selection begins at its first page. */
export function select(name: string, value: string): void {
  const query = new URLSearchParams(location.search);
  query.delete("after");
  if (value) query.set(name, value);
  else query.delete(name);
  navigate(`${location.pathname}?${query}`, { replace: true });
}

export function ModeSwitch(): JSX.Element {
  return (
    <Segments<Mode>
      label="Mode"
      options={[["live", "Live"], ["test", "Test"]]}
      value={useMode()}
      onChange={(mode) => select("mode", mode)}
    />
  );
}

/** Each page is a step of the history, so that the browser's Back shows the one before. */
export function Pager({ next }: { next?: string }): JSX.Element | null {
  const [after, setAfter] = useParameter("after");
  const goOn = (): void => {
    const query = new URLSearchParams(location.search);
    query.set("after", next ?? "");
    navigate(`${location.pathname}?${query}`);
  };
  return after || next ? (
    <div className="row">
      {after && <Button onClick={() => setAfter("")}>First page</Button>}
      {next && <Button onClick={goOn}>Next page</Button>}
    </div>
  ) : null;
}

export function MerchantName({ id, name }: { id: string; name: string }): JSX.Element {
  return <span className="merchant-name">{name}<span className="log-result">{id}</span></span>;
}

/** A column of amounts in each row's own currency. */
export function amountColumn<T extends { currency: string }>(
  title: string, minor: (row: T) => number, from?: Column<T>["from"],
): Column<T> {
  // A negated zero would be written with its sign.
  return { title, end: true, from, cell: (row) => formatAmount(minor(row) || 0, row.currency) };
}

const PAYOUT_STATES: Record<Payout["state"], State> = {
  pending: ["neutral", "Pending"],
  unknown: ["info", "Sent"],
  accepted: ["info", "In transit"],
  paid: ["good", "Paid"],
  failed: ["bad", "Failed"],
  canceled: ["neutral", "Canceled"],
};

/** Only these holds also stop payouts that exist already. */
function holdOf({ state }: Payout, { held_back = [] }: PayoutPlan): string | undefined {
  if (state !== "pending") return undefined;
  return held_back.find(({ reason }) => reason === "review" || reason === "restore")?.words;
}

export function PayoutBadge({ payout, plan }: { payout: Payout; plan: PayoutPlan }): JSX.Element {
  const state: State = holdOf(payout, plan) ? ["warn", "Held"] : PAYOUT_STATES[payout.state];
  return <StateBadge state={state} />;
}

/** The reason for a payout's state; empty where the state says it all. */
export function explain(payout: Payout, plan: PayoutPlan): string {
  const hold = holdOf(payout, plan);
  if (hold) return `Held ${hold}.`;
  if (payout.state === "pending") return `Due at the bank on ${formatWritten(payout.departure)}.`;
  if (payout.state === "unknown") return "The bank has not confirmed the order yet.";
  return payout.failure_code ? `${formatName(payout.failure_code)}.` : "";
}

export const heldSentences = ({ held_back = [] }: PayoutPlan): string[] => held_back.map(
  ({ amount, currency, words }) => `${formatAmount(amount, currency)} is held back ${words}.`);
