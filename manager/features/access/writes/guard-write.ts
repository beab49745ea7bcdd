/**
 * On the leader: gives a client's write a transaction that stamps owners, and that checks each
 * object which a limited caller stores. So every way to a spec meets the same rule: a create, a
 * rollback, a run, a stack's deploy, its check and a plan.
 */

import type {
  Config,
  FileKind,
  Network,
  Secret,
  Service,
  StackVariables,
  StackVersion,
} from "../../../../shared/domain/objects.ts";
import { object } from "../../../../shared/util/document.ts";
import type { ClientWrite, ServiceCheck } from "../../../api/feature.ts";
import { ownerByLabel } from "../../../store/owners.ts";
import type { IdOf, ReadTx, TableName, Tables, WriteTx } from "../../../store/types.ts";
import { stackOf } from "../../stacks/members.ts";
import { parseDeploy } from "../../stacks/parse-deploy.ts";
import { deny, refuseLacking, sceneOf, ungranted } from "../needs/lacking.ts";
import { needsOfFile, needsOfNetwork } from "../needs/needs.ts";
import { type Rights, rightsOf, rightsOfPreview } from "../rights.ts";
import { argumentsOf, checkRequest } from "./actions.ts";
import { judgeFileUsers } from "./files.ts";
import { checkRelabelling, type Guard, ownerOfNew } from "./guard.ts";
import { isHiddenFrom } from "./hide-others.ts";
import {
  checkLoginValues,
  type LoginValues,
  loginValuesIn,
  withDeployer,
  withLogin,
} from "./login-values.ts";
import { isPreviewAction, previewWrittenBy, refuseEndedPreview } from "./previews.ts";
import { judgeService, originOf, withoutStoredLogin } from "./services.ts";
import {
  carriedWarnings,
  checkNewVersion,
  checkOwnVolumes,
  claimVolumes,
  sharingWarnings,
  withConfined,
  withOwner,
} from "./stamps.ts";
import { requireWritableObject } from "./tables.ts";
import { checkUpload } from "./uploads.ts";
import { checkWritten } from "./written.ts";

type Member = Network | Secret | Config;

const guards: WeakMap<ReadTx, Guard> = new WeakMap();

export function guardWrite<R>(tx: WriteTx, asked: ClientWrite, write: (tx: WriteTx) => R): R {
  const rights = rightsOf(tx, asked.caller, asked.now);
  refuseEndedPreview(tx, asked);
  const ofCaller = rights && admit(tx, asked, rights, rights.name);
  if (isPreviewAction(asked)) return write(tx);
  const preview = previewWrittenBy(tx, asked);
  const guard = preview ? admit(tx, asked, rightsOfPreview(tx, preview), rights?.name) : ofCaller;
  // No value gains anything in a preview, whose rights are the same for every caller.
  const values = preview ? () => [] : loginValuesIn(tx, asked, rights);
  if (guard === undefined) {
    const { images = [] } = asked.caller;
    return write(tx.count("ownedStack") === 0 ? tx : guarded(tx, undefined, values, images));
  }
  const limited = guarded(tx, guard, values);
  guards.set(limited, guard);
  return write(limited);
}

/** Checks the request itself, and returns the guard for its writes. */
function admit(tx: WriteTx, asked: ClientWrite, rights: Rights, login: string | undefined): Guard {
  const { images = [] } = asked.caller;
  const { isCheck = false } =
    asked.name === "deploy-stack" ? parseDeploy(argumentsOf(asked, object({}))) : {};
  // `skep up` asks for a check before it builds its images.
  const mayRun = (image: string): boolean =>
    isCheck || login === undefined || images.includes(image);
  const guard: Guard = {
    tx,
    rights: { ...rights, typedNetworks: checkWritten(tx, rights, asked) },
    login,
    mayRun,
    isCheck,
    originals: new Map(Array.from(tx.all("service"), (one) => [one.id, one])),
    claimed: new Set(),
  };
  checkRequest(guard, asked);
  return guard;
}

/** Judges a spec before the other features do, whose refusals could quote another stack's secret. */
export const checkFirst: ServiceCheck = (tx, spec, stored) => {
  const guard = guards.get(tx);
  if (guard === undefined) {
    if (tx.count("ownedVolume") === 0) return [];
    return [...sharingWarnings(tx, spec, stored), ...carriedWarnings(tx, spec, stored)];
  }
  judgeService(guard, spec, stored && guard.originals.get(stored.id));
  return [];
};

