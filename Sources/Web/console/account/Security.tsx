// The member's own ways to sign in.
import { useState } from "react";
import { Card, Field, Loaded, Page, formatDate, usePolling } from "../../design";
import { createPasskey, usePasskeyDomain } from "../access/passkeys";
import { PasswordFields, TOTP, passwordValues } from "../access/PasswordFields";
import { RecoveryCodes } from "../access/RecoveryCodes";
import { useSession } from "../access/session";
import { SignInAgain } from "../access/SignInAgain";
import { APIError, post, remove } from "../api/client";
import { Action } from "../parts/Action";
import { Entries } from "../parts/forms";
import { Sessions } from "./Sessions";

function Passkeys(): JSX.Element {
  const session = useSession();
  const { passkeys, has_password } = session.member;
  const domain = usePasskeyDomain();
  const add = domain && (
    <Action
      label="Add passkey"
      onDone={session.reload}
      run={async (entries) => {
        await post("/me/passkeys", await createPasskey(domain, session, entries.text("name")));
        return "The passkey is added.";
      }}
    >
      <Field label="Name" name="name" hint="Such as “Work laptop”." maxLength={100} required />
    </Action>
  );
  const items = passkeys.map(({ id, name, created }) => (
    <li key={id}>
      <div><strong>{name}</strong><p className="soft">Added {formatDate(created)}</p></div>
      {(has_password || passkeys.length > 1) && (
        <Action
          label="Remove"
          title={`Remove ${name}`}
          kind="danger"
          small
          onDone={session.reload}
          run={() => remove(`/me/passkeys/${id}`).then(() => "The passkey is removed.")}
        >
          <p>It can no longer sign you in.</p>
        </Action>
      )}
    </li>
  ));
  const lead = domain === null
    ? "Passkeys do not work at this address. Ask Sunny's operator for the console's domain."
    : "Sign in with your fingerprint, face or device PIN.";
  return (
    <Card title="Passkeys" lead={lead} actions={add}>
      {items.length > 0 && <ul className="items">{items}</ul>}
    </Card>
  );
}

function NewPassword(): JSX.Element {
  const totp = usePolling("totp", () => post<TOTP>("/me/totp"));
  const { error, reload } = totp;
  const [declined, decline] = useState<Error>();
  if (error instanceof APIError && error.needsSignIn && error !== declined) {
    return <SignInAgain onDone={reload} onClose={() => decline(error)} />;
  }
  return <Loaded from={totp}>{(found) => <PasswordFields totp={found} />}</Loaded>;
}

async function setPassword(entries: Entries): Promise<string> {
  await post("/me/password", passwordValues(entries));
  return "The password is set, and your other sessions have ended.";
}

function Password(): JSX.Element {
  const { member, reload } = useSession();
  const label = member.has_password ? "Change password" : "Set password";
  return (
    <Card
      title="Password"
      lead={member.has_password
        ? "You sign in with a password and an authenticator app. A change replaces both."
        : "You have no password. A password also needs an authenticator app."}
      actions={
        <Action label={label} submit="Save" run={setPassword} onDone={reload}>
          <NewPassword />
        </Action>
      }
    />
  );
}

function Recovery(): JSX.Element {
  const { account, member, reload } = useSession();
  const renew = async (): Promise<JSX.Element> => {
    const answer = await post<{ recovery_codes: string[] }>("/me/recovery_codes");
    return <RecoveryCodes codes={answer.recovery_codes} account={account} />;
  };
  return (
    <Card
      title="Recovery codes"
      lead={`${member.recovery_codes_left} left. Each signs you in once.`}
      actions={
        <Action label="Make new codes" title="New recovery codes" run={renew} onDone={reload}>
          <p>Your present codes stop working.</p>
        </Action>
      }
    />
  );
}

export function Security(): JSX.Element {
  const { account, member } = useSession();
  return (
    <Page
      title="Your security"
      lead={<>{member.email}, in account <code className="whole">{account.id}</code></>}
    >
      {member.single_sign_on
        ? <Card title="Single sign-on" lead="Your team's identity provider manages your sign-in." />
        : <><Passkeys /><Password /><Recovery /></>}
      <Sessions />
    </Page>
  );
}
