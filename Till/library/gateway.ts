// The one request of a device (docs/reference/api/devices.md).
import { TillError } from "./errors";
import type { QueuedSale } from "./store";

export interface Limit {
  currency: string;
  max_amount: number;
  max_sum: number;
}

/** The part of every answer by which the device sells until the next one. */
export interface Standing {
  device: { id: string; livemode: boolean; status: "active" | "revoked"; last_number: number };
  now: number;
  intake_key: { id: string; public_key: string; expires_at: number };
  offline: { max_age: number; limits: Limit[] };
}

export interface SaleResult {
  number: number;
  /** `accepted` says that a payment exists. Its approval or decline comes as an event. */
  status: "accepted" | "refused" | "conflict" | "retry";
  code: string | null;
  sale: string | null;
  payment_intent: string | null;
}

export type Answer = Standing & { results: SaleResult[] };

/** The gateway's bound. */
const BATCH_COUNT_MAX = 50;
/** Under four seconds at 50 kbit/s. */
export const BATCH_BYTES_MAX = 24_000;

export const isFinal = ({ status }: SaleResult): boolean =>
  ["accepted", "refused", "conflict"].includes(status);

/** The fault may be one node's, and the device has the only copy of the sale. */
export const isUnread = ({ code }: SaleResult): boolean =>
  ["intake_key_unknown", "sale_malformed", "signature_invalid"].includes(code ?? "");

export const isStanding = ({ device, now, intake_key: key, offline }: Partial<Standing>): boolean =>
  Boolean(device?.id && key?.public_key) && Number.isInteger(now) && Array.isArray(offline?.limits);

/** Cards are sealed to the key that an address names, so only the loopback may do without TLS. */
export function originOf(address: string): string {
  try {
    const { protocol, hostname, origin } = new URL(address);
    const isLocal = /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
    if (protocol === "https:" || (protocol === "http:" && isLocal)) return origin;
  } catch {
    // Refused below.
  }
  throw new TillError("parameter_invalid", `${address} is not a URL that begins with https://.`);
}

export function firstBatch(sales: QueuedSale[], bytesMax: number): QueuedSale[] {
  let bytes = 0;
  return sales.slice(0, BATCH_COUNT_MAX)
    .filter(({ record }, place) => (bytes += record.length) <= bytesMax || place === 0);
}

/** Throws unless the answer is about exactly these sales: a hotel's portal answers 200 too. */
export async function send(
  url: string, proof: string, batch: QueuedSale[], timeout: number,
): Promise<Answer> {
  // A plain form needs no preflight.
  const body = new URLSearchParams([["proof", proof], ...batch.map((s) => ["sales[]", s.record])]);
  const { origin } = new URL(url);
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), timeout);
  try {
    const response = await fetch(url, {
      method: "POST", body, credentials: "omit", redirect: "error", signal: abort.signal,
    });
    const answer: Answer & { error?: { code?: string; message?: string } } = await response.json();
    const { error, results } = answer;
    if (error) throw new TillError(error.code ?? "unavailable", `${origin}: ${error.message}`);
    // The result of a sale that the gateway cannot read has no number.
    const fits = batch.every(({ number }, place) => {
      const result = results[place];
      return result && (result.number ??= number) === number;
    });
    if (response.ok && isStanding(answer) && fits && results.length === batch.length) return answer;
  } catch (error) {
    if (error instanceof TillError) throw error;
  } finally {
    clearTimeout(timer);
  }
  throw new TillError("unreachable", `No gateway answers at ${origin}.`);
}
