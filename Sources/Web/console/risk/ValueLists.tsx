// The lists that rules name, and the values of one.
import { useState } from "react";
import { Button, Card, Field, Loaded, Select } from "../../design";
import { useCan } from "../access/session";
import { post, remove } from "../api/client";
import { List } from "../api/objects";
import type { ValueList, ValueListItem } from "../api/openapi";
import { useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { Entries } from "../parts/forms";

const LISTS = "/v1/radar/value_lists";
const ITEMS = "/v1/radar/value_list_items";
const TYPES: Record<ValueList["item_type"], string> = {
  string: "Texts",
  case_sensitive_string: "Case-sensitive texts",
  email: "E-mail addresses",
  ip_address: "IP addresses",
  country: "Countries",
  customer_id: "Customers",
  card_fingerprint: "Fingerprints of cards",
  sepa_debit_fingerprint: "Fingerprints of bank accounts",
};

function Items({ list }: { list: ValueList }): JSX.Element {
  const [part, setPart] = useState("");
  const [after, setAfter] = useState<string>();
  const filter = { value_list: list.id, value: part.trim() || undefined, starting_after: after };
  const page = useGet<List<ValueListItem>>(ITEMS, { ...filter, limit: 20 });
  const canEdit = useCan("develop");
  const add = async (entries: Entries, key: string): Promise<string> => {
    await post(ITEMS, { value_list: list.id, value: entries.text("value") }, { key });
    setAfter(undefined);
    return "The value applies to new payments.";
  };
  const entry = ({ id, value }: ValueListItem): JSX.Element => {
    const run = (): Promise<string> => remove(`${ITEMS}/${id}`).then(() => "The value is removed.");
    const text = <p><code className="rule">{value}</code></p>;
    return (
      <li key={id} className="with-actions">
        {text}
        {canEdit && (
          <Action small kind="danger" label="Remove value" run={run} onDone={page.reload}>
            {text}
          </Action>
        )}
      </li>
    );
  };
  const actions = canEdit && (
    <Action label="Add value" run={add} onDone={page.reload}>
      <Field label="Value" name="value" maxLength={256} autoCapitalize="none" required />
    </Action>
  );
  const find = (text: string): void => {
    setPart(text);
    setAfter(undefined);
  };
  return (
    <Card title={`Values of @${list.alias}`} actions={actions}>
      <div className="stack">
        <Field label="Find a value" value={part} onChange={({ target }) => find(target.value)} />
        <Loaded from={page}>
          {({ data, has_more }) => (
            <>
              {data.length === 0 ? <p>No values.</p> : <ul className="items">{data.map(entry)}</ul>}
              <div className="row">
                {after && <Button small onClick={() => setAfter(undefined)}>Newest</Button>}
                {has_more && (
                  <Button small onClick={() => setAfter(data[data.length - 1]?.id)}>Older</Button>
                )}
              </div>
            </>
          )}
        </Loaded>
      </div>
    </Card>
  );
}

export function ValueLists(): JSX.Element {
  const lists = useGet<List<ValueList>>(LISTS, { limit: 100 });
  const [open, setOpen] = useState<ValueList>();
  const canEdit = useCan("develop");
  const create = async (entries: Entries, key: string): Promise<string> => {
    const alias = entries.text("alias");
    const values = { alias, name: alias, item_type: entries.text("type") };
    setOpen(await post<ValueList>(LISTS, values, { key }));
    return `Rules can name the list as @${alias}.`;
  };
  const entry = (list: ValueList): JSX.Element => {
    const run = async (): Promise<string> => {
      await remove(`${LISTS}/${list.id}`);
      setOpen(undefined);
      return "The list is deleted.";
    };
    return (
      <li key={list.id} className="with-actions">
        <p><code className="rule">@{list.alias}</code> {TYPES[list.item_type]}</p>
        <div className="row">
          <Button small onClick={() => setOpen(list)}>Values</Button>
          {canEdit && (
            <Action small kind="danger" label="Delete list" run={run} onDone={lists.reload}>
              <p>@{list.alias} is deleted with all its values.</p>
            </Action>
          )}
        </div>
      </li>
    );
  };
  const actions = canEdit && (
    <Action label="Create list" run={create} onDone={lists.reload}>
      <Field label="Alias" name="alias" hint="As in blocked_emails." maxLength={100} required />
      <Select label="Type" name="type" options={Object.entries(TYPES)} />
    </Action>
  );
  return (
    <>
      <Card title="Lists" lead="Use a list in a rule with: in @alias" actions={actions}>
        <Loaded from={lists}>
          {({ data }) =>
            data.length === 0 ? <p>No lists.</p> : <ul className="items">{data.map(entry)}</ul>}
        </Loaded>
      </Card>
      {open && <Items key={open.id} list={open} />}
    </>
  );
}
