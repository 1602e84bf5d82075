// The fields of a dispute's evidence, and which of them answer each reason.
import { formatName } from "../../design";

export const FILE_FIELDS = [
  "receipt", "customer_communication", "customer_signature", "shipping_documentation",
  "service_documentation", "refund_policy", "cancellation_policy",
  "duplicate_charge_documentation", "uncategorized_file",
];

interface Advice {
  text: string;
  fields: string[];
}

const GENERAL: Advice = {
  text: "Show that the cardholder made this purchase and got what was promised.",
  fields: ["customer_name", "customer_email_address"],
};

const ADVICE = new Map<string, Advice>([
  ["product_not_received", {
    text: "Show that the order was delivered, or the service given.",
    fields: ["shipping_carrier", "shipping_tracking_number"],
  }],
  ["duplicate", {
    text: "Show that each payment was for a purchase of its own.",
    fields: ["duplicate_charge_id", "duplicate_charge_explanation"],
  }],
  ["credit_not_processed", {
    text: "Show that you have refunded it, or that no refund was due.",
    fields: ["refund_policy_disclosure", "refund_refusal_explanation"],
  }],
  ["subscription_canceled", {
    text: "Show that the subscription still ran when you charged it.",
    fields: ["cancellation_policy_disclosure", "cancellation_rebuttal"],
  }],
]);

export const adviceFor = (reason: string): Advice => ADVICE.get(reason) ?? GENERAL;

const NAMES = new Map([["uncategorized_text", "Statement"], ["uncategorized_file", "Other file"]]);

export const evidenceName = (field: string): string => NAMES.get(field) ?? formatName(field);