function admitService(tx: WriteTx, guard: Guard | undefined, given: Service): Service {
  const before = tx.get("service", given.id);
  const { spec } = given;
  if (guard === undefined) {
    const known = before ?? originOf(tx, spec);
    const service = withOwner(given, given.owner ?? (known ? known.owner : ownerByLabel(tx, spec)));
    if (spec === before?.spec) return service;
    checkOwnVolumes(tx, service, known?.spec);
    claimVolumes(tx, service, false);
    return withConfined(tx, undefined, service);
  }
  const original = guard.originals.get(given.id);
  const service = withOwner(given, judgeService(guard, spec, original));
  for (const name of claimVolumes(tx, service, true)) guard.claimed.add(name);
  return withConfined(
    tx,
    guard.rights,
    withoutStoredLogin(service, original ?? originOf(tx, spec)),
  );
}

function admitMember(
  tx: WriteTx,
  guard: Guard | undefined,
  table: FileKind | "network",
  given: Member,
): Member {
  const before = tx.get(table, given.id as IdOf<typeof table>);
  const isVersion = before === undefined && "version" in given;
  if (isVersion) checkNewVersion(tx, given);
  const isNew = before === undefined && !isVersion;
  const { spec } = given;
  if (guard === undefined) return isNew ? withOwner(given, ownerByLabel(tx, spec)) : given;
  if (spec === before?.spec) return given;
  if (!isNew) checkRelabelling(guard, before ?? { ...given, spec: {} }, spec);
  const member = isNew
    ? withOwner(given, ownerOfNew(guard, spec.Name ?? "", stackOf(given)))
    : given;
  const scene = sceneOf(tx, guard.rights, spec, member.owner);
  const needs =
    table === "network"
      ? needsOfNetwork(spec as Network["spec"], scene)
      : needsOfFile(spec as Secret["spec"], scene);
  refuseLacking(guard.rights, ungranted(guard.rights, needs, member.owner));
  return member;
}

function isFile(table: TableName): table is FileKind {
  return table === "secret" || table === "config";
}

/** True if the file's name leads to this version. */
function isNewest(object: object | undefined): object is Secret | Config {
  return object !== undefined && (object as Secret).replacedBy === undefined;
}

/**
 * @param guard undefined for an admin
 * @param uploads the images of teams that skepd has put in place of an admin's names
 */
function guarded(
  tx: WriteTx,
  guard: Guard | undefined,
  values: LoginValues,
  uploads: readonly string[] = [],
): WriteTx {
  const store = <T extends TableName>(
    call: "create" | "update",
    table: T,
    given: Tables[T],
  ): void => {
    const before = tx.get(table, given.id as IdOf<T>);
    if (guard && before) requireWritableObject(guard, table, before);
    let admitted: object = given;
    if (table === "service") admitted = admitService(tx, guard, given as Service);
    else if (table === "network" || isFile(table)) {
      admitted = admitMember(tx, guard, table, given as Member);
    } else if (table === "stackVariables" && guard) {
      admitted = withLogin(guard, given as StackVariables);
    } else if (table === "stackVersion" && guard) {
      admitted = withDeployer(guard, given as StackVersion);
    }
    if (table === "service") checkLoginValues(tx, admitted as Service, values);
    if (table === "service" && uploads.length > 0) checkUpload(tx, admitted as Service, uploads);
    if (guard) requireWritableObject(guard, table, admitted as Tables[T], before === undefined);
    tx[call](table, admitted as Tables[T]);
    if (guard && isFile(table) && isNewest(admitted) && !isNewest(before)) {
      judgeFileUsers(guard, table, admitted);
    }
  };
  return {
    index: tx.index,
    nowMs: tx.nowMs,
    get level() {
      return tx.level;
    },
    get: (table, id) => tx.get(table, id),
    all: (table) => tx.all(table),
    each: (table, visit) => tx.each(table, visit),
    by: (table, index, key) => tx.by(table, index, key),
    byIdPrefix: (table, prefix, limit) => tx.byIdPrefix(table, prefix, limit),
    count: (table) => tx.count(table),
    hides: (table, key) => guard !== undefined && isHiddenFrom(guard.rights, tx, table, key),
    changes: () => tx.changes(),
    rehearse: (write, isGood) => tx.rehearse(write, isGood),
    create: (table, given) => store("create", table, given),
    update: (table, given) => store("update", table, given),
    remove(table, id) {
      const before = tx.get(table, id as IdOf<typeof table>);
      if (guard && before) requireWritableObject(guard, table, before);
      tx.remove(table, id);
      if (guard && table === "secret" && isNewest(before))
        judgeFileUsers(guard, table, before, true);
    },
    rewrite: (table, id) =>
      guard ? deny("only an admin repairs the state") : tx.rewrite(table, id),
    raiseLevel: () => deny("no request raises the feature level"),
  };
}
