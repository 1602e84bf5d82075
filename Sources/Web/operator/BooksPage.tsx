// The provider's own books for a period.
import { FormEvent, useState } from "react";
import {
  Button, Card, Column, Field, formatCount, formatName, formatWritten, Link, Loaded, Notice, Page,
  useParameter, usePolling,
} from "../design";
import {
  amountColumn, MerchantName, merchantPath, ModeSwitch, read, select, useMode,
} from "./merchantParts";
import { List } from "./parts";

type Amounts<Name extends string> = Record<Name, number> & { currency: string };
type Balance = Amounts<"opening" | "debits" | "credits" | "closing">
  & { account: string; party: string };
type Cover = Amounts<"owed" | "at_bank" | "due_from_processors" | "debts" | "in_conversion"
  | "unexplained" | "surplus">;
type Margin = Amounts<"fees" | "processor_fees" | "losses" | "margin"> & { name: string };

interface Books {
  has_ended: boolean;
  begins?: string;
  balances: Balance[];
  cover: Cover[];
  margins_by_merchant: Margin[];
  margins_by_link: Margin[];
  merchants: { id: string; name: string }[];
}

/** A browser draws thousands of rows slowly. */
const ROWS_PER_STEP = 100;

const COVER: Column<Cover>[] = [
  { title: "Currency", cell: ({ currency }) => currency.toUpperCase() },
  amountColumn("Owed to merchants", (it) => it.owed),
  amountColumn("At the bank", (it) => it.at_bank),
  amountColumn("Due from processors", (it) => it.due_from_processors),
  amountColumn("Debts", (it) => it.debts),
  amountColumn("In conversion", (it) => it.in_conversion),
  amountColumn("Unexplained", (it) => it.unexplained),
  amountColumn("Surplus", (it) => it.surplus),
];

const BALANCES: Column<Balance>[] = [
  { title: "Account", cell: (it) => formatName(it.account) + (it.party && `: ${it.party}`) },
  amountColumn("Opening", (it) => it.opening, "tablet"),
  amountColumn("Debits", (it) => it.debits, "tablet"),
  amountColumn("Credits", (it) => it.credits, "tablet"),
  amountColumn("Closing", (it) => it.closing),
];

const MARGINS: Column<Margin>[] = [
  amountColumn("Fees", (it) => it.fees, "tablet"),
  amountColumn("Processors’ fees", (it) => it.processor_fees, "tablet"),
  amountColumn("Losses", (it) => it.losses, "tablet"),
  amountColumn("Margin", (it) => it.margin),
];

function TrialBalance({ currency, all }: { currency: string; all: Balance[] }): JSX.Element {
  const rows = all.filter((row) => row.currency === currency);
  const total =
    { account: "total", party: "", currency, opening: 0, debits: 0, credits: 0, closing: 0 };
  for (const name of ["opening", "debits", "credits", "closing"] as const) {
    total[name] = rows.reduce((sum, row) => sum + row[name], 0);
  }
  const title = `Trial balance in ${currency.toUpperCase()}`;
  return <List title={title} rows={[...rows, total]} columns={BALANCES} />;
}

function Sheets({ from, through }: { from: string; through: string }): JSX.Element {
  const mode = useMode();
  const [shown, setShown] = useState(ROWS_PER_STEP);
  const load = (signal: AbortSignal) => read<Books>("books", { mode, from, through }, signal);
  const link: Column<Margin> = { title: "Link", cell: ({ name }) => name || "None" };
  const merchant = (names: Books["merchants"]): Column<Margin> => ({
    title: "Merchant",
    cell: ({ name: id }) => (id ? (
      <Link to={merchantPath(id, mode)}>
        <MerchantName id={id} name={names.find((it) => it.id === id)?.name ?? ""} />
      </Link>
    ) : "None"),
  });
  return (
    <Loaded from={usePolling(`${mode} ${from} ${through}`, load)}>
      {({
        has_ended, begins, cover, balances, merchants, margins_by_link, margins_by_merchant: all,
      }) => (
        <>
          {!has_ended && <Notice tone="info">This period has not ended, and may change.</Notice>}
          {begins && begins > from && (
            <Notice tone="info">
              History before {formatWritten(begins)} is an opening balance.
            </Notice>
          )}
          <List title="Owed and held" rows={cover} columns={COVER} />
          {[...new Set(balances.map(({ currency }) => currency))].map((currency) =>
            <TrialBalance key={currency} currency={currency} all={balances} />)}
          <List title="Margin by link" rows={margins_by_link} columns={[link, ...MARGINS]} />
          <List
            title="Margin by merchant"
            rows={all.slice(0, shown)}
            columns={[merchant(merchants), ...MARGINS]}
          />
          {all.length > shown && (
            <div className="row">
              <Button onClick={() => setShown(shown + ROWS_PER_STEP)}>Show more</Button>
              <span className="soft">{formatCount(shown)} of {formatCount(all.length)}</span>
            </div>
          )}
        </>
      )}
    </Loaded>
  );
}

/** Loads on request only, as the books read every posting of their period. */
export function BooksPage(): JSX.Element {
  const [[from], [through]] = [useParameter("from"), useParameter("through")];
  const [round, setRound] = useState(0);
  const today = new Date().toISOString().slice(0, 10);
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault();
    new FormData(event.currentTarget).forEach((day, name) => select(name, `${day}`));
    setRound(round + 1);
  };
  const day = (label: string, name: string, initial: string): JSX.Element =>
    <Field label={label} name={name} type="date" defaultValue={initial} required />;
  return (
    <Page
      title="Books"
      lead={<>Days are in UTC. For the journal, run <code>sunny books journal</code>.</>}
      actions={<ModeSwitch />}
    >
      <Card>
        <form className="row period" onSubmit={submit}>
          {day("First day", "from", from || `${today.slice(0, 8)}01`)}
          {day("Last day", "through", through || today)}
          <Button type="submit">Show the books</Button>
        </form>
      </Card>
      {from && through && <Sheets key={round} from={from} through={through} />}
    </Page>
  );
}
