/**
 * The scripts expect a refusal in the words of etcd-io/raft (Apache-2.0). raft-ts has its own words,
 * so these tables map its codes to the expected texts. Each code has a different text, so a script
 * still fails if raft-ts refuses for the wrong reason.
 */
import type { Refusal, RefusalCode } from "../../../shared/raft-ts/src/errors.ts";
import type {
  ChangeRefusal,
  ChangeRefusalCode,
} from "../../../shared/raft-ts/src/membership-change.ts";

const REFUSALS: Readonly<Partial<Record<RefusalCode, string>>> = {
  "proposal-dropped": "raft proposal dropped",
  "step-peer-not-found": "raft: cannot step as peer not found",
};

const CHANGE_REFUSALS: Readonly<Partial<Record<ChangeRefusalCode, string>>> = {
  "simple-while-joint": "can't apply simple config change in joint config",
  "several-voters": "more than one voter changed without entering joint config",
  "joint-twice": "config is already joint",
  "joint-without-voters": "can't make a zero-voter config joint",
  "not-joint": "can't leave a non-joint config",
  "no-voter-left": "removed all voters",
};

/** A refusal that no script expects keeps the words of raft-ts. */
export function refusalText({ code, message }: Refusal): string {
  return REFUSALS[code] ?? message;
}

/** A refusal that no script expects keeps the words of raft-ts. */
export function changeRefusalText({ code, refused }: ChangeRefusal): string {
  return CHANGE_REFUSALS[code] ?? refused;
}
