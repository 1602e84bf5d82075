import { Badge, Card, Loaded, formatTime } from "../../design";
import { remove } from "../api/client";
import { List } from "../api/objects";
import { LIVE_MS, useGet } from "../api/useGet";
import { Action } from "../parts/Action";

interface OwnSession {
  id: string;
  created: number;
  last_seen: number;
  address: string;
  agent: string;
  current: boolean;
}

// A browser also names those that it descends from, so the order matters.
const BROWSERS = [["Edg", "Edge"], ["Firefox"], ["Chrome"], ["Safari"]];
const SYSTEMS = [["Android"], ["iPhone"], ["iPad"], ["Windows"], ["Mac OS", "macOS"], ["Linux"]];

function deviceOf(agent: string): string {
  const [browser, system] = [BROWSERS, SYSTEMS].map((known) =>
    known.find(([mark = ""]) => agent.includes(mark))?.slice(-1)[0]);
  return browser && system ? `${browser} on ${system}` : agent || "Unknown device";
}

export function Sessions(): JSX.Element {
  const sessions = useGet<List<OwnSession>>("/me/sessions", {}, LIVE_MS);
  const item = ({ id, agent, address, created, last_seen, current }: OwnSession): JSX.Element => (
    <li key={id}>
      <div>
        <strong>{deviceOf(agent)}</strong> {current && <Badge tone="good">This one</Badge>}
        <p className="soft">
          {address} · signed in {formatTime(created)} · last seen {formatTime(last_seen)}
        </p>
      </div>
      {!current && (
        <Action
          label="End"
          title="End this session"
          kind="danger"
          small
          onDone={sessions.reload}
          run={() => remove(`/me/sessions/${id}`).then(() => "The session has ended.")}
        >
          <p>{deviceOf(agent)} at {address} has to sign in again.</p>
        </Action>
      )}
    </li>
  );
  return (
    <Card title="Sessions" lead="End any that you do not recognize.">
      <Loaded from={sessions}>{({ data }) => <ul className="items">{data.map(item)}</ul>}</Loaded>
    </Card>
  );
}
