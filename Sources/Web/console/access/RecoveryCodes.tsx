import { Button, CopyButton } from "../../design";
import { download } from "../parts/download";
import { Account } from "./session";

export function RecoveryCodes(props: { codes: string[]; account: Account }): JSX.Element {
  const { codes, account } = props;
  const text = `Sunny recovery codes for account ${account.id}\n\n${codes.join("\n")}\n`;
  return (
    <>
      <p>
        Each code signs you in once if you lose your passkey or your authenticator app. They are
        shown only now. Keep them with your account ID, <code className="whole">{account.id}</code>.
      </p>
      <ul className="codes" aria-label="Recovery codes">
        {codes.map((code) => <li key={code}><code>{code}</code></li>)}
      </ul>
      <div className="row">
        <Button small onClick={() => download("sunny-recovery-codes.txt", [text])}>Download</Button>
        <CopyButton text={text} what="recovery codes" />
      </div>
    </>
  );
}
