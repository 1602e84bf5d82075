import { Check, Select, formatAmount } from "../../design";
import { useCan } from "../access/session";
import { post } from "../api/client";
import { Payment, Refund } from "../api/objects";
import { Action } from "../parts/Action";
import { AmountField, choices, money } from "../parts/values";
import { Life, amountRefundable } from "./life";

const REASONS = ["requested_by_customer", "duplicate", "fraudulent"];

interface Props {
  payment: Payment;
  onDone: () => void;
}

export function RefundAction({ payment, left, onDone }: Props & { left: number }): JSX.Element {
  const { id, currency } = payment;
  return (
    <Action
      label="Refund"
      title="Refund this payment"
      onDone={onDone}
      run={async (entries, key) => {
        const amount = entries.amount(currency);
        const values = { payment_intent: id, amount, reason: entries.optional("reason") };
        const refund = await post<Refund>("/v1/refunds", values, { key });
        return `The refund of ${money(refund)} ${
          refund.status === "pending" ? "is pending" : refund.status}.`;
      }}
    >
      <AmountField
        of={{ amount: left, currency }}
        hint={`Up to ${formatAmount(left, currency)}. It goes to the original payment method.`}
      />
      <Select label="Reason" name="reason" options={choices("None given", REASONS)} />
    </Action>
  );
}

function CaptureAction({ payment, onDone }: Props): JSX.Element {
  const { id, currency, amount_capturable: held } = payment;
  const card = payment.latest_charge?.payment_method_details.card;
  return (
    <Action
      label="Capture"
      title="Capture this payment"
      kind="primary"
      onDone={onDone}
      run={async (entries, key) => {
        const amount = entries.amount(currency);
        const isFinal = entries.isChecked("keep") ? false : undefined;
        const values = { amount_to_capture: amount, final_capture: isFinal };
        await post(`/v1/payment_intents/${id}/capture`, values, { key });
        return `${formatAmount(amount, currency)} captured.`;
      }}
    >
      <AmountField
        of={{ amount: held, currency }}
        hint={`${formatAmount(held, currency)} is held. What you do not capture is released.`}
      />
      {card?.multicapture?.status === "available" && (
        <Check name="keep" label="Keep the rest held for a later capture" />
      )}
    </Action>
  );
}

function CancelAction({ payment, onDone }: Props): JSX.Element {
  const reasons = choices("None given", [...REASONS, "abandoned"]);
  return (
    <Action
      label="Cancel payment"
      kind="danger"
      onDone={onDone}
      run={async (entries, key) => {
        const values = { cancellation_reason: entries.optional("reason") };
        await post(`/v1/payment_intents/${payment.id}/cancel`, values, { key });
        return "The payment is canceled.";
      }}
    >
      <p>It cannot be paid afterwards, and money that is held on a card is released.</p>
      <Select label="Reason" name="reason" options={reasons} />
    </Action>
  );
}

/** The actions that the payment's state and the member's role allow. */
export function PaymentActions(props: { life: Life; onDone: () => void }): JSX.Element | null {
  const { life, onDone } = props;
  const { payment } = life;
  const left = amountRefundable(life);
  const canCancel = payment.status.startsWith("requires_") || Boolean(payment.offline?.expires_at);
  if (!useCan("refund")) return null;
  return (
    <>
      {canCancel && <CancelAction {...{ payment, onDone }} />}
      {payment.status === "requires_capture" && <CaptureAction {...{ payment, onDone }} />}
      {left > 0 && <RefundAction {...{ payment, left, onDone }} />}
    </>
  );
}
