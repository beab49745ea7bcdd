/** Shows a limited caller the store as if the other stacks did not exist. */

import { REBOOT_LABEL, withReboot } from "../../../../shared/domain/nodes/node-reboot.ts";
import type {
  Cluster,
  Config,
  Network,
  Secret,
  Service,
  Task,
} from "../../../../shared/domain/objects.ts";
import { withError } from "../../../../shared/domain/task-reasons/words.ts";
import { isGranted } from "../../../../shared/features/access/grants.ts";
import type { ServiceId, TaskId } from "../../../../shared/util/ids.ts";
import { ownerOfVolume } from "../../../store/owners.ts";
import { nameKey } from "../../../store/schema.ts";
import type { FrozenTx, ReadTx, TableName, Tables } from "../../../store/types.ts";
import { allGrants, type Rights, sees, seesValues } from "../rights.ts";
import {
  filteredConditions,
  filteredError,
  filteredText,
  filteredUpdate,
  type Known,
} from "./own-reasons.ts";
import { removedServicesOf } from "./removed-services.ts";
import { hidingValues } from "./without-values.ts";

type Lookup = Pick<ReadTx, "get" | "by" | "all">;

interface Sight {
  readonly rights: Rights;
  readonly tx: Lookup;
  /** Also true for a removed service, whose tasks may still be stopping. */
  seesService(id: string): boolean;
  readonly known: Known;
}

/** Returns the object as the caller may see it, or undefined. */
type Rule<Stored> = (object: Stored, sight: Sight) => Stored | undefined;

function when<Stored>(isSeen: (object: Stored, sight: Sight) => boolean): Rule<Stored> {
  return (object, sight) => (sight.rights.seesAll || isSeen(object, sight) ? object : undefined);
}

const never = (): undefined => undefined;

const RULES: { readonly [T in TableName]: Rule<Tables[T]> } = {
  // That label lists the services of all stacks.
  node: (node, { rights }) =>
    rights.seesAll || node.spec.Labels?.[REBOOT_LABEL] === undefined
      ? node
      : { ...node, spec: withReboot(node.spec, undefined) },
  service: ownService,
  task: ownTask,
  specRevision: when(({ serviceId }, { seesService }) => seesService(serviceId)),
  network: (network, { rights }) =>
    network.spec.Ingress === true ? network : ownOrGranted(rights, "network", network),
  secret: (secret, { rights }) => ownOrGranted(rights, "secret", secret),
  config: (config, { rights }) => ownOrGranted(rights, "config", config),
  cluster: withoutKeys,
  volumeHome: when(({ id }, { tx, rights }) => seesVolume(tx, rights, id)),
  volumeMove: when(({ volumes }, { tx, rights }) =>
    volumes.every(({ name }) => seesVolume(tx, rights, name)),
  ),
  volumeCopy: when(({ volume }, { tx, rights }) => seesVolume(tx, rights, volume)),
  volumeBackup: when(({ id }, { tx, rights }) => sees(rights, ownerOfVolume(tx, id))),
  backupRepository: when(({ volume }, { tx, rights }) => sees(rights, ownerOfVolume(tx, volume))),
  lastingVolume: when(({ name }, { tx, rights }) => seesVolume(tx, rights, name)),
  stackVersion: when(({ stack }, { tx, rights }) =>
    sees(rights, tx.get("ownedStack", stack)?.owner),
  ),
  stackVariables: when(({ id }, { tx, rights }) => sees(rights, tx.get("ownedStack", id)?.owner)),
  nodeMemory: never,
  serviceMemory: never,
  stackCommand: never,
  mountRecord: never,
  hostCertificate: never,
  stackOrigin: never,
  receiver: never,
  backupDrill: never,
  clusterBackup: never,
  access: (access, { rights }) => (access.name === rights.name ? access : undefined),
  ownedStack: when(({ owner }, { rights }) => sees(rights, owner)),
  previewSettings: never,
  ownedVolume: when(({ owner }, { rights }) => sees(rights, owner)),
  uploadedImage: when(({ owner }, { rights }) => sees(rights, owner)),
  auditRecord: when(
    ({ owners }, { rights }) => owners.length > 0 && owners.every((owner) => sees(rights, owner)),
  ),
};

function ownService(service: Service, { rights, known }: Sight): Service | undefined {
  const { owner, waitsFor, unmet, hold, updateStatus } = service;
  if (!sees(rights, owner)) return undefined;
  if (rights.seesAll || (waitsFor ?? hold ?? updateStatus) === undefined) return service;
  const own = (text: string): string => filteredText(text, known);
  return {
    ...service,
    ...(waitsFor !== undefined && { waitsFor: own(waitsFor) }),
    ...(unmet && { unmet: filteredConditions(unmet, known) }),
    ...(hold && {
      hold: {
        ...hold,
        reason: own(hold.reason),
        unmet: filteredConditions(hold.unmet ?? [], known),
      },
    }),
    ...(updateStatus && { updateStatus: filteredUpdate(updateStatus, known) }),
  };
}

function ownTask(task: Task, { rights, seesService, known }: Sight): Task | undefined {
  if (rights.seesAll) return task;
  if (!seesService(task.serviceId)) return undefined;
  const error = filteredError(task.status, known);
  return error === undefined ? task : { ...task, status: withError(task.status, error) };
}

