// The page of /oauth/authorize: a team member allows an app to act for the account, or denies it.
import { useState } from "react";
import { Button, Facts, Failure, Loaded, Notice, usePolling } from "../../design";
import { Gate } from "../access/Gate";
import { Account, useSession } from "../access/session";
import { SignInAgain } from "../access/SignInAgain";
import { APIError, post } from "../api/client";
import { useTask } from "../parts/forms";
import { scopeFacts } from "./scope";

interface Review {
  name: string;
  /** The merchant who has registered the app. */
  account: Account;
  livemode: boolean;
  /** False until the cluster keeps an app's webhooks within its scope. */
  records_makers: boolean;
  /** One of these two. */
  scope?: string;
  mistake?: string;
  /** The address that tells the app that it gets nothing. */
  refusal: string;
}

const named = ({ id, name }: Account): string => name ? `${name} (${id})` : id;

const showsAll = (scope: string, { records_makers }: Review): boolean =>
  scope.includes("events:") || (!records_makers && scope.includes("webhook_endpoints:write"));

function Question({ review, request }: { review: Review; request: string }): JSX.Element {
  const { account } = useSession();
  const task = useTask();
  const [awaitsSignIn, setAwaitsSignIn] = useState(false);
  const { host } = new URL(review.refusal);
  const refuse = (): void => location.replace(review.refusal);
  const allow = (): void => task.run(async () => {
    setAwaitsSignIn(false);
    try {
      const values = { request, account: account.id };
      location.replace((await post<{ redirect: string }>("/oauth/grants", values)).redirect);
    } catch (error) {
      if (!(error instanceof APIError && error.needsSignIn)) throw error;
      setAwaitsSignIn(true);
    }
  });
  if (!review.scope) {
    return (
      <>
        <Notice tone="bad">The app at {host} sent an invalid request. {review.mistake}</Notice>
        <Button onClick={refuse}>Back to the app</Button>
      </>
    );
  }
  return (
    <>
      <p className="app-name">
        <strong><bdi>{review.name}</bdi></strong> asks to act for <bdi>{named(account)}</bdi>.
      </p>
      <Facts
        facts={[
          ["Registered by", named(review.account)],
          ["Returns you to", host],
          ["Mode", review.livemode ? "Live, with real money" : "Test"],
          ...scopeFacts(review.scope),
        ]}
      />
      {showsAll(review.scope, review) && (
        <Notice tone="warn">Events and webhooks show all your payments and customers.</Notice>
      )}
      <p className="soft">
        Sunny has not checked this app. It keeps this access until you disconnect it under Apps.
      </p>
      {task.error && <Failure error={task.error} />}
      <Button kind="primary" busy={task.isBusy} onClick={allow}>Allow</Button>
      <Button busy={task.isBusy} onClick={refuse}>Deny</Button>
      {awaitsSignIn && <SignInAgain onDone={allow} onClose={() => setAwaitsSignIn(false)} />}
    </>
  );
}

export function Consent(): JSX.Element {
  const { member } = useSession();
  const request = location.search.slice(1);
  const review = usePolling(
    request,
    (signal) => post<Review>("/oauth/review", { request }, { signal }),
  );
  const task = useTask();
  const signOut = (): void => task.run(() => post("/sign_out").then(() => location.reload()));
  return (
    <Gate title="Connect an app" lead={`You are signed in as ${member.email}.`}>
      <Loaded from={review}>{(found) => <Question review={found} request={request} />}</Loaded>
      {task.error && <Failure error={task.error} />}
      <Button kind="quiet" onClick={signOut}>Use another account</Button>
    </Gate>
  );
}
