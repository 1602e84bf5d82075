import { ReactNode } from "react";

export type Tone = "neutral" | "good" | "warn" | "bad" | "info";

/** A state in a word or two. The colour only repeats what the word says. */
export function Badge(props: { tone?: Tone; children: ReactNode }): JSX.Element {
  return <span className={`badge tone-${props.tone ?? "neutral"}`}>{props.children}</span>;
}
