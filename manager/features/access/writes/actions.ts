/**
 * Lists what a limited caller may ask of the leader, and checks the subject of each request. The
 * checks of the writes are not enough for that, because a request may answer without a write.
 */

import { refuseMissing } from "../../../../shared/domain/api/refusals.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import { meansFolder, parseFolderName } from "../../../../shared/domain/volumes/folders.ts";
import { SECRET_ROLES } from "../../../../shared/features/volume-backups/backup-secrets.ts";
import { isBoundSeries } from "../../../../shared/features/volume-backups/repository.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import {
  conform,
  list,
  object,
  parseJson,
  type Shape,
  show,
  string,
} from "../../../../shared/util/document.ts";
import type { ClientWrite } from "../../../api/feature.ts";
import { lookUp } from "../../../api/lookup.ts";
import { FILE_KINDS } from "../../../control/file-versions.ts";
import { claimsIn } from "../../../protections/claims.ts";
import { ownerOfVolume } from "../../../store/owners.ts";
import { refuseUnknownPreview } from "../../../store/previews.ts";
import type { IdOf } from "../../../store/types.ts";
import { releasesOf } from "../../../volumes/mounts/released.ts";
import { CLAIMED_PLACES, parseClaimedPlace, refuseUnclaimed } from "../../sites/actions.ts";
import { MEMBER_KINDS } from "../../stacks/members.ts";
import { parseDeploy } from "../../stacks/parse-deploy.ts";
import { findJob } from "../../volume-backups/jobs.ts";
import { homeNamed, SECRETS, secretsOf } from "../../volume-backups/request.ts";
import { reachesNode, requireWritable } from "../needs/entry.ts";
import { ofBackupSecret } from "../needs/labels.ts";
import { deny, lackedFor, owns, refuseLacking, sceneOf, ungranted } from "../needs/lacking.ts";
import { hasPreviewsOf, requireRole } from "../rights.ts";
import { type Guard, requireStack } from "./guard.ts";

type Check = (guard: Guard, asked: ClientWrite) => unknown;

export function argumentsOf<Of>({ argumentsJson }: ClientWrite, shape: Shape<Of>): Of {
  return conform(argumentsJson?.length ? parseJson(argumentsJson) : {}, shape, "");
}

/** Another stack's service gets the same answer as one that does not exist. */
function ownService({ tx, rights }: Guard, typed: string): Service {
  const service = lookUp(tx, "service", typed);
  if (owns(rights, service.owner)) return service;
  return refuseMissing("service", typed);
}

function ownVolume({ tx, rights }: Guard, typed = ""): string {
  const name = homeNamed(tx, typed);
  if (owns(rights, ownerOfVolume(tx, name))) return name;
  return deny(`the volume ${show(typed)} is in no stack of ${rights.name}`);
}

const ofStack: Check = ({ rights }, { subject }) => requireStack(rights, subject);
const ofService: Check = (guard, { subject }) => ownService(guard, subject);
const ofVolume: Check = (guard, { subject }) => ownVolume(guard, subject);

/** The answer would say whether another stack's secret or config has the request's data. */
const ofStackFile: Check = (guard, asked) => {
  const { tx, rights } = guard;
  ofStack(guard, asked);
  const { documents } = parseDeploy(argumentsOf(asked, object({})));
  for (const kind of FILE_KINDS) {
    for (const { Name = "" } of documents[kind]) {
      const isOwn = tx.by(kind, "name", Name).every(({ owner }) => owns(rights, owner));
      if (!isOwn) deny(`the ${kind} ${show(Name)} is in no stack of ${rights.name}`);
    }
  }
};

const NAMED = object({ Name: string });
const ofNamedVolume: Check = (guard, asked) => ownVolume(guard, argumentsOf(asked, NAMED).Name);

const SERVICES = object({ Services: list(string), Again: list(string) });
const ofServices: Check = (guard, asked) => {
  const { Services = [], Again = [] } = argumentsOf(asked, SERVICES);
  for (const name of [...Services, ...Again]) ownService(guard, name);
};

