/** Tells of restores that are not possible, that are about to happen, and that have happened. */

import { rebootOf } from "../../../shared/domain/nodes/node-reboot.ts";
import type { MoveLoss, Service, VolumeMove } from "../../../shared/domain/objects.ts";
import { adviceOf, type Notice } from "../../../shared/domain/verdict/problem.ts";
import { formatSecond, type Instant } from "../../../shared/util/clock.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { paragraphOf } from "../../../shared/util/plain-text.ts";
import { type Finding, ownedBy, type Scene, serviceSubject } from "../../checks/finding.ts";
import { namesOf, reasonText, sentence } from "../../checks/wording.ts";
import { ownerOfVolume } from "../../store/owners.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { MANUAL } from "../volume-backups/labels.ts";
import { copiesLeftBy, namesOf as volumesOf } from "../volume-moves/transfers.ts";
import { isFault } from "./decide.ts";
import type { Assessment } from "./facts.ts";
import { namesIn } from "./groups.ts";
import {
  homeOf,
  lastSignOf,
  lostText,
  outlookOf,
  REASONS,
  remedyFor,
  volumesText,
} from "./restore-words.ts";
import { ASSESSMENTS } from "./restores-loop.ts";

const KIND = "restore-on-loss";
/** A backup that was missed is made up for within this time. */
const GRACE_MS = 15_000;
/** A restore is a problem for this long, so that receivers of notifications hear of it. */
const NEWS_MS = 60_000;
const MAX_OUTLOOKS = 3;

type Restore = VolumeMove & { readonly loss: MoveLoss };

export function restoreFindings(scene: Scene): readonly Finding[] {
  const news = restoresIn(scene).filter(
    ({ releasedMs = 0 }) => Math.abs(scene.now - releasedMs) < NEWS_MS,
  );
  return [
    // The problem of a lost node tells of its volumes.
    ...assessmentsIn(scene)
      .filter(({ group }) => !scene.isLost(group.node?.id ?? ""))
      .flatMap((one) => faultFinding(scene, one) ?? []),
    ...news.map((move) => newsFinding(scene, move)),
  ];
}

function assessmentsIn({ views }: Scene): readonly Assessment[] {
  return views.read(ASSESSMENTS)?.() ?? [];
}

/** True if the service's lost volumes come back without anybody's help. */
export function willRestore(scene: Scene, { id }: Service): boolean {
  return assessmentsIn(scene).some(
    ({ verdict, group }) =>
      ["waiting", "restore", "moving"].includes(verdict) &&
      group.services.some((one) => one.id === id),
  );
}

/** Says in the finding of lost nodes what becomes of their volumes. */
export function withRestoreOutlooks(scene: Scene, finding: Finding): Finding {
  const lost = assessmentsIn(scene).filter(({ group }) =>
    finding.nodes.some(({ id }) => id === group.node?.id),
  );
  const outlooks = lost.flatMap((one) => {
    const text = outlookOf(one);
    const [service, ...others] = one.group.services;
    // A team reads the consequences of its own services.
    const isOneTeams = others.every(({ owner }) => owner === service?.owner);
    return text === undefined
      ? []
      : { text, ...(service && isOneTeams && { service: service.id }) };
  });
  if (outlooks.length === 0) return finding;
  const { next } = finding;
  const told = outlooks.slice(0, MAX_OUTLOOKS).map(({ text }) => reasonText(text));
  const choice = next.alternatives === undefined && adviceOf(next);
  return {
    ...finding,
    consequences: [...finding.consequences, ...outlooks],
    next: { ...next, text: paragraphOf([...told, next.text]), ...choice },
  };
}

/** These findings name no node, so that its upgrade does not wait for them. */
function about(
  { tx }: Scene,
  key: string,
  names: readonly string[],
  named: readonly Service[] = [],
) {
  const owned = ownedBy([
    ...names.map((name) => ownerOfVolume(tx, name)),
    ...named.map(({ owner }) => owner),
  ]);
  const subjects = { aliases: [key], services: [], nodes: [] };
  return { key, kind: KIND, severity: "warning", evidence: {}, ...subjects, ...owned } as const;
}

