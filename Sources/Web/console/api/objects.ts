// The objects of the merchant API, as far as the pages read them.

export interface List<T> {
  data: T[];
  has_more?: boolean;
  /** The cursor of a search. */
  next_page?: string | null;
}

export const byId = ({ id }: { id: string | number }): string | number => id;

export interface Money {
  amount: number;
  currency: string;
}

interface Stored {
  id: string;
  created: number;
}

export type Metadata = Record<string, string>;

export interface Address {
  line1: string | null;
  line2: string | null;
  postal_code: string | null;
  city: string | null;
  state: string | null;
  country: string | null;
}

export interface Contact {
  name: string | null;
  email?: string | null;
  phone: string | null;
  address: Address | null;
}

export interface Card {
  brand: string;
  last4: string;
  exp_month: number;
  exp_year: number;
  funding: string;
  fingerprint: string;
  capture_before?: number;
  checks?: { cvc_check: string | null };
  multicapture?: { status: "available" | "unavailable" };
  overcapture?: { maximum_amount_capturable: number };
}

export interface Charge extends Stored, Money {
  status: "succeeded" | "failed" | "pending";
  payment_intent: string;
  amount_captured: number;
  amount_refunded: number;
  captured: boolean;
  disputed: boolean;
  description: string | null;
  receipt_email: string | null;
  customer: string | null;
  authorization_code: string | null;
  calculated_statement_descriptor: string | null;
  failure_message: string | null;
  outcome: { reason: string | null; network_decline_code: string | null };
  billing_details: Contact;
  payment_method_details: { card: Card };
}

/** With `latest_charge` expanded. */
export interface Payment extends Stored, Money {
  status: string;
  amount_capturable: number;
  amount_received: number;
  canceled_at: number | null;
  cancellation_reason: string | null;
  customer: string | null;
  description: string | null;
  receipt_email: string | null;
  last_payment_error: { message: string } | null;
  latest_charge: Charge | null;
  next_action: { redirect_to_url?: { url: string } } | null;
  shipping: Contact | null;
  metadata: Metadata;
}

export interface Refund extends Stored, Money {
  status: string;
  reason: string | null;
  payment_intent: string;
}

export interface Dispute extends Stored, Money {
  status: string;
  reason: string;
  payment_intent: string;
  is_charge_refundable: boolean;
  evidence: Record<string, unknown>;
  evidence_details: { due_by: number; submission_count: number };
  balance_transactions: Transaction[];
}

/** A deleted one has only its id. */
export interface Customer extends Stored, Contact {
  deleted?: true;
  description: string | null;
  shipping: Contact | null;
  invoice_settings: { default_payment_method: string | null };
  metadata: Metadata;
}

export interface PaymentMethod extends Stored {
  card: Card;
}

export interface Balance {
  available: Money[];
  pending: Money[];
}

export interface Transaction extends Stored, Money {
  fee: number;
  net: number;
  status: "pending" | "available";
  available_on: number;
  reporting_category: string;
  description: string | null;
  source: string;
}

/** With `destination` expanded. */
export interface Payout extends Stored, Money {
  status: string;
  arrival_date: number;
  automatic: boolean;
  description: string | null;
  failure_message: string | null;
  destination: { account_holder_name: string; last4: string };
  metadata: Metadata;
}

export interface Endpoint extends Stored {
  url: string;
  status: "enabled" | "disabled";
  description: string | null;
  enabled_events: string[];
  secret?: string;
}

export interface MerchantEvent extends Stored {
  type: string;
  request: { id: string | null };
  data: { object: { id?: string; payment_intent?: string; status?: string } & Partial<Money> };
}
