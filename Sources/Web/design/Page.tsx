import { ReactNode, useEffect } from "react";
import { Link } from "./router";

interface PageProps {
  title: string;
  badge?: ReactNode;
  /** One sentence below the title. */
  lead?: ReactNode;
  back?: { to: string; label: string };
  actions?: ReactNode;
  children: ReactNode;
}

export function useTitle(title: string): void {
  useEffect(() => {
    document.title = `${title} · Sunny`;
  }, [title]);
}

export function Page({ title, badge, lead, back, actions, children }: PageProps): JSX.Element {
  useTitle(title);
  return (
    <div className="stack">
      <div className="page-head">
        <div className="page-title">
          {back && (
            <Link className="page-back" to={back.to}>
              <span aria-hidden="true">‹ </span>{back.label}
            </Link>
          )}
          <div className="row"><h1>{title}</h1>{badge}</div>
          {lead && <p>{lead}</p>}
        </div>
        {actions && <div className="row">{actions}</div>}
      </div>
      {children}
    </div>
  );
}

interface CardProps {
  title?: string;
  lead?: ReactNode;
  actions?: ReactNode;
  children?: ReactNode;
}

export function Card({ title, lead, actions, children }: CardProps): JSX.Element {
  return (
    <section className="card">
      {(title || actions) && (
        <div className="card-head">
          <div>{title && <h2>{title}</h2>}{lead && <p>{lead}</p>}</div>
          {actions && <div className="row">{actions}</div>}
        </div>
      )}
      {children}
    </section>
  );
}
