/** Collects what is not in force on this node, for the doctor and the status, and logs it once. */
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { NetworkDiagnosis } from "../network.ts";
import type { LeftOut } from "../parse-rows.ts";
import { isOutdated } from "../segments.ts";
import type { BridgeNetwork } from "./overlay/engine-network.ts";
import type { OverlayPlan } from "./overlay/plan-overlay.ts";

/** Other nodes could cause warnings without end. */
const MOST_WARNINGS = 1_000;

export class Troubles {
  readonly #logger: Logger;
  #failing = "";
  #leftOut: readonly LeftOut[] = [];
  #failed: readonly LeftOut[] = [];
  readonly #warned = new Set<string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Undefined: only what `set` reported failed. */
  ended(error: unknown): void {
    const failing = error === undefined ? "" : messageOf(error);
    if (failing !== "" && failing !== this.#failing) {
      this.#logger.warn({ err: failing }, "could not apply the networks; retrying");
    }
    this.#failing = failing;
  }

  set(leftOut: readonly LeftOut[], failed: readonly LeftOut[]): void {
    for (const { row, why } of leftOut) {
      if (this.#warned.has(row) || this.#warned.size >= MOST_WARNINGS) continue;
      this.#warned.add(row);
      this.#logger.warn({ row, why }, "networks: skipped what this host cannot use");
    }
    for (const { row, why } of failed) {
      const known = this.#failed.some((one) => one.row === row && one.why === why);
      if (!known)
        this.#logger.warn({ row, why }, "could not apply a part of the networks; retrying");
    }
    this.#leftOut = leftOut;
    this.#failed = failed;
  }

  get diagnosis(): Pick<NetworkDiagnosis, "failing" | "failed" | "leftOut"> {
    return {
      ...(this.#failing !== "" && { failing: this.#failing }),
      failed: this.#failed,
      leftOut: this.#leftOut,
    };
  }
}

/** Says why a network is not in force. */
export function networkLeftOut(
  { name, networkId }: { readonly name: string; readonly networkId: string },
  why: string,
): LeftOut {
  return { row: `network ${name}`, why, harmed: networkId };
}

/**
 * The host sends from its bridge's first address, and other nodes don't answer an earlier one. Tasks
 * still reach each other. Services depend on the host's own packets only on the ingress network.
 */
export function keptFault(plan: OverlayPlan, kept: BridgeNetwork["subnets"]): LeftOut | undefined {
  if (!isOutdated(kept, plan)) return undefined;
  const { row, why, ...harm } = networkLeftOut(
    plan,
    "its bridge has this node's earlier address, so the host does not reach tasks on other nodes. " +
      "Skep replaces the bridge when no container uses it, as after a drain of the node",
  );
  return { row, why, ...(plan.ingress && plan.entries.origins.size > 0 && harm) };
}
