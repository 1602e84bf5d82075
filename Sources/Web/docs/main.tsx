// The API reference at /docs.
import { createRoot } from "react-dom/client";
import { Card, Empty, Link, Page, Shell, useParameter, usePath } from "../design";
import { addressOf, description, search } from "./description";
import { Introduction } from "./Introduction";
import { Resource, RouteTable } from "./Resource";

const GROUPS = description["x-tagGroups"];
const NAVIGATION = [
  { items: [{ to: "/docs", label: "Introduction" }] },
  ...GROUPS.map(({ name, tags }) => (
    { title: name, items: tags.map((tag) => ({ to: addressOf(tag), label: tag })) }
  )),
];

function Content({ query }: { query: string }): JSX.Element {
  const path = usePath();
  if (query.trim()) {
    const empty = <Empty title="No route matches">Try a resource, a path or a parameter.</Empty>;
    const found = search(query);
    return <Page title="Search"><Card><RouteTable rows={found} empty={empty} /></Card></Page>;
  }
  if (path === "/docs" || path === "/docs/") return <Introduction />;
  const tag = GROUPS.flatMap(({ tags }) => tags).find((one) => addressOf(one) === path);
  if (tag) return <Resource tag={tag} />;
  return (
    <Page title="Page not found">
      <p>The API has no such resource. Search, or read the <Link to="/docs">introduction</Link>.</p>
    </Page>
  );
}

function App(): JSX.Element {
  const [query, setQuery] = useParameter("q");
  const field = (
    <input
      className="input"
      type="search"
      aria-label="Search routes and parameters"
      placeholder="Search routes and parameters"
      value={query}
      onChange={(event) => setQuery(event.target.value)}
    />
  );
  return (
    <Shell name="API reference" navigation={NAVIGATION} top={field}>
      <Content query={query} />
    </Shell>
  );
}

const root = document.getElementById("root");
if (root) createRoot(root).render(<App />);
