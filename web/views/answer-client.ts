/** Answers of the API in views, for what the live state does not have. */
import { useEffect, useState } from "preact/hooks";
import { api } from "../api-client.ts";

export interface Answer<T> {
  /** The last one, while a newer one is on its way. */
  readonly value?: T;
  readonly problem?: string;
}

/** What changes often is asked for once it rests. */
const SETTLE_MS = 300;

/** Asks when the path appears, and again when `changed` differs. */
export function useAnswer<T>(path: string | undefined, changed: unknown): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T> & { readonly path?: string | undefined }>({});
  useEffect(() => {
    if (path === undefined) return;
    const stop = new AbortController();
    const { signal } = stop;
    const ask = async (): Promise<void> => {
      try {
        setAnswer({ path, value: await api<T>("GET", path, { signal }) });
      } catch (error) {
        if (!signal.aborted) setAnswer({ path, problem: String((error as Error).message) });
      }
    };
    const timer = setTimeout(() => void ask(), answer.path === path ? SETTLE_MS : 0);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [path, changed]);
  return answer.path === path ? answer : {};
}
