// One merchant's prices, and its monthly statement of fees.
import { FormEvent } from "react";
import {
  amountText, Button, Card, Column, Facts, Field, formatAmount, formatCount, formatName, Loaded,
  Table, useParameter, usePolling,
} from "../design";
import { amountIn, FormButton, percentage, wholeNumber } from "./FormDialog";
import { amountColumn, Merchant, Price, read, useMode } from "./merchantParts";
import { Form, Input } from "./types";

export const fixedFee = (minor: number, { fee_currency }: Merchant): string =>
  (fee_currency ? formatAmount(minor, fee_currency) : `${formatCount(minor)} minor units`);

export const paymentFee = (merchant: Merchant, price: Merchant | Price = merchant): string =>
  `${price.basis_points / 100}% + ${fixedFee(price.fixed_minor_units, merchant)}`;

const METHODS: Record<string, string> = {
  card: "Card", sepa_debit: "SEPA Direct Debit", ideal: "iDEAL", pix: "Pix", upi: "UPI",
  alipay: "Alipay", wechat_pay: "WeChat Pay", mobile_money: "Mobile money",
};

const subject = (method = "", detail?: string): string =>
  [METHODS[method] ?? method, detail].filter(Boolean).join(", ");

const SUBJECT: Input[] = [
  { name: "method", label: "Payment method", options: Object.entries(METHODS) },
  {
    name: "origin",
    label: "Card origin",
    hint: "For cards only. The merchant needs a country.",
    options: ["", "domestic", "regional", "international"]
      .map((it) => [it, formatName(it || "any")]),
  },
];

function priceForm({ id, fee_currency: code }: Merchant, price?: Price): Form {
  const fixed = price?.fixed_minor_units ?? 0;
  return {
    title: price ? `Change the price: ${subject(price.method, price.origin)}` : "Add a price",
    verb: price ? "Change" : "Add",
    lead: `For payments of ${id} that are approved from now on, in live and test mode.`,
    done: "The price is set.",
    path: "merchants/price",
    fixed: {
      merchant: id,
      ...(price && { method: price.method }),
      ...(price?.origin && { origin: price.origin }),
    },
    inputs: [
      ...(price ? [] : SUBJECT),
      {
        name: "basis_points",
        label: "Percentage",
        read: percentage,
        initial: price && `${price.basis_points / 100}`,
      },
      {
        name: "fixed_minor_units",
        label: `Fixed fee in ${code?.toUpperCase() ?? "minor units"}`,
        read: code ? amountIn(code) : wholeNumber,
        initial: code ? amountText(fixed, code) : `${fixed}`,
      },
    ],
  };
}

export function MerchantPrices({ merchant }: { merchant: Merchant }): JSX.Element {
  const buttons = (price: Price): JSX.Element => {
    const form = priceForm(merchant, price);
    const removal: Form = {
      ...form,
      title: `Remove the price: ${subject(price.method, price.origin)}`,
      verb: "Remove",
      done: "The price is removed.",
      fixed: { ...form.fixed, remove: "true" },
      inputs: [],
    };
    return <div className="row"><FormButton form={form} /><FormButton form={removal} /></div>;
  };
  return (
    <Card title="Prices" actions={<FormButton form={priceForm(merchant)} />}>
      <Table
        label="Prices"
        rows={merchant.prices ?? []}
        rowKey={({ method, origin }) => subject(method, origin)}
        columns={[
          { title: "Payment method", cell: ({ method, origin }) => subject(method, origin) },
          { title: "Fee", cell: (price) => paymentFee(merchant, price) },
          { title: "Change", untitled: true, end: true, cell: buttons },
        ]}
        empty={<p className="soft">Every payment method has the same fee.</p>}
      />
    </Card>
  );
}

interface Line {
  currency: string;
  fee_type: string;
  payment_method_type?: string;
  card_country?: string;
  count: number;
  gross: number;
  fee: number;
}

interface Statement {
  has_ended: boolean;
  lines: Line[];
}

const keyOf = (line: Line): string =>
  [line.currency, line.fee_type, line.payment_method_type, line.card_country].join();

function summed(lines: Line[], key: (line: Line) => string): Line[] {
  const sums = new Map<string, Line>();
  for (const line of lines) {
    const { count = 0, gross = 0, fee = 0 } = sums.get(key(line)) ?? {};
    sums.set(key(line),
      { ...line, count: count + line.count, gross: gross + line.gross, fee: fee + line.fee });
  }
  return [...sums.values()].sort((a, b) => key(a).localeCompare(key(b)));
}

const LINES: Column<Line>[] = [
  { title: "Kind", cell: ({ fee_type }) => formatName(fee_type) },
  { title: "Payment method", cell: (it) => subject(it.payment_method_type, it.card_country) },
  { title: "Count", end: true, from: "tablet", cell: ({ count }) => formatCount(count) },
  amountColumn("Gross", ({ gross }) => gross, "tablet"),
  amountColumn("Fee", ({ fee }) => fee),
];

function Lines({ merchant, month }: { merchant: string; month: string }): JSX.Element {
  const mode = useMode();
  // A node sums a large month in portions.
  const load = async (signal: AbortSignal): Promise<Statement> => {
    let whole: Statement = { has_ended: true, lines: [] };
    for (let after = ""; ;) {
      const part = await read<Statement>("fee-statement", { merchant, mode, month, after }, signal);
      const lines = summed([...whole.lines, ...part.lines], keyOf);
      whole = { has_ended: whole.has_ended && part.has_ended, lines };
      if (!part.next) return whole;
      after = part.next;
    }
  };
  const total = (lines: Line[]): string => summed(lines, ({ currency }) => currency)
    .map(({ fee, currency }) => formatAmount(fee, currency)).join(", ");
  const none = <p className="soft">There are no fees in {mode} mode in this month.</p>;
  return (
    <Loaded from={usePolling(`${merchant} ${mode} ${month}`, load)}>
      {({ lines, has_ended }) => (
        <>
          <Table label="Statement" columns={LINES} rows={lines} rowKey={keyOf} empty={none} />
          {lines[0] && <Facts facts={[[has_ended ? "Total" : "Total so far", total(lines)]]} />}
        </>
      )}
    </Loaded>
  );
}

/** Loads on request only, as a statement reads every transaction of its month. */
export function MerchantStatement({ merchant }: { merchant: string }): JSX.Element {
  const [month, setMonth] = useParameter("month");
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault();
    setMonth(`${new FormData(event.currentTarget).get("month")}`);
  };
  return (
    <Card title="Statement of fees">
      <div className="stack">
        <form className="row period" onSubmit={submit}>
          <Field
            label="Month"
            name="month"
            type="month"
            pattern="\d{4}-\d{2}"
            defaultValue={month || new Date().toISOString().slice(0, 7)}
            required
          />
          <Button type="submit">Show the statement</Button>
        </form>
        {month && <Lines merchant={merchant} month={month} />}
      </div>
    </Card>
  );
}
