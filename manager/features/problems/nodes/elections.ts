/** Notices that no leader lasts long enough for the list of problems to settle. */

import {
  type Problem,
  QUORUM_LOST,
  withAlternatives,
} from "../../../../shared/domain/verdict/problem.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { RaftStatus } from "../../../raft/consensus.ts";
import type { ReadTx } from "../../../store/types.ts";
import { Patience } from "../patience.ts";
import { managerSubject } from "./quorum.ts";

const UNSETTLED_MS = 30_000;
/** A restart of each manager in turn brings fewer. */
const MIN_LEADERSHIPS = 5;

export class ElectionWatch {
  readonly #patience = new Patience();
  /** How often this manager has found a leader since its list was last settled. */
  #leaderships = 0;
  /** Undefined without a leader. */
  #ledTerm: number | undefined;
  /** Like a lost quorum, each manager finds this by itself. */
  problem: Problem | undefined;

  observe(tx: ReadTx, now: Instant, status: RaftStatus, isSettled: boolean): void {
    this.#patience.beginPass(now);
    const ledTerm = status.leader && status.term;
    if (ledTerm !== undefined && ledTerm !== this.#ledTerm) this.#leaderships++;
    this.#ledTerm = ledTerm;
    if (isSettled) {
      this.#leaderships = 0;
      this.problem = undefined;
      return;
    }
    const unsettledMs = this.#patience.heldMs("unsettled");
    if (unsettledMs >= UNSETTLED_MS && this.#leaderships >= MIN_LEADERSHIPS) {
      this.problem ??= problemOf(tx, status, now - unsettledMs);
    }
  }
}

function problemOf(tx: ReadTx, { term, members }: RaftStatus, startedMs: Instant): Problem {
  return {
    id: `${QUORUM_LOST}${term}`,
    kind: "quorum",
    severity: "critical",
    title: "The cluster keeps losing its leader",
    cause:
      "This manager keeps no leader for more than a few seconds. The network between the managers may lose packets, or their processes may crash.",
    startedMs,
    evidence: {},
    consequences: [
      {
        text: "Running tasks continue, but writes may fail, and tasks may not be restarted or moved",
      },
      { text: "This manager's list of problems may be out of date" },
    ],
    next: withAlternatives({
      text: "Read each manager's log, and check port 7946/tcp between the managers.",
      command: sh`skep raft status`,
    }),
    services: [],
    nodes: members.map((member) => managerSubject(tx, member)),
  };
}
