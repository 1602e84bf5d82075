// A draft of one rule. It can be saved once its present text has been tested against the past.
import { FormEvent, useRef, useState } from "react";
import { Button, Card, Failure, Loaded, TextArea, asError } from "../../design";
import { APIError, post, remove } from "../api/client";
import { List } from "../api/objects";
import type { Rule, RuleTest } from "../api/openapi";
import { useGet } from "../api/useGet";
import { useTask } from "../parts/forms";
import { announce } from "../parts/Toast";
import { Mistake, mistakeIn, ruleText } from "./rules";
import { RuleTrial, testRule } from "./RuleTrial";

const HINT = "Allow, Block, Review or Request 3D Secure; if; and a condition, as in: "
  + "Review if :amount_in_usd: > 500 and :email: like '%@example.%'";

/** The new text holds before the old one goes, and a second try adds nothing twice. */
async function save(rule: string, old: Rule | undefined): Promise<void> {
  const { id } = await post<Rule>("/v1/radar/rules", { rule });
  if (!old || old.id === id) return;
  await remove(`/v1/radar/rules/${old.id}`).catch((error) => {
    if (!(error instanceof APIError && error.status === 404)) throw error;
  });
}

function Attributes(): JSX.Element {
  const list = useGet<List<{ id: string; type: string }>>("/rule_attributes");
  return (
    <details>
      <summary>Attributes that a rule can name</summary>
      <Loaded from={list}>
        {({ data }) => (
          <ul className="attributes">
            {data.map(({ id, type }) => <li key={id}><code>:{id}:</code> {type}</li>)}
            <li><code>::key::</code> metadata of the payment</li>
            <li><code>::customer:key::</code> metadata of its customer</li>
          </ul>
        )}
      </Loaded>
    </details>
  );
}

export function RuleEditor({ old, onClose }: { old?: Rule; onClose: () => void }): JSX.Element {
  const [text, setText] = useState(old ? ruleText(old) : "");
  const [result, setResult] = useState<{ text?: string; test?: RuleTest; mistake?: Mistake }>({});
  const { test, mistake }: typeof result = result.text === text ? result : {};
  const form = useRef<HTMLFormElement>(null);
  const task = useTask();

  const runTest = (earlier?: RuleTest): void => task.run(async () => {
    try {
      setResult({ text, test: await testRule(text, earlier) });
    } catch (error) {
      const mistake = mistakeIn(text, asError(error));
      if (!mistake) throw error;
      setResult({ text, mistake });
      const [before, wrong] = mistake.parts;
      const field = form.current?.querySelector("textarea");
      field?.focus();
      field?.setSelectionRange(before.length, before.length + wrong.length);
    }
  });
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    runTest();
  };
  const runSave = (): void => task.run(async () => {
    await save(text, old);
    announce("The rule applies to new payments.");
    onClose();
  });
  return (
    <Card title={old ? "Edit the rule" : "New rule"}>
      <form ref={form} className="stack rule-editor" onSubmit={submit}>
        <TextArea
          label="Rule"
          hint={HINT}
          error={mistake?.message}
          value={text}
          onChange={({ target }) => setText(target.value)}
          maxLength={2000}
          autoCapitalize="none"
          spellCheck={false}
          autoFocus
          required
        />
        {mistake && (
          <p role="alert">
            <span className="visually-hidden">{mistake.message} </span>
            <code className="rule">
              {mistake.parts[0]}<mark>{mistake.parts[1] || " … "}</mark>{mistake.parts[2]}
            </code>
          </p>
        )}
        <Attributes />
        {test && <RuleTrial test={test} />}
        {task.error && <Failure error={task.error} />}
        <div className="row">
          <Button type="submit" kind={test ? "plain" : "primary"} busy={task.isBusy}>
            Test on past payments
          </Button>
          {test?.next && (
            <Button busy={task.isBusy} onClick={() => runTest(test)}>Test older payments</Button>
          )}
          {test && <Button kind="primary" busy={task.isBusy} onClick={runSave}>Save</Button>}
          <Button kind="quiet" onClick={onClose}>Discard</Button>
        </div>
      </form>
    </Card>
  );
}
