// Parts of the sections of the page "Compliance".
import { ReactNode } from "react";
import { Loaded, usePolling } from "../design";
import { get } from "./api";

/** These pages change seldom, and some ask every shard. */
const PAUSE_MS = 15000;

interface SectionProps<T> {
  /** The name of a node's admin page. */
  page: string;
  show: (data: T) => ReactNode;
}

export function Section<T>({ page, show }: SectionProps<T>): JSX.Element {
  const polled = usePolling(page, (signal) => get<T>(`compliance?page=${page}`, signal), PAUSE_MS);
  return <Loaded from={polled}>{(data) => <>{show(data)}</>}</Loaded>;
}
