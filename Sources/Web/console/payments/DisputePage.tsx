import { Button, Card, Fact, Facts, Failure, Notice, Page, Time } from "../../design";
import { formatName, formatTime } from "../../design";
import { useCan } from "../access/session";
import { get, send } from "../api/client";
import { Charge, Dispute } from "../api/objects";
import { LIVE_MS, useGet } from "../api/useGet";
import { TransactionTable } from "../money/TransactionTable";
import { CopyableId } from "../parts/Copy";
import { Detail } from "../parts/Detail";
import { download } from "../parts/download";
import { useTask } from "../parts/forms";
import { MethodLabel } from "../parts/methods";
import { Reference, Status, money } from "../parts/values";
import { Accept, Respond } from "./DisputeActions";
import { needsResponse } from "./Disputes";
import { FILE_FIELDS, adviceFor, evidenceName } from "./evidence";

function EvidenceFile({ id }: { id: string }): JSX.Element {
  const task = useTask();
  const save = (): void => task.run(async () => {
    const { type } = await get<{ type: string }>(`/v1/files/${id}`);
    const contents = await send("GET", `/v1/files/${id}/contents`);
    // Named by its checked type, whatever name the uploader gave it.
    download(`${id}.${type}`, [await contents.blob()]);
  });
  if (task.error) return <Failure error={task.error} retry={save} />;
  return <Button small busy={task.isBusy} onClick={save}>Download</Button>;
}

function Evidence({ dispute }: { dispute: Dispute }): JSX.Element {
  const facts = Object.entries(dispute.evidence).flatMap(([field, value]): Fact[] => {
    if (typeof value !== "string") return [];
    const isFile = FILE_FIELDS.includes(field);
    const shown = isFile ? <EvidenceFile id={value} /> : <span className="lines">{value}</span>;
    return [[evidenceName(field), shown]];
  });
  const isDraft = facts.length > 0 && dispute.evidence_details.submission_count === 0;
  return (
    <Card title="Evidence" lead={isDraft && "A draft: the bank has not seen it."}>
      {facts.length > 0 ? <Facts facts={facts} /> : <p className="soft">None was given.</p>}
    </Card>
  );
}

type WithCharge = Dispute & { charge: Charge };

const isFinal = ({ charge }: WithCharge): boolean =>
  ["pix", "sepa_debit"].includes(charge.payment_method_details.type);

export function DisputePage({ id }: { id: string }): JSX.Element {
  const found = useGet<WithCharge>(`/v1/disputes/${id}`, { expand: ["charge"] }, LIVE_MS);
  const canAnswer = useCan("disputes");
  const onDone = found.reload;
  return (
    <Detail noun="Dispute" from={found}>
      {(dispute, back) => (
        <Page
          title={`Dispute of ${money(dispute)}`}
          badge={<Status of={dispute.status} />}
          back={back}
          actions={canAnswer && needsResponse(dispute) && (
            <><Accept {...{ dispute, onDone }} /><Respond {...{ dispute, onDone }} /></>
          )}
        >
          {needsResponse(dispute) && (
            <Notice tone="warn">
              Respond by {formatTime(dispute.evidence_details.due_by)}.{" "}
              {adviceFor(dispute.reason).text}
            </Notice>
          )}
          {isFinal(dispute) && (
            <Notice tone="neutral">
              The payer's bank has taken the money back, and this method allows no objection.
              Settle it with your customer.
            </Notice>
          )}
          <div className="split">
            <div className="stack">
              {!isFinal(dispute) && <Evidence dispute={dispute} />}
              {dispute.balance_transactions.length > 0 && (
                <Card title="In your balance">
                  <TransactionTable rows={dispute.balance_transactions} brief />
                </Card>
              )}
            </div>
            <Card title="Details">
              <Facts
                facts={[
                  ["ID", <CopyableId id={id} />],
                  ["Reason", formatName(dispute.reason)],
                  ["Method", <MethodLabel of={dispute.charge.payment_method_details} />],
                  ["Opened", <Time at={dispute.created} />],
                  ["Payment", <Reference id={dispute.payment_intent} />],
                  [
                    "Customer",
                    dispute.charge.customer && <Reference id={dispute.charge.customer} />,
                  ],
                ]}
              />
            </Card>
          </div>
        </Page>
      )}
    </Detail>
  );
}
