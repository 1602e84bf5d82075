// One merchant's payout schedule, bank accounts, held money and payouts.
import {
  Card, Column, Facts, formatAmount, formatWritten, Loaded, Notice, Table, Time, useParameter,
  usePolling,
} from "../design";
import {
  explain, heldSentences, Pager, Payout, PayoutBadge, PayoutPlan, read, useMode,
} from "./merchantParts";
import { ChangeButton } from "./parts";
import { SCHEDULES } from "./words";

/** Shows the effect of a change soon after its dialog. */
const PAUSE_MS = 3000;

const columnsOf = (plan: PayoutPlan): Column<Payout>[] => [
  {
    title: "Payout",
    fill: true,
    cell: (payout) => (
      <div className="break-text">
        {payout.id}<p className="log-result">{explain(payout, plan)}</p>
      </div>
    ),
  },
  { title: "Amount", end: true, cell: ({ amount, currency }) => formatAmount(amount, currency) },
  { title: "State", cell: (payout) => <PayoutBadge payout={payout} plan={plan} /> },
  { title: "Kind", from: "desk", cell: (payout) => (payout.is_scheduled ? "Scheduled" : "Manual") },
  { title: "To", from: "desk", cell: ({ account_ends_in }) => `…${account_ends_in}` },
  { title: "Created", from: "tablet", cell: ({ created }) => <Time at={created} /> },
];

function Accounts({ accounts }: PayoutPlan): JSX.Element {
  if (accounts.length === 0) return <>None. Add one with <code>sunny payouts --account</code>.</>;
  const today = new Date().toISOString().slice(0, 10);
  return (
    <>
      {accounts.map(({ ends_in, holder, currency = "", usable_from }) => (
        <p key={currency} className="wrap">
          …{ends_in}, {holder}, for {currency.toUpperCase() || "any currency"}
          {usable_from > today && `, from ${formatWritten(usable_from)}`}
        </p>
      ))}
    </>
  );
}

export function MerchantPayouts({ merchant }: { merchant: string }): JSX.Element {
  const [mode, [after]] = [useMode(), useParameter("after")];
  const polled = usePolling(`${merchant} ${mode} ${after}`, (signal) => Promise.all([
    read<PayoutPlan>("payout-plan", { merchant, mode }, signal),
    read<{ payouts: Payout[] }>("payout-list", { merchant, mode, after }, signal),
  ]), PAUSE_MS);
  const schedule = (plan: PayoutPlan): JSX.Element => {
    const value = plan.schedule === "daily" ? "manual" : "daily";
    const change = { kind: "set_schedule", merchant, mode, value } as const;
    return (
      <div className="row">
        {SCHEDULES[plan.schedule]} <ChangeButton change={change} verb="Change" object="schedule" />
      </div>
    );
  };
  return (
    <Card title="Payouts">
      <Loaded from={polled}>
        {([plan, { payouts, next }]) => (
          <div className="stack">
            {heldSentences(plan).map((text) => <Notice key={text} tone="warn">{text}</Notice>)}
            <Facts facts={[["Schedule", schedule(plan)], ["Bank accounts", Accounts(plan)]]} />
            <Table
              label="Payouts"
              columns={columnsOf(plan)}
              rows={payouts}
              rowKey={({ id }) => id}
              empty={<p className="soft">There are no payouts in {mode} mode yet.</p>}
            />
            <Pager next={next} />
          </div>
        )}
      </Loaded>
    </Card>
  );
}
