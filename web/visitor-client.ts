/** Asks who the visitor is, because a limited login sees only its stacks. */
import { computed, effect, type ReadonlySignal, signal } from "@preact/signals";
import type { SelfReport } from "../shared/features/access/api.ts";
import { ApiError, api, session } from "./api-client.ts";

const RETRY_MS = 5_000;

const self = signal<SelfReport | undefined>(undefined);
/** Undefined until a manager has answered. */
export const visitor: ReadonlySignal<SelfReport | undefined> = self;

/** True if the visitor is known to lack the role admin. */
export const isLimited: ReadonlySignal<boolean> = computed(
  () => self.value !== undefined && self.value.Role !== "admin",
);

/** True if the page shows only some of the cluster's stacks. */
export const seesPart: ReadonlySignal<boolean> = computed(
  () => isLimited.value && self.value?.Stacks.includes("*") === false,
);

export function followVisitor(): void {
  effect(() => {
    self.value = undefined;
    if (session.value === undefined) return;
    const until = new AbortController();
    void ask(until.signal);
    return () => until.abort();
  });
}

async function ask(signal: AbortSignal): Promise<void> {
  try {
    self.value = await api("GET", "/skep/v1/access/self", { signal });
  } catch (error) {
    const isFinal = signal.aborted || (error instanceof ApiError && error.status < 500);
    if (!isFinal) setTimeout(() => void ask(signal), RETRY_MS);
  }
}
