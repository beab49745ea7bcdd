/** Tells what a plan changed. */

import type {
  FieldChange,
  PlannedObject,
  PlanReport,
} from "../../../shared/domain/api/plan-report.ts";
import type { Config, Secret } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NetworkId, NodeId } from "../../../shared/util/ids.ts";
import { renderSwarmSpec } from "../../gateway/render-swarm.ts";
import type { ReadTx } from "../../store/types.ts";
import { type Rights, sees } from "../access/rights.ts";
import type { ChangeLog } from "./change-log.ts";
import { fieldChanges } from "./field-changes.ts";
import { actionOf, type Pair } from "./pair.ts";
import { serviceChanges } from "./service-changes.ts";

/** @param rights of a limited caller, which gets only its own objects */
export function reportOn(
  tx: ReadTx,
  log: ChangeLog,
  now: Instant,
  rights?: Rights,
): PlanReport["Objects"] {
  const objects = [
    ...networkChanges(tx, log),
    ...fileChanges(tx, log, "secret"),
    ...fileChanges(tx, log, "config"),
    ...serviceChanges(tx, log, now),
    ...nodeChanges(tx, log),
    ...swarmChanges(tx, log),
  ];
  if (rights === undefined) return objects;
  return objects.filter(({ Kind, ID }) => {
    if (Kind === "node" || Kind === "swarm") return false;
    return sees(rights, (tx.get(Kind, ID as never) ?? log.of(Kind).get(ID))?.owner);
  });
}

/** Empty if nothing is different. */
function planned(
  Kind: PlannedObject["Kind"],
  ID: string,
  Name: string,
  pair: Pair<object>,
): readonly PlannedObject[] {
  const [before, after] = pair;
  const Action = actionOf(pair);
  const Changes = after === undefined ? [] : fieldChanges(before ?? {}, after);
  if (before === after || (Action === "update" && Changes.length === 0)) return [];
  return [{ Kind, ID, Name, Action, Changes }];
}

function networkChanges(tx: ReadTx, log: ChangeLog): readonly PlannedObject[] {
  return [...log.of("network")].flatMap(([id, before]) => {
    const after = tx.get("network", id as NetworkId);
    return planned("network", id, (after ?? before)?.spec.Name ?? "", [before?.spec, after?.spec]);
  });
}

/** New data is a new object of the same name. Data is never shown. */
function fileChanges(
  tx: ReadTx,
  log: ChangeLog,
  kind: "secret" | "config",
): readonly PlannedObject[] {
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
    const [change] = planned(kind, id, name, [document(old), document(current)]);
    return change === undefined ? [] : [{ ...change, Changes: change.Changes.map(withoutData) }];
  });
}

function nodeChanges(tx: ReadTx, log: ChangeLog): readonly PlannedObject[] {
  return [...log.of("node")].flatMap(([id, before]) => {
    const after = tx.get("node", id as NodeId);
    const name = (after ?? before)?.description?.hostname ?? id;
    return planned("node", id, name, [before?.spec, after?.spec]);
  });
}

function swarmChanges(tx: ReadTx, log: ChangeLog): readonly PlannedObject[] {
  return [...log.of("cluster")].flatMap(([id, before]) => {
    const [after] = tx.all("cluster");
    const specs = [before, after].map((cluster) => cluster && renderSwarmSpec(cluster.spec));
    return planned("swarm", id, after?.spec.Name ?? "default", [specs[0], specs[1]]);
  });
}
