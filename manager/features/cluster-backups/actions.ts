/** What the leader does for `skep backup now` and `skep backup sheet`. */
import { formatUnlockKey } from "../../../shared/domain/nodes/join-token.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import type { Sheet } from "../../../shared/features/cluster-backups/schedule-report.ts";
import type {
  BackupProgress,
  BackupStart,
} from "../../../shared/features/volume-backups/backup-report.ts";
import { boolean, conform, object, refuse, show, string } from "../../../shared/util/document.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { lookUpNode } from "../../api/lookup.ts";
import { onlyCluster } from "../../store/the-cluster.ts";
import type { ReadTx } from "../../store/types.ts";
import { textsOf } from "../../volumes/repository-access.ts";
import { progressOf } from "../volume-backups/actions.ts";
import { CLUSTER_BACKUPS_VIEW } from "./backups-loop.ts";
import { chooseManager, ended, started } from "./plan-backup.ts";
import { requireSchedule, scheduleAccess } from "./record.ts";

const BACK_UP = object({ Node: string, Cancel: boolean, NewRepository: boolean });
const FOLLOW = object({ Run: string });
const SHEET = object({ WithSecrets: boolean });

function managerNamed(tx: ReadTx, typed: string): Node {
  const node = lookUpNode(tx, typed);
  if (node.role === "manager" && node.status.state === "ready") return node;
  return refuse("Node", `${show(typed)}: expected a manager that is ready`, "FAILED_PRECONDITION");
}

/** Starts a backup unless one is under way, and answers with the run's id. */
export const backUpCluster: AnsweringAction<BackupStart> = (document) => {
  const { Node, Cancel, NewRepository } = conform(document, BACK_UP, "");
  return (tx, now, { newId }) => {
    const record = requireSchedule(tx);
    const { run } = record;
    if (Cancel) {
      if (!run) refuse("", "no backup of the cluster is under way", "FAILED_PRECONDITION");
      const ending = { kind: "cancelled", error: "it was cancelled" } as const;
      tx.update("clusterBackup", ended(record, run, ending, now));
    }
    if (run) return { answer: { Run: run.id, WasUnderWay: true } };
    const node = Node === undefined ? chooseManager(tx, record) : managerNamed(tx, Node);
    if (!node) refuse("", "no manager's node is ready. Try again", "FAILED_PRECONDITION");
    // A faulty secret refuses the request instead of failing the run.
    scheduleAccess(tx);
    const begun = { id: newId(), nodeId: node.id, startedMs: now, isManual: true };
    const allowed = NewRepository === true && { makesRepository: true };
    tx.update("clusterBackup", started(tx, record, { ...begun, ...allowed }));
    return { answer: { Run: begun.id, WasUnderWay: false } };
  };
};

export const followClusterBackup: AnsweringAction<BackupProgress> = (document) => {
  const { Run = "" } = conform(document, FOLLOW, "");
  return (tx, _now, { views }) => {
    const { run, outcome, last } = requireSchedule(tx);
    if (run?.id === Run)
      return { answer: progressOf(views.read(CLUSTER_BACKUPS_VIEW)?.reportOf(run.nodeId, Run)) };
    if (outcome === undefined) refuse("Run", `${show(Run)}: no such backup`, "NOT_FOUND");
    // With a dense schedule, this may be the outcome of a later run.
    const answer: BackupProgress =
      outcome.error !== undefined || last === undefined
        ? { State: "failed", Message: outcome.error ?? "" }
        : {
            State: "done",
            Snapshot: last.snapshot,
            TotalBytes: last.bytes,
            ...(outcome.warning && { Message: outcome.warning }),
          };
    return { answer };
  };
};

/** This action writes nothing. Who may call it may download the whole state too. */
export const makeSheet: AnsweringAction<Sheet> = (document) => {
  const { WithSecrets = false } = conform(document, SHEET, "");
  return (tx) => {
    const { secrets } = requireSchedule(tx);
    const { id, spec, unlockKey } = onlyCluster(tx);
    const texts = textsOf(tx, secrets);
    const place = texts.repository?.trim() ?? "";
    const Place = WithSecrets ? place : place.replace(/(\/\/[^/:]*:)[^/]*@/, "$1PASSWORD@");
    const IsAutolocked = unlockKey.length > 0;
    const answer: Sheet = {
      Cluster: spec.Name ?? "",
      ClusterID: id,
      Place,
      HidesLogin: Place !== place,
      Secrets: secrets,
      IsAutolocked,
      ...(WithSecrets && { Texts: texts }),
      ...(WithSecrets && IsAutolocked && { UnlockKey: formatUnlockKey(unlockKey) }),
    };
    return { answer };
  };
};
