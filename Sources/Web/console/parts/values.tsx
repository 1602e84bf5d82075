// Values of the API that many pages show.
import { Badge, Card, Facts, Field, Link, Tone } from "../../design";
import { amountText, formatAmount, formatName } from "../../design";
import { Mode, addressOf } from "../addresses";
import { Address, Card as PaymentCard, Contact, Metadata, Money } from "../api/objects";
import { CustomerName } from "../customers/CustomerName";

export const money = ({ amount, currency }: Money): string => formatAmount(amount, currency);

const TONES: Record<Exclude<Tone, "neutral">, string[]> = {
  good: ["succeeded", "paid", "won", "settled", "paid_out", "enabled", "active", "done"],
  warn: [
    "needs_response", "warning_needs_response", "disputed", "requires_action", "unknown",
    "needs_attention", "past_due", "retrying",
  ],
  bad: ["failed", "lost", "payout_failed", "unpaid", "held"],
  info: [
    "uncaptured", "processing", "pending", "in_transit", "under_review", "warning_under_review",
    "invited", "payout_pending", "payout_in_transit", "trialing", "open",
  ],
};

const STATUS_NAMES = new Map([
  ["requires_action", "Awaits payer"],
  ["warning_needs_response", "Inquiry needs response"],
  ["warning_under_review", "Inquiry under review"],
  ["warning_closed", "Inquiry closed"],
]);

export function toneOf(status: string): Tone {
  const [tone] = Object.entries(TONES).find(([, statuses]) => statuses.includes(status)) ?? [];
  return (tone as Tone | undefined) ?? "neutral";
}

export function Status({ of }: { of: string }): JSX.Element {
  return <Badge tone={toneOf(of)}>{STATUS_NAMES.get(of) ?? formatName(of)}</Badge>;
}

/** An id, as a link if its object has a page. A customer is shown by name. */
export function Reference({ id, mode }: { id: string; mode?: Mode }): JSX.Element {
  const address = addressOf(id, mode);
  const shown = id.startsWith("cus_") ? <CustomerName id={id} mode={mode} /> : <code>{id}</code>;
  return address ? <Link to={address}>{shown}</Link> : shown;
}

export function cardExpiry(card: PaymentCard): string {
  return `${String(card.exp_month).padStart(2, "0")} / ${card.exp_year}`;
}

export function addressText(address: Address | null | undefined): string {
  if (!address) return "";
  const { line1, line2, postal_code, city, state, country } = address;
  return [line1, line2, postal_code, city, state, country].filter(Boolean).join(", ");
}

export function recipientText(shipping: Contact | null): string {
  return [shipping?.name, addressText(shipping?.address)].filter(Boolean).join(", ");
}

export function MetadataCard({ of }: { of: Metadata }): JSX.Element | null {
  const facts = Object.entries(of);
  return facts.length > 0 ? <Card title="Metadata"><Facts facts={facts} /></Card> : null;
}

/** The field that `Entries.amount` reads, filled with `of` at first. */
export function AmountField({ of, hint }: { of: Money; hint?: string }): JSX.Element {
  return (
    <Field
      label={`Amount in ${of.currency.toUpperCase()}`}
      name="amount"
      hint={hint}
      defaultValue={amountText(of.amount, of.currency)}
      inputMode="decimal"
      autoComplete="off"
      required
    />
  );
}

/** The choices of a `Select` for names of the API, after one for none. */
export function choices(none: string, names: readonly string[]): [string, string][] {
  return [["", none], ...names.map((name): [string, string] => [name, formatName(name)])];
}
