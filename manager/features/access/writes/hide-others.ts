/**
 * Ports, hosts and subnets are shared, so their checks see the whole cluster. This takes the names
 * of other stacks' objects out of what those checks say to a limited caller.
 */
import type { StackResult } from "../../../../shared/domain/api/stack.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import type { IdOf } from "../../../store/types.ts";
import { owns } from "../needs/lacking.ts";
import type { Guard } from "./guard.ts";

const HIDDEN = "[hidden]";
const KINDS = ["service", "network"] as const;
/** A service may be named `data`. Such a word counts only where messages put a name. */
const BEFORE_A_NAME = /(?:\b(?:services?:?|network|for) ['"]?|, |\()$/;

function hidden({ tx, rights }: Guard, text: string): string {
  return text.replace(/\w(?:[\w.-]*\w)?/g, (word, at: number) => {
    if (/^[a-z]{1,24}$/i.test(word) && !BEFORE_A_NAME.test(text.slice(Math.max(0, at - 12), at))) {
      return word;
    }
    const named = KINDS.flatMap((kind) => [
      ...tx.by(kind, "name", word),
      tx.get(kind, word as IdOf<typeof kind>),
    ]).filter((one) => one !== undefined);
    const isKnown =
      rights.grants.some((grant) => grant.endsWith(`=${word}`)) ||
      named.some(({ owner, spec }) => owns(rights, owner) || ("Ingress" in spec && spec.Ingress));
    return named.length === 0 || isKnown ? word : HIDDEN;
  });
}

/** A denial names only what the caller has sent or may see. */
export function hidingOthers<R>(guard: Guard, write: () => R): R {
  const hide = (text: string): string => hidden(guard, text);
  try {
    const result = write();
    if (Array.isArray(result)) return result.map(hide) as R;
    const answer: Partial<StackResult> | undefined = Object(result).answer;
    if (answer?.Refusals === undefined) return result;
    const [Refusals, Warnings] = [answer.Refusals, answer.Warnings ?? []].map((remarks) =>
      remarks.map((one) => (one.IsDenied ? one : { ...one, Message: hide(one.Message) })),
    );
    return { answer: { ...answer, Refusals, Warnings } } as R;
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code === "PERMISSION_DENIED") throw error;
    // Hiding the name in "not found" would tell that another stack has it.
    const message = error.code === "NOT_FOUND" ? error.message : hide(error.message);
    throw message === error.message ? error : new ClusterError(error.code, message);
  }
}
