/**
 * On the leader: answers a limited caller's actions that only read. Routes ask for them because
 * only the leader has the nodes' reports, and those know no owners.
 */

import type { StackVolume, StackVolumes } from "../../../../shared/domain/api/stack-volumes.ts";
import type { EvidenceList } from "../../../../shared/domain/verdict/evidence.ts";
import { shownName } from "../../../../shared/domain/volumes/folders.ts";
import type { DiskList } from "../../../../shared/features/problems/disks-topic.ts";
import type { HttpReport, RouteReport } from "../../../../shared/features/sites/http-report.ts";
import type { CopySurvey } from "../../../../shared/features/volume-copies/copy-report.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import type { ServiceId } from "../../../../shared/util/ids.ts";
import type { ClientWrite } from "../../../api/feature.ts";
import { sitesIn } from "../../../store/sites.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { closedWarnings, idleClaims, reportClaims } from "../../sites/closed-places.ts";
import { portConflicts } from "../../sites/edge-ports.ts";
import { edgeWarnings } from "../../sites/edges.ts";
import { takenBy } from "../../sites/report.ts";
import { ruleWarnings } from "../../sites/rules/report.ts";
import { keptFor } from "../../stacks/volumes.ts";
import { type Rights, rightsOf, sees } from "../rights.ts";
import { seesVolume, visibleTo } from "./visible.ts";

interface Asked {
  readonly rights: Rights;
  readonly subject: string;
  readonly whole: ReadTx;
  readonly visible: ReadTx;
  /** Runs the action on this view, and returns its answer. */
  readonly answerOn: (tx: ReadTx) => object;
}

const onVisible = ({ answerOn, visible }: Asked): object => answerOn(visible);

/** An action gets the whole store where a part would make its answer wrong. */
const READING_ACTIONS: Readonly<Record<string, (asked: Asked) => object>> = {
  "begin-command": onVisible,
  "describe-scale": onVisible,
  "show-volume-moves": onVisible,
  "measure-volume": onVisible,
  "show-copy-deletion": onVisible,
  "follow-backup": onVisible,
  "list-sole-images": onVisible,
  "list-floating-addresses": ({ answerOn, whole }) => answerOn(whole),
  "show-access-port": ({ answerOn, whole }) => answerOn(whole),
  "list-disks": listDisks,
  "list-evidence": listEvidence,
  "list-http-routes": listSites,
  "survey-copies": surveyCopies,
  "list-stack-volumes": listStackVolumes,
};

export function isReading({ call, name }: ClientWrite): boolean {
  return call === "cluster-action" && Object.hasOwn(READING_ACTIONS, name);
}

export function answerReading<R>(tx: WriteTx, asked: ClientWrite, act: (tx: WriteTx) => R): R {
  const rights = rightsOf(tx, asked.caller, asked.now);
  if (rights === undefined) return act(tx);
  const answerOn = (view: ReadTx): object =>
    (act(readOnly(view, tx.nowMs)) as { answer: object }).answer;
  const given = { rights, subject: asked.subject, whole: tx, visible: visibleTo(tx, rights) };
  const answer = rights.seesAll
    ? answerOn(tx)
    : READING_ACTIONS[asked.name]?.({ ...given, answerOn });
  return { answer } as R;
}

function readOnly(tx: ReadTx, nowMs: number): WriteTx {
  const refuse = (): never => {
    throw new ClusterError("PERMISSION_DENIED", "this action may only read");
  };
  return {
    index: tx.index,
    nowMs,
    level: tx.level,
    get: (table, id) => tx.get(table, id),
    all: (table) => tx.all(table),
    each: (table, visit) => tx.each(table, visit),
    by: (table, index, key) => tx.by(table, index, key),
    byIdPrefix: (table, prefix, limit) => tx.byIdPrefix(table, prefix, limit),
    count: (table) => tx.count(table),
    hides: (table, key) => tx.hides(table, key),
    changes: () => [],
    raiseLevel: refuse,
    ...{ create: refuse, update: refuse, remove: refuse, rewrite: refuse, rehearse: refuse },
  };
}

