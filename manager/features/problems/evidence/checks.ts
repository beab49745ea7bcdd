/** Lists and runs the checks that judge evidence. */

import type { Scene } from "../../../checks/finding.ts";
import { EVIDENCE } from "./board.ts";
import type { EvidenceCheck, Judgement } from "./check.ts";
import { checkConnections } from "./connections.ts";
import { checkDisks } from "./disks.ts";
import { checkLoops } from "./loops.ts";
import { checkNetworks } from "./networks.ts";
import { checkOverdue } from "./overdue.ts";
import { checkPaths } from "./paths.ts";
import { checkSites } from "./sites.ts";

const CHECKS: readonly EvidenceCheck[] = [
  checkPaths,
  checkNetworks,
  checkConnections,
  checkDisks,
  checkSites,
  checkLoops,
  checkOverdue,
];

export function judgeEvidence(scene: Scene): Required<Judgement> {
  const board = scene.views.read(EVIDENCE);
  board?.advance(scene.now);
  const judgements = board === undefined ? [] : CHECKS.map((check) => check(scene, board));
  return {
    findings: judgements.flatMap(({ findings = [] }) => findings),
    notices: judgements.flatMap(({ notices = [] }) => notices),
  };
}
