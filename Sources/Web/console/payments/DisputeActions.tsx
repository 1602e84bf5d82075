import { Check, Field, Select, TextArea } from "../../design";
import { Values, post } from "../api/client";
import { Dispute } from "../api/objects";
import { Action } from "../parts/Action";
import { Entries } from "../parts/forms";
import { money } from "../parts/values";
import { FILE_FIELDS, adviceFor, evidenceName } from "./evidence";

/** The API's bounds. */
const FILE_BYTES_MAX = 5_000_000;
const TEXT_MAX = 20_000;

interface Props {
  dispute: Dispute;
  onDone: () => void;
}

/** Uploads the chosen file, if there is one, and returns the evidence that names it. */
async function upload(entries: Entries, key: string): Promise<Values> {
  const file = entries.file("file");
  if (!file) return {};
  if (file.size > FILE_BYTES_MAX) throw new Error("The file is larger than 5 MB.");
  const form = new FormData();
  form.set("purpose", "dispute_evidence");
  form.set("file", file);
  const { id } = await post<{ id: string }>("/v1/files", form, { key: `${key}-file` });
  return { [`evidence[${entries.text("kind")}]`]: id };
}

export function Respond({ dispute, onDone }: Props): JSX.Element {
  const advice = adviceFor(dispute.reason);
  const lines = ["product_description", ...advice.fields];
  const evidence: Record<string, unknown> = dispute.evidence;
  const saved = (field: string): string => String(evidence[field] ?? "");
  const labelled = (name: string) => ({ name, label: evidenceName(name), maxLength: TEXT_MAX });

  const run = async (entries: Entries, key: string): Promise<string> => {
    const submit = !entries.isChecked("draft");
    const changed = [...lines, "uncategorized_text"]
      .filter((field) => entries.text(field) !== saved(field))
      .map((field) => [`evidence[${field}]`, entries.text(field)]);
    const evidence = { ...Object.fromEntries(changed), ...await upload(entries, key) };
    const hasSaved = Object.values(dispute.evidence).some((value) => typeof value === "string");
    if (!hasSaved && Object.keys(evidence).length === 0) {
      throw new Error("Write a statement or choose a file first.");
    }
    await post(`/v1/disputes/${dispute.id}`, { ...evidence, submit }, { key });
    return submit ? "Your evidence is on its way to the bank." : "The draft is saved.";
  };

  return (
    <Action label="Respond" submit="Send" kind="primary" run={run} onDone={onDone}>
      <p className="soft">{advice.text} You can submit evidence only once.</p>
      <TextArea {...labelled("uncategorized_text")} defaultValue={saved("uncategorized_text")} />
      {lines.map((field) => <Field key={field} {...labelled(field)} defaultValue={saved(field)} />)}
      <Field
        label="File"
        name="file"
        type="file"
        accept="application/pdf,image/jpeg,image/png"
        hint="PDF, JPEG or PNG, up to 5 MB."
      />
      <Select
        label="The file shows"
        name="kind"
        options={FILE_FIELDS.map((field) => [field, evidenceName(field)])}
      />
      <Check name="draft" label="Only save a draft, to add more files later" />
    </Action>
  );
}

export function Accept({ dispute, onDone }: Props): JSX.Element {
  const run = async (_: Entries, key: string): Promise<string> => {
    await post(`/v1/disputes/${dispute.id}/close`, {}, { key });
    return "The dispute is closed.";
  };
  return (
    <Action label="Accept dispute" kind="danger" run={run} onDone={onDone}>
      <p>You give up your claim to {money(dispute)}, and cannot respond afterwards.</p>
    </Action>
  );
}
