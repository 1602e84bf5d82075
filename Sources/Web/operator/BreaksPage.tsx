// The open breaks, and a form that proposes the end of one.
import { FormEvent, useContext, useState } from "react";
import {
  Button, Card, Check, Column, Dialog, DialogActions, Empty, Field, formatAmount, formatDuration,
  formatName, Loaded, Page, Select, Table, usePolling,
} from "../design";
import { get } from "./api";
import { ConsoleContext } from "./parts";
import { RestoreSection } from "./RestoreSection";
import { sentence } from "./words";

interface Break {
  id: string;
  kind: string;
  source: string;
  subject: string;
  age_seconds: number;
  detail: string;
  amount?: number;
  currency?: string;
  actions?: string[];
  /** The fate of its money if it is only resolved. */
  outlook?: string;
}

export const ACTIONS: Record<string, readonly [verb: string, effect: string]> = {
  adopt: ["Give to a merchant", "Records a charge that a restore lost as the merchant’s payment."],
  refund: ["Refund the double", "Ask the merchant first: two equal charges may be two purchases."],
  book: ["Book to a payment", "Books the settlement line to the payment that you name."],
  charge: ["Charge the merchant", "Debits or credits the difference to the merchant’s balance."],
  "write-off": ["Write off", "Books the difference as the gateway’s own loss or gain."],
  elsewhere: ["Settle elsewhere", "Makes the money available: another acquirer has paid it."],
  fail: ["Fail", "Marks the operation as never made. Ask the processor or the bank first."],
  resend: ["Send again", "Ask the bank or processor first: if it has the order, it may pay twice."],
  return: ["Return", "Tries again to send the money back to the payer."],
  repaid: ["Mark as repaid", "Records that you have repaid the payer outside Sunny."],
  correct: ["Correct", "Books the merchant’s share of the dispute to its balance."],
  skip: ["Skip", "Skips the file or batch for good. Its payments stay pending."],
  resolve: ["Resolve", "Closes the break. No money moves."],
};

/** Asks every shard. */
const PAUSE_MS = 3000;

const amountOf = ({ amount, currency }: Break): string =>
  amount === undefined || !currency ? "None stated" : formatAmount(amount, currency);

function EndDialog({ found, onClose }: { found: Break; onClose: () => void }): JSX.Element {
  const { propose } = useContext(ConsoleContext);
  const actions = found.actions ?? [];
  const [action, setAction] = useState(actions[0] ?? "");
  const asksAmount = found.amount === undefined && ["book", "charge", "write-off"].includes(action);
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const text = (name: string): string | undefined =>
      `${form.get(name) ?? ""}`.trim() || undefined;
    onClose();
    if (action === "skip") {
      return propose({ kind: "skip", id: found.source, value: text("through") ?? "" });
    }
    propose({
      kind: "end_break", id: found.id, action, note: text("note") ?? "", payment: text("payment"),
      merchant: text("merchant"), amount: asksAmount ? Number(text("amount")) : undefined,
      currency: text("currency")?.toLowerCase(), again: form.has("again"),
    });
  };
  return (
    <Dialog title={`End ${found.id}`} onClose={onClose}>
      <form className="stack" onSubmit={submit}>
        <p className="soft wrap">{amountOf(found)}. {sentence(found.detail)}</p>
        {found.outlook && <p className="soft wrap">{sentence(found.outlook)}</p>}
        <Select
          label="Action"
          hint={ACTIONS[action]?.[1]}
          options={actions.map((name) => [name, ACTIONS[name]?.[0] ?? name])}
          value={action}
          onChange={({ target }) => setAction(target.value)}
        />
        {action === "book" && <Field label="Payment" name="payment" placeholder="pi_…" required />}
        {action === "adopt" && (
          <Field label="Merchant" name="merchant" placeholder="acct_…" required />
        )}
        {action === "charge" && (
          <Field label="Merchant" name="merchant" hint="Leave empty for the payment’s merchant." />
        )}
        {action === "charge" && ["state", "amount", "currency"].includes(found.kind) && (
          <Check label="Pay a late win again, although money has come back" name="again" />
        )}
        {asksAmount && (
          <>
            <Field
              label="Amount" name="amount" type="number" required
              hint="In minor units: positive for money received, negative for money paid."
            />
            <Field label="Currency" name="currency" maxLength={3} required />
          </>
        )}
        {action === "skip"
          ? <Field label="Skip through this batch or file" name="through" required />
          : <Field label="Note" name="note" hint="For the audit log." maxLength={100} required />}
        <DialogActions>
          <Button onClick={onClose}>Cancel</Button>
          <Button kind="primary" type="submit">Continue</Button>
        </DialogActions>
      </form>
    </Dialog>
  );
}

export function BreaksPage(): JSX.Element {
  const { identity } = useContext(ConsoleContext);
  const polled = usePolling(
    "breaks", (signal) => get<{ breaks: Break[] }>("breaks", signal), PAUSE_MS);
  const [chosen, choose] = useState<Break>();
  const endButton = (found?: Break): JSX.Element | null =>
    identity.operator && found?.actions?.length ? (
      <Button small aria-label={`End ${found.id}`} onClick={() => choose(found)}>End…</Button>
    ) : null;
  const byID = new Map(polled.data?.breaks.map((found) => [found.id, found] as const));
  const columns: Column<Break>[] = [
    {
      title: "Break",
      cell: (found) => (
        <div className="break-text">
          <strong>{found.id}</strong>
          <p className="soft">{formatName(found.kind)}, {found.subject}: {found.detail}</p>
        </div>
      ),
    },
    { title: "Amount", end: true, cell: amountOf },
    { title: "Age", from: "desk", cell: ({ age_seconds }) => formatDuration(age_seconds * 1000) },
    {
      title: "Possible actions",
      from: "desk",
      cell: ({ actions = [] }) => <div className="break-text">{actions.join(", ")}</div>,
    },
    {
      title: "End",
      untitled: true,
      end: true,
      cell: endButton,
    },
  ];
  return (
    <Page
      title="Breaks"
      lead="Reconciliation differences with processors, acquirers and banks, the oldest first."
    >
      <RestoreSection endButton={(id) => endButton(byID.get(id))} />
      <Card>
        <Loaded from={polled}>
          {({ breaks }) => (
            <Table
              label="Open breaks"
              columns={columns}
              rows={breaks}
              rowKey={(_, place) => place}
              empty={<Empty title="No breaks" />}
            />
          )}
        </Loaded>
      </Card>
      {chosen && <EndDialog found={chosen} onClose={() => choose(undefined)} />}
    </Page>
  );
}
