import { useEffect, useState } from "react";
import { Moment, Polled, usePolling } from "../design";
import { get } from "./api";
import { changes } from "./health";
import { Cluster, Load, View } from "./types";

export interface Sample {
  at: number;
  requests: number;
  errors: number;
}

/** What this tab has seen since it was opened. */
export interface History {
  /** The newest first. */
  moments: Moment[];
  samples: Sample[];
}

/** A card full. */
const MOMENTS_MAX = 8;
export const SAMPLE_SECONDS = 10;
/** Ten minutes. */
export const SAMPLES_MAX = 60;

export function total({ vitals }: View, figure: keyof Load): number | undefined {
  const loads = vitals.flatMap(({ load }) => (load ? [load[figure]] : []));
  return loads.length > 0 ? loads.reduce((sum, one) => sum + one) : undefined;
}

function extend(history: History, before: Cluster | undefined, now: Cluster): History {
  const seconds = Date.now() / 1000;
  const at = Math.floor(seconds / SAMPLE_SECONDS) * SAMPLE_SECONDS;
  const requests = total(now, "requests_per_second");
  const errors = total(now, "errors_per_second") ?? 0;
  const samples = history.samples.filter((sample) => sample.at !== at);
  if (requests !== undefined) samples.push({ at, requests, errors });
  const moments = [...(before ? changes(before, now, seconds) : []), ...history.moments];
  return { moments: moments.slice(0, MOMENTS_MAX), samples: samples.slice(-SAMPLES_MAX) };
}

/** Follows the cluster at the pace that the console names. */
export function useCluster(): { view: Polled<View>; history: History } {
  const [pause, setPause] = useState(3000);
  const [seen, setSeen] = useState<{ last?: Cluster; history: History }>({
    history: { moments: [], samples: [] },
  });
  const view = usePolling("cluster", (signal) => get<View>("cluster", signal), pause);
  const { data } = view;
  useEffect(() => {
    if (!data) return;
    // In steps, as each change of the pace costs a request.
    setPause(Math.round(data.pause_milliseconds / 250) * 250);
    if (!data.map || !data.is_reached) return;
    const now = { ...data, map: data.map };
    setSeen(({ last, history }) => ({ last: now, history: extend(history, last, now) }));
  }, [data]);
  return { view, history: seen.history };
}
