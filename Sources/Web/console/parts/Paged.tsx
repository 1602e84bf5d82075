// A list of the API, a page at a time. The cursor is in the address, so that the way back from a
// row leads to the same page.
import { ReactNode, useRef } from "react";
import { Button, Loaded, Polled, useParameter } from "../../design";
import { Values } from "../api/client";
import { List } from "../api/objects";
import { LIVE_MS, useGet } from "../api/useGet";

const PAGE_SIZE = 25;

type Row = { id: string | number };

/** The newest page of a list stays live. Searches cost more, and are asked once. */
export function usePaged<T extends Row>(path: string, values: Values = {}): Polled<List<T>> {
  const [after] = useParameter("after");
  const isSearch = path.endsWith("/search");
  const cursor = { [isSearch ? "page" : "starting_after"]: after || undefined };
  const everyMs = isSearch || after ? undefined : LIVE_MS;
  return useGet(path, { ...values, ...cursor, limit: PAGE_SIZE }, everyMs);
}

/** A parameter of the address that narrows a list; a change returns to the newest page. */
export function useFilter(name: string): [string, (value: string) => void] {
  const [value, setValue] = useParameter(name);
  const [, setAfter] = useParameter("after");
  const change = (next: string): void => {
    setAfter("");
    setValue(next);
  };
  return [value, change];
}

interface PagedProps<T> {
  from: Polled<List<T>>;
  children: (rows: T[]) => ReactNode;
}

export function Paged<T extends Row>({ from, children }: PagedProps<T>): JSX.Element {
  const [after, setAfter] = useParameter("after");
  const earlierCursors = useRef(new Map<string, string>()).current;
  const list = from.data;
  const next = list?.has_more && String(list.next_page ?? list.data[list.data.length - 1]?.id);
  const turnTo = (cursor: string): void => {
    setAfter(cursor);
    scrollTo(0, 0);
  };
  const older = (): void => {
    if (!next) return;
    earlierCursors.set(next, after);
    turnTo(next);
  };
  return (
    <>
      <Loaded from={from}>{({ data }) => children(data)}</Loaded>
      {(after || next) && (
        <nav className="pager" aria-label="Pages">
          <Button small busy={!after} onClick={() => turnTo(earlierCursors.get(after) ?? "")}>
            {!after || earlierCursors.has(after) ? "Newer" : "Newest"}
          </Button>
          <Button small busy={!next} onClick={older}>Older</Button>
        </nav>
      )}
    </>
  );
}
