// A change in two steps: its plan, and then its outcome.
import { useContext, useState } from "react";
import {
  asError, Button, Dialog, DialogActions, Facts, Failure, Loaded, Notice, Select, usePolling,
} from "../design";
import { post } from "./api";
import { ACTIONS } from "./BreaksPage";
import { scopeOf } from "./FeaturesPage";
import { ConsoleContext } from "./parts";
import { PlanView } from "./PlanView";
import { Change, ChangeWords, ClusterMap, Offer, Outcome } from "./types";
import { SCHEDULES, sentence } from "./words";

function describe(change: Change): ChangeWords {
  switch (change.kind) {
    case "form":
      return change.words;
    case "drain":
      return {
        title: `Drain ${change.node}`,
        verb: "Drain",
        lead: "Other nodes take over as leaders. The node keeps its replicas and serves requests.",
        done: `${change.node} is drained. Its leaders move within seconds.`,
      };
    case "undrain":
      return {
        title: `Undrain ${change.node}`,
        verb: "Undrain",
        lead: "The node can become a leader again.",
        done: `${change.node} may lead again.`,
      };
    case "transfer":
      return {
        title: `Transfer shard ${change.shard}`,
        verb: "Transfer",
        lead: "Requests in flight wait for the new leader. Nothing is lost.",
        done: `${change.node} leads shard ${change.shard}.`,
      };
    case "split":
      return {
        title: `Split shard ${change.shard}`,
        verb: "Split",
        lead: "The upper half of its slots moves to a new shard, while payments go on.",
        done: `Shard ${change.shard} has begun to split.`,
      };
    case "set_feature":
      return {
        title: `Set ${change.flag} to ${change.value}`,
        verb: "Set",
        lead: `For ${scopeOf(change)}, in test and live mode, at once.`,
        done: `${change.flag} is set to ${change.value} for ${scopeOf(change)}.`,
      };
    case "unset_feature":
      return {
        title: `Remove a rule of ${change.flag}`,
        verb: "Remove",
        lead: `The next broader rule applies to ${scopeOf(change)}. With none, the feature is on.`,
        done: `${change.flag} has no rule for ${scopeOf(change)}.`,
      };
    case "end_break":
    case "skip": {
      const [verb, lead] = ACTIONS[change.kind === "skip" ? "skip" : change.action] ?? ["End", ""];
      return { title: `${verb}: ${change.id}`, verb, lead, done: `${change.id} is decided.` };
    }
    case "set_schedule":
      return {
        title: "Change the payout schedule",
        verb: "Change",
        lead: `For ${change.merchant}, in ${change.mode} mode. Existing payouts do not change.`,
        done: `The merchant’s payouts in ${change.mode} mode are ${change.value}.`,
      };
    case "revoke_key":
      return {
        title: `Revoke key ${change.key}`,
        verb: "Revoke",
        lead: `This key of ${change.merchant} stops working at once. You cannot undo this.`,
        done: `Key ${change.key} is revoked.`,
      };
    case "rollback":
      return {
        title: "Roll back to blue",
        verb: "Roll back",
        lead: "All shards and links move back to the blue nodes. No payment is lost.",
        done: "Blue is taking the shards back.",
      };
    case "lift":
      return {
        title: `Lift the ban of ${change.address}`,
        verb: "Lift",
        lead: "Resets the address’s score on all nodes. Rules still apply. It can be banned again.",
        done: `The ban of ${change.address} is lifted.`,
      };
    case "resume_renewals":
      return {
        title: `Resume the renewals of ${change.merchant}`,
        verb: "Resume",
        lead: "A customer whose cancellation the restore has lost is then charged, in both modes.",
        done: "Renewals go on. Invoices that the original may have charged still wait.",
      };
    case "lift_stops":
      return {
        title: `Lift the card stops of ${change.link}`,
        verb: "Lift",
        lead: `From ${change.from} until ${change.until}, for all merchants. You cannot undo this.`,
        done: "The stops are lifted. Open invoices are tried again on their next retry day.",
      };
    case "drain_link":
      return {
        title: `Drain ${change.link} in ${change.region}`,
        verb: "Drain",
        lead: "The link gets no new payments. Captures, refunds and reversals still use it.",
        done: `${change.link} takes no new payments in ${change.region}.`,
      };
    case "undrain_link":
      return {
        title: `Undrain ${change.link} in ${change.region}`,
        verb: "Undrain",
        lead: "The link gets new payments again.",
        done: `${change.link} may take payments again in ${change.region}.`,
      };
  }
}

