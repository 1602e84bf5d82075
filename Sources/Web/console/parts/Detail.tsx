import { useEffect } from "react";
import { Card, Empty, Loaded, Page, Polled, navigate, usePath } from "../../design";
import { at, currentMode } from "../addresses";
import { APIError } from "../api/client";
import { List } from "../api/objects";
import { useGet } from "../api/useGet";
import { quoted } from "../payments/readings";

interface DetailProps<T> {
  /** "Payment", which is listed at "payments". */
  noun: string;
  from: Polled<T>;
  children: (object: T, back: { to: string; label: string }) => JSX.Element;
}

/** A processor's reference or an order's id can look like one of our ids: `pi_…`, `po_1042`. */
function Missing({ noun }: { noun: string }): JSX.Element {
  const q = usePath().split("/").pop() ?? "";
  const search = { query: `text:${quoted(q)}`, limit: 1 };
  const { data, error } = useGet<List<unknown>>("/v1/payment_intents/search", search);
  const isReference = !!data?.data.length;
  useEffect(() => {
    if (isReference) navigate(at(`payments?${new URLSearchParams({ q })}`), { replace: true });
  }, [isReference, q]);
  if (isReference || (!data && !error)) return <p className="loading" role="status">Loading…</p>;
  return (
    <Empty title={`No such ${noun.toLowerCase()}`}>
      Nothing in this account has this ID in {currentMode()} mode. Check the ID and the mode.
    </Empty>
  );
}

/** The page of one object, or why it is not there. */
export function Detail<T>({ noun, from, children }: DetailProps<T>): JSX.Element {
  const back = { to: at(`${noun.toLowerCase()}s`), label: `${noun}s` };
  if (from.error instanceof APIError && from.error.status === 404) {
    return <Page title={noun} back={back}><Card><Missing noun={noun} /></Card></Page>;
  }
  const loaded = <Loaded from={from}>{(object) => children(object, back)}</Loaded>;
  if (from.data === undefined) return <Page title={noun} back={back}>{loaded}</Page>;
  return <div className="stack">{loaded}</div>;
}
