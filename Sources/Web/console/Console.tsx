// The frame around the pages of members.
import { useEffect } from "react";
import { Card, Empty, Link, NavigationGroup, Page, Segments, Shell } from "../design";
import { formatName, match, navigate, usePath } from "../design";
import { useSession } from "./access/session";
import { RestoreNotices } from "./account/RestoreNotices";
import { Mode, at, rememberMode, splitPath } from "./addresses";
import { post } from "./api/client";
import { Toast, announce } from "./parts/Toast";
import { GROUPS, ROUTES, Route } from "./routes";
import { SearchField } from "./SearchField";

const MODES = [["test", "Test"], ["live", "Live"]] as const;

function navigationOf(routes: Route[]): NavigationGroup[] {
  return GROUPS.map((title) => ({
    title,
    items: routes.flatMap(({ path, listed }) =>
      listed?.[0] === title ? [{ to: at(path), label: listed[1], key: listed[2] }] : []),
  }));
}

function Unavailable({ title, children }: { title: string; children: string }): JSX.Element {
  const action = <Link className="button" to={at("overview")}>Go to the overview</Link>;
  return <Page title={title}><Card><Empty title={children} action={action} /></Card></Page>;
}

function View({ page, allowed }: { page: string; allowed: Route[] }): JSX.Element {
  const route = ROUTES.find(({ path }) => match(path, page));
  if (!route) return <Unavailable title="Page not found">Nothing is at this address</Unavailable>;
  if (!allowed.includes(route)) {
    return <Unavailable title="Access denied">Ask an owner to change your role</Unavailable>;
  }
  return <route.view id={match(route.path, page)?.[0] ?? ""} />;
}

/** Loads the page anew, so that nothing of the session stays in memory. */
function signOut(): void {
  post("/sign_out").then(
    () => location.assign("/console/"),
    (error: Error) => announce(`You are not signed out. ${error.message}`),
  );
}

export function Console(): JSX.Element | null {
  const { account, member, permissions } = useSession();
  const path = usePath();
  const { mode, rest: page } = splitPath(path);
  useEffect(() => {
    if (mode) rememberMode(mode);
    if (!mode || !page) navigate(at(page || "overview") + location.search, { replace: true });
  }, [mode, page]);
  if (!mode || !page) return null;

  const allowed = ROUTES.filter(({ needs }) => !needs || permissions.includes(needs));
  const [section = ""] = page.split("/");
  // An object exists in one mode only, so the switch leads to its list.
  const switchTo = (other: Mode): void => navigate(at(other === mode ? page : section, other));
  const top = (
    <>
      <SearchField section={section} />
      <div className={`mode ${mode}`}>
        <Segments label="Mode" options={MODES} value={mode} onChange={switchTo} />
      </div>
    </>
  );
  const foot = (
    <>
      <p className="member"><strong>{member.name}</strong> {formatName(member.role)}</p>
      <button type="button" className="side-action" onClick={signOut}>Sign out</button>
    </>
  );
  return (
    <Shell name={account.name || account.id} navigation={navigationOf(allowed)} {...{ top, foot }}>
      {mode === "test" && <p className="test-band"><span>Test mode</span></p>}
      <RestoreNotices key={mode} page={page} />
      <View key={path} page={page} allowed={allowed} />
      <Toast />
    </Shell>
  );
}
