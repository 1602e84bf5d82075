import { ReactNode } from "react";
import { Logo, useTitle } from "../../design";

interface GateProps {
  title: string;
  lead?: ReactNode;
  children: ReactNode;
}

/** The frame of the pages before a session. */
export function Gate({ title, lead, children }: GateProps): JSX.Element {
  useTitle(title);
  return (
    <main className="gate">
      <Logo />
      <div className="card stack">
        <div><h1>{title}</h1>{lead && <p className="soft">{lead}</p>}</div>
        {children}
      </div>
    </main>
  );
}
