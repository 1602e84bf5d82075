// A merchant's events are stored by time, not by object. So those of a payment are looked for in
// the seconds in which it changed.
import { useEffect, useRef } from "react";
import { Polled, usePolling } from "../../design";
import { get } from "../api/client";
import { List, MerchantEvent } from "../api/objects";
import { Life } from "./life";

/** An event follows its step once the bank has answered, which a request awaits this long. */
const SPAN_SECONDS = 25;
/** Each span costs a request. */
const SPANS_MAX = 6;

export interface EventsOfPayment {
  /** Newest first. */
  events: MerchantEvent[];
  /** False if there were more spans, or more events in one, than were read. */
  isComplete: boolean;
}

function spansOf({ payment, charges, refunds, disputes }: Life): [number, number][] {
  const steps = [
    payment,
    ...charges.flatMap((charge) => [charge, charge.balance_transaction ?? charge]),
    ...refunds,
    ...disputes.flatMap((dispute) => [dispute, ...dispute.balance_transactions]),
  ];
  const times = [...steps.map(({ created }) => created), payment.canceled_at ?? payment.created];
  const spans: [number, number][] = [];
  for (const time of times.sort((one, other) => one - other)) {
    if (spans[0] && time <= spans[0][1]) spans[0][1] = time + SPAN_SECONDS;
    else spans.unshift([time, time + SPAN_SECONDS]);
  }
  return spans;
}

async function readEvents(life: Life, signal: AbortSignal): Promise<EventsOfPayment> {
  const spans = spansOf(life);
  const lists = await Promise.all(spans.slice(0, SPANS_MAX).map(([from, through]) => {
    const values = { "created[gte]": from, "created[lte]": through };
    return get<List<MerchantEvent>>(`/payment_events/${life.payment.id}`, values, signal);
  }));
  return {
    events: lists.flatMap(({ data }) => data),
    isComplete: spans.length <= SPANS_MAX && !lists.some((list) => list.has_more),
  };
}

/** Asks again only when the payment has changed. */
export function useEventsOf(life: Life): Polled<EventsOfPayment> {
  const events = usePolling(life.payment.id, (signal) => readEvents(life, signal));
  const state = JSON.stringify(life);
  const seen = useRef(state);
  useEffect(() => {
    if (seen.current !== state) events.reload();
    seen.current = state;
  }, [state]);
  return events;
}
