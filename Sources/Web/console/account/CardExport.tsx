import { Card, Empty, Facts, Field, Loaded, Page, Time, formatCount } from "../../design";
import { useSession } from "../access/session";
import { post, remove } from "../api/client";
import { useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { Entries } from "../parts/forms";

const STATUSES = {
  incomplete: "Waits for approvals",
  approved: "Approved: an operator can export",
  expired: "Expired",
  withdrawn: "Withdrawn",
  started: "Started, and not finished",
  exported: "Exported",
};

interface Approval {
  fingerprint: string;
  status: keyof typeof STATUSES;
  expires: number;
  operators: string[];
  has_owner: boolean;
  cards?: number;
  mandates?: number;
}

async function approve(entries: Entries): Promise<string> {
  await post("/card_export", { fingerprint: entries.text("fingerprint").replace(/\s/g, "") });
  return "Your approval is recorded.";
}

function Details({ approval }: { approval: Approval | null }): JSX.Element {
  if (!approval) {
    return <Empty title="No export is approved">Ask Sunny's operator for an export.</Empty>;
  }
  const { fingerprint, status, expires, operators, has_owner, cards, mandates } = approval;
  const isOpen = status === "incomplete" || status === "approved";
  return (
    <Facts
      facts={[
        ["Status", STATUSES[status]],
        ["Receiver's key", <code>{fingerprint.replace(/(.{4})(?=.)/g, "$1 ")}</code>],
        ["Operators", operators.join(", ") || (isOpen && "None yet")],
        ["Owner", has_owner ? "Has approved" : isOpen && "Not yet"],
        ["Expires", isOpen && <Time at={expires} />],
        ["Cards", cards !== undefined && formatCount(cards)],
        ["Mandates", mandates !== undefined && formatCount(mandates)],
      ]}
    />
  );
}

export function CardExport(): JSX.Element {
  const isOwner = useSession().member.role === "owner";
  const found = useGet<{ approval: Approval | null }>("/card_export");
  const approval = found.data?.approval;
  const isActive = !!approval && ["incomplete", "approved", "started"].includes(approval.status);
  const actions = isOwner && found.data && (
    <div className="row">
      {!(isActive && approval?.has_owner) && (
        <Action label="Approve" title="Approve an export" run={approve} onDone={found.reload}>
          <p>The holder of this key can read all your card and account numbers in this mode.</p>
          <Field
            label="Fingerprint"
            name="fingerprint"
            hint="Copy its 40 digits from the receiver's own website, never from a message."
            autoComplete="off"
            spellCheck={false}
            required
          />
        </Action>
      )}
      {isActive && (
        <Action
          label="Withdraw"
          title="Withdraw the approval"
          kind="danger"
          run={() => remove("/card_export").then(() => "The approval is withdrawn.")}
          onDone={found.reload}
        >
          <p>No export starts, and a running one stops.</p>
        </Action>
      )}
    </div>
  );
  return (
    <Page
      title="Card export"
      lead="Take your cards to another processor. An owner and two operators approve each export."
      actions={actions}
    >
      <Card><Loaded from={found}>{(data) => <Details approval={data.approval} />}</Loaded></Card>
    </Page>
  );
}
