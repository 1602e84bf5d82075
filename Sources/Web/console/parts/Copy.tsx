import { ReactNode } from "react";
import { CopyButton, Notice } from "../../design";

export function CopyableId({ id }: { id: string }): JSX.Element {
  return (
    <span className="copyable">
      <code className="whole">{id}</code>
      <CopyButton text={id} what="ID" />
    </span>
  );
}

interface SecretProps {
  text: string;
  what: string;
  /** Says what to do with it. */
  children: ReactNode;
}

export function Secret({ text, what, children }: SecretProps): JSX.Element {
  return (
    <>
      <p>{children}</p>
      <div className="secret">
        <code className="whole">{text}</code>
        <CopyButton text={text} what={what} />
      </div>
      <Notice tone="warn">This {what} is shown only once.</Notice>
    </>
  );
}
