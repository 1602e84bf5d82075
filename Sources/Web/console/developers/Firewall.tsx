// The merchant's rules about requests. A new one only counts its matches until it is enforced.
import { Badge, Card, Empty, Loaded, Notice, Page, TextArea } from "../../design";
import { post, remove } from "../api/client";
import { LIVE_MS, useGet } from "../api/useGet";
import { Action } from "../parts/Action";
import { Entries } from "../parts/forms";

interface Rule {
  id: string;
  rule: string;
  enforced: boolean;
  hits: number;
}

interface Rules {
  data: Rule[];
  mode: "off" | "report" | "block";
  attributes: { name: string; type: string }[];
}

const HINT = "Allow or Block; if; and a condition, as in: "
  + "Block if :is_authenticated: and not (:ip_address: in ('203.0.113.0/24'))";

async function add(entries: Entries): Promise<string> {
  await post("/firewall/rules", { rule: entries.text("rule") });
  return "The rule is in shadow mode: it only counts matches.";
}

function Entry({ of, onDone }: { of: Rule; onDone: () => void }): JSX.Element {
  const path = `/firewall/rules/${of.id}`;
  const text = <p><code className="rule">{of.rule}</code></p>;
  const matches = `${of.hits} ${of.hits === 1 ? "match" : "matches"}`;
  const turn = () => post(path, { enforced: !of.enforced }).then(() => "The rule is changed.");
  const drop = () => remove(path).then(() => "The rule is removed.");
  return (
    <li className="with-actions">
      <div className="stack">
        {text}
        <p className="row">
          {of.enforced ? <Badge tone="good">Enforced</Badge> : <Badge>In the shadow</Badge>}
          <span className="aside">{of.id} · {matches}</span>
        </p>
      </div>
      <div className="row">
        <Action small label={of.enforced ? "Only count" : "Enforce"} run={turn} onDone={onDone}>
          {text}
          <p>It has had {matches} since the nodes started.</p>
        </Action>
        <Action small kind="danger" label="Remove" run={drop} onDone={onDone}>{text}</Action>
      </div>
    </li>
  );
}

export function Firewall(): JSX.Element {
  const rules = useGet<Rules>("/firewall/rules", {}, LIVE_MS);
  const action = (
    <Action label="Add rule" kind="primary" run={add} onDone={rules.reload}>
      <TextArea
        label="Rule"
        name="rule"
        hint={HINT}
        autoCapitalize="none"
        spellCheck={false}
        required
      />
      <ul className="attributes" aria-label="Attributes">
        {rules.data?.attributes.map(({ name, type }) => (
          <li key={name}><code>:{name}:</code> {type}</li>
        ))}
        <li><code>::user-agent::</code> a header</li>
      </ul>
    </Action>
  );
  const lead = "Rules for your keys, tokens and payment pages. They never block this console.";
  return (
    <Page title="Firewall" lead={lead} actions={action}>
      {rules.data && rules.data.mode !== "block" && (
        <Notice tone="warn">
          No rule refuses a request until the gateway's operator switches blocking on.
        </Notice>
      )}
      <Card>
        <Loaded from={rules}>
          {({ data }) => data.length === 0
            ? <Empty title="No rules">A rule can limit API keys to your servers' IPs.</Empty>
            : (
              <ul className="items">
                {data.map((one) => <Entry key={one.id} of={one} onDone={rules.reload} />)}
              </ul>
            )}
        </Loaded>
      </Card>
    </Page>
  );
}
