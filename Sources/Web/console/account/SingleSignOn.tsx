import { Card, Facts, Field, Loaded, Select, formatName } from "../../design";
import { useSession } from "../access/session";
import { post, remove } from "../api/client";
import { useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { Entries } from "../parts/forms";
import { Made, MakerName } from "../parts/Maker";

interface Provider extends Made {
  issuer: string;
  client_id: string;
  scope: string;
  role_claim: string;
  email_claim: string;
  role_source: "provider" | "team";
  roles: Record<string, string | null>;
}

const ROLES = ["admin", "developer", "support", "viewer"];
const NAMES = [
  "issuer", "client_id", "client_secret", "scope", "role_claim", "email_claim", "role_source",
];
const ROLE_SOURCES = [
  ["provider", "Set from the groups at each sign-in"],
  ["team", "Set from the groups once, then managed here"],
] as const;

export const useSignOnSettings = () =>
  useGet<{ redirect_uri: string; provider: Provider | null }>("/sso");

interface SingleSignOnProps {
  settings: ReturnType<typeof useSignOnSettings>;
}

const groupLabel = (role: string): string => `${formatName(role)} group`;

async function save(entries: Entries): Promise<string> {
  const names = [...NAMES, ...ROLES.map((role) => `roles[${role}]`)];
  await post("/sso", Object.fromEntries(names.map((name) => [name, entries.optional(name)])));
  return "Single sign-on is set up.";
}

function ProviderFields({ old }: { old: Provider | null }): JSX.Element {
  return (
    <>
      <Field label="Issuer" name="issuer" type="url" defaultValue={old?.issuer} required />
      <Field label="Client ID" name="client_id" defaultValue={old?.client_id} required />
      <Field
        label="Client secret"
        name="client_secret"
        type="password"
        autoComplete="new-password"
        hint={old && "Leave it empty to keep the present one."}
        required={!old}
      />
      <Field label="Scope" name="scope" defaultValue={old?.scope ?? "openid email profile"} />
      <Field
        label="Claim with the e-mail address"
        name="email_claim"
        defaultValue={old?.email_claim ?? "email"}
        hint="With Entra ID, preferred_username also serves people without a mailbox."
      />
      <Field
        label="Claim with the groups"
        name="role_claim"
        defaultValue={old?.role_claim ?? "groups"}
        hint="A person gets the first role below whose group is in this claim."
      />
      {ROLES.map((role) => (
        <Field
          key={role}
          label={groupLabel(role)}
          name={`roles[${role}]`}
          defaultValue={old?.roles[role] ?? ""}
        />
      ))}
      <Select
        label="Roles"
        name="role_source"
        options={ROLE_SOURCES}
        defaultValue={old?.role_source ?? "provider"}
      />
      {old && <p className="soft">Saving signs out all SSO members and ends their invitations.</p>}
    </>
  );
}

export function SingleSignOn({ settings }: SingleSignOnProps): JSX.Element {
  const isOwner = useSession().member.role === "owner";
  const provider = settings.data?.provider ?? null;
  const actions = isOwner && settings.data && (
    <div className="row">
      <Action
        label={provider ? "Change" : "Set up"}
        title="Single sign-on"
        submit="Save"
        run={save}
        onDone={settings.reload}
      >
        <ProviderFields old={provider} />
      </Action>
      {provider && (
        <Action
          label="Switch off"
          kind="danger"
          run={() => remove("/sso").then(() => "Single sign-on is off.")}
          onDone={settings.reload}
        >
          <p>People who use single sign-on are signed out, and cannot sign in again.</p>
        </Action>
      )}
    </div>
  );
  return (
    <Card
      title="Single sign-on"
      lead="Sign in through your OpenID Connect provider. Owners keep their own credentials."
      actions={actions}
    >
      <Loaded from={settings}>
        {({ redirect_uri }) => (
          <Facts
            facts={[
              ["Issuer", provider?.issuer ?? "None"],
              ["Saved by", provider?.created_by && <MakerName of={provider.created_by} />],
              ["Redirect URI", <code>{redirect_uri}</code>],
              ...ROLES.map((role) => [groupLabel(role), provider?.roles[role]] as const),
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
