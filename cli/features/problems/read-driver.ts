/** Asks a manager how its cluster is. */

import type { ApiNode, ApiService } from "../../../shared/domain/api/api-types.ts";
import type { EvidenceList } from "../../../shared/domain/verdict/evidence.ts";
import type { ProblemList } from "../../../shared/domain/verdict/problem.ts";
import { isKnownLimited } from "../../api/is-limited.ts";
import { refuseTooOld } from "../../api/node-versions.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { NO_CLUSTER_YET } from "../../base/system-errors.ts";
import type { CliContext } from "../../context/context.ts";
import { get } from "../../waiting/read-driver.ts";

export interface ClusterStatus {
  readonly list: ProblemList;
  /** The leader's hostname. Absent during an election and without a quorum. */
  readonly leader?: string;
  /** Only without a problem. */
  readonly summary?: Summary;
}

export interface Summary {
  readonly nodes: readonly ApiNode[];
  readonly services: readonly ApiService[];
}

/** After a start and around an election, an empty list is no proof that all is well. */
export function isUndecided({ problems, settling }: ProblemList): boolean {
  return problems.length === 0 && settling === true;
}

/** The list comes first, because only this route answers without a quorum. */
export async function readStatus(context: CliContext): Promise<ClusterStatus> {
  const [list, limited] = await Promise.all([readProblems(context), isKnownLimited(context)]);
  if (!isClear(list)) return { list, ...(await readLeader(context, limited)) };
  try {
    return await readConfirmed(context, limited);
  } catch (error) {
    if (!(error instanceof CliError) || error.exitCode !== EXIT.unavailable) throw error;
    // The list names a lost quorum only once an election would have been over.
    const later = await readProblems(context);
    if (isClear(later)) throw error;
    return { list: later, ...(await readLeader(context, limited)) };
  }
}

function isClear(list: ProblemList): boolean {
  return list.problems.length === 0 && !isUndecided(list);
}

/**
 * A manager answers the summary's requests only once it has all that the leader has committed. The
 * list is read after them, so that its verdicts know of a write that the user has just made.
 */
async function readConfirmed(context: CliContext, isLimited: boolean): Promise<ClusterStatus> {
  const [nodes, services] = await Promise.all([get(context, "/nodes"), get(context, "/services")]);
  const [list, leader] = await Promise.all([readProblems(context), readLeader(context, isLimited)]);
  if (!isClear(list)) return { list, ...leader };
  // The empty list of a manager that is too old is no proof that the services are well.
  refuseTooOld(nodes);
  return { list, summary: { nodes, services }, ...leader };
}

async function readProblems(context: CliContext): Promise<ProblemList> {
  try {
    return await get(context, "/skep/v1/problems", { query: { indispensable: "1" } });
  } catch (error) {
    if (!(error instanceof CliError) || error.exitCode !== EXIT.notFound) throw error;
    const why = `${context.api().target.name} keeps no list of problems: it is no skepd`;
    const next = `\`skep version\` shows what it is. ${NO_CLUSTER_YET}.`;
    throw new CliError(EXIT.failed, `${why}. ${next}`, { kind: "no-route" });
  }
}

/** Only a leader has evidence. Without one, the status keeps its exit code. */
export async function readEvidence(context: CliContext): Promise<EvidenceList | undefined> {
  try {
    return await get(context, "/skep/v1/evidence");
  } catch (error) {
    if (!(error instanceof CliError) || context.signal.aborted) throw error;
    context.note(`warning: cannot get the evidence from the leader: ${error.message}\n`);
    return undefined;
  }
}

async function readLeader(
  context: CliContext,
  isLimited: boolean,
): Promise<Pick<ClusterStatus, "leader">> {
  if (isLimited) return {};
  const { Members } = await get(context, "/skep/v1/raft/status");
  const leader = Members.find(({ Role }) => Role === "leader");
  return leader === undefined ? {} : { leader: leader.Hostname || leader.NodeID };
}