/** Lists tasks and services only when a reason asks for them, because a frozen state has no indexes. */
function knownIn(tx: Lookup, rights: Rights, seesService: Sight["seesService"]): Known {
  let tasks: readonly Task[] | undefined;
  let services: ReadonlyMap<string, Service> | undefined;
  const named = (name: string): Service | undefined => {
    services ??= new Map(Array.from(tx.all("service"), (one) => [nameKey(one.spec.Name), one]));
    return services.get(nameKey(name));
  };
  return {
    seesTask(id) {
      const task = tx.get("task", id as TaskId);
      if (task !== undefined) return seesService(task.serviceId);
      tasks ??= [...tx.all("task")].filter(({ serviceId }) => seesService(serviceId));
      return tasks.some((one) => one.id.startsWith(id));
    },
    seesService: (name) => sees(rights, named(name)?.owner),
    isForeign(name) {
      const service = named(name);
      if (service === undefined || sees(rights, service.owner)) return false;
      return !isGranted(allGrants(rights), `service=${name}`);
    },
  };
}

/** The labels of a granted object would tell of its stack. */
function ownOrGranted<Stored extends Network | Secret | Config>(
  rights: Rights,
  kind: "network" | "secret" | "config",
  object: Stored,
): Stored | undefined {
  if (sees(rights, object.owner)) return object;
  if (!isGranted(allGrants(rights), `${kind}=${object.spec.Name}`)) return undefined;
  return { ...object, spec: { ...object.spec, Labels: {} } };
}

/** @param name a volume's name, or the name of a folder's home */
export function seesVolume(tx: Pick<ReadTx, "get" | "by">, rights: Rights, name: string): boolean {
  return sees(rights, ownerOfVolume(tx, name)) || isGranted(allGrants(rights), `volume=${name}:ro`);
}

/** Keeps only the settings that explain what the caller's tasks do. */
function withoutKeys(cluster: Cluster, { tx, rights }: Sight): Cluster {
  const { id, meta, spec, waitsForVolumes, maxTasks, restored, awaitedVolumes } = cluster;
  return {
    id,
    meta,
    spec: {
      Name: spec.Name ?? "default",
      ...(spec.ClientDefaults && { ClientDefaults: spec.ClientDefaults }),
    },
    rootCa: {
      certPem: "",
      keyPem: "",
      certDigest: "",
      joinTokenWorker: "",
      joinTokenManager: "",
      lastForcedRotation: 0,
    },
    defaultAddressPool: cluster.defaultAddressPool,
    subnetSize: cluster.subnetSize,
    dataPathPort: cluster.dataPathPort,
    unlockKey: new Uint8Array(),
    unlockKeyVersion: 0,
    removedNodes: [],
    networkKeys: [],
    encryptionKeyLamport: 0,
    ...(waitsForVolumes !== undefined && { waitsForVolumes }),
    ...(maxTasks !== undefined && { maxTasks }),
    ...(restored !== undefined && { restored }),
    ...(cluster.httpAccessLog && { httpAccessLog: true }),
    ...(cluster.auditKeepMs !== undefined && { auditKeepMs: cluster.auditKeepMs }),
    ...(awaitedVolumes !== undefined && {
      awaitedVolumes: awaitedVolumes.filter(({ name }) => seesVolume(tx, rights, name)),
    }),
  };
}

type Shown = <T extends TableName>(
  table: T,
  object: Tables[T] | undefined,
) => Tables[T] | undefined;

/** Returns a function that gives an object as the caller may see it, or undefined. */
export function shownTo(tx: Lookup, rights: Rights): Shown {
  let removed: ReadonlySet<string> | undefined;
  const seesService = (id: string): boolean => {
    const service = tx.get("service", id as ServiceId);
    if (service !== undefined) return sees(rights, service.owner);
    removed ??= new Set(removedServicesOf(tx, rights));
    return removed.has(id);
  };
  const sight = { rights, tx, seesService, known: knownIn(tx, rights, seesService) };
  const hide = seesValues(rights) ? undefined : hidingValues();
  return (table, object) => {
    const shown = object && RULES[table](object, sight);
    return shown && hide ? hide(table, shown) : shown;
  };
}

function frozenView(tx: FrozenTx, shown: Shown): FrozenTx {
  return {
    level: tx.level,
    get: (table, id) => shown(table, tx.get(table, id)),
    *all(table) {
      for (const object of tx.all(table)) {
        const one = shown(table, object);
        if (one !== undefined) yield one;
      }
    },
  };
}

/** Another stack's object is missing here: by id, by name and by a prefix of its id. */
export function visibleTo(tx: ReadTx, rights: Rights): ReadTx {
  const shown = shownTo(tx, rights);
  const each: ReadTx["each"] = (table, visit) =>
    tx.each(table, (object) => {
      const one = shown(table, object);
      if (one !== undefined) visit(one);
    });
  const among = <T extends TableName>(table: T, objects: readonly Tables[T][]): Tables[T][] =>
    objects.map((object) => shown(table, object)).filter((one) => one !== undefined);
  return {
    ...frozenView(tx, shown),
    index: tx.index,
    hides: (table, key) => tx.hides(table, key),
    each,
    by: (table, index, key) => among(table, tx.by(table, index, key)),
    byIdPrefix: (table, prefix, limit) =>
      among(table, tx.byIdPrefix(table, prefix, tx.count(table))).slice(0, limit),
    count(table) {
      let count = 0;
      each(table, () => count++);
      return count;
    },
  };
}

/** A frozen state has no indexes, so it shows no folder's home. */
export function frozenFor(frozen: FrozenTx, rights: Rights): FrozenTx {
  return frozenView(
    frozen,
    shownTo({ get: frozen.get, all: (table) => frozen.all(table), by: () => [] }, rights),
  );
}
