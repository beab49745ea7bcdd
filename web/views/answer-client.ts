/** Lets a view fetch data from the API that the live state does not include. */

import { useEffect, useState } from "preact/hooks";
import type { KnownPath } from "../../shared/contract/lookup.ts";
import { withoutRpcPrefix } from "../../shared/domain/api/rpc-prefix.ts";
import { type AnswerAt, ApiError, api } from "../api-client.ts";

export interface Answer<T> {
  /** The latest answer. It stays while a newer one is being fetched. */
  readonly value?: T;
  readonly problem?: string;
  /** False while the answer is from before the last change of `changed`. */
  readonly isCurrent?: boolean;
}

/** A path is fetched again only after `changed` has stayed the same for this long. */
const SETTLE_MS = 300;
/** A manager that could not answer is asked again after this time. It may have a leader by then. */
const RETRY_MS = 5_000;

/**
 * Fetches the path if it is defined, and fetches it again whenever `changed` changes.
 *
 * @param everyMs also fetches it again this long after each answer. A fixed timer would cut off
 * every request while the manager waits for a leader, and no error would ever show.
 */
export function useAnswer<Path extends string>(
  path: KnownPath<"GET", Path> | undefined,
  changed: unknown,
  everyMs?: number,
): Answer<AnswerAt<"GET", Path>> {
  const [answer, setAnswer] = useState<
    Answer<AnswerAt<"GET", Path>> & { readonly path?: string; readonly changed?: unknown }
  >({});
  useEffect(() => {
    if (path === undefined) return;
    const stop = new AbortController();
    const { signal } = stop;
    const ask = async (): Promise<void> => {
      let againMs = everyMs;
      try {
        setAnswer({ path, changed, value: await api<"GET", Path>("GET", path, { signal }) });
      } catch (error) {
        if (!signal.aborted) setAnswer({ path, changed, problem: reasonOf(error) });
        if (!(error instanceof ApiError) || error.status >= 500) againMs ??= RETRY_MS;
      }
      if (againMs !== undefined && !signal.aborted) timer = setTimeout(() => void ask(), againMs);
    };
    let timer = setTimeout(() => void ask(), answer.path === path ? SETTLE_MS : 0);
    return () => {
      clearTimeout(timer);
      stop.abort();
    };
  }, [path, changed]);
  return answer.path === path ? { ...answer, isCurrent: answer.changed === changed } : {};
}

/** Returns an error's message without the prefix that the API keeps for Docker's clients. */
export function reasonOf(error: unknown): string {
  return withoutRpcPrefix(error instanceof Error ? error.message : String(error));
}
