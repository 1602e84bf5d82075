// The name of a customer of which a page has only the id.
import { ReactNode } from "react";
import { usePolling } from "../../design";
import { Mode, currentMode } from "../addresses";
import { send } from "../api/client";
import { List } from "../api/objects";

interface Named {
  id: string;
  name: string | null;
  email: string | null;
}

/** As many as the server takes. */
const IDS_MAX = 100;

/** By mode: the request that has not been sent yet. Rows that appear together join it. */
const batches = new Map<Mode, { ids: Set<string>; answer: Promise<List<Named>> }>();

async function request(ids: Set<string>, mode: Mode): Promise<List<Named>> {
  await new Promise((resume) => setTimeout(resume));
  if (batches.get(mode)?.ids === ids) batches.delete(mode);
  const headers = { "Sunny-Console": mode };
  return (await send("GET", "/customer_names", { ids: [...ids] }, { headers })).json();
}

async function lookUp(id: string, mode: Mode): Promise<string> {
  let batch = batches.get(mode);
  if (!batch || batch.ids.size === IDS_MAX) {
    const ids = new Set<string>();
    batch = { ids, answer: request(ids, mode) };
    batches.set(mode, batch);
  }
  batch.ids.add(id);
  const found = (await batch.answer).data.find((one) => one.id === id);
  return found?.name || found?.email || "";
}

interface CustomerNameProps {
  id: string;
  mode?: Mode;
  /** Stands for a customer without a name and an email address. The id by default. */
  otherwise?: ReactNode;
}

export function CustomerName({ id, mode, otherwise }: CustomerNameProps): JSX.Element {
  const { data: name, error } = usePolling(id, () => lookUp(id, mode ?? currentMode()));
  if (name === undefined && !error) return <span className="soft">…</span>;
  return name ? <bdi title={id}>{name}</bdi> : <>{otherwise || <code>{id}</code>}</>;
}
