// The answers of `sunny console`, as Sources/CLI/OperatorConsole writes them.

export interface Identity {
  cluster: string;
  operator?: string;
  is_read_only: boolean;
  is_demo?: boolean;
  person?: { email?: string; subject: string; role: "viewer" | "support" | "admin" };
}

export interface ClusterNode {
  name: string;
  region: string;
  zone: string;
  machine?: string;
  health?: "up" | "down" | "dead" | "replaced";
  jurisdiction: string;
  address: string;
  url: string;
  standing: "active" | "draining" | "leaving";
  state: "ready" | "unready" | "silent" | "down";
  reasons: string[];
  unfit?: string;
  clock?: string;
  versions?: string;
  certificate_end?: string;
  cut_off_from: string[];
  differences: string[];
}

export interface Replica {
  node: string;
  state: "leader" | "follower" | "behind" | "arriving" | "leaving" | "damaged" | "down";
  lag?: number;
}

export interface Shard {
  number: number;
  slots?: string;
  home?: string;
  leader?: string;
  term: number;
  commit_index: number;
  is_settled: boolean;
  replicas: Replica[];
}

export interface LinkShard {
  region: string;
  leader?: string;
  replicas: string[];
  is_settled: boolean;
}

export interface ClusterMap {
  version?: number;
  held_back_by?: string;
  is_upgrading: boolean;
  topology_epoch: number;
  topology_leader?: string;
  flags: { name: string; is_on: boolean; is_set: boolean; help: string }[];
  nodes: ClusterNode[];
  shards: Shard[];
  link_shards: LinkShard[];
  splits: Split[];
}

export interface AcquirerLink {
  /** The number of accounts with a credential; absent for a link that needs none. */
  credentials?: number;
  /** The account at the processor of a link's only credential. */
  account?: string;
  /** Such as `key_refused` or `wrong_server_name`. */
  trouble?: string;
  name: string;
  mode: string;
  session: "up" | "down" | "opening";
  in_flight: number;
  breaker: string;
  standing: "open" | "draining" | "drained";
}

export interface RegionLinks {
  region: string;
  owner?: string;
  links?: AcquirerLink[];
}

export interface Load {
  requests_per_second: number;
  errors_per_second: number;
  p99_milliseconds: number;
  in_flight: number;
  cpu_percent: number;
  memory_bytes: number;
  disk_free_bytes: number;
}

export interface Vitals {
  node: string;
  load?: Load;
  release?: string;
  commit?: string;
  vault?: {
    mechanism: string;
    hsm_key_days?: number;
    encryption_key_days: number;
    awaits_keyring_copy?: true;
  };
}

/** A link, or else the cluster, at which nearly all recent payments have failed. */
export interface DeclineStreak {
  link?: string;
  failed: number;
  total: number;
}

/** The attempts of the last hour. `failed` ones were not sent, or got no certain answer. */
export interface LinkApprovals {
  link: string;
  approved: number;
  declined: number;
  failed: number;
}

export interface PaymentStory {
  id: string;
  merchant: string;
  is_live: boolean;
  status: string;
  amount: number;
  currency: string;
  is_cut: boolean;
  processor_card?: string;
  steps: { at: string; what: string; details?: string[] }[];
}

export interface View {
  map?: ClusterMap;
  age_milliseconds: number;
  is_reached: boolean;
  addresses: string[];
  links?: RegionLinks[];
  vitals: Vitals[];
  declines: DeclineStreak[];
  approvals: LinkApprovals[];
  pause_milliseconds: number;
}

/** A view with a map. */
export type Cluster = View & { map: ClusterMap };

export interface ChangeWords {
  title: string;
  verb: string;
  lead: string;
  /** Without it, the dialog shows the node's answer. */
  done?: string;
}

/** Turns a typed text into a parameter, or says what is wrong with it. */
export type Reader = (text: string) => { sent: string; shown: string } | string;

