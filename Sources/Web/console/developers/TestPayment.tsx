import { Check, Empty, Field, Link, Select, navigate } from "../../design";
import { useCan } from "../access/session";
import { at, currentMode } from "../addresses";
import { APIError, post } from "../api/client";
import { Action } from "../parts/Action";
import { Entries } from "../parts/forms";

export interface Fault {
  name: string;
  /** Continues "The request …". */
  summary: string;
}

const CARDS = [
  ["pm_card_visa", "Approved (Visa)"],
  ["pm_card_mastercard", "Approved (Mastercard)"],
  ["pm_card_bypassPending", "Approved, and available at once"],
  ["pm_card_chargeDeclinedInsufficientFunds", "Declined: insufficient funds"],
  ["pm_card_threeDSecure2Required", "Asks the cardholder (3-D Secure)"],
  ["pm_card_createDispute", "Approved, then disputed"],
] as const;

const CURRENCIES = ["usd", "eur", "gbp", "jpy"].map((code) => [code, code.toUpperCase()] as const);

async function pay(entries: Entries, key: string, fault: Fault | undefined): Promise<string> {
  const currency = entries.text("currency");
  const values = {
    amount: entries.amount(currency),
    currency,
    payment_method: entries.text("card"),
    capture_method: entries.isChecked("hold") ? "manual" : undefined,
    description: fault ? `Test of ${fault.name}` : "Test payment",
    return_url: location.origin + at("payments"),
    confirm: true,
  };
  // A fault of refunds is ordered by the refund's request, which follows the payment here.
  const isOfRefund = fault?.name.startsWith("refund-");
  const headers = fault && { "Sunny-Fault": fault.name };
  const options = { key, headers: isOfRefund ? undefined : headers };
  const { id, status } = await post<{ id: string; status?: string }>(
    "/v1/payment_intents", values, options,
  ).catch((error) => {
    // A declined payment is a payment too.
    if (!(error instanceof APIError) || !error.body.payment_intent) throw error;
    return { id: error.body.payment_intent.id, status: undefined };
  });
  if (isOfRefund && status === "succeeded") {
    await post("/v1/refunds", { payment_intent: id }, { key: `${key}-refund`, headers });
  }
  navigate(at(`payments/${id}`));
  return "The test payment is made.";
}

/** Offered to developers in test mode; with a `fault`, as a small button of its row. */
export function TestPayment({ fault }: { fault?: Fault }): JSX.Element | null {
  if (!useCan("develop") || currentMode() !== "test") return null;
  return (
    <Action
      label={fault ? "Try" : "Make a test payment"}
      title={fault && `Make a payment with ${fault.name}`}
      submit="Pay"
      kind={fault ? undefined : "primary"}
      small={Boolean(fault)}
      run={(entries, key) => pay(entries, key, fault)}
    >
      {fault && (
        <p className="soft">
          The request {fault.summary}. After a lost or failed answer, Pay sends it again with the
          same idempotency key.
        </p>
      )}
      <div className="pair">
        <Field label="Amount" name="amount" defaultValue="100" inputMode="decimal" required />
        <Select label="Currency" name="currency" options={CURRENCIES} />
      </div>
      <Select label="Card" name="card" options={CARDS} />
      <Check name="hold" label="Only hold the amount, to capture it later" />
    </Action>
  );
}

export function NoPayments({ offersOne }: { offersOne?: boolean }): JSX.Element {
  const canDevelop = useCan("develop");
  return (
    <Empty title={`No ${currentMode()} payments yet`} action={offersOne && <TestPayment />}>
      Payments appear here as soon as your shop takes them.
      {canDevelop && <> It needs an <Link to={at("keys")}>API key</Link> and any Stripe SDK.</>}
    </Empty>
  );
}
