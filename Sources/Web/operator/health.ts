// Reads a map: the findings that an operator should act on, and the changes between two maps.
import { formatCount, Moment, Tone } from "../design";
import { AcquirerLink, Cluster, ClusterMap, ClusterNode, Shard } from "./types";
import { count, linkState, nodeState, sentence, some, State } from "./words";

export interface Finding {
  tone: Tone;
  what: string;
  remedy: string;
}

export interface PlacedLink extends AcquirerLink {
  region: string;
  owner?: string;
}

export function allLinks({ links = [] }: Cluster): PlacedLink[] {
  return links.flatMap(({ region, owner, links = [] }) =>
    links.map((link) => ({ ...link, region, owner })));
}

/** How many more of its nodes a shard can lose; negative without a majority. */
export function margin({ replicas, leader }: Shard): number {
  const voters = replicas.filter(({ state }) => state !== "arriving");
  const running = voters.filter(({ state }) => state !== "down" && state !== "damaged");
  // Only a leader names the voters that leave. Without one, each arrival stands for one of them.
  const size = leader ? voters.length : replicas.length;
  return running.length - Math.floor(size / 2) - 1;
}

export function isWell({ leader, replicas }: Shard): boolean {
  return !!leader && replicas.every(({ state }) => state === "leader" || state === "follower");
}

const UNFIT: Record<string, string> = {
  clock_is_off: "Set its clock, and check its time service.",
  stopping: "It is stopping.",
  was_cut_off: "It leads again once its network has stayed up for half a minute.",
  disk_is_full: "Make room on its disk.",
  vault_is_unavailable: "Check its HSM: sunny vault status.",
};

function ofNode(node: ClusterNode): Finding[] {
  const found: Finding[] = [];
  const add = (tone: Tone, what: string, remedy: string): number =>
    found.push({ tone, what: `${node.name} ${what}`, remedy });
  if (node.state === "silent") {
    add("warn", "does not report", "Peers are connected to it. It may be paused or overloaded.");
  }
  if (node.unfit) add("warn", "cannot lead", UNFIT[node.unfit] ?? node.unfit);
  if (node.clock === "disputed") add("warn", "disagrees on the time", "Check NTP on all nodes.");
  if (node.cut_off_from.length > 0) {
    add("warn", `does not reach ${some(node.cut_off_from)}`, "Check the network between them.");
  }
  if (node.differences.length > 0) {
    add("warn", `differs from a peer in ${some(node.differences)}`,
      "Compare their configuration files.");
  }
  if (node.standing === "draining") add("info", "is drained", "Undrain it after the maintenance.");
  if (node.standing === "leaving") add("info", "is leaving", "Its replicas move to other nodes.");
  return found;
}

/** One cause often meets many nodes. */
function ofNodes({ nodes }: ClusterMap): Finding[] {
  const stateOf = ({ state, health }: ClusterNode) =>
    state === "down" && (health === "dead" || health === "replaced") ? health : state;
  const find = (state: ReturnType<typeof stateOf>, tone: Tone, what: string, remedy: string) => {
    const names = nodes.filter((node) => stateOf(node) === state).map(({ name }) => name);
    const subject = `${some(names)} ${names.length === 1 ? "is" : "are"}`;
    return names.length > 0 ? [{ tone, what: `${subject} ${what}`, remedy }] : [];
  };
  const reason = sentence(nodes.flatMap(({ reasons }) => reasons)[0] ?? "");
  return [
    ...find("down", "bad", "down", "Restart the node. If it is lost, run sunny cluster remove."),
    ...find("dead", "bad", "down", "Its replicas are rebuilt on other nodes, if there are enough."),
    ...find("replaced", "info", "replaced", "If the node is lost, run sunny cluster remove."),
    ...find("unready", "warn", "not ready", reason),
    ...nodes.flatMap(ofNode),
  ];
}

function ofShards({ shards, splits }: ClusterMap): Finding[] {
  const find = (tone: Tone, what: string, remedy: string, is: (shard: Shard) => boolean) => {
    const numbers = shards.filter(is).map(({ number }) => number);
    const subject = `${numbers.length === 1 ? "Shard" : "Shards"} ${some(numbers)}`;
    return numbers.length > 0 ? [{ tone, what: `${subject}: ${what}`, remedy }] : [];
  };
  const isDamaged = ({ replicas }: Shard) => replicas.some(({ state }) => state === "damaged");
  return [
    ...find("bad", "halted by damaged entries", "Follow docs/operate/recovery.md.", isDamaged),
    ...find("bad", "no majority", "Their merchants are not served. Start the nodes that are down.",
      (shard) => margin(shard) < 0 && !isDamaged(shard)),
    ...find("warn", "no leader", "An election takes about a second.",
      (shard) => !shard.leader && margin(shard) >= 0),
    ...find("info", "splitting", "Merchants are served meanwhile.",
      ({ number }) => splits.some(({ parent }) => parent === number)),
    ...find("info", "moving", "Merchants are served meanwhile.",
      (shard) => !shard.is_settled && !!shard.leader),
  ];
}

