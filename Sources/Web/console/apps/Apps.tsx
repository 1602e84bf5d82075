// The apps that act for the account by its consent, and the account's own OAuth clients.
import { useState } from "react";
import { Card, Check, Empty, Facts, Field, Loaded, Page, Select } from "../../design";
import { TextArea, Time } from "../../design";
import { post, remove } from "../api/client";
import { List } from "../api/objects";
import { useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { CopyableId, Secret } from "../parts/Copy";
import { Entries } from "../parts/forms";
import { Made, MakerName } from "../parts/Maker";
import { Status } from "../parts/values";
import { scopeFacts } from "./scope";

interface App extends Made {
  id: string;
  name: string;
  scope: string;
  created: number;
}

interface Grant extends App {
  renewed: number | null;
}

interface Client extends App {
  authentication: string;
  redirect_uris: string[];
  dpop: boolean;
  status: "active" | "revoking";
}

const METHODS = [
  ["secret", "A secret"],
  ["key", "A private key (private_key_jwt)"],
  ["none", "None: a public client on users' devices"],
] as const;

async function create(entries: Entries, key: string): Promise<string | JSX.Element> {
  const names = ["name", "scope", "redirect_uris", "authentication", "public_key"];
  const values = Object.fromEntries(names.map((name) => [name, entries.optional(name)]));
  const { secret } = await post<{ secret: string | null }>(
    "/oauth/clients",
    { ...values, dpop: entries.isChecked("dpop") },
    { key },
  );
  if (!secret) return "The client is created.";
  return <Secret text={secret} what="secret">Keep it on your server, never in a page.</Secret>;
}

function ClientFields(): JSX.Element {
  const [method, setMethod] = useState("secret");
  const code = { autoCapitalize: "none", spellCheck: false };
  return (
    <>
      <Field label="Name" name="name" hint="The consent page shows it." required />
      <Field
        label="Scope"
        name="scope"
        hint="Its widest scope: read_only, read_write, or a list like refunds:write charges:read."
        required
        {...code}
      />
      <TextArea
        label="Redirect URIs"
        name="redirect_uris"
        hint="One a line. Only for a program that asks merchants for their consent."
        {...code}
      />
      <Select
        label="Authenticates with"
        name="authentication"
        options={METHODS}
        value={method}
        onChange={({ target }) => setMethod(target.value)}
      />
      {method === "key" && (
        <TextArea label="Public key" name="public_key" hint="PEM or JWK." required {...code} />
      )}
      <Check label="Only tokens that are bound to a key (DPoP)" name="dpop" />
    </>
  );
}

function GrantEntry({ of, onDone }: { of: Grant; onDone: () => void }): JSX.Element {
  const run = () => remove(`/oauth/grants/${of.id}`).then(() => "The app is disconnected.");
  return (
    <li className="with-actions">
      <div className="stack">
        <strong className="app-name">{of.name}</strong>
        <Facts
          facts={[
            ["Client ID", <code className="whole">{of.id}</code>],
            ...scopeFacts(of.scope),
            ["Connected", <Time at={of.created} />],
            ["Allowed by", of.created_by && <MakerName of={of.created_by} />],
            ["Last token", of.renewed && <Time at={of.renewed} />],
          ]}
        />
      </div>
      <Action small kind="danger" label="Disconnect" {...{ run, onDone }}>
        <p className="app-name">
          The tokens of {of.name} are refused from now on. Its webhook endpoints are deleted. Its
          devices are revoked, and the sales in their queues will never be charged. Older ones
          without a recorded creator stay.
        </p>
      </Action>
    </li>
  );
}

function ClientEntry({ of, onDone }: { of: Client; onDone: () => void }): JSX.Element {
  const run = () => remove(`/oauth/clients/${of.id}`).then(() => "The client is revoked.");
  return (
    <li className="with-actions">
      <div className="stack">
        <p className="row app-name"><strong>{of.name}</strong><Status of={of.status} /></p>
        {of.status === "revoking" && <p>Some of its tokens may still work: revoke it again.</p>}
        <Facts
          facts={[
            ["Client ID", <CopyableId id={of.id} />],
            ...scopeFacts(of.scope),
            ["Authentication", `${of.authentication}${of.dpop ? ", with DPoP" : ""}`],
            ["Redirect URIs", of.redirect_uris.join(" ")],
            ["Created", <Time at={of.created} />],
            ["Made by", of.created_by && <MakerName of={of.created_by} />],
          ]}
        />
      </div>
      <Action small kind="danger" label="Revoke" {...{ run, onDone }}>
        <p className="app-name">
          The tokens of {of.name} are refused from now on, for every merchant. Those who have
          connected it lose its webhook endpoints and devices.
        </p>
      </Action>
    </li>
  );
}

export function Apps(): JSX.Element {
  const grants = useGet<List<Grant>>("/oauth/grants");
  const clients = useGet<List<Client>>("/oauth/clients");
  const reload = (): void => [grants, clients].forEach((list) => list.reload());
  const add = (
    <Action label="Create client" kind="primary" run={create} onDone={reload}>
      <ClientFields />
    </Action>
  );
  return (
    <Page title="Apps" lead="Programs that use OAuth tokens instead of an API key." actions={add}>
      <Card title="Connected apps">
        <Loaded from={grants}>
          {({ data }) => data.length === 0
            ? <Empty title="No connected apps">Apps appear here after you authorize them.</Empty>
            : (
              <ul className="items">
                {data.map((one) => <GrantEntry key={one.id} of={one} onDone={reload} />)}
              </ul>
            )}
        </Loaded>
      </Card>
      <Card title="Your clients">
        <Loaded from={clients}>
          {({ data }) => data.length === 0
            ? <Empty title="No clients">Create one for each program of your own.</Empty>
            : (
              <ul className="items">
                {data.map((one) => <ClientEntry key={one.id} of={one} onDone={reload} />)}
              </ul>
            )}
        </Loaded>
      </Card>
    </Page>
  );
}
