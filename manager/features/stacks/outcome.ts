/** Collects what a deploy or a rollback does to each object, and what it refuses. */

import { blocks, findingText } from "../../../shared/domain/api/findings.ts";
import type {
  MountReport,
  StackChange,
  StackObjectKind,
  StackRemark,
  StackResult,
} from "../../../shared/domain/api/stack.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { Finding } from "../../../shared/util/error-reason.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { ClusterActionContext } from "../../api/action.ts";
import { renderServiceSpec } from "../../gateway/render-service.ts";
import { reasonOf } from "../../judge/refusal.ts";
import type { Review } from "../../judge/review.ts";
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

  isRefused(kind: StackObjectKind, name: string): boolean {
    return this.refusals.some(({ Kind, Name }) => Kind === kind && nameKey(Name) === nameKey(name));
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

/** Returns the specs of these services by their ids, as a client would read them. */
export function specsOf(
  tx: ReadTx,
  names: readonly string[],
): Readonly<Record<string, ServiceSpec>> {
  const services = names.flatMap((name) => tx.by("service", "name", name));
  return Object.fromEntries(services.map(({ id, spec }) => [id, renderServiceSpec(spec)]));
}

/**
 * Runs the steps, and undoes them if they or the rules have refused anything.
 * @param isCheck true to undo them in any case
 */
export function allOrNothing<Result extends StackResult>(
  tx: WriteTx,
  context: ClusterActionContext,
  isCheck: boolean,
  steps: (write: StackWrite) => Result,
): Result {
  const { review, subject: stack } = context;
  review.isCheck = isCheck;
  const run = (): Result => {
    const result = steps({ ...context, tx, stack, outcome: new Outcome() });
    return withFindings(result, review.judge(tx), review);
  };
  return tx.rehearse(run, ({ Refusals }) => !isCheck && Refusals.length === 0);
}

function withFindings<Result extends StackResult>(
  result: Result,
  findings: readonly Finding[],
  review: Review,
): Result {
  if (findings.length === 0) return result;
  // No rule finds another kind of subject in the change of a stack.
  const about = ({ Kind, Name }: Finding) => ({ Kind: Kind as StackRemark["Kind"], Name });
  const warnings = findings
    .filter(({ IsAccepted }) => IsAccepted)
    .map((one) => ({ ...about(one), Message: review.warningOf(one) }));
  const refusals = findings.filter(blocks).map((one) => ({
    ...about(one),
    Message: findingText(one, review.yes.client),
    ...(one.Verdict === "asks"
      ? { IsGuarded: true }
      : { Reason: reasonOf(one, review.ruleOf(one)) }),
  }));
  return {
    ...result,
    Findings: findings,
    Warnings: [...result.Warnings, ...warnings],
    Refusals: [...result.Refusals, ...refusals],
  };
}
