// The parts of a payment's page for other methods than cards.
import { Card, Column, Facts, Loaded, Notice, Table, Time } from "../../design";
import { formatName, formatTime } from "../../design";
import { Charge } from "../api/objects";
import { Mandate } from "../api/openapi";
import { useGet } from "../api/useGet";
import { MethodLabel, methodName } from "../parts/methods";
import { Status, addressText, money } from "../parts/values";
import { Life } from "./life";

type Surplus = NonNullable<Life["payment"]["surpluses"]>[number];

/** For a payment that waits for its payer, or for the payer's bank. */
export function Waiting({ payment }: { payment: Life["payment"] }): JSX.Element {
  const { next_action: action, payment_method: method, prompt } = payment;
  if (method?.type === "sepa_debit") {
    return <Notice>The debit is on its way, which takes days. It can still fail.</Notice>;
  }
  if (!action && !prompt) return <Notice>The processor has not answered yet.</Notice>;
  const upi = action?.upi_handle_redirect_or_display_qr_code;
  const timed = prompt ?? action?.pix_display_qr_code;
  const ends = (timed ?? upi?.qr_code)?.expires_at;
  const own = (timed ?? upi ?? action?.wechat_pay_display_qr_code)?.hosted_instructions_url;
  // At this node: the address under which the shop reached the gateway may be a private one.
  const page = own?.slice(own.indexOf("/processor_action/"))
    ?? (action?.redirect_to_url ?? action?.alipay_handle_redirect)?.url;
  const link = page && /^(https?:|\/)/.test(page)
    && <a href={page} target="_blank" rel="noreferrer">Open the payer's page</a>;
  return (
    <Notice tone="warn" action={link}>
      {method && methodName(method)} waits for the payer{ends && ` until ${formatTime(ends)}`}.
    </Notice>
  );
}

const REASONS: Record<string, string> = {
  late: "Paid too late", canceled: "Paid after the cancellation", second: "Paid twice",
  too_much: "Paid too much", too_little: "Paid too little",
  other_currency: "Paid in another currency",
};

const COLUMNS: Column<Surplus>[] = [
  { title: "Amount", end: true, cell: money },
  { title: "Reason", cell: ({ reason }) => <span className="wrapped">{REASONS[reason]}</span> },
  { title: "Return", cell: ({ status }) => <Status of={status} /> },
  { title: "Received", end: true, from: "tablet", cell: ({ created }) => <Time at={created} /> },
];

export function Surpluses({ rows }: { rows: Surplus[] }): JSX.Element {
  const lead = rows.some(({ status }) => status === "failed")
    ? "The return failed. Ask your operator to repay the payer."
    : "Sunny returns this money to the payer. It never enters your balance.";
  return (
    <Card title="Unexpected payments" lead={lead}>
      <Table label="Surpluses" columns={COLUMNS} rows={rows} rowKey={(_, place) => place} />
    </Card>
  );
}

function MandateCard({ id }: { id: string }): JSX.Element {
  return (
    <Card title="Mandate">
      <Loaded from={useGet<Mandate>(`/v1/mandates/${id}`)}>
        {({ customer_acceptance: acceptance, payment_method_details: details, status, type }) => (
          <Facts
            facts={[
              ["Reference", <code>{details.sepa_debit.reference}</code>],
              ["Status", <Status of={status} />],
              ["For", type === "multi_use" ? "Repeated payments" : "One payment"],
              ["Accepted", acceptance.accepted_at && <Time at={acceptance.accepted_at} />],
              ["From", acceptance.online ? acceptance.online.ip_address : "Offline"],
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

export function RegionalDetails({ charge }: { charge: Charge }): JSX.Element {
  const details = charge.payment_method_details;
  const { pix, ideal, alipay, wechat_pay, sepa_debit: debit, mobile_money: phone } = details;
  const { name, email, address } = charge.billing_details;
  const id = pix?.bank_transaction_id ?? (ideal ?? alipay ?? wechat_pay ?? phone)?.transaction_id;
  return (
    <>
      <Card title="Payment method">
        <Facts
          facts={[
            ["Method", <MethodLabel of={details} />],
            ["Bank", debit?.bank_code ?? (ideal?.bank && formatName(ideal.bank))],
            ["Country", (debit ?? phone)?.country],
            ["Payer", name],
            ["Email", email],
            ["Address", addressText(address)],
            ["Transaction", id && <code>{id}</code>],
            ["Decline code", charge.outcome.network_decline_code],
          ]}
        />
      </Card>
      {debit?.mandate && <MandateCard key={charge.status} id={debit.mandate} />}
    </>
  );
}
