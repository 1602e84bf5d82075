// The way to the team's identity provider, and back.
import { useEffect } from "react";
import { Button, Failure } from "../../design";
import { post } from "../api/client";
import { useTask } from "../parts/forms";
import { Gate } from "./Gate";

const START = "sunny.sign-on";

/** The address at which the sign-in began; always one of this origin. */
const start = (): string => location.origin + (sessionStorage.getItem(START) ?? "/console/");

export function SignOnButton({ account }: { account: () => string }): JSX.Element {
  const task = useTask();
  const begin = (): void => task.run(async () => {
    if (!account()) throw new Error("Enter the account ID first.");
    const { url } = await post<{ url: string }>("/sso/begin", { account: account() });
    sessionStorage.setItem(START, location.pathname + location.search);
    location.assign(url);
  });
  return (
    <>
      <Button busy={task.isBusy} onClick={begin}>Use single sign-on</Button>
      {task.error && <Failure error={task.error} />}
    </>
  );
}

/** At /console/sso/ACCOUNT. The account has to come from the address that the provider chose. */
export function SignOnReturn(): JSX.Element {
  const task = useTask();
  useEffect(() => task.run(async () => {
    const code = location.search.slice(1) || "none";
    history.replaceState(null, "", location.pathname);
    await post("/sso/finish", { account: location.pathname.split("/")[3], code });
    location.replace(start());
  }), []);
  return (
    <Gate title="Single sign-on">
      {task.error
        ? <><Failure error={task.error} /><a href={start()}>Back to the sign-in</a></>
        : <p role="status">Signing you in…</p>}
    </Gate>
  );
}