/** Leaves out which volumes and containers take the space. */
function listDisks({ answerOn, visible }: Asked): DiskList {
  const nodes = Object.entries((answerOn(visible) as DiskList).nodes).map(
    ([id, disks]) => [id, disks.map(({ users: _, ...disk }) => disk)] as const,
  );
  return { nodes: Object.fromEntries(nodes) };
}

/** The names of networks and loops, and any error's text, may tell of other stacks. */
function listEvidence({ answerOn, visible }: Asked): EvidenceList {
  const { evidence } = answerOn(visible) as EvidenceList;
  const shown = evidence.filter(({ kind }) => kind !== "network" && kind !== "loop");
  return { evidence: shown.map(({ detail: _, ...item }) => item) };
}

function listSites({ answerOn, whole, visible, rights }: Asked): HttpReport {
  const { Routes: all, Edges, AccessLog } = answerOn(whole) as HttpReport;
  const own = all.filter(({ ServiceID }) => visible.get("service", ServiceID as ServiceId));
  const claims = idleClaims(whole).filter(({ owner }) => sees(rights, owner));
  const settings = { ...reportClaims(claims), AccessLog };
  if (own.length === 0) return { Routes: [], Edges: [], ...settings, Warnings: [] };
  const taken = "a service publishes port 80 or 443, so it gets the requests of all sites there";
  return {
    Routes: own.map((route) => ownRoute(visible, route)),
    Edges,
    ...settings,
    Warnings: [
      ...edgeWarnings(Edges),
      ...(portConflicts(whole).length > 0 ? [taken] : []),
      ...sitesIn(whole)
        .filter(({ id }) => own.some(({ ServiceID }) => ServiceID === id))
        .flatMap((site) => ruleWarnings(whole, site)),
      ...closedWarnings(whole, claims),
    ],
  };
}

/** Another stack may have the route, or serve another path of the host with its own certificate. */
function ownRoute(visible: ReadTx, route: RouteReport): RouteReport {
  const isForeign = (kind: "service" | "secret", name: string | undefined): boolean =>
    name !== undefined && visible.by(kind, "name", name).length === 0;
  const { Certificate } = route;
  return {
    ...route,
    ...(isForeign("service", route.TakenBy) && takenBy("")),
    ...(Certificate !== undefined &&
      isForeign("secret", Certificate.Secret) && {
        Certificate: {
          Source: Certificate.Source,
          State: Certificate.State,
          ...(Certificate.NotAfter !== undefined && { NotAfter: Certificate.NotAfter }),
          ...(Certificate.Problem !== undefined && { Problem: "only an admin sees its problem" }),
        },
      }),
  };
}

/** A refresh forgets the measurements of all volumes that its view lacks. */
function surveyCopies({ answerOn, whole, rights, subject }: Asked): CopySurvey {
  if (subject !== "" && !seesVolume(whole, rights, subject)) {
    return { IsDone: true, Volumes: [{ Name: subject, Copies: [] }] };
  }
  const { IsDone, Volumes } = answerOn(whole) as CopySurvey;
  return { IsDone, Volumes: Volumes.filter(({ Name }) => seesVolume(whole, rights, Name)) };
}

/** A volume that another stack mounts must be kept, without that stack's name. */
function listStackVolumes({ answerOn, whole, visible, rights, subject }: Asked): StackVolumes {
  if (visible.get("ownedStack", subject) === undefined) {
    return { IsDone: true, Volumes: [], Unlisted: [] };
  }
  const answer = answerOn(whole) as StackVolumes;
  const known = new Set([
    ...Array.from(visible.all("volumeHome"), ({ id }) => shownName(id)),
    ...Array.from(visible.all("volumeCopy"), ({ name }) => name),
  ]);
  const Volumes = answer.Volumes.filter(
    ({ Name, NodeID }) => NodeID === "" || known.has(Name) || seesVolume(whole, rights, Name),
  ).map((row): StackVolume => (row.MountedBy === undefined ? row : { ...row, ...keptFor([]) }));
  return { ...answer, Volumes };
}
