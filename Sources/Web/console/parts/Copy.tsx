import { ReactNode, useState } from "react";
import { Button, Notice } from "../../design";

const SHEETS = "M5.5 5.5h8v8h-8zM2.5 10.5v-8h8";
const TICK = "M3 8.5l3.5 3.5 6.5-8";

/** Absent where the browser has no clipboard for the page, as without TLS. */
export function CopyButton({ text, what }: { text: string; what: string }): JSX.Element | null {
  const [label, setLabel] = useState("Copy");
  if (!navigator.clipboard) return null;
  const copy = (): void => {
    navigator.clipboard.writeText(text)
      .then(() => setLabel("Copied"), () => setLabel("Not copied"));
  };
  return (
    <Button small onClick={copy} onBlur={() => setLabel("Copy")} title={`Copy ${what}`}>
      <svg className="icon" viewBox="0 0 16 16" aria-hidden="true">
        <path d={label === "Copied" ? TICK : SHEETS} />
      </svg>
      <span>{label}<span className="visually-hidden"> {what}</span></span>
    </Button>
  );
}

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
