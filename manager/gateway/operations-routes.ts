/** Raft's status, the comparison and repair of states, and backups: beyond Docker's API. */

import type { RaftStatus as RaftReport } from "../../shared/domain/api/raft-report.ts";
import { noRoute } from "../../shared/domain/api/refusals.ts";
import { levelOf } from "../../shared/domain/feature-level.ts";
import { BACKUP_CONTENT_TYPE } from "../../shared/node/backup-file.ts";
import { boolean, conform, list, object, parseJson, string } from "../../shared/util/document.ts";
import type { GatewayPorts } from "../api/ports.ts";
import { type HandlerOf, idOf, json, type Route, read } from "../api/route.ts";
import type { Consistency } from "../consistency/consistency-loop.ts";
import { renderComparison } from "../consistency/render-comparison.ts";
import type { RaftStatus } from "../raft/consensus.ts";
import type { RaftDetails } from "../raft/options.ts";
import { takeBackup } from "../store/backup-driver.ts";
import type { ReadTx } from "../store/types.ts";

const REPAIR = object({ From: string, DryRun: boolean, BackedUp: list(string) });

/** Must also work without a quorum. */
const raftStatus: HandlerOf<"GET /skep/v1/raft/status"> = async (
  _request,
  { store, consensus, details, consistency },
) => {
  const leads = consensus.leadership() !== undefined;
  const last = consistency?.last;
  return json({
    ...store.view((tx) => renderRaft(consensus.status(), details(), leads, tx)),
    Comparison: last === undefined ? null : renderComparison(last),
  });
};

export function renderRaft(
  status: RaftStatus,
  details: RaftDetails,
  leads: boolean,
  tx?: ReadTx,
): Omit<RaftReport, "Comparison"> {
  const matchOf = new Map(details.matches.map(({ raftId, match }) => [raftId, match]));
  return {
    RaftID: String(status.raftId),
    Role: status.role,
    Leads: leads,
    Leader: status.leader?.nodeId ?? "",
    Term: status.term,
    Commit: status.commit,
    Applied: status.applied,
    FirstIndex: details.firstIndex,
    LastIndex: details.lastIndex,
    LogBytes: details.logBytes,
    SnapshotIndex: details.snapshotIndex,
    SnapshotBytes: details.snapshotBytes,
    Elections: details.elections,
    LeaderChanges: details.leaderChanges,
    LeaderGapMs: details.leaderGapMs,
    Stalls: details.stalls,
    DiskFull: details.diskFull,
    Members: status.members.map((member) => {
      const match = matchOf.get(member.raftId);
      const node = tx?.get("node", member.nodeId);
      return {
        NodeID: member.nodeId,
        ...(node?.description && {
          Hostname: node.description.hostname,
          Version: node.description.skepVersion,
          Level: levelOf(node),
        }),
        RaftID: String(member.raftId),
        Addr: member.addr,
        Role: member.leader ? "leader" : member.learner ? "learner" : "follower",
        Reachable: member.reachable,
        ...(match !== undefined && {
          Match: match,
          Lag: Math.max(0, details.lastIndex - match),
        }),
      };
    }),
  };
}

function consistencyOf({ consistency }: GatewayPorts): Consistency {
  if (consistency === undefined) throw noRoute();
  return consistency;
}

const check: HandlerOf<"POST /skep/v1/raft/check"> = async ({ signal }, ports) =>
  json(renderComparison(await consistencyOf(ports).check(signal)));

const repair: HandlerOf<"POST /skep/v1/raft/repair"> = async ({ body, signal }, ports) => {
  const { From = "", DryRun = false, BackedUp = [] } = conform(parseJson(body), REPAIR, "");
  const request = { dryRun: DryRun, backedUp: [...BackedUp] };
  const { repaired, report } = await consistencyOf(ports).repair(From, request, signal);
  return json({ Repaired: repaired, Comparison: renderComparison({ report, atMs: ports.now() }) });
};

const memberBackup: HandlerOf<"GET /skep/v1/raft/members/:id/backup"> = async (request, ports) => {
  const chunks = await consistencyOf(ports).backupOf(idOf(request), request.signal);
  return { kind: "stream", contentType: BACKUP_CONTENT_TYPE, chunks };
};

/** Contains all writes acknowledged before the request. */
const backup: HandlerOf<"GET /skep/v1/backup"> = async ({ signal, now }, ports) => {
  const chunks = await read(ports, signal, () => takeBackup(ports, now));
  return { kind: "stream", contentType: BACKUP_CONTENT_TYPE, chunks };
};

export const OPERATIONS_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/raft/status",
    access: "admin",
    handler: raftStatus,
    about: "Shows the state of Raft, also without a quorum (`skep raft status`).",
  },
  {
    method: "POST",
    path: "/skep/v1/raft/check",
    access: "admin",
    handler: check,
    about: "Compares the managers' states (`skep raft check`).",
  },
  {
    method: "POST",
    path: "/skep/v1/raft/repair",
    access: "admin",
    handler: repair,
    about: "Gives all managers the state of one (`skep raft repair`).",
  },
  {
    method: "GET",
    path: "/skep/v1/raft/members/:id/backup",
    access: "admin",
    handler: memberBackup,
    about: "Streams a backup of one manager's own state (`skep raft repair`).",
  },
  {
    method: "GET",
    path: "/skep/v1/backup",
    access: "admin",
    handler: backup,
    about: "Streams a backup of the cluster (`skep backup create`).",
  },
];
