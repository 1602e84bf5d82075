import { Card, Loaded, Notice, Page, Segments, Stat, Stats, formatAmount } from "../../design";
import { Balance, Transaction } from "../api/objects";
import { Account } from "../api/openapi";
import { LIVE_MS, useGet } from "../api/useGet";
import { Export } from "../parts/Export";
import { Paged, useFilter, usePaged } from "../parts/Paged";
import { money } from "../parts/values";
import { HeldFunds, Releases } from "./HeldFunds";
import { PayOut } from "./PayOut";
import { TransactionTable } from "./TransactionTable";

const TYPES = [
  ["", "All"],
  ["charge", "Charges"],
  ["refund", "Refunds"],
  ["adjustment", "Disputes"],
  ["payout", "Payouts"],
] as const;

function Funds({ balance }: { balance: Balance }): JSX.Element {
  const pending = (currency: string): number =>
    balance.pending.find((funds) => funds.currency === currency)?.amount ?? 0;
  return (
    <Stats>
      {balance.available.map((funds) => (
        <Stat
          key={funds.currency}
          label={`Available in ${funds.currency.toUpperCase()}`}
          value={money(funds)}
          tone={funds.amount < 0 ? "bad" : undefined}
          note={`${formatAmount(pending(funds.currency), funds.currency)} pending`}
        />
      ))}
    </Stats>
  );
}

function Conversion(): JSX.Element | null {
  const terms = useGet<Account>("/v1/account").data?.settings.conversion;
  if (!terms) return null;
  const codes = terms.settlement_currencies.map((code) => code.toUpperCase());
  return (
    <Notice tone="neutral">
      You are paid in {codes.join(", ")}. Payments in other currencies are converted to {codes[0]},
      for a fee of {(terms.fee_basis_points / 100).toLocaleString()} %.
    </Notice>
  );
}

export function BalancePage(): JSX.Element {
  const balance = useGet<Balance>("/v1/balance", {}, LIVE_MS);
  const [type, setType] = useFilter("type");
  const list = usePaged<Transaction>("/v1/balance_transactions", { type: type || undefined });
  const reload = (): void => [balance, list].forEach((one) => one.reload());
  return (
    <Page
      title="Balance"
      lead="Money is pending until the acquirer has settled it, and then available for payouts."
      actions={<><Export kind="balance_transactions" /><PayOut onDone={reload} /></>}
    >
      <Conversion />
      <HeldFunds />
      <Loaded from={balance}>{(found) => <Funds balance={found} />}</Loaded>
      <Card
        title="Transactions"
        actions={<Segments label="Type" options={TYPES} value={type} onChange={setType} />}
      >
        <Paged from={list}>{(rows) => <TransactionTable rows={rows} />}</Paged>
      </Card>
      <Releases />
    </Page>
  );
}
