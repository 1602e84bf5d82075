// The timeline of a payment. It is made of the objects, which outlive the events.
import { Link, Moment, formatAmount, formatName } from "../../design";
import { at } from "../addresses";
import { Dispute, MerchantEvent, Refund } from "../api/objects";
import { isRegional, methodName } from "../parts/methods";
import { money, toneOf } from "../parts/values";
import { Life, PostedCharge } from "./life";

function ofCharge(charge: PostedCharge): Moment[] {
  const card = methodName(charge.payment_method_details);
  const isCard = !isRegional(charge.payment_method_details);
  if (charge.status === "failed") {
    const reason = charge.outcome.reason && `(${charge.outcome.reason})`;
    // Only this message has the code and parameter of a processor's refusal.
    const cause = charge.outcome.type === "invalid" && charge.outcome.seller_message;
    const detail = [charge.failure_message, reason, cause].filter(Boolean).join(" ");
    const title = charge.authorization_code
      ? `The capture on ${card} was refused`
      : `${card} ${isCard ? "was declined" : "has failed"}`;
    return [{ at: charge.created, title, detail, tone: "bad" }];
  }
  const title = `${money(charge)} ${isCard ? "authorized on" : "requested by"} ${card}`;
  const moments: Moment[] = [{ at: charge.created, title, tone: isCard ? "good" : "info" }];
  const posted = charge.balance_transaction;
  if (!posted) return moments;
  const captured = formatAmount(charge.amount_captured, charge.currency);
  const step = `${captured} ${isCard ? "captured" : "received"}`;
  moments.push({ at: posted.created, title: step, tone: "good" });
  if (posted.status === "available") {
    const detail = "The money was added to your balance.";
    moments.push({ at: posted.available_on, title: "Settled", detail, tone: "good" });
  }
  return moments;
}

function ofRefund(refund: Refund): Moment {
  const { created, reason, status } = refund;
  const title = status === "succeeded"
    ? `${money(refund)} refunded`
    : `Refund of ${money(refund)}: ${status}`;
  const tone = status === "succeeded" ? "neutral" : toneOf(status);
  return { at: created, title, detail: reason && formatName(reason), tone };
}

function ofDispute(dispute: Dispute): Moment {
  const title = <Link to={at(`disputes/${dispute.id}`)}>{money(dispute)} disputed</Link>;
  return { at: dispute.created, title, detail: formatName(dispute.reason), tone: "warn" };
}

/** Steps of which only an event knows the time. */
function ofEvent({ type, created: at, data }: MerchantEvent): Moment[] {
  const status = data.object.status ?? "";
  switch (type) {
    case "payment_intent.requires_action":
      if (data.object.payment_method_types?.includes("processor_page")) {
        return [{ at, title: "The customer was sent to the processor's page", tone: "info" }];
      }
      // A redirect looks the same for iDEAL and for a card.
      if (!data.object.next_action?.redirect_to_url
        || data.object.payment_method_types?.includes("ideal")) {
        return [{ at, title: "The payer was asked to confirm", tone: "info" }];
      }
      return [{ at, title: "The bank asked the cardholder (3-D Secure)", tone: "info" }];
    case "radar.early_fraud_warning.created":
      return [{ at, title: "The bank warned of fraud", tone: "warn" }];
    case "charge.dispute.closed":
      return [{ at, title: `Dispute ${status.replace("warning_", "")}`, tone: toneOf(status) }];
    default:
      return [];
  }
}

/** Oldest first; steps of the same second stay in the order of their causes. */
export function momentsOf(life: Life, events: MerchantEvent[]): Moment[] {
  const { payment, charges, refunds, disputes } = life;
  const reason = payment.cancellation_reason && formatName(payment.cancellation_reason);
  const told = [...events].reverse().flatMap(ofEvent);
  const moments: Moment[] = [
    { at: payment.created, title: "Payment started" },
    ...told.filter(({ tone }) => tone === "info"),
    ...[...charges].reverse().flatMap(ofCharge),
    ...[...refunds].reverse().map(ofRefund),
    ...[...disputes].reverse().map(ofDispute),
    ...told.filter(({ tone }) => tone !== "info"),
  ];
  if (payment.canceled_at) {
    moments.push({ at: payment.canceled_at, title: "Canceled", detail: reason });
  }
  return moments.sort((one, other) => one.at - other.at);
}
