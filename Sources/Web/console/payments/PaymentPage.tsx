import { Card, Column, Facts, Loaded, Notice, Page, Table, Time, Timeline } from "../../design";
import { formatAmount, formatName, formatTime, usePolling } from "../../design";
import { get } from "../api/client";
import { Charge, List, Payment, PaymentMethod, Transaction, byId } from "../api/objects";
import { LIVE_MS } from "../api/useGet";
import { EventTable } from "../developers/Events";
import { isWorth, rateText } from "../money/conversion";
import { FUNDS_MS, Funds, FundsStatuses, PayoutLinks, withPayouts } from "../money/funds";
import { CopyableId } from "../parts/Copy";
import { Detail } from "../parts/Detail";
import { MethodLabel, isRegional, walletName } from "../parts/methods";
import { MetadataCard, Reference, Status, addressText } from "../parts/values";
import { cardExpiry, money, recipientText } from "../parts/values";
import { ReviewActions } from "../risk/ReviewActions";
import { RiskCard } from "../risk/RiskCard";
import { DisputeTable } from "./Disputes";
import { Life, amountRefunded, readLife } from "./life";
import { momentsOf } from "./moments";
import { Order } from "./Order";
import { PaymentActions } from "./PaymentActions";
import { RefundTable } from "./Refunds";
import { RegionalDetails, Surpluses, Waiting } from "./Regional";
import { statusOfCharge, statusOfPayment } from "./status";
import { useEventsOf } from "./useEventsOf";

export function PaymentPage({ id }: { id: string }): JSX.Element {
  const life = usePolling(id, (signal) => readLife(id, signal), LIVE_MS);
  return (
    <Detail noun="Payment" from={life}>
      {(found, back) => (
        <Page
          title={money(found.payment)}
          badge={<Status of={statusOfPayment(found.payment)} />}
          lead={found.payment.description}
          back={back}
          actions={<PaymentActions life={found} onDone={life.reload} />}
        >
          <NextStep payment={found.payment} />
          <OpenReview life={found} onDone={life.reload} />
          <Story life={found} />
        </Page>
      )}
    </Detail>
  );
}

function NextStep({ payment }: { payment: Life["payment"] }): JSX.Element | null {
  const { payment_method: method, status } = payment;
  if (method && isRegional(method) && ["processing", "requires_action"].includes(status)) {
    return <Waiting payment={payment} />;
  }
  const deadline = payment.latest_charge?.payment_method_details.card?.capture_before;
  const challenge = payment.next_action?.redirect_to_url;
  if (payment.status === "requires_capture" && deadline) {
    const held = formatAmount(payment.amount_capturable, payment.currency);
    return <Notice>{held} is held for you to capture until {formatTime(deadline)}.</Notice>;
  }
  if (payment.offline?.expires_at) {
    const end = formatTime(payment.offline.expires_at);
    if (payment.offline.needs_attention) {
      return (
        <Notice tone="warn">
          Taken offline, and not charged yet. The processor has not confirmed that an earlier
          attempt holds nothing on the card. Ask the gateway's operator to check that and send it
          again. Otherwise it fails on {end}.
        </Notice>
      );
    }
    return <Notice>Taken offline. It is sent once an acquirer answers, or fails on {end}.</Notice>;
  }
  if (payment.processing) {
    return (
      <Notice>
        The card is authorized. The gateway was restored from a backup, so it takes the money only
        once it knows that the invoice was not paid before. That usually takes two days.
      </Notice>
    );
  }
  if (payment.status === "processing") {
    return <Notice>The bank has not answered yet. This page shows the outcome when it has.</Notice>;
  }
  if (challenge) {
    const who = payment.payment_method_types.includes("processor_page") ? "processor" : "bank";
    // A role that may not confirm gets no address.
    const link = challenge.url && /^https?:/.test(challenge.url)
      && <a href={challenge.url} target="_blank" rel="noreferrer">Open the {who}'s page</a>;
    return <Notice tone="warn" action={link}>The {who} waits for the cardholder.</Notice>;
  }
  const error = payment.last_payment_error;
  return error && <Notice tone="warn">The last attempt failed: <q>{error.message}</q></Notice>;
}

function OpenReview({ life, onDone }: { life: Life; onDone: () => void }): JSX.Element | null {
  const { id: payment, latest_charge: charge, review } = life.payment;
  if (!charge || !review?.open) return null;
  const actions = <ReviewActions review={review.id} {...{ payment, charge, onDone }} />;
  return <Notice tone="warn" action={actions}>{charge.outcome.seller_message}</Notice>;
}

const chargeColumns = (payment: Payment): Column<Charge>[] => [
  { title: "Method", cell: (charge) => <MethodLabel of={charge.payment_method_details} /> },
  { title: "Status", cell: (charge) => <Status of={statusOfCharge(charge, payment)} /> },
  { title: "ID", fill: true, from: "tablet", cell: ({ id }) => <code className="soft">{id}</code> },
  { title: "Created", end: true, from: "tablet", cell: (charge) => <Time at={charge.created} /> },
];

