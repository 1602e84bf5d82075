import { useState } from "react";
import { Button } from "./Button";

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
