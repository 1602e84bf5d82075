import { Card, Link, Loaded, Notice, Page } from "../../design";
import { at, currentMode } from "../addresses";
import { List } from "../api/objects";
import { useGet } from "../api/useGet";
import { Fault, TestPayment } from "./TestPayment";

const GROUPS = [
  ["API responses", /^(answer|request)-/],
  ["Webhooks", /^webhook-/],
  ["The bank", /^(bank|refund)-/],
] as const;

function FaultList({ faults }: { faults: Fault[] }): JSX.Element {
  return (
    <ul className="items">
      {faults.map((fault) => (
        <li key={fault.name}>
          <div><code>{fault.name}</code><p className="soft">The request {fault.summary}.</p></div>
          <TestPayment fault={fault} />
        </li>
      ))}
    </ul>
  );
}

export function Faults(): JSX.Element {
  const faults = useGet<List<Fault>>("/faults");
  return (
    <Page title="Faults" lead="Simulate a failed request, and see how your shop handles it.">
      {currentMode() === "live" && (
        <Notice action={<Link to={at("faults", "test")}>Switch to test mode</Link>}>
          Faults work in test mode only.
        </Notice>
      )}
      <div className="columns">
        <Card title="For one request" lead="Add a header.">
          <pre>Sunny-Fault: webhook-twice</pre>
        </Card>
        <Card title="For every POST of a shop" lead="Append the fault to its key.">
          <pre>sk_test_…+fault=webhook-twice</pre>
        </Card>
      </div>
      <Loaded from={faults}>
        {({ data }) => GROUPS.map(([title, names]) => (
          <Card key={title} title={title}>
            <FaultList faults={data.filter(({ name }) => names.test(name))} />
          </Card>
        ))}
      </Loaded>
    </Page>
  );
}