function Story({ life }: { life: Life }): JSX.Element {
  const { payment, charges, refunds, disputes } = life;
  const events = useEventsOf(life);
  const moments = momentsOf(life, events.data?.events ?? []);
  const noEvents = <p className="soft">Events are kept for 30 days.</p>;
  return (
    <div className="split">
      <div className="stack">
        <Order payment={payment.id} />
        <Card title="Timeline"><Timeline moments={moments} /></Card>
        {payment.surpluses && <Surpluses rows={payment.surpluses} />}
        {disputes.length > 0 && (
          <Card title="Disputes"><DisputeTable rows={disputes} brief /></Card>
        )}
        {refunds.length > 0 && <Card title="Refunds"><RefundTable rows={refunds} brief /></Card>}
        {charges.length > 0 && (
          <Card title="Charges">
            <Table label="Charges" columns={chargeColumns(payment)} rows={charges} rowKey={byId} />
          </Card>
        )}
        <Card title="Events" lead={events.data?.isComplete === false && "Some may be missing."}>
          <Loaded from={events}>
            {(found) => <EventTable rows={found.events} empty={noEvents} brief />}
          </Loaded>
        </Card>
      </div>
      <div className="stack">
        <Details life={life} />
        {payment.latest_charge && (
          <MethodDetails charge={payment.latest_charge} method={payment.payment_method} />
        )}
        {payment.latest_charge && <RiskCard key={payment.latest_charge.id} payment={payment.id} />}
        <MetadataCard of={payment.metadata} />
      </div>
    </div>
  );
}

/** At this node: the address under which the shop reached the gateway may be a private one. */
function ReceiptLink({ url }: { url: string }): JSX.Element {
  const path = url.slice(url.indexOf("/pay/receipts/"));
  return <a href={path} target="_blank" rel="noreferrer">View receipt</a>;
}

/** The transactions of the payment's captures, with their payouts. */
function useFunds({ charges }: Life): Funds[] {
  const charge = charges.find((one) => one.balance_transaction);
  const last = charge?.balance_transaction;
  const { data, error } = usePolling(`${last?.id} ${last?.status}`, async (signal) => {
    if (!charge) return [];
    const values = { source: charge.id, limit: 100 };
    const all = await get<List<Transaction>>("/v1/balance_transactions", values, signal);
    return withPayouts(all.data, signal);
  }, FUNDS_MS);
  return data ?? (error && last ? [last] : []);
}

function Details({ life }: { life: Life }): JSX.Element {
  const { payment, charges } = life;
  const { amount_received: received, customer } = payment;
  const shown = (amount: number | undefined): string | null =>
    amount ? formatAmount(amount, payment.currency) : null;
  // After several captures the charge names only the last one's transaction, and so not all fees.
  const posted = charges.map((charge) => charge.balance_transaction)
    .find((transaction) => transaction && isWorth(transaction, received));
  const fee = (amount?: number) => posted && !!amount && formatAmount(amount, posted.currency);
  const conversion = posted?.fee_details.find((it) => it.description?.includes("conversion"));
  const funds = useFunds(life);
  const receipt = payment.latest_charge?.receipt_url;
  return (
    <Card title="Details">
      <Facts
        facts={[
          ["ID", <CopyableId id={payment.id} />],
          ["Created", <Time at={payment.created} />],
          ["Captured", shown(received)],
          ["Converted to", posted?.exchange_rate && money(posted)],
          ["Rate", posted && rateText(posted, payment.currency)],
          ["Fee", posted && fee(posted.fee - (conversion?.amount ?? 0))],
          ["Conversion fee", fee(conversion?.amount)],
          ["Refunded", shown(amountRefunded(life))],
          ["Funds", funds.length > 0 && <FundsStatuses of={funds} />],
          ["Payout", funds.some((one) => one.inclusion) && <PayoutLinks of={funds} />],
          ["Customer", customer && <Reference id={customer} />],
          ["Receipt", receipt && <ReceiptLink url={receipt} />],
          ["Receipt email", payment.receipt_email],
          ["Shipping", recipientText(payment.shipping)],
          ["Statement", payment.latest_charge?.calculated_statement_descriptor],
        ]}
      />
    </Card>
  );
}

function MethodDetails(
  { charge, method }: { charge: Charge; method: PaymentMethod | null },
): JSX.Element {
  if (isRegional(charge.payment_method_details)) return <RegionalDetails charge={charge} />;
  const { card, processor_page } = charge.payment_method_details;
  const { name, email, address } = charge.billing_details;
  const link = method?.id === charge.payment_method && method.card?.processor?.link;
  const check = card?.checks?.cvc_check;
  const authentication = card?.three_d_secure?.result;
  const rules = charge.outcome.regulations
    ?.map(({ effect, pack, rule }) => `${formatName(effect)} (${pack}: ${rule})`);
  return (
    <Card title="Card">
      <Facts
        facts={[
          ["Number", <MethodLabel of={charge.payment_method_details} />],
          ["Wallet", walletName(card)],
          ["Kept at the link", link],
          ["Expires", card && cardExpiry(card)],
          ["Type", card && card.funding !== "unknown" && formatName(card.funding)],
          ["Product", card?.description],
          ["Issued in", card?.country],
          ["Cardholder", name],
          ["Email", email],
          ["Address", addressText(address)],
          ["CVC check", check && formatName(check)],
          ["3-D Secure", authentication && formatName(authentication)],
          ["Regulation", rules?.join("; ")],
          ["Processor's id", processor_page?.reference],
          ["Acquirer's reference", card?.acquirer_reference],
          ["Approval code", charge.authorization_code],
          ["Decline code", charge.outcome.network_decline_code],
          ["Advice", charge.outcome.advice_code && formatName(charge.outcome.advice_code)],
        ]}
      />
    </Card>
  );
}
