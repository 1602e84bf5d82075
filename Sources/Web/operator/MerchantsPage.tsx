import { FormEvent } from "react";
import {
  Badge, Button, Card, Column, Empty, Facts, Field, formatCount, formatDate,
  formatWritten, Link, Loaded, Page, Table, useParameter, usePolling,
} from "../design";
import { Controls } from "./Controls";
import { MerchantFigures } from "./ExposurePage";
import { FormButton, percentage, wholeNumber } from "./FormDialog";
import { MerchantCardFiles } from "./MerchantCardFiles";
import { fixedFee, MerchantPrices, MerchantStatement, paymentFee } from "./MerchantFees";
import {
  Key, Merchant, MerchantName, merchantPath, ModeSwitch, Pager, read, select,
} from "./merchantParts";
import { MerchantPayouts } from "./MerchantPayouts";
import { ChangeButton, List, useAfterChanges } from "./parts";
import { Form, Input, Reader } from "./types";
import { capital } from "./words";

/** Shows the effect of a change soon after its dialog. */
const PAUSE_MS = 3000;

function useMerchants(search: string, after: string, everyMs: number | null) {
  const load = (signal: AbortSignal) =>
    read<{ merchants: Merchant[] }>("merchant-list", { search, after }, signal);
  return useAfterChanges(usePolling(`${after} ${search}`, load, everyMs));
}

function StateOf({ closed, controls = [] }: Merchant): JSX.Element {
  return (
    <span className="row">
      {closed ? <Badge>Closed</Badge> : <Badge tone="good">Open</Badge>}
      {controls.includes("hold") && <Badge tone="warn">Payouts held</Badge>}
      {controls.includes("pause") && <Badge tone="warn">Payments paused</Badge>}
    </span>
  );
}

const optional = (name: string, label: string, hint: string, read?: Reader): Input =>
  ({ name, label, hint, read, isOptional: true });

const CREATION: Form = {
  title: "Create a merchant",
  verb: "Create",
  lead: "Verify its identity (KYC) first. It begins with the default controls.",
  done: "The merchant is created. Give it access with sunny team invite, or sunny keys create.",
  path: "merchants/create",
  fixed: {},
  inputs: [
    { name: "name", label: "Name", hint: "Card statements show it in Latin letters." },
    optional("country", "Country", "Optional. A code such as DE."),
    optional("jurisdiction", "Jurisdiction", "The place of its cards. Leave empty for any."),
    optional("settlement_currencies", "Settlement currencies", "Optional. Such as EUR, USD."),
    optional("basis_points", "Percentage fee", "Leave empty for the usual fee.", percentage),
    optional("fixed_minor_units", "Fixed fee in minor units", "Such as cents.", wholeNumber),
  ],
};

const COLUMNS: Column<Merchant>[] = [
  { title: "Merchant", fill: true, cell: MerchantName },
  { title: "State", cell: StateOf },
  { title: "Country", from: "tablet", cell: ({ country }) => country ?? "–" },
  { title: "Fee per payment", from: "desk", cell: paymentFee },
  { title: "Created", from: "tablet", cell: ({ created }) => formatWritten(created, formatDate) },
];

