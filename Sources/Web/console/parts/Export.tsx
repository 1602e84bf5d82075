// A CSV file of a list. The server gives it in parts, which are joined here.
import { useEffect, useRef, useState } from "react";
import { Button, Dialog, DialogActions, Failure, Field, formatCount } from "../../design";
import { useCan } from "../access/session";
import { currentMode } from "../addresses";
import { Values, send } from "../api/client";
import { download } from "./download";
import { Entries, entriesOf, useTask } from "./forms";
import { announce } from "./Toast";

type Kind = "payments" | "refunds" | "customers" | "payouts" | "balance_transactions" | "disputes";

const ROWS_PER_PART = 1000;

async function fetchParts(
  kind: Kind,
  range: Values,
  signal: AbortSignal,
  onProgress: (parts: number) => void,
): Promise<Blob[]> {
  // Blobs, as the browser moves those to disk when they are many.
  const parts: Blob[] = [];
  let next: string | undefined;
  do {
    const values = { ...range, starting_after: next };
    const response = await send("POST", `/exports/${kind}`, values, { signal });
    onProgress(parts.push(await response.blob()));
    next = response.headers.get("Sunny-Next") ?? undefined;
  } while (next);
  return parts;
}

/** From the start of the first day to the end of the last, in the browser's time zone. */
function rangeOf(entries: Entries): Values {
  const seconds = (name: string, time: string): number | undefined => {
    const day = entries.optional(name);
    return day === undefined ? undefined : Math.max(Date.parse(`${day}T${time}`) / 1000, 0);
  };
  const [from, through] = [seconds("from", "00:00:00"), seconds("through", "23:59:59")];
  if ((from ?? 0) > (through ?? Infinity)) throw new Error("The first day is after the last.");
  return { "created[gte]": from, "created[lte]": through };
}

function ExportDialog({ kind, onClose }: { kind: Kind; onClose: () => void }): JSX.Element {
  const task = useTask();
  const [parts, setParts] = useState(0);
  const abort = useRef(new AbortController()).current;
  useEffect(() => () => abort.abort(), [abort]);

  const start = (entries: Entries): void => task.run(async () => {
    setParts(0);
    const name = `${kind}-${currentMode()}.csv`;
    download(name, await fetchParts(kind, rangeOf(entries), abort.signal, setParts));
    announce(`Exported as ${name}.`);
    onClose();
  });

  return (
    <Dialog title={`Export ${kind.replace("_", " ")}`} onClose={onClose}>
      <form className="stack" onSubmit={(event) => start(entriesOf(event))}>
        <p className="soft">A CSV file of these days, or of all. Filters do not apply.</p>
        <div className="pair">
          <Field label="First day" name="from" type="date" max="9999-12-31" />
          <Field label="Last day" name="through" type="date" max="9999-12-31" />
        </div>
        {task.isBusy && (
          <div role="status">
            <progress aria-label="Export" />
            {formatCount(parts * ROWS_PER_PART)} rows so far
          </div>
        )}
        {task.error && <Failure error={task.error} />}
        <DialogActions>
          <Button kind="quiet" onClick={onClose}>{task.isBusy ? "Stop" : "Back"}</Button>
          <Button type="submit" kind="primary" busy={task.isBusy}>Download</Button>
        </DialogActions>
      </form>
    </Dialog>
  );
}

export function Export({ kind }: { kind: Kind }): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  if (!useCan("export")) return null;
  return (
    <>
      <Button onClick={() => setOpen(true)}>Export</Button>
      {isOpen && <ExportDialog kind={kind} onClose={() => setOpen(false)} />}
    </>
  );
}
