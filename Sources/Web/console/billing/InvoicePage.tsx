import { Card, Check, Column, CopyButton, Facts, Notice, Page, Table, Time } from "../../design";
import { formatAmount, formatCount, formatDate, formatName, usePolling } from "../../design";
import { useCan } from "../access/session";
import { APIError, get, post } from "../api/client";
import { List, byId } from "../api/objects";
import type { Invoice, InvoiceLine } from "../api/openapi";
import { LIVE_MS } from "../api/useGet";
import { Action } from "../parts/Action";
import { CopyableId } from "../parts/Copy";
import { Detail } from "../parts/Detail";
import { MetadataCard, Reference, Status, money } from "../parts/values";
import { Life, amountRefundable, amountRefunded, readLife } from "../payments/life";
import { RefundAction } from "../payments/PaymentActions";
import { statusOfPayment } from "../payments/status";
import { Documents } from "./Documents";
import { CreditNotes } from "./CreditNotes";
import { AddLine, DeleteDraft, Finalize, RemoveLine, Send } from "./Drafts";
import { statusOf, totalOf } from "./Invoices";
import { KeptDocuments } from "./KeptDocuments";
import { lineText, sumOf } from "./Preview";

interface Whole {
  id: string;
  invoice: Invoice;
  lines: InvoiceLine[];
  /** Of its payment. */
  life?: Life;
}

/** Retention may remove a payment before its invoice. */
function gone(error: unknown): undefined {
  if (error instanceof APIError && error.status === 404) return undefined;
  throw error;
}

async function load(id: string, signal: AbortSignal): Promise<Whole> {
  const invoice = await get<Invoice>(`/v1/invoices/${id}`, { expand: ["payments"] }, signal);
  const lines = [...invoice.lines.data];
  for (let hasMore = invoice.lines.has_more; hasMore;) {
    const values = { limit: 100, starting_after: lines[lines.length - 1]?.id };
    const page = await get<List<InvoiceLine>>(`/v1/invoices/${id}/lines`, values, signal);
    lines.push(...page.data);
    hasMore = Boolean(page.has_more);
  }
  const payment = invoice.payments?.data[0]?.payment.payment_intent;
  return { id, invoice, lines, life: payment ? await readLife(payment, signal).catch(gone) : undefined };
}

type Props = Whole & { onDone: () => void };

function Pay({ id, invoice, life, onDone }: Props): JSX.Element {
  const due = formatAmount(invoice.amount_due, invoice.currency);
  const run = async (_: unknown, key: string): Promise<string> => {
    const { status } = await post<Invoice>(`/v1/invoices/${id}/pay`, {}, { key });
    return status === "paid" ? "The invoice is paid." : "The payment is under way.";
  };
  const owner = invoice.default_payment_method ? "invoice" : "subscription or the customer";
  const label = invoice.attempt_count > 0 ? "Retry payment" : "Charge now";
  return (
    <Action kind="primary" submit={`Charge ${due}`} {...{ label, run, onDone }}>
      {life?.payment.processing
        ? <p>Charges {due} to the card that is already authorized.</p>
        : <p>Charges {due} to the default payment method of the {owner}.</p>}
      {invoice.collection_hold?.reason === "may_be_canceled" && (
        <Check name="checked" label="I have checked that the customer owes this period" required />
      )}
      {invoice.collection_hold?.reason === "may_be_charged" && (
        <Check name="checked" label="I have checked that the customer has not paid it" required />
      )}
    </Action>
  );
}

function Void({ id, onDone }: Props): JSX.Element {
  return (
    <Action
      label="Void"
      title="Void this invoice"
      kind="danger"
      onDone={onDone}
      run={(_, key) =>
        post(`/v1/invoices/${id}/void`, {}, { key }).then(() => "The invoice is void.")}
    >
      <p>The customer no longer owes it, and cannot pay it. You cannot undo this.</p>
    </Action>
  );
}

