import { ReactNode, useState } from "react";
import { Button, Notice } from "../../design";

/** Absent where the browser has no clipboard for the page, as without TLS. */
export function CopyButton({ text, what }: { text: string; what: string }): JSX.Element | null {
  const [label, setLabel] = useState("Copy");
  if (!navigator.clipboard) return null;
  const copy = (): void => {
    navigator.clipboard.writeText(text)
      .then(() => setLabel("Copied"), () => setLabel("Not copied"));
  };
  return (
    <Button small onClick={copy} onBlur={() => setLabel("Copy")}>
      {label}<span className="visually-hidden"> {what}</span>
    </Button>
  );
}

export function CopyableId({ id }: { id: string }): JSX.Element {
  return (
    <span className="row">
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
