// A view without its data: nothing there, not there yet, or failed.
import { ReactNode } from "react";
import { Tone } from "./Badge";
import { Button } from "./Button";
import { Logo } from "./Logo";
import { Polled } from "./usePolling";

interface EmptyProps {
  title: string;
  /** Says how something gets here. */
  children?: ReactNode;
  action?: ReactNode;
}

export function Empty({ title, children, action }: EmptyProps): JSX.Element {
  return (
    <div className="empty">
      <Logo />
      <strong>{title}</strong>
      {children && <p>{children}</p>}
      {action}
    </div>
  );
}

interface NoticeProps {
  tone?: Tone;
  children: ReactNode;
  action?: ReactNode;
}

export function Notice({ tone = "info", children, action }: NoticeProps): JSX.Element {
  return (
    <div className={`notice tone-${tone}`} role={tone === "bad" ? "alert" : "status"}>
      <div>{children}</div>
      {action}
    </div>
  );
}

export function Failure({ error, retry }: { error: Error; retry?: () => void }): JSX.Element {
  const action = retry && <Button small onClick={retry}>Try again</Button>;
  return <Notice tone="bad" action={action}>{error.message}</Notice>;
}

interface LoadedProps<T> {
  from: Polled<T>;
  children: (data: T) => ReactNode;
}

/** Shows data once it has come. If a later poll fails, the data stays, marked as old. */
export function Loaded<T>({ from, children }: LoadedProps<T>): JSX.Element {
  const { data, error, reload } = from;
  if (data === undefined) {
    if (error) return <Failure error={error} retry={reload} />;
    return <p className="loading" role="status">Loading…</p>;
  }
  return (
    <>
      {error && (
        <Notice tone="warn" action={<Button small onClick={reload}>Try again</Button>}>
          This may be out of date. {error.message}
        </Notice>
      )}
      {children(data)}
    </>
  );
}