function faultFinding(scene: Scene, one: Assessment): Finding | undefined {
  const { verdict, facts, group } = one;
  const names = namesIn(group);
  const key = `no-restore ${names[0]}`;
  if (!isFault(verdict) || awaitsFirstBackup(one, scene.now)) return undefined;
  if (!scene.hasLasted(KIND, key, GRACE_MS)) return undefined;
  const services = namesOf(group.services.map((service) => serviceSubject(service).name));
  const isRebooting = [...scene.tx.all("node")].some(({ spec }) => rebootOf(spec) !== undefined);
  const home = homeOf(one);
  const title = sentence(`${volumesText(names)} can't be restored automatically`);
  return {
    ...about(scene, key, names, group.services),
    title: title.slice(0, -1),
    cause: sentence(REASONS[verdict](one)),
    startedMs: scene.now,
    ...(verdict === "no-target" && isRebooting && { isExpected: true }),
    consequences: [
      {
        text: facts.isLost
          ? `${services} must wait for a manual restore, because ${home} is lost`
          : `If ${home} is lost, ${services} must wait for a manual restore`,
      },
    ],
    next: facts.isLost
      ? { text: "Choose which data to continue with.", command: sh`skep volume ls` }
      : remedyFor(verdict, one),
  };
}

function awaitsFirstBackup({ verdict, facts, group }: Assessment, now: number): boolean {
  const isOnItsWay = group.volumes.every(({ backup, record }) => {
    if (backup !== undefined || record === undefined) return backup !== undefined;
    const { run, outcome, schedule, sinceMs } = record;
    const isScheduled = outcome === undefined && schedule !== MANUAL && schedule !== "";
    const dueMs = run?.startedMs ?? (isScheduled ? sinceMs : 0);
    return outcome?.error === undefined && now - dueMs < facts.maxAgeMs;
  });
  return verdict === "no-backup" && isOnItsWay;
}

function restoresIn({ tx }: Scene): readonly Restore[] {
  return [...tx.all("volumeMove")].filter(
    (move): move is Restore =>
      move.loss !== undefined && move.error === undefined && !isUnderWay(move),
  );
}

/** A home that was only cut off has written on. Its old copies show until when, once it is back. */
function lossEndOf({ volumes }: Scene, move: Restore): Instant {
  const writes = copiesLeftBy(volumes, move).map(({ size }) => size?.lastWriteMs ?? 0);
  return Math.max(lastSignOf(move.loss), ...writes);
}

function lossSentences({ sourceHostname: from, loss }: Restore, endMs: Instant): string {
  const lacks = `The backup lacks what was written from ${formatSecond(loss.fromMs)} until`;
  if (endMs > lastSignOf(loss)) {
    return (
      `${lacks} ${formatSecond(endMs)}. Skep can't stop a lost machine: ${from} took writes after it was lost at ${formatSecond(lastSignOf(loss))}, ` +
      "and only its old copy has them."
    );
  }
  return (
    `${lacks} ${from} was lost at ${formatSecond(endMs)}. ` +
    `Skep can't stop a lost machine: if ${from} was only cut off, or only its skepd had failed, it may have taken later writes too, and only its old copy has them.`
  );
}

function newsFinding(scene: Scene, move: Restore): Finding {
  const names = volumesOf(move);
  const endMs = lossEndOf(scene, move);
  return {
    ...about(scene, `restored ${move.id}`, names),
    title: `Skep has restored ${volumesText(names)} on ${move.targetHostname}, and ${lostText(move.loss, endMs)} are lost`,
    outlook:
      "Skep continues with the restored data. You need to act only if the lost writes matter.",
    cause: lossSentences(move, endMs),
    startedMs: move.releasedMs ?? scene.now,
    consequences: [],
    next: {
      text: `Check the application. If ${move.sourceHostname} returns, its data stay as an old copy until you delete them.`,
      command: sh`skep volume ls`,
    },
  };
}

/**
 * A notice ends when a person has deleted or taken the old copies, or with the move's record.
 * @notice restored-volumes Skep has restored volumes automatically, and writes were lost.
 */
export function restoreNotices(scene: Scene): readonly Notice[] {
  const { tx, volumes: records } = scene;
  return restoresIn(scene).flatMap((move) => {
    const source = tx.get("node", move.sourceId);
    const copies = copiesLeftBy(records, move);
    if (source !== undefined && move.hasRecordedCopies && copies.length === 0) return [];
    const names = volumesOf(move);
    const [copy] = copies;
    const endMs = lossEndOf(scene, move);
    const done = `At ${formatSecond(move.releasedMs ?? 0)} Skep restored ${volumesText(names)} on ${move.targetHostname}, and ${lostText(move.loss, endMs)} were lost.`;
    const kept =
      copy &&
      `\`${sh`skep volume discard ${copy.volume} --copy ${copy.id}`}\` deletes the old copy of ${copy.volume}.`;
    return {
      kind: "restored-volumes",
      text: paragraphOf([done, lossSentences(move, endMs), kept]),
      services: [...new Set(names.flatMap((name) => records.servicesOf(name)))].map(serviceSubject),
      nodes: [{ id: move.sourceId, name: move.sourceHostname }],
      ...ownedBy(names.map((name) => ownerOfVolume(tx, name))),
    };
  });
}
