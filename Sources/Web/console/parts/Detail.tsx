import { Card, Empty, Loaded, Page, Polled } from "../../design";
import { at, currentMode } from "../addresses";
import { APIError } from "../api/client";

interface DetailProps<T> {
  /** "Payment", which is listed at "payments". */
  noun: string;
  from: Polled<T>;
  children: (object: T, back: { to: string; label: string }) => JSX.Element;
}

/** The page of one object, or why it is not there. */
export function Detail<T>({ noun, from, children }: DetailProps<T>): JSX.Element {
  const back = { to: at(`${noun.toLowerCase()}s`), label: `${noun}s` };
  if (from.error instanceof APIError && from.error.status === 404) {
    return (
      <Page title={noun} back={back}>
        <Card>
          <Empty title={`No such ${noun.toLowerCase()}`}>
            This account has none with this ID in {currentMode()} mode. Check the ID and the mode.
          </Empty>
        </Card>
      </Page>
    );
  }
  const loaded = <Loaded from={from}>{(object) => children(object, back)}</Loaded>;
  if (from.data === undefined) return <Page title={noun} back={back}>{loaded}</Page>;
  return <div className="stack">{loaded}</div>;
}
