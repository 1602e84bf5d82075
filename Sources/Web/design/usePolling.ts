import { useCallback, useEffect, useRef, useState } from "react";

export interface Polled<T> {
  /** The last answer for this key. It stays while a later request fails. */
  data: T | undefined;
  error: Error | undefined;
  reload: () => void;
}

/** A failing server is asked at most this much less often, so that its return is soon seen. */
const MAX_BACKOFF = 8;

export function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

/**
 * Loads when `key` changes, and again `everyMs` after each answer (never if null). One request
 * is in flight at a time, and none starts while the tab is hidden.
 */
export function usePolling<T>(
  key: string,
  load: (signal: AbortSignal) => Promise<T>,
  everyMs: number | null = null,
): Polled<T> {
  const [state, setState] = useState<{ key: string; data?: T; error?: Error }>({ key });
  const [round, setRound] = useState(0);
  const latest = useRef(load);
  latest.current = load;

  useEffect(() => {
    const abort = new AbortController();
    const { signal } = abort;
    let timer: number | undefined;
    let backoff = 1;

    const whenVisible = (): void => {
      if (!document.hidden) void poll();
      else document.addEventListener("visibilitychange", whenVisible, { once: true, signal });
    };
    const poll = async (): Promise<void> => {
      try {
        const data = await latest.current(signal);
        if (signal.aborted) return;
        backoff = 1;
        setState({ key, data });
      } catch (thrown) {
        if (signal.aborted) return;
        backoff = Math.min(backoff * 2, MAX_BACKOFF);
        setState((old) => ({ ...(old.key === key ? old : { key }), error: asError(thrown) }));
      }
      if (everyMs !== null) timer = window.setTimeout(whenVisible, everyMs * backoff);
    };

    void poll();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [key, everyMs, round]);

  const reload = useCallback(() => setRound((old) => old + 1), []);
  const current = state.key === key ? state : undefined;
  return { data: current?.data, error: current?.error, reload };
}
