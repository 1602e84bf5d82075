import { useEffect, useState } from "react";

/** Time to read a sentence twice. */
const SHOWN_MS = 5000;

let show: ((message: { text: string }) => void) | undefined;

/** Confirms an action at the edge of the screen, and to screen readers. */
export function announce(text: string): void {
  show?.({ text });
}

export function Toast(): JSX.Element {
  const [message, setMessage] = useState<{ text: string }>();
  useEffect(() => {
    show = setMessage;
    const timer = message && setTimeout(() => setMessage(undefined), SHOWN_MS);
    return () => clearTimeout(timer);
  }, [message]);
  return <div className="toast" role="status">{message?.text}</div>;
}
