/** Tells what a plan changed. */

import type {
  FieldChange,
  PlannedObject,
  PlanReport,
} from "../../../shared/domain/api/plan-report.ts";
import type { Config, Secret } from "../../../shared/domain/objects.ts";
import { NETWORK_SPEC, SECRET_SPEC, SWARM_SPEC } from "../../../shared/domain/spec.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { Shape } from "../../../shared/util/document.ts";
import type { NetworkId, NodeId } from "../../../shared/util/ids.ts";
import { renderSwarmSpec } from "../../gateway/render-swarm.ts";
import type { ReadTx } from "../../store/types.ts";
import { type Rights, sees } from "../access/rights.ts";
import type { ChangeLog } from "./change-log.ts";
import { fieldChanges, shownChanges } from "./field-changes.ts";
import { actionOf, type Pair } from "./pair.ts";
import { serviceChanges } from "./service-changes.ts";

/**
 * @param showsValues true if the caller has asked for private values, such as variables
 * @param rights of a limited caller, which gets only its own objects
 */
export function reportOn(
  tx: ReadTx,
  log: ChangeLog,
  now: Instant,
  showsValues: boolean,
  rights?: Rights,
): PlanReport["Objects"] {
  const objects = [
    ...networkChanges(tx, log, showsValues),
    ...fileChanges(tx, log, "secret", showsValues),
    ...fileChanges(tx, log, "config", showsValues),
    ...serviceChanges(tx, log, now, showsValues),
    ...nodeChanges(tx, log),
    ...swarmChanges(tx, log, showsValues),
  ];
  if (rights === undefined) return objects;
  return objects.filter(({ Kind, ID }) => {
    if (Kind === "node" || Kind === "swarm") return false;
    return sees(rights, (tx.get(Kind, ID as never) ?? log.of(Kind).get(ID))?.owner);
  });
}

type Compare = (before: object, after: object) => readonly FieldChange[];

function comparing(shape: Shape<object>, showsValues: boolean): Compare {
  return (before, after) => shownChanges(before, after, shape, showsValues);
}

/** Empty if nothing is different. */
function planned(
  Kind: PlannedObject["Kind"],
  ID: string,
  Name: string,
  pair: Pair<object>,
  compare: Compare,
): readonly PlannedObject[] {
  const [before, after] = pair;
  const Action = actionOf(pair);
  const Changes = after === undefined ? [] : compare(before ?? {}, after);
  if (before === after || (Action === "update" && Changes.length === 0)) return [];
  return [{ Kind, ID, Name, Action, Changes }];
}

function networkChanges(
  tx: ReadTx,
  log: ChangeLog,
  showsValues: boolean,
): readonly PlannedObject[] {
  const compare = comparing(NETWORK_SPEC, showsValues);
  return [...log.of("network")].flatMap(([id, before]) => {
    const after = tx.get("network", id as NetworkId);
    const name = (after ?? before)?.spec.Name ?? "";
    return planned("network", id, name, [before?.spec, after?.spec], compare);
  });
}

/** New data is a new object of the same name. Data is never shown. */
function fileChanges(
  tx: ReadTx,
  log: ChangeLog,
  kind: "secret" | "config",
  showsValues: boolean,
): readonly PlannedObject[] {
  const compare = comparing(SECRET_SPEC, showsValues);
  const before = new Map<string, Secret | Config | undefined>();
  for (const [id, file] of log.of(kind)) {
    const name = (file ?? tx.get(kind, id as Secret["id"] & Config["id"]))?.spec.Name;
    if (name === undefined) continue;
    const isCurrent = file !== undefined && file.replacedBy === undefined;
    before.set(name, isCurrent ? file : before.get(name));
  }
  const document = (file: Secret | Config | undefined): object | undefined =>
    file && { Labels: file.spec.Labels, Data: file.id };
  const withoutData = (change: FieldChange): FieldChange =>
    change.Field === "Data" ? { Field: "Data" } : change;
  return [...before].flatMap(([name, old]) => {
    const [current] = tx.by(kind, "name", name);
    const id = (current ?? old)?.id ?? "";
    const [change] = planned(kind, id, name, [document(old), document(current)], compare);
    return change === undefined ? [] : [{ ...change, Changes: change.Changes.map(withoutData) }];
  });
}

function nodeChanges(tx: ReadTx, log: ChangeLog): readonly PlannedObject[] {
  return [...log.of("node")].flatMap(([id, before]) => {
    const after = tx.get("node", id as NodeId);
    const name = (after ?? before)?.description?.hostname ?? id;
    return planned("node", id, name, [before?.spec, after?.spec], fieldChanges);
  });
}

function swarmChanges(tx: ReadTx, log: ChangeLog, showsValues: boolean): readonly PlannedObject[] {
  const compare = comparing(SWARM_SPEC, showsValues);
  return [...log.of("cluster")].flatMap(([id, before]) => {
    const [after] = tx.all("cluster");
    const specs = [before, after].map((cluster) => cluster && renderSwarmSpec(cluster.spec));
    return planned("swarm", id, after?.spec.Name ?? "default", [specs[0], specs[1]], compare);
  });
}
