import { Card, Facts, Link, Page } from "../design";
import { addressOf, contentOf, description, resolved, routes } from "./description";
import { Fields, Fold, Text } from "./Members";
import { Command } from "./Resource";

const FIRST_CALL = `export SUNNY_API_KEY=sk_test_…
curl "${origin}/v1/balance" \\
  -u "$SUNNY_API_KEY:"`;

function header(name: string): [string, JSX.Element] {
  return [name, <Text text={description.components["parameters"]?.[name]?.description ?? ""} />];
}

function links(tags: string[]): JSX.Element {
  return (
    <span className="row resources">
      {tags.map((tag) => <Link key={tag} to={addressOf(tag)}>{tag}</Link>)}
    </span>
  );
}

export function Introduction(): JSX.Element {
  const { info } = description;
  const all = routes.flatMap(({ operation }) => Object.entries(operation.responses));
  const answers = Object.fromEntries(all);
  const errors = Object.entries(answers).filter(([status]) => status >= "400");
  const { schema } = contentOf(answers["400"]);
  const file = <a href="/openapi.yaml">openapi.yaml</a>;
  return (
    <Page title="API reference" lead={<>Version {info.version}. For tools, download {file}.</>}>
      <Card title="Authentication">
        <div className="split">
          <div className="stack">
            <p>
              Send your API key as the user name of HTTP Basic authentication, or as a bearer token.
              A test key reaches only test data.
            </p>
            <p>
              The examples read the key from <code>SUNNY_API_KEY</code>. Replace words in capitals,
              such as <code>ID</code>, with your own values.
            </p>
          </div>
          <Command text={FIRST_CALL} />
        </div>
      </Card>
      <Card title="Resources">
        <Facts facts={description["x-tagGroups"].map(({ name, tags }) => [name, links(tags)])} />
      </Card>
      <Card title="Requests">
        <div className="stack">
          {info.description.split("\n\n").map((text) => <p key={text}><Text text={text} /></p>)}
          <h3>Headers</h3>
          <Facts facts={["Idempotency-Key", "Stripe-Version", "Stripe-Account"].map(header)} />
        </div>
      </Card>
      <Card title="Errors">
        <div className="stack">
          <Facts
            facts={errors.map(([status, answer]) => (
              [status, <Text text={resolved(answer).description ?? ""} />]
            ))}
          />
          {schema && <Fold title="The error object" content={() => <Fields schema={schema} />} />}
        </div>
      </Card>
    </Page>
  );
}
