import { ReactNode, useId, useLayoutEffect, useRef } from "react";

interface DialogProps {
  title: string;
  /** Called for Escape. The dialog is open for as long as it is rendered. */
  onClose: () => void;
  children: ReactNode;
}

/** The browser's modal dialog, which keeps the focus inside and gives it back afterwards. */
export function Dialog({ title, onClose, children }: DialogProps): JSX.Element {
  const element = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const dialog = element.current;
    dialog?.showModal();
    return () => dialog?.close();
  }, []);
  return (
    <dialog
      ref={element}
      className="dialog"
      aria-labelledby={id}
      onClose={(event) => event.target === element.current && onClose()}
    >
      <h2 id={id}>{title}</h2>
      <div className="stack">{children}</div>
    </dialog>
  );
}

/** The buttons at the end of a dialog, the main one last. */
export function DialogActions({ children }: { children: ReactNode }): JSX.Element {
  return <div className="dialog-actions">{children}</div>;
}