/** A request may name some secrets itself, and get the others from the volume's service. */
function checkBackupSecrets(guard: Guard, asked: ClientWrite, volume: string): void {
  const { tx, rights } = guard;
  const { Secrets: given = {} } = argumentsOf(asked, object({ Secrets: SECRETS }));
  if (!SECRET_ROLES.some((role) => given[role])) return;
  const secrets = secretsOf(tx, volume, given);
  const scene = sceneOf(tx, rights, {}, undefined);
  const needs = SECRET_ROLES.flatMap((role) => {
    const name = secrets[role];
    if (name === undefined) return [];
    return ofBackupSecret(scene, role, tx.by("secret", "name", name)[0], name).map((finding) => ({
      field: `Secrets.${role}`,
      value: show(name),
      ...finding,
    }));
  });
  refuseLacking(rights, ungranted(rights, needs, ownerOfVolume(tx, volume)));
}

/** A folder's snapshot holds files of its node, which the caller may have no grant to read. */
function checkReadable(guard: Guard, asked: ClientWrite, typed: string | undefined): void {
  const { tx, rights } = guard;
  const name = ownVolume(guard, typed);
  checkBackupSecrets(guard, asked, name);
  const job = findJob(tx, name);
  const isBound = job?.homes.some((home) => home.id === name && home.isBound);
  // The record goes with its service, but that of the repository stays.
  const stored = [...tx.all("backupRepository")].filter(({ volume }) => volume === name);
  const lasts = [tx.get("volumeBackup", name)?.last, ...stored];
  if (!isBound && lasts.some((last) => isBoundSeries(last?.series ?? "")))
    deny(`the last backup of ${show(name)} is of a folder that it no longer binds. Ask an admin`);
  if (!isBound && parseFolderName(name) === undefined) return;
  const { spec, owner } = job?.service ?? deny(`no service backs up ${show(name)}. Ask an admin`);
  const lacking = lackedFor(tx, rights, spec, owner).filter(reachesNode);
  refuseLacking(rights, lacking, `reading ${name} is refused, because ${spec.Name} has `);
}

/** For the requests that give tasks other data. A path stands for the folders of all stacks. */
const ofHomes: Check = (guard, asked) => {
  const { Names = [] } = argumentsOf(asked, object({ Names: list(string) }));
  if (Names.some(meansFolder)) deny("only an admin gives a folder another home");
  const names = Names.map((name) => ownVolume(guard, name));
  requireWritable(guard.tx, guard.rights, names);
};

/** Leaving gives no folder another home, so a team may leave its own service's. */
const ofLeft: Check = (guard, asked) => {
  const { tx, rights } = guard;
  const { Names = [] } = argumentsOf(asked, object({ Names: list(string) }));
  for (const name of Names.filter(meansFolder)) {
    if (parseFolderName(name) === undefined)
      deny(
        `a path stands for the folders of all stacks: write yours as ${show(`SERVICE:${name}`)}`,
      );
    const records = releasesOf(tx, name);
    if (records.length === 0 || !records.every(({ owner }) => owns(rights, owner)))
      deny(`the folder ${show(name)} is in no stack of ${rights.name}`);
  }
  const volumes = Names.flatMap((name) => (meansFolder(name) ? [] : ownVolume(guard, name)));
  requireWritable(tx, rights, volumes);
};

/** Another stack's claim gets the same answer as one that does not exist. */
const ofClaims: Check = ({ tx, rights }, asked) => {
  const own = claimsIn(tx).routes.filter(({ owner }) => owns(rights, owner));
  for (const place of (argumentsOf(asked, CLAIMED_PLACES).Places ?? []).map(parseClaimedPlace)) {
    if (!own.some((claim) => claim.place === place)) refuseUnclaimed(place);
  }
};

const ofParent: Check = ({ rights }, { subject }) => {
  if (hasPreviewsOf(rights, subject)) return;
  const give = sh`skep access update ${rights.name} --previews ${subject}`;
  deny(
    `${rights.name} may not deploy previews of ${show(subject)}. An admin allows it with: ${give}`,
  );
};

/** Another team's preview gets the same answer as one that does not exist. */
const ofPreview: Check = ({ tx, rights }, { subject }) => {
  if (!owns(rights, tx.get("ownedStack", subject)?.owner)) refuseUnknownPreview(subject);
};

