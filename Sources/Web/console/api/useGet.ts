import { Polled, usePolling } from "../../design";
import { Values, get } from "./client";

/** How often a live view asks: soon enough to watch, and far below 1 % of a node's core. */
export const LIVE_MS = 5000;

export function useGet<T>(path: string, values: Values = {}, everyMs?: number): Polled<T> {
  const key = JSON.stringify([path, values]);
  return usePolling(key, (signal) => get<T>(path, values, signal), everyMs);
}