function ofLinks(cluster: Cluster): Finding[] {
  const links = allLinks(cluster);
  const kinds = new Map<string, PlacedLink[]>();
  for (const link of links.filter((link) => linkState(link)[0] !== "good")) {
    const kind = `${link.name}: ${linkState(link)[1].toLowerCase()}`;
    kinds.set(kind, [...(kinds.get(kind) ?? []), link]);
  }
  const ownerless = cluster.map.link_shards.filter((one) => !one.leader).map((one) => one.region);
  const found = [...kinds].map(([kind, alike]): Finding => {
    const hasOther = ({ region, mode }: PlacedLink): boolean => links.some((other) =>
      other.region === region && other.mode === mode && linkState(other)[0] === "good");
    const what = `${kind} in ${some(alike.map(({ region }) => region))}`;
    const isDrained = alike.every(({ standing }) => standing !== "open");
    return alike.every(hasOther)
      ? { tone: isDrained ? "info" : "warn", what, remedy: "New payments take another link." }
      : { tone: "bad", what, remedy: "No other link is up. Check the acquirers, or undrain one." };
  });
  const remedy = "Start a majority of the nodes in these regions.";
  return ownerless.length === 0
    ? found
    : [...found, { tone: "bad", what: `Links of ${some(ownerless)}: no owner`, remedy }];
}

function ofDeclines(cluster: Cluster): Finding[] {
  return cluster.declines.map(({ link, failed, total }): Finding => {
    const share = `${formatCount(failed)} of the last ${formatCount(total)}`;
    if (!link) {
      const remedy = "Check acquirers, fraud rules and models: sunny payments explain says why.";
      return { tone: "bad", what: `${share} attempts to pay failed`, remedy };
    }
    const isTest = allLinks(cluster).some(({ name, mode }) => name === link && mode === "test");
    const remedy = isTest ? "Test cards can cause this." : "Ask the acquirer, or drain the link.";
    return { tone: isTest ? "warn" : "bad", what: `${link} declined ${share} requests`, remedy };
  });
}

function ofVersions({ held_back_by, is_upgrading, nodes }: ClusterMap): Finding[] {
  if (is_upgrading) {
    const remedy = "If the new release works, run sunny cluster upgrade --confirm.";
    return [{ tone: "info", what: "An upgrade waits for its confirmation", remedy }];
  }
  if (!nodes.some(({ name, state }) => name === held_back_by && state !== "down")) return [];
  const what = `${held_back_by} runs an older release`;
  return [{ tone: "info", what, remedy: "New features stay off until it is upgraded." }];
}

const ORDER: Tone[] = ["bad", "warn", "info"];

/** The state of the cluster in a line. */
export function headline(cluster: Cluster): State {
  const worst = findings(cluster)[0]?.tone;
  if (!worst) return ["good", "All is well"];
  if (cluster.map.shards.some((shard) => !shard.leader || margin(shard) < 0)) {
    return ["bad", "Some merchants are not served"];
  }
  if (ofLinks(cluster).some(({ tone }) => tone === "bad")) {
    return ["bad", "Some payments reach no acquirer"];
  }
  if (ofDeclines(cluster).some(({ tone }) => tone === "bad")) {
    return ["bad", "Payments are being declined"];
  }
  return worst === "info"
    ? ["info", "All shards are served"]
    : ["warn", "All shards are served, but the cluster needs attention"];
}

/** The worst first. */
export function findings(cluster: Cluster): Finding[] {
  const { map } = cluster;
  return [ofShards(map), ofNodes(map), ofLinks(cluster), ofDeclines(cluster), ofVersions(map)]
    .flat()
    .sort((one, other) => ORDER.indexOf(one.tone) - ORDER.indexOf(other.tone));
}

export function changes(before: Cluster, now: Cluster, at: number): Moment[] {
  const found: Moment[] = [];
  const add = (tone: Tone, title: string): number => found.push({ at, tone, title });
  const byLeader = new Map<string | undefined, number[]>();
  now.map.shards.forEach(({ number, leader, is_settled }, place) => {
    const old = before.map.shards[place];
    if (leader !== old?.leader) byLeader.set(leader, [...(byLeader.get(leader) ?? []), number]);
    if (!old) add("info", `Shard ${number} was created by a split`);
    else if (is_settled !== old.is_settled) {
      add("info", `Shard ${number} ${is_settled ? "has moved" : "began to move"}`);
    }
  });
  for (const [leader, numbers] of byLeader) {
    const shards = numbers.length === 1 ? `shard ${numbers[0]}` : count(numbers.length, "shard");
    if (leader) add("neutral", `${leader} took the lead of ${shards}`);
    else add("bad", `No leader for ${shards}`);
  }
  for (const node of now.map.nodes) {
    const old = before.map.nodes.find(({ name }) => name === node.name);
    const [tone, word] = nodeState(node);
    if (!old) add("info", `${node.name} joined`);
    else if (word !== nodeState(old)[1]) add(tone, `${node.name}: ${word.toLowerCase()}`);
  }
  for (const { name } of before.map.nodes) {
    if (!now.map.nodes.some((node) => node.name === name)) add("info", `${name} left`);
  }
  const oldLinks = allLinks(before);
  for (const link of allLinks(now)) {
    const old = oldLinks.find(({ name, region }) => name === link.name && region === link.region);
    const [tone, word] = linkState(link);
    if (old && word !== linkState(old)[1]) {
      add(tone, `${link.name} in ${link.region}: ${word.toLowerCase()}`);
    }
  }
  return found;
}