function Result({ outcome, done }: { outcome: Outcome; done?: string }): JSX.Element {
  const text = sentence(outcome.text);
  switch (outcome.state) {
    case "done":
      return (
        <>
          <Notice tone="good">{done ?? text}</Notice>
          {outcome.warning && <Notice tone="warn">{sentence(outcome.warning)}</Notice>}
        </>
      );
    case "refused":
      return <Notice tone="bad"><strong>Refused.</strong> {text}</Notice>;
    case "unknown":
      return (
        <Notice tone="warn">
          <strong>The outcome is not known.</strong> {text} Check the audit log before you retry.
        </Notice>
      );
    case "outdated":
      return <Notice tone="warn">{text} Nothing was done. This is the plan now.</Notice>;
  }
}

interface Props {
  change: Change;
  map: ClusterMap | undefined;
  onSent: () => void;
  onClose: () => void;
}

export function ChangeDialog({ change: first, map, onSent, onClose }: Props): JSX.Element {
  const { operator } = useContext(ConsoleContext).identity;
  const [change, setChange] = useState(first);
  const [outcome, setOutcome] = useState<Outcome>();
  const [error, setError] = useState<Error>();
  const [isSending, setSending] = useState(false);
  const planned = usePolling(JSON.stringify(change), () => post<Offer>("plan", change));
  const { title, verb, lead, done } = describe(change);
  const offer = outcome?.offer ?? planned.data;
  const isOver = outcome !== undefined && outcome.state !== "outdated";

  // After a failure the same ticket is sent again, which cannot make a second change.
  const confirm = async (): Promise<void> => {
    setSending(true);
    setError(undefined);
    await post<Outcome>("change", { ticket: offer?.ticket })
      .then(setOutcome, (thrown) => setError(asError(thrown)));
    setSending(false);
    onSent();
  };

  const revise = (revised: Change): void => {
    setOutcome(undefined);
    setChange(revised);
  };

  const targets = change.kind === "transfer" && map?.shards[change.shard]?.replicas
    .filter(({ node, state }) => state !== "leader" || node === change.node);
  return (
    <Dialog title={title} onClose={onClose}>
      {!isOver && <p className="soft">{lead}</p>}
      {!isOver && change.kind === "form" && change.facts[0] && <Facts facts={change.facts} />}
      {!isOver && targets && change.kind === "transfer" && (
        <Select
          label="New leader"
          options={targets.map(({ node }) => [node, node])}
          value={change.node}
          disabled={isSending}
          onChange={({ target }) => revise({ ...change, node: target.value })}
        />
      )}
      {!isOver && change.kind === "set_schedule" && (
        <Select
          label="New schedule"
          options={Object.entries(SCHEDULES)}
          value={change.value}
          disabled={isSending}
          onChange={({ target }) => revise({ ...change, value: target.value })}
        />
      )}
      {outcome && <Result outcome={outcome} done={done} />}
      {!isOver && <Loaded from={{ ...planned, data: offer }}>{PlanView}</Loaded>}
      {error && <Failure error={error} />}
      <DialogActions>
        <p className="signer">{isOver ? "Signed" : "Will be signed and logged"} as {operator}</p>
        {!isOver && <Button onClick={onClose}>Cancel</Button>}
        <Button
          kind="primary"
          busy={!isOver && (isSending || !offer?.ticket)}
          // The second click of a double one must not close the outcome unread.
          onClick={isOver ? ({ detail }) => detail < 2 && onClose() : confirm}
        >
          {isOver ? "Close" : verb}
        </Button>
      </DialogActions>
    </Dialog>
  );
}
