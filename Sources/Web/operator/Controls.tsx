// The controls over one merchant, and those that new merchants begin with.
import {
  amountText, Card, formatWritten, Loaded, Notice, Page, Table, usePolling,
} from "../design";
import { amountsWithCodes, FormButton, percentage, wholeNumber } from "./FormDialog";
import { Money, read } from "./merchantParts";
import { useAfterChanges } from "./parts";
import { Form, Input } from "./types";
import { sentence } from "./words";

interface Control {
  control: string;
  words: string;
  reason: string;
  since: string;
  set_by?: string;
  limit_refunds?: boolean;
  days?: number;
  basis_points?: number;
  amounts?: Money[];
}

interface Standing {
  controls: Control[];
  /** The orders and the money that a hold does not reach. */
  notes: string[];
}

interface Kind {
  control: string;
  name: string;
  effect: string;
  inputs: (present?: Control) => Input[];
}

const days = (present?: Control): Input =>
  ({ name: "days", label: "Days", read: wholeNumber, initial: present?.days?.toString() });

const amount = (hint: string, present?: Control): Input => ({
  name: "amount",
  label: "Amount",
  hint,
  read: amountsWithCodes,
  initial: present?.amounts
    ?.map((it) => `${amountText(it.amount, it.currency)} ${it.currency.toUpperCase()}`).join("; "),
});

const KINDS: Kind[] = [
  {
    control: "hold",
    name: "payout hold",
    effect: "No further payout goes to the bank.",
    inputs: (present) => [{
      name: "limit_refunds",
      label: "Limit refunds to the balance",
      isCheck: true,
      initial: present?.limit_refunds ? "true" : undefined,
    }],
  },
  {
    control: "pause",
    name: "payment pause",
    effect: "New payments are refused. Refunds and disputes go on, and renewals wait.",
    inputs: () => [],
  },
  {
    control: "delay",
    name: "payout delay",
    effect: "Each sale is paid out only after some days.",
    inputs: (present) => [days(present)],
  },
  {
    control: "rolling-reserve",
    name: "rolling reserve",
    effect: "A share of each sale is kept for some days.",
    inputs: (present) => [{
      name: "basis_points",
      label: "Percentage",
      read: percentage,
      initial: present?.basis_points ? `${present.basis_points / 100}` : undefined,
    }, days(present)],
  },
  {
    control: "fixed-reserve",
    name: "fixed reserve",
    effect: "An amount is kept until you lift the reserve.",
    inputs: (present) => [amount("Such as 500 USD, or 500 USD; 200 EUR.", present)],
  },
  {
    control: "daily-volume",
    name: "daily volume limit",
    effect: "Payments beyond an amount are refused until the day ends, in UTC.",
    inputs: (present) => [amount("Such as 10000 USD.", present)],
  },
];

const REASON: Input = { name: "reason", label: "Reason", hint: "The merchant does not see it." };

function Buttons(props: { kind: Kind; present?: Control; merchant: string }): JSX.Element {
  const { kind: { control, name, effect, inputs }, present, merchant } = props;
  const scope = merchant ? `For ${merchant}, in live and test mode.`
    : "For merchants that are created from now on.";
  const form = (verb: string, action: "set" | "lift"): Form => ({
    title: `${verb} the ${name}`,
    verb,
    lead: action === "set" ? `${effect} ${scope}` : scope,
    path: `controls/${action}${merchant ? "" : "-default"}`,
    fixed: merchant ? { merchant, control } : { control },
    inputs: [...(action === "set" ? inputs(present) : []), REASON],
  });
  return (
    <div className="row">
      <FormButton form={form(present ? "Change" : "Set", "set")} />
      {present && <FormButton form={form("Lift", "lift")} />}
    </div>
  );
}

function Terms({ kind, present }: { kind: Kind; present?: Control }): JSX.Element {
  return (
    <div className="break-text">
      {present ? <strong>{sentence(present.words)}</strong> : `No ${kind.name}`}
      {present && (
        <p className="log-result">
          {present.reason} · since {formatWritten(present.since)}
          {present.set_by && ` · ${present.set_by}`}
        </p>
      )}
    </div>
  );
}

/** Without a merchant, the defaults. */
export function Controls({ merchant = "" }: { merchant?: string }): JSX.Element {
  const found = useAfterChanges(
    usePolling(merchant, (signal) => read<Standing>("controls", { merchant }, signal)));
  return (
    <Card title="Controls" lead="They apply in live and test mode.">
      <Loaded from={found}>
        {({ controls, notes }) => (
          <div className="stack">
            <Table
              label="Controls"
              rows={KINDS.map((kind) =>
                ({ kind, merchant, present: controls.find((it) => it.control === kind.control) }))}
              rowKey={({ kind }) => kind.control}
              columns={[
                { title: "Control", fill: true, cell: (row) => <Terms {...row} /> },
                { title: "Change", untitled: true, end: true, cell: (row) => <Buttons {...row} /> },
              ]}
            />
            {notes.map((text) => <Notice key={text} tone="warn">{text}</Notice>)}
          </div>
        )}
      </Loaded>
    </Card>
  );
}

export function DefaultsPage(): JSX.Element {
  return (
    <Page
      title="Defaults"
      lead="New merchants begin with these controls. Existing merchants keep theirs."
      back={{ to: "/merchants", label: "Merchants" }}
    >
      <Controls />
    </Page>
  );
}
