// The terms under which cards are taken without an issuer's answer.
import { Badge, Card, Check, Column, Facts, Field, Link, Loaded, Table } from "../../design";
import { amountText, formatAmount, formatCount, formatDuration } from "../../design";
import { useCan } from "../access/session";
import { post } from "../api/client";
import { OfflineLimit, OfflineSettings } from "../api/openapi";
import { useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { at } from "../addresses";

const PATH = "/v1/offline_settings";
const WARNING = (
  <p className="soft">Stricter limits also apply to sales that devices have not uploaded.</p>
);

type Row = OfflineLimit & { currency: string };

interface Props {
  settings: OfflineSettings;
  onDone: () => void;
}

function TermsAction({ settings, onDone }: Props): JSX.Element {
  return (
    <Action
      label="Change terms"
      submit="Save"
      onDone={onDone}
      run={async (entries, key) => {
        const enabled = String(entries.isChecked("enabled"));
        await post(PATH, {
          enabled,
          accept_liability: enabled,
          defer_payments: String(entries.isChecked("defer")),
          max_age_seconds: Math.round(Number(entries.text("hours")) * 3600),
        }, { key });
        return "The settings are saved. Queued payments are still sent.";
      }}
    >
      <Check
        name="enabled"
        label="Take cards offline. I bear the loss when a bank declines one later."
        defaultChecked={settings.enabled}
      />
      <Check
        name="defer"
        label="Also queue online payments while no acquirer answers"
        defaultChecked={settings.defer_payments}
      />
      <Field
        label="Hours until a payment expires"
        name="hours"
        type="number"
        min={0}
        max={72}
        step="any"
        required
        defaultValue={Number((settings.max_age_seconds / 3600).toFixed(4))}
      />
      {WARNING}
    </Action>
  );
}

function LimitAction({ row, onDone }: { row?: Row; onDone: () => void }): JSX.Element {
  const amount = (label: string, name: keyof OfflineLimit): JSX.Element => {
    const defaultValue = row && amountText(row[name], row.currency);
    return <Field {...{ label, name, defaultValue }} inputMode="decimal" required />;
  };
  return (
    <Action
      small={Boolean(row)}
      label={row ? "Edit" : "Add currency"}
      title={row && `Limits in ${row.currency.toUpperCase()}`}
      submit="Save"
      onDone={onDone}
      run={async (entries, key) => {
        const currency = row?.currency ?? entries.text("currency").toLowerCase();
        const name = `limits[${currency}]`;
        await post(PATH, entries.isChecked("remove") ? { [name]: "" } : {
          [`${name}[max_amount]`]: entries.amount(currency, "max_amount"),
          [`${name}[max_sum]`]: entries.amount(currency, "max_sum"),
        }, { key });
        return "The limits are saved.";
      }}
    >
      {!row && (
        <Field label="Currency" name="currency" hint="Such as USD" pattern="[A-Za-z]{3}" required />
      )}
      {amount("Largest payment", "max_amount")}
      {amount("Largest sum", "max_sum")}
      {row && <Check name="remove" label="Remove this currency" />}
      {WARNING}
    </Action>
  );
}

function Terms({ settings, onDone }: Props): JSX.Element {
  const { enabled, limits, waiting } = settings;
  const canChange = useCan("develop");
  const rows = Object.entries(limits).map(([currency, limit]) => ({ currency, ...limit }));
  const sums = Object.entries(waiting.sums).map(([currency, sum]) => formatAmount(sum, currency));
  const columns: Column<Row>[] = [
    { title: "Largest payment", cell: (row) => formatAmount(row.max_amount, row.currency) },
    { title: "Largest sum", fill: true, cell: (row) => formatAmount(row.max_sum, row.currency) },
  ];
  if (canChange) {
    const cell = (row: Row): JSX.Element => <LimitAction {...{ row, onDone }} />;
    columns.push({ title: "Change", end: true, cell });
  }
  const status = !enabled ? "Off" : settings.defer_payments ? "On" : "Devices only";
  return (
    <div className="stack">
      <Facts
        facts={[
          ["Status", <Badge tone={enabled ? "good" : "neutral"}>{status}</Badge>],
          ["Expire after", formatDuration(settings.max_age_seconds * 1000)],
          ["Waiting", waiting.count ? `${formatCount(waiting.count)}: ${sums.join(", ")}` : "None"],
        ]}
      />
      {rows.length > 0
        ? <Table label="Limits" columns={columns} rows={rows} rowKey={(row) => row.currency} />
        : <p className="soft">Add limits for a currency to accept it offline.</p>}
      <div className="row">
        {canChange && <TermsAction {...{ settings, onDone }} />}
        {canChange && <LimitAction onDone={onDone} />}
        <Link className="button" to={at("devices")}>Devices</Link>
      </div>
    </div>
  );
}

export function OfflineCard(): JSX.Element {
  const found = useGet<OfflineSettings>(PATH);
  return (
    <Card title="Offline payments" lead="Take cards while no bank answers, and charge them later.">
      <Loaded from={found}>
        {(settings) => <Terms settings={settings} onDone={found.reload} />}
      </Loaded>
    </Card>
  );
}
