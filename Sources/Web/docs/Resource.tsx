import { useEffect } from "react";
import { Badge, Card, CopyButton, Page, Table, Tone } from "../design";
import { contentOf, nameOf, Route, routes } from "./description";
import { Fields, Fold, Members, Text } from "./Members";

const TONES: Record<string, Tone> = { GET: "info", POST: "good", DELETE: "bad" };

function Address({ route }: { route: Route }): JSX.Element {
  return (
    <span className="address">
      <Badge tone={TONES[route.method]}>{route.method}</Badge> <code>{route.path}</code>
    </span>
  );
}

export function RouteTable({ rows, empty }: { rows: Route[]; empty?: JSX.Element }): JSX.Element {
  return (
    <Table
      label="Routes"
      rows={rows}
      rowKey={({ address }) => address}
      empty={empty}
      columns={[
        { title: "Action", cell: (route) => <a href={route.address}>{route.operation.summary}</a> },
        { title: "Route", cell: (route) => <Address route={route} />, from: "tablet" },
      ]}
    />
  );
}

export function Command({ text }: { text: string }): JSX.Element {
  return (
    <div className="command">
      <div className="row"><h3>Example</h3><CopyButton text={text} what="command" /></div>
      <pre>{text}</pre>
    </div>
  );
}

function RouteCard({ route }: { route: Route }): JSX.Element {
  const { operation, parameters } = route;
  const { schema, example } = contentOf(operation.responses["200"]);
  const pages = operation["x-manual"] ?? [];
  const returned = schema && nameOf(schema);
  const permission = operation["x-permission"];
  return (
    <div id={operation.operationId}>
      <Card title={operation.summary} lead={<Address route={route} />}>
        <div className="split">
          <div className="stack">
            {operation.description && <p><Text text={operation.description} /></p>}
            <p className="soft">
              {permission
                ? <>A restricted key needs <code>{permission}</code>.</>
                : "It takes a publishable key."}
              {pages.map((page) => <span key={page}> See <code>{page}</code>.</span>)}
            </p>
            {parameters.length > 0 && (
              <div><h3>Parameters</h3><Members members={parameters} isRequest /></div>
            )}
          </div>
          <div className="stack">
            <Command
              text={operation["x-codeSamples"][0].source.replace("$SUNNY_API/", `${origin}/`)}
            />
            {returned && (
              <Fold title={`Returns ${returned}`} content={() => <Fields schema={schema} />} />
            )}
            {example !== undefined && (
              <Fold
                title={`Example ${returned}`}
                content={() => <pre>{JSON.stringify(example, null, 2)}</pre>}
              />
            )}
          </div>
        </div>
      </Card>
    </div>
  );
}

export function Resource({ tag }: { tag: string }): JSX.Element {
  const own = routes.filter(({ operation }) => operation.tags.includes(tag));
  // The browser has looked for the anchor before the page was rendered.
  useEffect(() => {
    document.getElementById(location.hash.slice(1))?.scrollIntoView();
  }, [tag]);
  return (
    <Page title={tag}>
      {own.length > 1 && <Card><RouteTable rows={own} /></Card>}
      {own.map((route) => <RouteCard key={route.address} route={route} />)}
    </Page>
  );
}