export interface Input {
  name: string;
  label: string;
  hint?: string;
  initial?: string;
  isOptional?: boolean;
  isCheck?: boolean;
  options?: [value: string, label: string][];
  read?: Reader;
}

export interface Form extends ChangeWords {
  /** An admin route that ConsoleChanges.swift lists. */
  path: string;
  /** The parameters that are not asked for. */
  fixed: Record<string, string>;
  inputs: Input[];
}

export type Change =
  | {
    kind: "form"; path: string; fields: Record<string, string>;
    words: ChangeWords; facts: [string, string][];
  }
  | { kind: "drain" | "undrain"; node: string }
  | { kind: "transfer"; shard: number; node: string }
  | { kind: "split"; shard: number }
  | { kind: "rollback" }
  | { kind: "skip"; id: string; value: string }
  | {
    kind: "end_break"; id: string; action: string; note: string;
    payment?: string; merchant?: string; amount?: number; currency?: string; again?: boolean;
  }
  | { kind: "set_schedule"; merchant: string; mode: string; value: string }
  | { kind: "revoke_key"; merchant: string; key: number }
  | { kind: "lift"; address: string }
  | { kind: "set_feature"; flag: string; value: string; region?: string; merchant?: string }
  | { kind: "unset_feature"; flag: string; region?: string; merchant?: string }
  | { kind: "resume_renewals"; merchant: string; note: string }
  | { kind: "lift_stops"; link: string; from: string; until: string }
  | { kind: "drain_link" | "undrain_link"; link: string; region: string };

export interface Move {
  group: string;
  from: string;
  to: string;
  reason: "transfer" | "hand_over" | "home" | "load";
}

export interface Split {
  parent: number;
  child: number;
  slots: string;
}

export interface Plan {
  split?: Split;
  refusal?: string;
  warnings: string[];
  moves: Move[];
  loads: { node: string; before: number; after: number }[];
  routes: { region: string; mode: string; before?: string; after?: string }[];
}

export interface Offer {
  plan: Plan;
  ticket?: string;
}

export interface Outcome {
  state: "done" | "refused" | "unknown" | "outdated";
  text: string;
  warning?: string;
  offer?: Offer;
}

export interface LogEntry {
  number: number;
  at: string;
  who: string;
  merchant?: string;
  request: string;
  is_done?: boolean;
  result?: string;
}

export interface Log {
  entries: LogEntry[];
  older?: number;
}

export interface LogCheck {
  line_count: number;
  fault?: string;
  hidden_lines: number[];
}

export interface Scenario {
  name: string;
  about: string;
  backends: string[];
  faults: string[];
  node_count: number;
  seconds: number;
  seed: string;
  explanation?: string;
}

export interface Run {
  scenario: string;
  backend: string;
  seconds: number;
  state: "running" | "stopping" | "ended";
  lines: string[];
  report?: string;
}

export interface Summary {
  scenario: string;
  backend: string;
  is_passed: boolean;
  availability?: number;
  p99_milliseconds?: number;
  payments: number;
}

export interface Reports {
  folder: string;
  files: { name: string; written_milliseconds: number; verdicts: Summary[] }[];
  skipped_count: number;
}

export interface Step {
  name: string;
  fault: string;
  words: string;
  subject?: string;
  begin_milliseconds?: number;
  end_milliseconds?: number;
  evidence?: string;
  recovery_milliseconds?: number;
}

export interface Second {
  requests: number;
  /** Reports up to 0.4.0 lack it, and count every request as served or not. */
  payments?: number;
  served: number;
  errors: number;
  median_milliseconds?: number;
  p99_milliseconds?: number;
}

export interface Verdict extends Summary {
  about: string;
  expect: string;
  abort_reason?: string;
  requests: number;
  promises: { promise: string; is_kept: boolean; details: string[] }[];
  figures: { what: string; value?: string; is_kept: boolean }[];
  steps: Step[];
  leaders: { node: string; since_milliseconds: number }[];
  seconds: Second[];
  replay: string;
}
