/** Keeps a request from ending a protection that it does not name. README.md has the rules. */

import { type Guard, passGuard } from "../../shared/domain/api/guard.ts";
import { OFF } from "../../shared/domain/labels/service-labels.ts";
import { widenedPorts, withLimitedPorts } from "../../shared/domain/network/limited-ports.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import {
  PROTECTION_LABELS,
  withoutEnded,
  withPresentProtections,
} from "../../shared/domain/specs/protections.ts";
import type { ManagerFeature } from "../api/feature.ts";
import { databasePortDoubts } from "./database-ports.ts";
import { claimedPorts, type Earlier } from "./earlier.ts";
import { protectNewSocket } from "./new-socket.ts";
import { openPortDoubts } from "./open-ports.ts";
import { protectPorts } from "./ports.ts";
import { protectSecrets } from "./rotated-secrets.ts";
import { lostRuleDoubts } from "./rules.ts";
import { protectSocket } from "./socket.ts";

export interface Protected {
  /** The spec to check and to store. */
  readonly spec: ServiceSpec;
  /** For `passGuard`. */
  readonly doubts: readonly string[];
  /** Say what the service keeps although the request lacks it. */
  readonly notes: readonly string[];
}

/**
 * For a client's own spec.
 * @param isImport true for a service from a Swarm, which has its ports and mounts already
 */
export function protectSpec(
  earlier: Earlier,
  given: ServiceSpec,
  stored: Service | undefined,
  guard: Guard | undefined,
  isImport = false,
): Protected {
  const before = stored?.spec ?? {};
  const ports = protectPorts(earlier, given, before, guard);
  const socket = protectNewSocket(earlier.tx, ports.spec, isImport ? given : before, guard);
  const doubts = [
    ...lostRuleDoubts(earlier, given, stored, guard),
    ...ports.doubts,
    ...(isImport ? [] : databasePortDoubts(earlier, ports.spec, before, guard)),
    ...(isImport ? [] : openPortDoubts(ports.spec, before, guard)),
    ...socket.doubts,
  ];
  return { spec: withoutEnded(socket.spec), doubts, notes: ports.notes };
}

/**
 * For an earlier spec, which says nothing of what came later.
 * @param stored undefined if the rollback brings back a removed service
 */
export function protectRollback(
  earlier: Earlier,
  version: ServiceSpec,
  stored: Service | undefined,
  guard: Guard | undefined,
): Protected {
  const present = stored?.spec ?? {};
  const socket = protectSocket(version, stored);
  const kept = withPresentProtections(socket.spec, present);
  const claimed = widenedPorts(kept, claimedPorts(earlier, kept, present));
  const spec = withLimitedPorts(kept, {}, claimed);
  const notes = PROTECTION_LABELS.filter(
    ({ name }) => spec.Labels?.[name] !== version.Labels?.[name],
  ).map(
    ({ name }) =>
      `${spec.Name} keeps its present ${name}, because a rollback opens nothing. To end that protection, set ${name}=${OFF}`,
  );
  const secrets = protectSecrets(earlier.tx, spec, stored, guard);
  return {
    spec,
    doubts: [...lostRuleDoubts(earlier, spec, stored, guard), ...secrets.doubts],
    notes: [...notes, ...socket.notes, ...secrets.notes],
  };
}

/** For the rollback of a service without its stack. */
export function protectServiceRollback(
  earlier: Earlier,
  version: ServiceSpec,
  stored: Service,
  guard: Guard | undefined,
  features: readonly ManagerFeature[],
): Protected {
  const own = protectRollback(earlier, version, stored, guard);
  const all = [
    own,
    ...features.flatMap((one) => one.checkRollback?.(earlier.tx, own.spec, stored, guard) ?? []),
  ];
  return {
    spec: own.spec,
    doubts: all.flatMap(({ doubts }) => doubts),
    notes: all.flatMap(({ notes }) => notes),
  };
}

/** Throws unless the request accepts the doubts. Returns the warnings for the client. */
export function passProtections(
  { doubts, notes }: Protected,
  guard: Guard | undefined,
): readonly string[] {
  return [...passGuard(doubts, guard), ...notes];
}
