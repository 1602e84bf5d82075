import { createPortal } from "react-dom";
import { Button, Dialog } from "../../design";
import { useSession } from "./session";
import { SignInForm } from "./SignInForm";

/** Asked before a sensitive change, when the last sign-in is no longer recent. */
export function SignInAgain(props: { onDone: () => void; onClose: () => void }): JSX.Element {
  const session = useSession();
  // Outside of the form that asks for it, as forms do not nest.
  return createPortal(
    <Dialog title="Confirm that it is you" onClose={props.onClose}>
      <p className="soft">This change needs a recent sign-in of {session.member.email}.</p>
      <SignInForm known={session} onDone={props.onDone} />
      <Button kind="quiet" onClick={props.onClose}>Back</Button>
    </Dialog>,
    document.body,
  );
}
