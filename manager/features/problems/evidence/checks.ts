/** Lists the checks that judge evidence, and gives them the board. */

import type { Check } from "../../../checks/finding.ts";
import { EVIDENCE } from "./board.ts";
import { checkConnections } from "./connections.ts";
import { checkDisks } from "./disks.ts";
import { checkLoops } from "./loops.ts";
import { checkNetworks } from "./networks.ts";
import { checkOverdue } from "./overdue.ts";
import { checkPaths } from "./paths.ts";
import { checkSites } from "./sites.ts";

export const EVIDENCE_CHECKS: readonly Check[] = [
  checkPaths,
  checkNetworks,
  checkConnections,
  checkDisks,
  checkSites,
  checkLoops,
  checkOverdue,
].map((check) => (scene) => {
  const board = scene.views.read(EVIDENCE);
  board?.advance(scene.now);
  return board === undefined ? [] : check(scene, board);
});
