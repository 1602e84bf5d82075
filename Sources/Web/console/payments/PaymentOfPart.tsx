// Leads from an id without a page of its own to the page of its payment.
import { useEffect } from "react";
import { Card, Empty, Page, navigate } from "../../design";
import { addressOf, at } from "../addresses";
import { useGet } from "../api/useGet";
import { Detail } from "../parts/Detail";

/** By prefix: the API's list of such objects, and their name. */
const PARTS = new Map([
  ["ch", ["charges", "charge"]],
  ["re", ["refunds", "refund"]],
  ["cs", ["checkout/sessions", "Checkout Session"]],
  ["prv", ["reviews", "review"]],
  ["txn", ["balance_transactions", "balance transaction"]],
]);

interface Part {
  payment_intent?: string | null;
  /** Of a balance transaction: a charge, a refund, a dispute or a payout. */
  source?: string | null;
}

export function PaymentOfPart({ id }: { id: string }): JSX.Element {
  const [path = "charges", noun] = PARTS.get(id.split("_")[0] ?? "") ?? [];
  const part = useGet<Part>(`/v1/${path}/${id}`);
  const next = addressOf(part.data?.payment_intent ?? part.data?.source ?? "");
  useEffect(() => {
    if (next) navigate(next, { replace: true });
  }, [next]);
  const unpaid = (
    <Page title="Payment" back={{ to: at("payments"), label: "Payments" }}>
      <Card><Empty title="No payment">This {noun} exists, but has no payment.</Empty></Card>
    </Page>
  );
  return <Detail noun="Payment" from={part}>{() => next ? <></> : unpaid}</Detail>;
}
