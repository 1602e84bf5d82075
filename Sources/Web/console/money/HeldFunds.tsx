import { Card, Column, Notice, Table, formatName, formatUTCDate } from "../../design";
import { Money } from "../api/objects";
import { Account } from "../api/openapi";
import { LIVE_MS, useGet } from "../api/useGet";
import { money } from "../parts/values";

interface Held extends Money {
  reason: string;
  words: string;
  releases?: { amount: number; day: string }[];
}

interface Release extends Money {
  reason: string;
  day: string;
}

const date = (day: string): string => formatUTCDate(Date.parse(day) / 1000);

const COLUMNS: Column<Release>[] = [
  { title: "Date", cell: ({ day }) => date(day) },
  { title: "From", fill: true, cell: ({ reason }) => formatName(reason) },
  { title: "Amount", end: true, cell: money },
];

const useHeld = (): Held[] => useGet<{ data: Held[] }>("/held_funds", {}, LIVE_MS).data?.data ?? [];

function nextRelease({ releases, currency }: Held): string | undefined {
  const next = releases?.[0];
  return next && ` ${money({ ...next, currency })} is released on ${date(next.day)}.`;
}

export function Releases(): JSX.Element | null {
  const rows = useHeld()
    .flatMap(({ releases = [], currency, reason }) =>
      releases.map((one): Release => ({ ...one, currency, reason })))
    .sort((left, right) => left.day.localeCompare(right.day));
  if (rows.length === 0) return null;
  const key = (row: Release): string => `${row.day} ${row.currency} ${row.reason}`;
  return (
    <Card title="Coming releases">
      <Table label="Coming releases" columns={COLUMNS} rows={rows} rowKey={key} />
    </Card>
  );
}

/** The reasons that only the operator can end. */
const LASTING = ["no_bank", "no_bank_account", "review", "debt", "debt_without_rate"];

export function HeldFunds(): JSX.Element {
  const held = useHeld();
  const account = useGet<Account>("/v1/account").data;
  return (
    <>
      {account?.charges_enabled === false && (
        <Notice tone="warn">
          The gateway's operator has paused new payments. Refunds and disputes go on.
        </Notice>
      )}
      {held.map((one) => (
        <Notice
          key={`${one.currency} ${one.reason}`}
          tone={LASTING.includes(one.reason) ? "warn" : "neutral"}
        >
          {money(one)} is held back {one.words}.{nextRelease(one)}
        </Notice>
      ))}
    </>
  );
}
