import { Choices } from "../../charts/answers";
import { Composer } from "../../charts/Composer";
import { Card, Field, Link } from "../../design";
import { useCan } from "../access/session";
import { at } from "../addresses";
import { get, post, send } from "../api/client";
import { useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { Reference } from "../parts/values";

interface Saved {
  name: string;
  choices: Choices;
}

const csv = async (choices: Choices): Promise<Blob> =>
  (await send("POST", "/exports/chart", choices)).blob();

export function Charts(): JSX.Element {
  const saved = useGet<{ data: Saved[] }>("/charts");
  const [maySave, mayExport] = [useCan("develop"), useCan("export")];
  const save = (choices: Choices): JSX.Element => (
    <Action
      label="Save"
      kind="primary"
      onDone={saved.reload}
      run={(entries) =>
        post("/charts", { ...choices, name: entries.text("name") })
          .then(() => "The chart is saved.")}
    >
      <Field
        label="Name"
        name="name"
        hint="The whole team sees it. It replaces a chart of this name."
        maxLength={100}
        required
      />
    </Action>
  );
  const entry = ({ name, choices }: Saved): JSX.Element => (
    <li key={name} className="with-actions">
      <Link to={`${at("charts")}?${new URLSearchParams(choices)}`}>{name}</Link>
      {maySave && (
        <Action
          small
          kind="danger"
          label="Remove"
          onDone={saved.reload}
          run={() => send("DELETE", "/charts", { name }).then(() => "The chart is removed.")}
        >
          <p>Remove “{name}” for the whole team?</p>
        </Action>
      )}
    </li>
  );
  const all = saved.data?.data ?? [];
  return (
    <Composer
      lead="Your payments by time, country, payment method and acquirer."
      load={(choices, signal) => get("/chart", choices, signal)}
      customer={(id) => <Reference id={id} />}
      csv={mayExport ? csv : undefined}
      actions={maySave ? save : undefined}
    >
      {all.length > 0 && <Card title="Saved"><ul className="items">{all.map(entry)}</ul></Card>}
    </Composer>
  );
}
