const MESSAGES: Record<string, string> = {
  amount_invalid: "The amount is too small, too large, or not in whole minor units.",
  amount_limit_exceeded: "The amount is above the limit for one offline payment.",
  card_expiry_invalid: "The card has expired, or its expiry date is invalid.",
  card_not_accepted: "This card is not accepted. Test cards and test mode work only together.",
  card_number_invalid: "The card number is invalid.",
  clock_wrong: "The device's clock has jumped. Check it, and connect to the gateway.",
  device_cloned: "A copy of this device has used its numbers. Register a new device.",
  device_revoked: "This device is revoked. Register a new device.",
  form_invalid: "The description or the metadata is too long, malformed, or has a card number.",
  intake_key_expired: "The gateway's key has expired. Check the clock, and connect to the gateway.",
  not_registered: "Register this device first.",
  offline_disabled: "The merchant takes no offline payments in this currency.",
  payment_method_unavailable: "The id of the stored card or of its customer is invalid.",
  queue_full: "The queue is full. Upload it first.",
  sum_limit_exceeded: "The queue would exceed the limit for offline payments. Upload it first.",
  too_old: "The queue has a sale that is too old to be charged. Upload it first.",
  verification_code_stored: "A verification code must never be stored. Leave it out.",
};

/** Its message never has a part of a sale. docs/reference/api/till.md lists the codes. */
export class TillError extends Error {
  override readonly name = "TillError";

  constructor(readonly code: string, message = MESSAGES[code] ?? code) {
    super(message);
  }
}

/** Names the failures of a store, such as a full disk. */
export function stored<T>(work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) => {
    if (error instanceof TillError) throw error;
    throw new TillError("store_failed", `The device's storage failed: ${error}`);
  });
}
