import { Field } from "../../design";
import { Values } from "../api/client";
import { Customer } from "../api/objects";
import { Entries } from "../parts/forms";

const FIELDS = [
  ["name", "Name", "text"],
  ["email", "Email", "email"],
  ["phone", "Phone", "tel"],
  ["description", "Description", "text"],
] as const;

export function CustomerForm({ of }: { of?: Customer }): JSX.Element {
  return (
    <>
      {FIELDS.map(([name, label, type]) => (
        <Field
          key={name}
          name={name}
          label={label}
          type={type}
          defaultValue={of?.[name] ?? ""}
          autoComplete="off"
        />
      ))}
    </>
  );
}

/** The fields that were changed. An empty text clears one. */
export function changesOf(entries: Entries, before?: Customer): Values {
  const changed = FIELDS.filter(([name]) => entries.text(name) !== (before?.[name] ?? ""));
  return Object.fromEntries(changed.map(([name]) => [name, entries.text(name)]));
}
