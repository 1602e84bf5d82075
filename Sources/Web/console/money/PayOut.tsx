import { useState } from "react";
import { Field, Loaded, Select, formatUTCDate } from "../../design";
import { useCan } from "../access/session";
import { post } from "../api/client";
import { Balance, Money, Payout } from "../api/objects";
import { useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { Entries } from "../parts/forms";
import { AmountField, money } from "../parts/values";

function Fields({ available }: { available: Money[] }): JSX.Element {
  const [currency, setCurrency] = useState<string>();
  const payable = available.filter(({ amount }) => amount > 0);
  const funds = payable.find((one) => one.currency === currency) ?? payable[0];
  if (!funds) return <p>Nothing is available yet. Payments have to settle first.</p>;
  return (
    <>
      <Select
        label="From"
        name="currency"
        options={payable.map((one) => [one.currency, `${money(one)} available`])}
        onChange={({ target }) => setCurrency(target.value)}
      />
      <AmountField
        key={funds.currency}
        of={funds}
        hint="It leaves for your bank account tomorrow, and can be canceled until then."
      />
      <Field label="Description" name="description" maxLength={1000} />
    </>
  );
}

function Form(): JSX.Element {
  const balance = useGet<Balance>("/v1/balance");
  return <Loaded from={balance}>{({ available }) => <Fields available={available} />}</Loaded>;
}

async function payOut(entries: Entries, key: string): Promise<string> {
  const currency = entries.text("currency");
  if (!currency) throw new Error("There is nothing to pay out.");
  const description = entries.optional("description");
  const values = { amount: entries.amount(currency), currency, description };
  const payout = await post<Payout>("/v1/payouts", values, { key });
  return `${money(payout)} should arrive on ${formatUTCDate(payout.arrival_date)}.`;
}

export function PayOut({ onDone }: { onDone: () => void }): JSX.Element | null {
  if (!useCan("payouts")) return null;
  return <Action label="Pay out" kind="primary" run={payOut} onDone={onDone}><Form /></Action>;
}
