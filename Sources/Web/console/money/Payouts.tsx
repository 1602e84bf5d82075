import { Card, Column, Empty, Facts, Notice, Page, Table, Time, formatUTCDate } from "../../design";
import { useCan } from "../access/session";
import { at } from "../addresses";
import { post } from "../api/client";
import { Payout, Transaction, byId } from "../api/objects";
import { LIVE_MS, useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { CopyableId } from "../parts/Copy";
import { Detail } from "../parts/Detail";
import { Export } from "../parts/Export";
import { Paged, usePaged } from "../parts/Paged";
import { MetadataCard, Status, money } from "../parts/values";
import { HeldFunds } from "./HeldFunds";
import { PayOut } from "./PayOut";
import { PayoutTotals } from "./PayoutTotals";
import { TransactionTable } from "./TransactionTable";

interface Plan {
  settings: { payouts?: { schedule: { interval: string } } };
}

const SCHEDULES = new Map([
  ["daily", "Your available balance is paid out every day."],
  ["weekly", "Your available balance is paid out every Monday."],
  ["monthly", "Your available balance is paid out on the first of each month."],
  ["manual", "Money is paid out when you ask for it."],
]);

const bankAccount = ({ destination }: Payout): string =>
  `${destination.account_holder_name} ···· ${destination.last4}`;

const kind = (payout: Payout): string => payout.automatic ? "Scheduled" : "By hand";

const COLUMNS: Column<Payout>[] = [
  { title: "Amount", end: true, cell: money },
  { title: "Status", cell: (payout) => <Status of={payout.status} /> },
  { title: "Description", fill: true, from: "tablet", cell: (it) => it.description ?? kind(it) },
  { title: "Bank account", from: "desk", cell: bankAccount },
  { title: "Arrival", end: true, cell: (payout) => formatUTCDate(payout.arrival_date) },
];

export function Payouts(): JSX.Element {
  const list = usePaged<Payout>("/v1/payouts", { expand: ["data.destination"] });
  const interval = useGet<Plan>("/v1/account").data?.settings.payouts?.schedule.interval;
  const schedule = SCHEDULES.get(interval ?? "") ?? "";
  const empty = <Empty title="No payouts yet">Payouts begin once payments have settled.</Empty>;
  return (
    <Page
      title="Payouts"
      lead={`${schedule} Sunny's operator sets the schedule and the bank account.`}
      actions={<><Export kind="payouts" /><PayOut onDone={list.reload} /></>}
    >
      <HeldFunds />
      <Card>
        <Paged from={list}>
          {(rows) => (
            <Table
              label="Payouts"
              columns={COLUMNS}
              rows={rows}
              rowKey={byId}
              href={({ id }) => at(`payouts/${id}`)}
              empty={empty}
            />
          )}
        </Paged>
      </Card>
    </Page>
  );
}

function Settled({ id }: { id: string }): JSX.Element {
  const list = usePaged<Transaction>("/v1/balance_transactions", { payout: id });
  return <Paged from={list}>{(rows) => <TransactionTable rows={rows} />}</Paged>;
}

function Cancel({ payout, onDone }: { payout: Payout; onDone: () => void }): JSX.Element | null {
  if (!useCan("payouts") || payout.status !== "pending") return null;
  return (
    <Action
      label="Cancel payout"
      kind="danger"
      onDone={onDone}
      run={async (_, key) => {
        await post(`/v1/payouts/${payout.id}/cancel`, {}, { key });
        return "The payout is canceled.";
      }}
    >
      <p>{money(payout)} returns to your available balance.</p>
    </Action>
  );
}

export function PayoutPage({ id }: { id: string }): JSX.Element {
  const found = useGet<Payout>(`/v1/payouts/${id}`, { expand: ["destination"] }, LIVE_MS);
  return (
    <Detail noun="Payout" from={found}>
      {(payout, back) => (
        <Page
          title={`Payout of ${money(payout)}`}
          badge={<Status of={payout.status} />}
          lead={payout.description}
          back={back}
          actions={
            <>
              {payout.automatic && <Export kind="balance_transactions" payout={id} />}
              <Cancel payout={payout} onDone={found.reload} />
            </>
          }
        >
          {payout.failure_message && <Notice tone="warn">{payout.failure_message}</Notice>}
          <Card title="Details">
            <Facts
              facts={[
                ["ID", <CopyableId id={id} />],
                ["Kind", kind(payout)],
                ["Bank account", bankAccount(payout)],
                ["Created", <Time at={payout.created} />],
                ["Arrival", formatUTCDate(payout.arrival_date)],
              ]}
            />
          </Card>
          {payout.automatic && <PayoutTotals payout={payout} />}
          <MetadataCard of={payout.metadata} />
          <Card title="Transactions in this payout">
            {payout.automatic
              ? <Settled id={id} />
              : <p className="soft">A manual payout is not linked to single transactions.</p>}
          </Card>
        </Page>
      )}
    </Detail>
  );
}
