import { ReactNode } from "react";
import { Tone } from "./Badge";

/** A row of `Stat`s. */
export function Stats({ children }: { children: ReactNode }): JSX.Element {
  return <dl className="stats">{children}</dl>;
}

interface StatProps {
  label: string;
  value: ReactNode;
  note?: ReactNode;
  /** Only for a figure that needs attention. */
  tone?: Tone;
}

export function Stat({ label, value, note, tone }: StatProps): JSX.Element {
  return (
    <div className="stat card">
      <dt>{label}</dt>
      <dd className={tone ? `stat-value tone-${tone}` : "stat-value"}>{value}</dd>
      {note && <dd className="stat-note">{note}</dd>}
    </div>
  );
}
