// The objects of the merchant API, as the pages ask for them. The build generates `openapi.ts`.
import type * as API from "./openapi";

export type {
  Address,
  Balance,
  BalanceTransaction as Transaction,
  Charge,
  Dispute,
  Metadata,
  PaymentMethod,
  Refund,
  WebhookEndpoint as Endpoint,
} from "./openapi";

type Whole<T> = T extends API.Reference<infer Target> ? Target : T;

/** `T` with the references `Names` expanded. */
type Expanded<T, Names extends keyof T> = Omit<T, Names> & { [N in Names]: Whole<T[N]> };

/** References that only the page of one payment reads, and expands. */
type Unread = "review" | "payment_method";

export type Payment = Omit<Expanded<API.PaymentIntent, "latest_charge">, Unread>;
export type Payout = Expanded<API.Payout, "destination">;
export type Money = Pick<API.Charge, "amount" | "currency">;
export type Contact = API.Shipping & Partial<Pick<API.BillingDetails, "email">>;
export type Card = NonNullable<API.PaymentMethod["card"]> | API.ChargeCard;

/** A deleted one has only its id. */
export type Customer = API.Customer & Partial<Pick<API.DeletedCustomer, "deleted">>;

/** The members that pages read of an event's object, whatever its kind. */
type Subject = Partial<
  Money & Record<"id" | "status", string> & Record<"payment_intent" | "customer", string | null>
    & Pick<API.PaymentIntent, "payment_method_types" | "next_action">
>;
export type MerchantEvent = Omit<API.Event, "data"> & { data: { object: Subject } };

/** A list or a search result of the API, or a list of the console's own. */
export interface List<T> {
  data: T[];
  has_more?: boolean;
  /** The cursor of a search. */
  next_page?: string | null;
}

export const byId = ({ id }: { id: string | number }): string | number => id;