export function MerchantsPage(): JSX.Element {
  const [[search], [after]] = [useParameter("search"), useParameter("after")];
  const found = useMerchants(search, after, null);
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault();
    select("search", `${new FormData(event.currentTarget).get("search")}`.trim());
    found.reload();
  };
  const empty = <Empty title={search || after ? "No merchant matches" : "No merchants yet"} />;
  return (
    <Page
      title="Merchants"
      lead="All merchants of the cluster, the newest first."
      actions={(
        <>
          <Link className="button" to="/merchants/defaults">Defaults</Link>
          <FormButton form={CREATION} isMain />
        </>
      )}
    >
      <Card>
        <form className="stack" role="search" onSubmit={submit}>
          <Field
            key={search}
            label="Find a merchant"
            hint="A part of its name, or its id."
            type="search"
            name="search"
            defaultValue={search}
            maxLength={100}
            autoComplete="off"
            spellCheck={false}
          />
          <div className="row"><Button type="submit">Find</Button></div>
        </form>
      </Card>
      <Loaded from={found}>
        {({ merchants, next }) => (
          <>
            <Card>
              <Table
                label="Merchants"
                columns={COLUMNS}
                rows={merchants}
                rowKey={({ id }) => id}
                href={({ id }) => merchantPath(id)}
                empty={empty}
              />
            </Card>
            <Pager next={next} />
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Details({ merchant }: { merchant: Merchant }): JSX.Element {
  const { line1, line2, postal_code, city, state } = merchant.address ?? {};
  const points = merchant.conversion_basis_points;
  const limit = (count: number | undefined, unit: string): string =>
    (count === undefined ? "Default" : `${formatCount(count)} ${unit}`);
  const overdraft = (text: string): string => (text === "none" ? "No limit" : text.toUpperCase());
  return (
    <div className="columns">
      <Card title="Account">
        <Facts
          facts={[
            ["Id", merchant.id],
            ["Created", formatWritten(merchant.created)],
            ["Closed", merchant.closed && formatWritten(merchant.closed)],
            ["Country", merchant.country],
            ["Address", [line1, line2, postal_code, city, state].filter(Boolean).join(", ")],
            ["Tax id", merchant.tax_id],
            ["Settings", merchant.follows_files && "From the configuration file"],
          ]}
        />
      </Card>
      <Card title="Fees" lead={<>To change them, run <code>sunny merchants update</code>.</>}>
        <Facts
          facts={[
            ["Per payment", paymentFee(merchant)],
            ["Per dispute", fixedFee(merchant.dispute_minor_units, merchant)],
            ["Currency conversion", points !== undefined && `${points / 100}%`],
            ["Settles in", merchant.settlement_currencies?.join(", ").toUpperCase()
              ?? "Each payment’s currency"],
          ]}
        />
      </Card>
      {merchant.exempt_fields && (
        <Card title="Exempt fields" lead="These take numbers that look like card numbers.">
          <Facts facts={[["Fields", merchant.exempt_fields.join(", ")]]} />
        </Card>
      )}
      <Card title="Overdraft limits" lead="Refunds may overdraw a balance by so many minor units.">
        <Facts
          facts={[
            ["Live mode", overdraft(merchant.live_balance_limit)],
            ["Test mode", overdraft(merchant.test_balance_limit)],
          ]}
        />
      </Card>
      <Card title="Rate limits">
        <Facts
          facts={[
            ["Per API key", limit(merchant.key_requests, "requests a second")],
            ["Per card", limit(merchant.card_declines, "declines an hour")],
            ["Per IP address", limit(merchant.address_declines, "declines an hour")],
          ]}
        />
      </Card>
    </div>
  );
}

function KeyState({ is_valid, ends }: Key): JSX.Element {
  if (!is_valid) return <Badge>Ended</Badge>;
  if (!ends) return <Badge tone="good">Valid</Badge>;
  return <Badge tone="warn">Ends {formatWritten(ends)}</Badge>;
}

function Keys({ merchant: { id, keys } }: { merchant: Merchant }): JSX.Element {
  const kind = ({ access: [first], access }: Key): string =>
    (first === "all" ? "Secret" : first === "publishable" ? "Publishable"
      : `Restricted: ${access.join(", ")}`);
  const columns: Column<Key>[] = [
    {
      title: "Key",
      fill: true,
      cell: (key) => (
        <div className="break-text">
          Key {key.number}{key.name && `: ${key.name}`}
          <p className="log-result">
            {kind(key)}, {key.hint ? `…${key.hint.slice(-4)}` : "from the configuration file"}
          </p>
        </div>
      ),
    },
    { title: "Mode", cell: ({ mode }) => capital(mode) },
    { title: "Created", from: "desk", cell: ({ created }) => formatWritten(created, formatDate) },
    { title: "State", cell: KeyState },
    {
      title: "Change",
      untitled: true,
      end: true,
      cell: ({ number, is_valid }) => is_valid && (
        <ChangeButton
          change={{ kind: "revoke_key", merchant: id, key: number }}
          verb="Revoke"
          object={`key ${number}`}
        />
      ),
    },
  ];
  const none = <>Create one with <code>sunny keys create</code>.</>;
  return <List title="API keys" rows={keys} columns={columns} none={none} />;
}

const BACK = { to: "/merchants", label: "Merchants" };

export function MerchantPage(): JSX.Element {
  const [id] = useParameter("name");
  const found = useMerchants(id, "", PAUSE_MS);
  const merchant = found.data?.merchants.find((one) => one.id === id);
  return (
    <Page
      title={merchant?.name ?? "Merchant"}
      back={BACK}
      badge={merchant && StateOf(merchant)}
      actions={<ModeSwitch />}
    >
      <Loaded from={found}>
        {() => (merchant ? (
          <>
            <MerchantFigures merchant={id} />
            <Controls merchant={id} />
            <Details merchant={merchant} />
            <MerchantPayouts merchant={id} />
            <MerchantPrices merchant={merchant} />
            <MerchantStatement merchant={id} />
            <Keys merchant={merchant} />
            <MerchantCardFiles merchant={id} />
          </>
        ) : <Card><Empty title="No such merchant" /></Card>)}
      </Loaded>
    </Page>
  );
}