const RESTORED = object({ Volumes: list(object({ Name: string, From: string })) });

const CLUSTER_ACTIONS: Readonly<Record<string, Check>> = {
  "deploy-stack": ofStackFile,
  "roll-back-stack": ofStack,
  "check-stack-rollback": ofStack,
  "announce-stack-removal": ofStack,
  "change-variables": ofStack,
  "forget-variables": ofStack,
  "open-preview": ofParent,
  "remove-preview": ofPreview,
  "drop-http-claims": ofClaims,
  "record-upload": ofStack,
  "remove-upload": ofStack,
  "stop-services": ofServices,
  "start-services": ofServices,
  "restart-services": ofServices,
  "run-service": (guard, { subject }) => {
    const { spec, owner } = ownService(guard, subject);
    const lacking = lackedFor(guard.tx, guard.rights, spec, owner);
    refuseLacking(guard.rights, lacking, `a run of ${spec.Name} is refused, because it has `);
  },
  "run-from-file": ofStackFile,
  "start-run": ofService,
  "hold-run": ofService,
  "back-up-volume": ofNamedVolume,
  "accept-backup-change": ofNamedVolume,
  "list-snapshots": (guard, asked) =>
    checkBackupSecrets(guard, asked, ownVolume(guard, argumentsOf(asked, NAMED).Name)),
  "plan-extraction": (guard, asked) => checkReadable(guard, asked, argumentsOf(asked, NAMED).Name),
  "restore-volumes": (guard, asked) => {
    const { Volumes = [] } = argumentsOf(asked, RESTORED);
    const names = Volumes.map(({ Name }) => ownVolume(guard, Name));
    for (const { Name, From } of Volumes) {
      if (From === undefined) checkBackupSecrets(guard, asked, ownVolume(guard, Name));
      else checkReadable(guard, asked, From);
    }
    requireWritable(guard.tx, guard.rights, names);
  },
  "use-copies": ofHomes,
  "forget-volumes": ofHomes,
  "leave-volumes": ofLeft,
  "move-volume": ofNamedVolume,
  "cancel-volume-move": (guard, { subject }) => {
    const { volumes = [{ name: subject }] } = guard.tx.get("volumeMove", subject) ?? {};
    for (const { name } of volumes) ownVolume(guard, name);
  },
  "discard-old-copies": ofVolume,
  "discard-copies": ofVolume,
  "remove-volume": ofVolume,
};

/** True if the action's subject is a stack that it writes to. */
export function isStackAction(name: string): boolean {
  return CLUSTER_ACTIONS[name] === ofStack || CLUSTER_ACTIONS[name] === ofStackFile;
}

const SERVICE_ACTIONS: readonly string[] = [
  ...["restart", "rollback", "promote-update", "pause-update", "resume-update", "abort-update"],
  ...["run", "pause-schedule", "resume-schedule", "rebalance", "pin", "unpin", "accept-data"],
];

function ofObject({ tx, rights }: Guard, { name, subject }: ClientWrite): void {
  const kind = MEMBER_KINDS.find((one) => one === name);
  const stored = kind && tx.get(kind, subject as IdOf<typeof kind>);
  if (stored && !owns(rights, stored.owner)) {
    deny(`the ${name} ${subject} is in no stack of ${rights.name}`);
  }
}

function checkOf({ call, name }: ClientWrite): Check | undefined {
  if (call === "service-action") return SERVICE_ACTIONS.includes(name) ? ofService : undefined;
  if (call !== "cluster-action")
    return MEMBER_KINDS.some((one) => one === name) ? ofObject : undefined;
  return Object.hasOwn(CLUSTER_ACTIONS, name) ? CLUSTER_ACTIONS[name] : undefined;
}

/** What no list has takes an admin. */
export function checkRequest(guard: Guard, asked: ClientWrite): void {
  const check = checkOf(asked);
  const what = asked.call.endsWith("action") ? asked.name : `${asked.call} ${asked.name}`;
  requireRole(guard.rights, check === undefined ? "admin" : "deploy", what);
  check?.(guard, asked);
}
