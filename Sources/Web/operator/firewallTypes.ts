// As FirewallPage.swift writes them.

type Mode = "off" | "report" | "block";

export interface Address {
  address: string;
  score: number;
  causes: string[];
  banned_until?: number;
  is_exempt: boolean;
}

export interface Refusal {
  action: "refused" | "reported" | "shadow";
  reason: string;
  at?: number;
  node: string;
  address: string;
  request: string;
  merchant: string;
}

export interface Found {
  address?: Address;
  refusal?: Refusal;
}

export interface Firewall {
  mode: Mode;
  scored_count: number;
  banned_count: number;
  addresses: Address[];
  nodes: {
    name: string; mode: Mode; core_rule_set: string;
    refused: number; reported: number; limited: number; listed: number;
  }[];
  silent_nodes: string[];
  rules: { id: string; rule: string; is_enforced: boolean; hits: number }[];
  decoys: {
    id: string; kind: string; place: string; shown: string;
    touches: number; last_at?: number; last_address?: string;
  }[];
  limits: { name: string; value: number }[];
  unusual: {
    node: string; merchant: string; mode: string; route: string; requests: number; baseline: number;
  }[];
  heaviest: { address: string; requests: number }[];
  refusals: Refusal[];
}
