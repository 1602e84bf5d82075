// Asks for the parameters of an admin route, and passes them on to the dialog of a change.
import { FormEvent, useContext, useState } from "react";
import {
  amountsOf, amountText, Button, Check, Dialog, DialogActions, Field, formatAmount, Select,
} from "../design";
import { ConsoleContext } from "./parts";
import { Form, Input, Reader } from "./types";

export const wholeNumber: Reader = (text) =>
  (/^\d{1,9}$/.test(text) ? { sent: `${Number(text)}`, shown: text } : "Enter a whole number.");

/** Sent as basis points. */
export const percentage: Reader = (text) => {
  const [, whole, part = ""] = /^(\d{1,3})(?:[.,](\d\d?))?\s*%?$/.exec(text) ?? [];
  const points = Number(whole + part.padEnd(2, "0"));
  return points <= 10_000 ? { sent: `${points}`, shown: `${points / 100}%` }
    : "Enter a percentage up to 100, such as 2.5.";
};

/** Sent in minor units. */
export const amountIn = (currency: string): Reader => (text) => {
  const [minor, other] = amountsOf(text, currency);
  return minor === undefined || other !== undefined
    ? `Enter an amount such as ${amountText(150_000, currency)}.`
    : { sent: `${minor}`, shown: formatAmount(minor, currency) };
};

/** "500.00 USD; 20 EUR" is sent as "usd:50000,eur:2000". */
export const amountsWithCodes: Reader = (text) => {
  const [sent, shown]: [string[], string[]] = [[], []];
  for (const part of text.toLowerCase().split(";")) {
    const code = /[a-z]{3}/.exec(part)?.[0];
    const read = code ? amountIn(code)(part) : "Add the currency, as in 500 USD.";
    if (typeof read === "string") return read;
    sent.push(`${code}:${read.sent}`);
    shown.push(read.shown);
  }
  return { sent: sent.join(","), shown: shown.join(" and ") };
};

function Control({ input, error }: { input: Input; error?: string }): JSX.Element {
  const { name, label, hint, initial, options } = input;
  if (input.isCheck) return <Check {...{ name, label }} value="true" defaultChecked={!!initial} />;
  const shared = { name, label, hint, error, defaultValue: initial };
  if (options) return <Select {...shared} options={options} />;
  const maxLength = input.read ? undefined : 100;
  return <Field {...shared} required={!input.isOptional} maxLength={maxLength} />;
}

export function FormDialog({ form, onClose }: { form: Form; onClose: () => void }): JSX.Element {
  const { propose } = useContext(ConsoleContext);
  const [errors, setErrors] = useState<Record<string, string>>({});
  const { path, fixed, inputs, ...words } = form;
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const data = new FormData(event.currentTarget);
    const fields = { ...fixed };
    const facts: [string, string][] = [];
    const found: Record<string, string> = {};
    for (const { name, label, read, options, isCheck } of inputs) {
      const text = `${data.get(name) ?? ""}`.trim();
      if (!text) continue;
      const shown = isCheck ? "Yes" : options?.find(([value]) => value === text)?.[1] ?? text;
      const value = read?.(text) ?? { sent: text, shown };
      if (typeof value === "string") {
        found[name] = value;
      } else {
        fields[name] = value.sent;
        facts.push([label, value.shown]);
      }
    }
    setErrors(found);
    if (Object.keys(found).length > 0) return;
    onClose();
    propose({ kind: "form", path, fields, words, facts });
  };
  return (
    <Dialog title={form.title} onClose={onClose}>
      <form className="stack" autoComplete="off" onSubmit={submit}>
        <p className="soft wrap">{form.lead}</p>
        {inputs.map((one) => <Control key={one.name} input={one} error={errors[one.name]} />)}
        <DialogActions>
          <Button onClick={onClose}>Cancel</Button>
          <Button kind="primary" type="submit">Continue</Button>
        </DialogActions>
      </form>
    </Dialog>
  );
}

/** Nothing where the console cannot sign. The form's title begins with its verb. */
export function FormButton({ form, isMain }: { form: Form; isMain?: boolean }): JSX.Element | null {
  const { identity, ask, propose } = useContext(ConsoleContext);
  if (!identity.operator) return null;
  const { path, fixed: fields, inputs, ...words } = form;
  const open = (): void =>
    (inputs.length > 0 ? ask(form) : propose({ kind: "form", path, fields, words, facts: [] }));
  return (
    <Button small={!isMain} aria-label={form.title} onClick={open}>
      {isMain ? form.title : form.verb}…
    </Button>
  );
}