function MarkPaid({ id, onDone }: Props): JSX.Element {
  const run = async (_: unknown, key: string): Promise<string> => {
    await post(`/v1/invoices/${id}/pay`, { paid_out_of_band: true }, { key });
    return "The invoice is marked as paid.";
  };
  return (
    <Action label="Mark as paid" {...{ run, onDone }}>
      <p>For money that you have received in another way. Nothing is charged.</p>
    </Action>
  );
}

function Actions(props: Props): JSX.Element | null {
  const { invoice: { status, billing_reason, due_date }, lines, life, onDone } = props;
  const left = life ? amountRefundable(life) : 0;
  const isOwed = (status === "open" || status === "uncollectible")
    && (life?.payment.status !== "processing" || Boolean(props.invoice.collection_hold));
  const canDelete = useCan("develop") && billing_reason === "manual";
  if (!useCan("refund")) return null;
  return (
    <>
      {status === "draft" && canDelete && <DeleteDraft {...props} />}
      {due_date && (isOwed || status === "draft" && lines.length > 0) && <Send {...props} />}
      {status === "draft" && lines.length > 0 && <Finalize {...props} />}
      {isOwed && <><Void {...props} /><MarkPaid {...props} /><Pay {...props} /></>}
      {life && left > 0 && <RefundAction payment={life.payment} {...{ left, onDone }} />}
    </>
  );
}

function Details({ id, invoice, life }: Whole): JSX.Element {
  const { hosted_invoice_url: url, next_payment_attempt: next, status_transitions } = invoice;
  const subscription = invoice.parent?.subscription_details?.subscription;
  const { paid_at: paid, voided_at: voided } = status_transitions;
  const payment = life && (
    <><Reference id={life.payment.id} /> <Status of={statusOfPayment(life.payment)} /></>
  );
  const page = url && (
    <span className="copyable">
      <a href={url} target="_blank" rel="noreferrer">Open</a>
      <CopyButton text={url} what="link" />
    </span>
  );
  return (
    <Card title="Details">
      <Facts
        facts={[
          ["ID", <CopyableId id={id} />],
          ["Number", invoice.number],
          ["Customer", <Reference id={String(invoice.customer)} />],
          ["Subscription", subscription && <Reference id={subscription} />],
          ["Reason", formatName(invoice.billing_reason)],
          ["Created", <Time at={invoice.created} />],
          ["Issued by", invoice.account_name],
          ["Due", invoice.due_date && <Time at={invoice.due_date} />],
          ["Payment", payment],
          ["Last error", life?.payment.last_payment_error?.message],
          ["Attempts", invoice.attempt_count > 0 && formatCount(invoice.attempt_count)],
          ["Next attempt", next && <Time at={next} />],
          ["Paid", paid && <Time at={paid} />],
          ["Voided", voided && <Time at={voided} />],
          ["Customer's page", page],
        ]}
      />
    </Card>
  );
}

function Amounts({ invoice, life }: Whole): JSX.Element {
  const always = (amount: number): string => formatAmount(amount, invoice.currency);
  const unlessZero = (amount = 0): string => amount ? always(amount) : "";
  const { tax_conversion: converted, pre_payment_credit_notes_amount: credited } = invoice;
  const convertedTax = converted?.amount ? formatAmount(converted.amount, converted.currency) : "";
  const reasons = new Set(invoice.total_taxes?.map((it) => formatName(it.taxability_reason)));
  return (
    <Card title="Amounts">
      <Facts
        facts={[
          ["Subtotal", always(invoice.subtotal)],
          ["Discounts", unlessZero(-sumOf(invoice.total_discount_amounts))],
          ["Tax", unlessZero(sumOf(invoice.total_taxes))],
          ["Automatic tax", invoice.automatic_tax.enabled && ([...reasons].join(", ") || "On")],
          ["Converted tax", convertedTax],
          ["Total", always(invoice.total)],
          ["Credited", unlessZero(-credited)],
          ["Customer's balance", unlessZero(invoice.amount_due + credited - invoice.total)],
          ["Amount due", always(invoice.amount_due)],
          ["Amount paid", always(invoice.amount_paid)],
          ["Refunded", unlessZero(life && amountRefunded(life))],
        ]}
      />
    </Card>
  );
}

