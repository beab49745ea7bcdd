/** The form of a check that judges evidence. */

import type { Notice } from "../../../../shared/domain/verdict/problem.ts";
import type { Finding, Scene } from "../../../checks/finding.ts";
import type { EvidenceBoard } from "./board.ts";

export interface Judgement {
  readonly findings?: readonly Finding[];
  readonly notices?: readonly Notice[];
}

/** Runs each second on the leader, so it must do little while nothing fails. */
export type EvidenceCheck = (scene: Scene, board: EvidenceBoard) => Judgement;
