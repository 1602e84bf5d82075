// The open tasks of a restore, as `sunny restore status` lists them.
import { useContext } from "react";
import { Button, Card, Column, formatName, Table, usePolling } from "../design";
import { get } from "./api";
import { ConsoleContext } from "./parts";
import { sentence } from "./words";

interface Task {
  kind: string;
  id: string;
  what: string;
  remedy: string;
  merchant?: string;
  merchant_name?: string;
}

/** Asks every shard. */
const PAUSE_MS = 3000;

/** Shown only while a task is open. `endButton` ends the break with a task's id. */
export function RestoreSection(
  { endButton }: { endButton: (id: string) => JSX.Element | null },
): JSX.Element | null {
  const { identity, propose } = useContext(ConsoleContext);
  const polled = usePolling(
    "restore", (signal) => get<{ tasks: Task[]; warning?: string }>("restore", signal), PAUSE_MS);
  const tasks = polled.data?.tasks ?? [];
  const columns: Column<Task>[] = [
    {
      title: "Task",
      cell: ({ kind, id, merchant_name, what, remedy }) => (
        <div className="break-text">
          <strong>{formatName(kind)}: {id}{merchant_name && ` (${merchant_name})`}</strong>
          <p>{sentence(what)}</p>
          <p className="soft">To end it: {remedy}</p>
        </div>
      ),
    },
    {
      title: "End",
      untitled: true,
      end: true,
      cell: ({ kind, id, merchant }) => kind === "renewals" && merchant && identity.operator ? (
        <Button
          small
          aria-label={`Resume ${id}`}
          onClick={() => propose({ kind: "resume_renewals", merchant, note: "in the console" })}
        >
          Resume…
        </Button>
      ) : endButton(id),
    },
  ];
  return tasks.length === 0 ? null : (
    <Card title="Open after the restore" lead="Work from the top: a task may end later ones.">
      {polled.data?.warning && <p><strong>{sentence(polled.data.warning)}</strong></p>}
      <Table label="Restore tasks" columns={columns} rows={tasks} rowKey={(_, place) => place} />
    </Card>
  );
}
