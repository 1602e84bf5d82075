import { ReactNode } from "react";
import { Tone } from "./Badge";
import { Time } from "./Time";

export interface Moment {
  at: number;
  title: ReactNode;
  detail?: ReactNode;
  tone?: Tone;
}

export function Timeline({ moments }: { moments: readonly Moment[] }): JSX.Element {
  return (
    <ol className="timeline">
      {moments.map(({ at, title, detail, tone = "neutral" }, index) => (
        <li key={index} className={`tone-${tone}`}>
          <span>{title}</span>
          <Time at={at} />
          {detail && <div className="timeline-detail">{detail}</div>}
        </li>
      ))}
    </ol>
  );
}
