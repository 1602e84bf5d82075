// The words and tones of states.
import { formatCount, Tone } from "../design";
import { AcquirerLink, ClusterNode, Replica } from "./types";

export type State = readonly [tone: Tone, word: string];

/** A line of the program as a sentence. Names of nodes and commands keep their case. */
export function sentence(line: string): string {
  const beginsWithName = /^(sunny|(?!it |there |nothing |this )\S+ (is|has|will|leads|did|was)) /;
  const text = beginsWithName.test(line) ? line : line.replace(/^[a-z]+(?=[ :])/, capital);
  return /[.?]$/.test(text) ? text : `${text}.`;
}

export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export function count(number: number, noun: string): string {
  return `${formatCount(number)} ${noun}${number === 1 ? "" : "s"}`;
}

/** "0, 1, 2, 3, 4, 5 and 7 more". */
export function some(items: readonly (string | number)[], limit = 6): string {
  const rest = items.length - limit;
  return items.slice(0, limit).join(", ") + (rest > 0 ? ` and ${rest} more` : "");
}

export function formatBytes(bytes: number): string {
  return bytes < 1e9 ? `${Math.round(bytes / 1e6)} MB` : `${formatCount(bytes / 1e9)} GB`;
}

export function nodeState({ state, standing, unfit }: ClusterNode): State {
  if (state === "down") return ["bad", "Down"];
  if (state === "silent") return ["warn", "No report"];
  if (state === "unready") return ["warn", "Not ready"];
  if (unfit) return ["warn", "Cannot lead"];
  if (standing === "draining") return ["info", "Drained"];
  return standing === "leaving" ? ["info", "Leaving"] : ["good", "Ready"];
}

export const REPLICA_STATES: Record<Replica["state"], State> = {
  leader: ["good", "leads"],
  follower: ["neutral", "follows"],
  behind: ["warn", "catches up"],
  arriving: ["info", "arrives"],
  leaving: ["info", "leaves"],
  damaged: ["bad", "damaged"],
  down: ["bad", "down"],
};

export function breakerState(breaker: string): State {
  const words = capital(breaker.replace(/_|-|(?=[A-Z])/g, " ").toLowerCase());
  if (words === "Closed") return ["good", words];
  return [words === "Open" || words === "Forced open" ? "bad" : "warn", words];
}

export function linkState(link: AcquirerLink): State {
  const { session, standing, breaker, credentials, trouble } = link;
  if (standing !== "open") return ["info", capital(standing)];
  const why = trouble?.replace(/_/g, " ").replace(/\b(tls|mac)\b/, (word) => word.toUpperCase());
  if (credentials === 0) return ["bad", "No credential"];
  if (session === "down") return ["bad", why ? `Down: ${why}` : "Down"];
  if (session === "opening") return ["warn", "Signing on"];
  if (why) return ["warn", capital(why)];
  const [tone, words] = breakerState(breaker);
  return tone === "good" ? ["good", "Up"] : [tone, `Breaker ${words.toLowerCase()}`];
}

export const BACKENDS: Record<string, string> = {
  simulated: "Simulated",
  proxy: "Real processes",
  host: "Network namespaces",
};

export const SCHEDULES: Record<string, string> = {
  daily: "Daily",
  weekly: "Weekly, on Mondays",
  monthly: "Monthly, on the first",
  manual: "Manual",
};
