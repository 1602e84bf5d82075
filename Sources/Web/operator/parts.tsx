// Small parts of several pages.
import { Component, createContext, ReactNode, useContext, useEffect, useRef } from "react";
import { Badge, Button, Card, Column, formatCount, Link, Notice, Polled, Table } from "../design";
import { named } from "./api";
import { Change, ClusterNode, Form, Identity, Replica } from "./types";
import { REPLICA_STATES, State } from "./words";

export interface Console {
  identity: Identity;
  /** Opens the dialog of a change. */
  propose: (change: Change) => void;
  /** Opens a form, which leads to that dialog. */
  ask: (form: Form) => void;
  /** The changes that this tab has sent. */
  sentCount: number;
}

export const ConsoleContext = createContext<Console>({
  identity: { cluster: "", is_read_only: true },
  propose: () => undefined,
  ask: () => undefined,
  sentCount: 0,
});

/** Loads again after each change, for pages that are too costly to poll. */
export function useAfterChanges<T>(polled: Polled<T>): Polled<T> {
  const { sentCount } = useContext(ConsoleContext);
  const first = useRef(sentCount);
  useEffect(() => {
    if (sentCount !== first.current) polled.reload();
  }, [sentCount]);
  return polled;
}

export const nodePath = (name: string): string => named("/nodes/one", name);

export function StateBadge({ state: [tone, word] }: { state: State }): JSX.Element {
  return <Badge tone={tone}>{word}</Badge>;
}

export function NodeLink({ name }: { name: string | undefined }): JSX.Element {
  if (!name) return <Badge tone="bad">None</Badge>;
  return <Link className="node-link" to={nodePath(name)}>{name}</Link>;
}

export function ReplicaBadge({ replica }: { replica: Replica }): JSX.Element {
  const [tone, word] = REPLICA_STATES[replica.state];
  const lag = replica.lag ? `, ${formatCount(replica.lag)} behind` : "";
  return <Badge tone={tone}>{replica.node} {word}{lag}</Badge>;
}

interface ListProps<T> {
  title: string;
  rows: T[];
  columns: Column<T>[];
  /** In place of an empty table. */
  none?: ReactNode;
}

export function List<T>({ title, rows, columns, none }: ListProps<T>): JSX.Element {
  return (
    <Card title={title}>
      <Table
        label={title}
        columns={columns}
        rows={rows}
        rowKey={(_, place) => place}
        empty={<p className="soft">{none ?? "None."}</p>}
      />
    </Card>
  );
}

interface ChangeButtonProps {
  change: Change;
  verb: string;
  /** Completes the verb for screen readers. */
  object: string;
  isMain?: boolean;
}

/** Nothing where the console cannot sign. */
export function ChangeButton(props: ChangeButtonProps): JSX.Element | null {
  const { identity, propose } = useContext(ConsoleContext);
  if (!identity.operator) return null;
  return (
    <Button
      small={!props.isMain}
      aria-label={`${props.verb} ${props.object}`}
      onClick={() => propose(props.change)}
    >
      {props.verb}…
    </Button>
  );
}

export function DrainButton(props: { node: ClusterNode; isMain?: boolean }): JSX.Element | null {
  const { name, standing } = props.node;
  if (standing === "leaving") return null;
  const isDrained = standing === "draining";
  return (
    <ChangeButton
      change={{ kind: isDrained ? "undrain" : "drain", node: name }}
      verb={isDrained ? "Undrain" : "Drain"}
      object={name}
      isMain={props.isMain}
    />
  );
}

/** Shows `message` in place of children that cannot be drawn, as from a damaged file. */
export class Guard extends Component<{ message: string; children: ReactNode }> {
  state = { hasFailed: false };

  static getDerivedStateFromError(): { hasFailed: boolean } {
    return { hasFailed: true };
  }

  render(): ReactNode {
    const { message, children } = this.props;
    return this.state.hasFailed ? <Notice tone="bad">{message}</Notice> : children;
  }
}
