import { useCan } from "../access/session";
import { post } from "../api/client";
import { Charge, Refund } from "../api/objects";
import { Action } from "../parts/Action";
import { money } from "../parts/values";

interface Props {
  review: string;
  payment: string;
  charge: Pick<Charge, "amount" | "currency" | "captured">;
  onDone: () => void;
}

/** The two ends of an open review, as far as the member's role allows them. */
export function ReviewActions({ review, payment, charge, onDone }: Props): JSX.Element {
  const [mayApprove, mayRefund] = [useCan("disputes"), useCan("refund")];
  const approve = async (_: unknown, key: string): Promise<string> => {
    await post(`/v1/reviews/${review}/approve`, {}, { key });
    return "The review is closed.";
  };
  const reject = async (_: unknown, key: string): Promise<string> => {
    const reason = "fraudulent";
    if (charge.captured) {
      const values = { payment_intent: payment, reason };
      const refund = await post<Refund>("/v1/refunds", values, { key });
      return `The refund of ${money(refund)} ${
        refund.status === "pending" ? "is pending" : refund.status}.`;
    }
    await post(`/v1/payment_intents/${payment}/cancel`, { cancellation_reason: reason }, { key });
    return "The payment is canceled.";
  };
  return (
    <div className="row">
      {mayApprove && (
        <Action small label="Approve" title="Approve this payment" run={approve} onDone={onDone}>
          <p>
            The payment of {money(charge)} is removed from the review queue.
            {!charge.captured && " You still have to capture it."}
          </p>
        </Action>
      )}
      {mayRefund && (
        <Action
          small
          kind="danger"
          label={charge.captured ? "Refund as fraud" : "Cancel as fraud"}
          run={reject}
          onDone={onDone}
        >
          <p>
            {charge.captured
              ? "All that was captured goes back to the payer. The fraud counts against card, "
                + "customer, address and device in later payments."
              : `The ${money(charge)} that is held on the card is released.`}
          </p>
        </Action>
      )}
    </div>
  );
}
