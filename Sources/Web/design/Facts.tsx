import { Fragment, ReactNode } from "react";

export type Fact = readonly [name: string, value: ReactNode];

/** Names and values. A fact whose value is null, undefined, false or "" is left out. */
export function Facts({ facts }: { facts: readonly Fact[] }): JSX.Element {
  return (
    <dl className="facts">
      {facts.filter(([, value]) => value || value === 0).map(([name, value]) => (
        <Fragment key={name}><dt>{name}</dt><dd>{value}</dd></Fragment>
      ))}
    </dl>
  );
}
