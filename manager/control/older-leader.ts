/**
 * Protects a request that a manager forwards to a leader of an older release. That leader would
 * store a field without acting on it, and cannot say that its version is the reason for a refusal.
 */

import { FEATURE_LEVEL, levelOf, runsVersion } from "../../shared/domain/feature-level.ts";
import type { Label } from "../../shared/domain/labels/service-labels.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { conform, list, map, object, parseJson, string } from "../../shared/util/document.ts";
import { isBecause } from "../../shared/util/error-reason.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId, ServiceId } from "../../shared/util/ids.ts";
import { aboveLevel } from "../store/cluster-level.ts";
import { featuresByTable, newFeature } from "../store/new-feature.ts";
import { KINDS, TABLE_NAMES } from "../store/schema.ts";
import type { ReadTx, TableName } from "../store/types.ts";
import { respellLabels } from "./respell-labels.ts";

/** The fields of the requests that create or update an object, or deploy a stack. */
interface Forwarded {
  readonly kind?: string;
  readonly id?: string;
  readonly specJson?: Uint8Array;
  readonly action?: string;
  readonly argumentsJson?: Uint8Array;
}

/** Undefined unless the leader is below this build's level. */
function olderLeader(tx: ReadTx, leaderId: NodeId): Node | undefined {
  const leader = tx.get("node", leaderId);
  return leader && Math.max(levelOf(leader), tx.level) < FEATURE_LEVEL ? leader : undefined;
}

/** Throws if the request's spec has a field or a label that the leader does not know. */
export function checkLeaderKnows(
  tx: ReadTx,
  leaderId: NodeId,
  request: Forwarded,
  labels: readonly Label[],
): void {
  const leader = olderLeader(tx, leaderId);
  if (leader === undefined) return;
  const features = featuresByTable(labels);
  for (const { table, id, typed } of writesOf(tx, request)) {
    const stored = tx.get("service", id as ServiceId)?.spec;
    const spec = table === "service" ? respellLabels(typed as ServiceSpec, labels, stored) : typed;
    const feature = newFeature(features[table], tx.get(table, id), { spec }, levelOf(leader));
    if (feature !== undefined) throw aboveLevel(tx, feature);
  }
}

const LABELLED = object({ Name: string, Labels: map(string) });
const DEPLOY = object({ Spec: object({ Services: list(LABELLED) }) });

interface Write {
  readonly table: TableName;
  readonly id: string;
  readonly typed: unknown;
}

/** Of a stack's deploy, only the services' labels count. */
function writesOf(tx: ReadTx, request: Forwarded): readonly Write[] {
  const { kind, id = "", specJson, action, argumentsJson } = request;
  if (action === "deploy-stack" && argumentsJson !== undefined) {
    const services = conform(parseJson(argumentsJson), DEPLOY, "").Spec?.Services ?? [];
    return services.map(({ Name = "", Labels }) => ({
      table: "service",
      id: tx.by("service", "name", Name)[0]?.id ?? "",
      typed: { Labels },
    }));
  }
  const table = TABLE_NAMES.find((name) => name === kind);
  const shape = table && KINDS[table].spec;
  if (table === undefined || !shape || specJson === undefined) return [];
  return [{ table, id, typed: conform(parseJson(specJson), shape, "") }];
}

/** Rewords the refusal of a call or an action that the leader lacks. Returns other errors as they are. */
export function explainRefusal(tx: ReadTx, leaderId: NodeId, error: unknown): unknown {
  const leader = olderLeader(tx, leaderId);
  if (!isBecause(error, "unknown-call") || leader === undefined) return error;
  const runs = runsVersion(leader.description?.skepVersion);
  return new ClusterError(
    "FAILED_PRECONDITION",
    `the leading manager ${hostnameOf(leader)} ${runs} and does not know this command: ` +
      `upgrade it to Skep ${SKEP_VERSION}, or demote it`,
    { cause: error },
  );
}
