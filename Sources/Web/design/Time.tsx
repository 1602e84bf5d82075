import { formatFullTime, formatTime } from "./format";

/** A moment in Unix seconds; its seconds and zone show under the pointer. */
export function Time({ at }: { at: number }): JSX.Element {
  const exact = new Date(at * 1000).toISOString();
  return (
    <time className="number" dateTime={exact} title={formatFullTime(at)}>{formatTime(at)}</time>
  );
}
