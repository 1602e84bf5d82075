// The one word for the state of a payment. The API's `status` stays "succeeded" after a refund.
import { Charge, Payment } from "../api/objects";

export function statusOfCharge(charge: Charge): string {
  if (charge.status !== "succeeded") return charge.status;
  if (!charge.captured) return charge.amount_refunded > 0 ? "canceled" : "uncaptured";
  if (charge.disputed) return "disputed";
  const released = Math.max(charge.amount - charge.amount_captured, 0);
  const refunded = charge.amount_refunded - released;
  if (refunded <= 0) return "succeeded";
  return refunded < charge.amount_captured ? "partly_refunded" : "refunded";
}

export function statusOfPayment({ status, latest_charge, last_payment_error }: Payment): string {
  switch (status) {
    case "succeeded": return latest_charge ? statusOfCharge(latest_charge) : status;
    case "requires_capture": return "uncaptured";
    case "requires_confirmation": return "incomplete";
    case "requires_payment_method": return last_payment_error ? "failed" : "incomplete";
    default: return status;
  }
}
