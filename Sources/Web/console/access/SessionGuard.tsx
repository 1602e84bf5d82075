import { ReactNode, useEffect, useRef } from "react";
import { Failure, Notice, usePolling } from "../../design";
import { APIError, answers, get } from "../api/client";
import { Gate } from "./Gate";
import { Session, SessionContext, rememberAccount } from "./session";
import { SignInForm } from "./SignInForm";

/** How soon a page that asks nothing else learns of an ended session or a new role. */
const CHECK_MS = 60_000;

async function readSession(signal: AbortSignal): Promise<Session | null> {
  try {
    const session = await get<Session>("/session", {}, signal);
    rememberAccount(session.account);
    return session;
  } catch (error) {
    if (error instanceof APIError && error.status === 401) return null;
    throw error;
  }
}

/** Shows its children to members, and the sign-in to others, at the same address. */
export function SessionGuard({ children }: { children: ReactNode }): JSX.Element | null {
  const { data: session, error, reload } = usePolling("session", readSession, CHECK_MS);
  const hadSession = useRef(false);
  if (session) hadSession.current = true;

  useEffect(() => {
    answers.addEventListener("unauthorized", reload);
    return () => answers.removeEventListener("unauthorized", reload);
  }, [reload]);

  if (session) {
    // Another tab may sign in as another member; nothing of this one's pages may stay then.
    const key = `${session.account.id}/${session.member.id}`;
    return (
      <SessionContext.Provider key={key} value={{ ...session, reload }}>
        {children}
      </SessionContext.Provider>
    );
  }
  if (session === null) {
    return (
      <Gate title="Sign in to Sunny">
        {hadSession.current && <Notice>Your session has ended. Sign in to continue.</Notice>}
        <SignInForm onDone={reload} />
      </Gate>
    );
  }
  return error ? <Gate title="Sunny"><Failure error={error} retry={reload} /></Gate> : null;
}
