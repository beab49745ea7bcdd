/** Knows whether more services of a stack may be about to arrive, which could share a new volume. */

import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import type { Service, StackVersion } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";

/**
 * A volume's first task waits this long for other services that share the volume, because their
 * constraints count too. A stack's tasks wait only until it is complete.
 */
const SETTLE_MS = 1_000;
const STACK_SETTLE_MS = 3_000;

export class StackArrivals {
  /** When each stack got its newest service. */
  readonly #grewAt = new Map<string, Instant>();
  /** When a client last finished sending each of those stacks (../scheduler/sent-stacks.ts). */
  readonly #sentAt = new Map<string, Instant>();
  /** The index of each stack's newest version, which is written together with its services. */
  readonly #versionIndex = new Map<string, number>();

  putService(service: Service): void {
    const stack = stackOf(service);
    if (stack === "") return;
    this.#grewAt.set(stack, Math.max(service.meta.createdMs, this.#grewAt.get(stack) ?? 0));
  }

  removeService(service: Service): void {
    for (const times of [this.#grewAt, this.#sentAt]) times.delete(stackOf(service));
  }

  putVersion({ stack, meta }: StackVersion): void {
    this.#versionIndex.set(stack, meta.versionIndex);
  }

  removeVersion({ stack, meta }: StackVersion): void {
    if (this.#versionIndex.get(stack) === meta.versionIndex) this.#versionIndex.delete(stack);
  }

  noteSent(stack: string, now: Instant): void {
    if (this.#grewAt.has(stack)) this.#sentAt.set(stack, now);
  }

  /** Returns the time from which a task of the service may give a new volume its home. */
  settlesAt(service: Service, now: Instant): Instant {
    const { meta, updateStatus, specSince = Infinity } = service;
    const stack = stackOf(service);
    // A deploy or a rollback by `skep` has written the whole stack with this spec.
    if ((this.#versionIndex.get(stack) ?? 0) > specSince) return now;
    const grewAt = this.#grewAt.get(stack);
    const since = Math.max(grewAt ?? meta.createdMs, updateStatus?.startedMs ?? 0);
    if ((this.#sentAt.get(stack) ?? -Infinity) >= since) return now;
    // A time in the future comes from an earlier leader's clock.
    return since > now ? now : since + (grewAt === undefined ? SETTLE_MS : STACK_SETTLE_MS);
  }
}

function stackOf({ spec }: Service): string {
  return spec.Labels?.[STACK_LABEL] ?? "";
}
