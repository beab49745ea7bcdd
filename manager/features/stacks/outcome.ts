/** Collects what a deploy or a rollback does to each object, and what it refuses. */

import type {
  MountReport,
  StackChange,
  StackObjectKind,
  StackRemark,
  StackResult,
} from "../../../shared/domain/api/stack.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { ClusterActionContext } from "../../api/action.ts";
import { renderServiceSpec } from "../../gateway/render-service.ts";
import { WriteTooLarge } from "../../store/overlay.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";

/** One deploy or rollback, as each of its steps gets it. */
export interface StackWrite extends ClusterActionContext {
  readonly tx: WriteTx;
  readonly stack: string;
  readonly outcome: Outcome;
}

class Outcome {
  readonly changes: StackChange[] = [];
  readonly warnings: StackRemark[] = [];
  readonly refusals: StackRemark[] = [];
  readonly mounts: MountReport[] = [];

  /** Records a refusal of `step` and returns undefined, so that the other objects get their turn. */
  attempt<R>(Kind: StackObjectKind, Name: string, step: () => R): R | undefined {
    try {
      return step();
    } catch (error) {
      // The store runs the whole closure again in an entry of its own.
      if (!(error instanceof ClusterError) || error instanceof WriteTooLarge) throw error;
      const denied = error.code === "PERMISSION_DENIED" && { IsDenied: true };
      const reason = error.reason && { Reason: error.reason };
      this.refusals.push({ Kind, Name, Message: error.message, ...reason, ...denied });
      return undefined;
    }
  }

  get isChanged(): boolean {
    return this.changes.some(({ Action }) => Action !== "none");
  }

  /** A doubt does not count: the checks must go on, because the client accepts all doubts at once. */
  isRefused(kind: StackObjectKind, name: string): boolean {
    return this.refusals.some(
      ({ Kind, Name, IsGuarded }) => !IsGuarded && Kind === kind && nameKey(Name) === nameKey(name),
    );
  }

  note(Action: StackChange["Action"], Kind: StackObjectKind, Name: string, ID: string): void {
    this.changes.push({ Kind, ID, Name, Action });
  }

  warn(Kind: StackRemark["Kind"], Name: string, messages: readonly string[]): void {
    for (const Message of messages) this.warnings.push({ Kind, Name, Message });
  }

  result(version: number | undefined): StackResult {
    return {
      ...(version !== undefined && { Version: version }),
      Changes: this.changes,
      ...(this.mounts.length > 0 && { Mounts: this.mounts }),
      Warnings: this.warnings,
      Refusals: this.refusals,
    };
  }
}

/** Refuses the write because of a doubt, or warns if the client has accepted the harm. */
export function raiseDoubt({ outcome, guard }: StackWrite, doubt: StackRemark): void {
  if (guard === "accept") outcome.warnings.push(doubt);
  else outcome.refusals.push({ ...doubt, IsGuarded: true });
}

/** Returns the specs of these services by their ids, as a client would read them. */
export function specsOf(
  tx: ReadTx,
  names: readonly string[],
): Readonly<Record<string, ServiceSpec>> {
  const services = names.flatMap((name) => tx.by("service", "name", name));
  return Object.fromEntries(services.map(({ id, spec }) => [id, renderServiceSpec(spec)]));
}

/**
 * Runs the steps, and undoes them if they have refused anything.
 * @param isCheck true to undo them in any case
 */
export function allOrNothing<Result extends StackResult>(
  tx: WriteTx,
  context: ClusterActionContext,
  isCheck: boolean,
  steps: (write: StackWrite) => Result,
): Result {
  return tx.rehearse(
    () => steps({ ...context, tx, stack: context.subject, outcome: new Outcome() }),
    ({ Refusals }) => !isCheck && Refusals.length === 0,
  );
}