function TaxNotice({ invoice }: Whole): JSX.Element | null {
  const { automatic_tax: tax, tax_conversion: converted } = invoice;
  if (tax.status_message) {
    const outcome = tax.disabled_reason ? "This invoice was finalized without tax. " : "";
    return <Notice tone="warn">{outcome}{tax.status_message}</Notice>;
  }
  if (converted?.amount !== null || !sumOf(invoice.total_taxes)) return null;
  return (
    <Notice tone="warn">
      This invoice does not state its VAT in {converted.currency.toUpperCase()}, as the gateway had
      no current exchange rate. Ask the operator to install rates for later invoices.
    </Notice>
  );
}

const LINE_COLUMNS: Column<InvoiceLine>[] = [
  {
    title: "Description",
    fill: true,
    cell: (line) => <span className="wrapped">{lineText(line)}</span>,
  },
  {
    title: "Period",
    from: "tablet",
    cell: ({ period }) => [...new Set([period.start, period.end].map(formatDate))].join(" – "),
  },
  { title: "Quantity", end: true, from: "tablet", cell: ({ quantity }) => formatCount(quantity) },
  { title: "Amount", end: true, cell: money },
];

function Lines(props: Props): JSX.Element {
  const canChange = useCan("develop") && props.invoice.status === "draft";
  const removal: Column<InvoiceLine> = {
    title: "Actions",
    untitled: true,
    end: true,
    cell: (line) => line.parent?.type === "invoice_item_details"
      && <RemoveLine {...props} line={line} />,
  };
  return (
    <Card title="Lines" actions={canChange && <AddLine {...props} />}>
      <Table
        label="Lines"
        columns={canChange ? [...LINE_COLUMNS, removal] : LINE_COLUMNS}
        rows={props.lines}
        rowKey={byId}
        empty={<p className="soft">No lines.</p>}
      />
    </Card>
  );
}

export function InvoicePage({ id }: { id: string }): JSX.Element {
  const found = usePolling(id, (signal) => load(id, signal), LIVE_MS);
  return (
    <Detail noun="Invoice" from={found}>
      {(whole, back) => (
        <Page
          title={totalOf(whole.invoice)}
          badge={<Status of={statusOf(whole.invoice)} />}
          lead={whole.invoice.description}
          back={back}
          actions={<Actions {...whole} onDone={found.reload} />}
        >
          {whole.invoice.collection_error && (
            <Notice tone="warn">{whole.invoice.collection_error.message}</Notice>
          )}
          {whole.invoice.collection_hold?.reason === "may_be_canceled" && (
            <Notice tone="warn">
              Its subscription was canceled while renewals waited after a restore. If the customer
              had canceled before this period, void the invoice. Otherwise charge it.
            </Notice>
          )}
          {whole.invoice.collection_hold?.reason === "may_be_charged" && (
            <Notice tone="warn">
              The gateway was restored from a backup, and this invoice may have been paid in the
              time that was lost. Look for the payment at your processor or bank. If it is
              there, mark the invoice as paid. Otherwise charge it.
              {whole.life?.payment.processing
                && " A card is authorized for it. Marking it as paid or void releases that money."}
            </Notice>
          )}
          <TaxNotice {...whole} />
          {!whole.invoice.customer_name && <KeptDocuments invoice={id} />}
          <Lines {...whole} onDone={found.reload} />
          {whole.invoice.status !== "draft" && <CreditNotes {...whole} onDone={found.reload} />}
          <div className="columns">
            <Details {...whole} />
            <Amounts {...whole} />
            <Documents pdf={whole.invoice.invoice_pdf} eInvoice={whole.invoice.e_invoice} />
            <MetadataCard of={whole.invoice.metadata} />
          </div>
        </Page>
      )}
    </Detail>
  );
}
