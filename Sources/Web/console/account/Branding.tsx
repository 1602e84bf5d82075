import { Card, Empty, Facts, Field, Loaded, Page } from "../../design";
import { currentMode } from "../addresses";
import { post } from "../api/client";
import { Account } from "../api/openapi";
import { useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { Entries } from "../parts/forms";

const LIMITS = "JPEG or PNG, up to 512 KB and 4,096 pixels on each side.";

function setLogo(account: Account, logo: string, key: string): Promise<unknown> {
  return post(`/v1/accounts/${account.id}`, { "settings[branding][logo]": logo }, { key });
}

async function upload(account: Account, entries: Entries, key: string): Promise<string> {
  const file = entries.file("logo");
  if (!file) throw new Error("Choose an image.");
  if (file.size > 512 * 1024) throw new Error(`The image is too large: ${LIMITS}`);
  const form = new FormData();
  form.append("purpose", "business_logo");
  form.append("file", file);
  const { id } = await post<{ id: string }>("/v1/files", form, { key: `${key}file` });
  await setLogo(account, id, key);
  return "Your customers see the new logo.";
}

function LogoCard({ account, onDone }: { account: Account; onDone: () => void }): JSX.Element {
  const { logo } = account.settings.branding;
  const remove = async (_: Entries, key: string): Promise<string> => {
    await setLogo(account, "", key);
    return "The logo is removed.";
  };
  const actions = (
    <>
      {logo && (
        <Action label="Remove logo" run={remove} onDone={onDone}>
          <p>Your customers will see only your name.</p>
        </Action>
      )}
      <Action
        label="Upload logo"
        kind="primary"
        run={(entries, key) => upload(account, entries, key)}
        onDone={onDone}
      >
        <Field label="Image" name="logo" type="file" accept="image/jpeg,image/png" hint={LIMITS} />
      </Action>
    </>
  );
  const source = `/pay/logos/${currentMode()}/${account.id}/${logo}`;
  return (
    <Card title="Logo" actions={actions}>
      {logo
        ? <img className="shop-logo" src={source} alt="Your logo" />
        : <Empty title="No logo yet">{LIMITS}</Empty>}
    </Card>
  );
}

function BusinessCard({ account }: { account: Account }): JSX.Element {
  const address = account.company?.address;
  const place = [address?.postal_code, address?.city].filter(Boolean).join(" ");
  const lines = [address?.line1, address?.line2, place, address?.state].filter(Boolean);
  const facts: [string, string][] = [
    ["Name", account.business_profile.name ?? "Not set"],
    ["Country", account.country ?? "Not set"],
    ["Address", lines.join(", ") || "Not set"],
    ["Tax ID", account.company?.tax_id_provided ? "On file" : "Not set"],
    ["To change these", "Ask the operator of this gateway"],
  ];
  return (
    <Card title="Business">
      <Facts facts={facts} />
    </Card>
  );
}

export function Branding(): JSX.Element {
  const found = useGet<Account>("/v1/account");
  return (
    <Page
      title="Branding"
      lead="The payment page and receipts show your logo. Test mode and live mode each have one."
    >
      <Loaded from={found}>
        {(account) => (
          <>
            <LogoCard account={account} onDone={found.reload} />
            <BusinessCard account={account} />
          </>
        )}
      </Loaded>
    </Page>
  );
}
