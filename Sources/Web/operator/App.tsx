import { useMemo, useState } from "react";
import {
  Card, Empty, formatDuration, Link, Loaded, NavigationGroup, Notice, Page, Polled, Shell, usePath,
} from "../design";
import { signOut } from "./api";
import { BooksPage } from "./BooksPage";
import { BreaksPage } from "./BreaksPage";
import { ChangeDialog } from "./ChangeDialog";
import { ChartsPage } from "./ChartsPage";
import { CompliancePage } from "./CompliancePage";
import { DefaultsPage } from "./Controls";
import { DebtsPage } from "./DebtsPage";
import { ExposurePage } from "./ExposurePage";
import { FeaturesPage } from "./FeaturesPage";
import { FirewallPage } from "./FirewallPage";
import { FormDialog } from "./FormDialog";
import { LinksPage } from "./LinksPage";
import { LogPage } from "./LogPage";
import { MapPage } from "./MapPage";
import { MerchantPage, MerchantsPage } from "./MerchantsPage";
import { NodePage, NodesPage } from "./NodesPage";
import { ConsoleContext } from "./parts";
import { PaymentPage, PaymentsPage } from "./PaymentsPage";
import { PayoutsPage } from "./PayoutsPage";
import { ReleasesPage } from "./ReleasesPage";
import { ReportPage, ReportsPage } from "./ReportsPage";
import { ScenarioPage, ScenariosPage } from "./ScenariosPage";
import { ShardsPage } from "./ShardsPage";
import { Change, Cluster, Form, Identity, View } from "./types";
import { History, useCluster } from "./useCluster";

const NAVIGATION: NavigationGroup[] = [
  {
    items: [
      { to: "/start", label: "Start page", key: "h" },
      { to: "/", label: "Map", key: "m" },
      { to: "/nodes", label: "Nodes", key: "n" },
      { to: "/shards", label: "Shards", key: "s" },
      { to: "/links", label: "Acquirer links", key: "a" },
      { to: "/merchants", label: "Merchants", key: "t" },
      { to: "/exposure", label: "Exposure", key: "x" },
      { to: "/payments", label: "Payments", key: "p" },
      { to: "/payouts", label: "Payouts", key: "y" },
      { to: "/debts", label: "Debts", key: "d" },
      { to: "/books", label: "Books", key: "w" },
      { to: "/breaks", label: "Breaks", key: "b" },
      { to: "/charts", label: "Charts", key: "z" },
      { to: "/firewall", label: "Firewall", key: "f" },
      { to: "/releases", label: "Releases", key: "e" },
      { to: "/features", label: "Feature flags", key: "u" },
      { to: "/compliance", label: "Compliance", key: "o" },
      { to: "/log", label: "Audit log", key: "l" },
    ],
  },
  {
    title: "Chaos",
    items: [
      { to: "/scenarios", label: "Scenarios", key: "c" },
      { to: "/reports", label: "Reports", key: "r" },
    ],
  },
];

/** The role viewer may not read these. */
const SUPPORT_PAGES = [
  "/merchants", "/exposure", "/payments", "/payouts", "/debts", "/books", "/breaks", "/charts",
];

type LivePage = (props: { cluster: Cluster; history: History }) => JSX.Element;

const LIVE_PAGES: Record<string, LivePage> = {
  "/": MapPage,
  "/nodes": NodesPage,
  "/nodes/one": NodePage,
  "/shards": ShardsPage,
  "/links": LinksPage,
  "/charts": ChartsPage,
  "/features": FeaturesPage,
};

const OTHER_PAGES: Record<string, () => JSX.Element> = {
  "/payments": PaymentsPage,
  "/payments/one": PaymentPage,
  "/merchants": MerchantsPage,
  "/merchants/one": MerchantPage,
  "/merchants/defaults": DefaultsPage,
  "/exposure": ExposurePage,
  "/debts": DebtsPage,
  "/books": BooksPage,
  "/payouts": PayoutsPage,
  "/breaks": BreaksPage,
  "/releases": ReleasesPage,
  "/firewall": FirewallPage,
  "/compliance": CompliancePage,
  "/log": LogPage,
  "/scenarios": ScenariosPage,
  "/scenarios/one": ScenarioPage,
  "/reports": ReportsPage,
  "/reports/one": ReportPage,
};

function NoPage(): JSX.Element {
  return (
    <Page title="No such page">
      <Card><Empty title="Nothing is here" action={<Link to="/">Go to the map</Link>} /></Card>
    </Page>
  );
}

const age = (view: View): string => formatDuration(Math.ceil(view.age_milliseconds / 1000) * 1000);

/** Keeps the last map in sight when no node answers, and says that it is old. */
function Live(props: { page: LivePage; view: Polled<View>; history: History }): JSX.Element {
  const show = (view: View): JSX.Element => (
    <>
      {!view.is_reached && (
        <Notice tone="bad">
          <strong>No node answers</strong> at {view.addresses.join(", ")}.{" "}
          {view.map && `The state below is from ${age(view)} ago. `}
          Start one of them, or name more nodes: <code>sunny console --admin …</code>
        </Notice>
      )}
      {view.map && (
        <div className={view.is_reached && !props.view.error ? undefined : "outdated"}>
          <props.page cluster={{ ...view, map: view.map }} history={props.history} />
        </div>
      )}
    </>
  );
  return <div className="stack"><Loaded from={props.view}>{show}</Loaded></div>;
}

function Foot({ identity }: { identity: Identity }): JSX.Element {
  const { person } = identity;
  return (
    <>
      {person && (
        <p className="wrap"><strong>{person.email ?? person.subject}</strong>, {person.role}</p>
      )}
      {identity.operator && <p>Signing as <strong>{identity.operator}</strong></p>}
      {identity.is_read_only && <p>Read only</p>}
      {!identity.operator && !identity.is_read_only && (
        <p>To make changes, start the console with <code>--operator</code>.</p>
      )}
      <button type="button" className="side-action" onClick={() => signOut().catch(() => 0)}>
        Sign out
      </button>
    </>
  );
}

export function App({ identity }: { identity: Identity }): JSX.Element {
  const path = usePath();
  const { view, history } = useCluster(identity.cluster);
  const [change, propose] = useState<Change>();
  const [form, ask] = useState<Form>();
  const [sentCount, setSentCount] = useState(0);
  const context = useMemo(() => ({ identity, propose, ask, sentCount }), [identity, sentCount]);
  const onSent = (): void => {
    view.reload();
    setSentCount((count) => count + 1);
  };
  const live = LIVE_PAGES[path];
  const Other = OTHER_PAGES[path] ?? NoPage;
  const navigation = useMemo(() => NAVIGATION.map((group) => ({
    ...group,
    items: group.items.filter(({ to }) => to === "/start" ? identity.is_demo
      : !SUPPORT_PAGES.includes(to) || identity.person?.role !== "viewer"),
  })), [identity]);
  return (
    <ConsoleContext.Provider value={context}>
      <Shell name={identity.cluster} navigation={navigation} foot={<Foot identity={identity} />}>
        {live ? <Live page={live} view={view} history={history} /> : <Other />}
        {form && <FormDialog form={form} onClose={() => ask(undefined)} />}
        {change && (
          <ChangeDialog
            change={change}
            map={view.data?.map}
            onSent={onSent}
            onClose={() => propose(undefined)}
          />
        )}
      </Shell>
    </ConsoleContext.Provider>
  );
}
