import { useEffect, useRef } from "react";
import { Polled, usePolling } from "../../design";
import { get } from "../api/client";
import { List, MerchantEvent } from "../api/objects";
import { Life } from "./life";

/** The events of a payment, newest first. They are asked for again only when it has changed. */
export function useEventsOf(life: Life): Polled<MerchantEvent[]> {
  const { id, created } = life.payment;
  const events = usePolling(id, async (signal) => {
    const values = { related_object: id, "created[gte]": created, limit: 100 };
    return (await get<List<MerchantEvent>>("/v1/events", values, signal)).data;
  });
  const state = JSON.stringify(life);
  const seen = useRef(state);
  useEffect(() => {
    if (seen.current !== state) events.reload();
    seen.current = state;
  }, [state]);
  return events;
}
