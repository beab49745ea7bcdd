/** Gives a spec the protections that its request does not end on purpose. README.md has the cases. */

import { withMonitorSocket } from "../../shared/domain/labels/read-only-socket.ts";
import { OFF } from "../../shared/domain/labels/service-labels.ts";
import { widenedPorts, withLimitedPorts } from "../../shared/domain/network/limited-ports.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import {
  PROTECTION_LABELS,
  withoutEnded,
  withPresentProtections,
} from "../../shared/domain/specs/protections.ts";
import type { Review } from "../judge/review.ts";
import { keepDatabasesPrivate } from "./database-ports.ts";
import { claimedPorts, type Earlier } from "./earlier.ts";
import { isNewReadOnlySocket } from "./new-socket.ts";
import { keepAddresses } from "./ports.ts";
import { revivedSecrets, rotatedSecretsOf, staleSecretText } from "./rotated-secrets.ts";
import { protectSocket } from "./socket.ts";

export interface Protected {
  /** The spec to check and to store. */
  readonly spec: ServiceSpec;
  /** Say what the service keeps although the request lacks it. */
  readonly notes: readonly string[];
}

/**
 * Every request that gives a service a spec begins with this, which also tells the rules of it.
 * @param stored undefined for a new service, or one that a rollback brings back
 */
export function protectSpec(
  earlier: Earlier,
  given: ServiceSpec,
  stored: Service | undefined,
  review: Review,
): Protected {
  const { intent, yes } = review;
  if (intent === "rollback") return protectRollback(earlier, given, stored, review);
  const { Name: name = "" } = given;
  const before = stored?.spec ?? {};
  const { spec, notes } = keepAddresses(earlier, given, before, { intent, client: yes.client });
  review.ask(spec, stored);
  const limits = intent !== "import" && isNewReadOnlySocket(spec, before);
  return {
    spec: withoutEnded(limits ? withMonitorSocket(spec) : spec),
    notes: [
      ...notes.map((note) => review.alter({ name, ...note })),
      ...keepDatabasesPrivate(earlier, spec, stored, review),
    ],
  };
}

/** An earlier spec says nothing of what came later. */
function protectRollback(
  earlier: Earlier,
  version: ServiceSpec,
  stored: Service | undefined,
  review: Review,
): Protected {
  const { Name: name = "" } = version;
  const present = stored?.spec ?? {};
  const socket = protectSocket(version, stored);
  const kept = withPresentProtections(socket.spec, present);
  const claimed = widenedPorts(kept, claimedPorts(earlier, kept, present));
  const spec = withLimitedPorts(kept, {}, claimed);
  review.ask(spec, stored);
  const labels = PROTECTION_LABELS.map((label) => label.name)
    .filter((label) => spec.Labels?.[label] !== version.Labels?.[label])
    .map((label) =>
      review.alter({
        name,
        text: `${name} keeps its present ${label}, because a rollback never removes a protection`,
        ahead: `To end that protection, set ${label}=${OFF}`,
      }),
    );
  const revived = revivedSecrets(earlier.tx, spec, stored);
  const stale = rotatedSecretsOf(earlier.tx, spec).filter((secret) => !revived.includes(secret));
  return {
    spec,
    notes: [
      ...labels,
      ...keepDatabasesPrivate(earlier, spec, stored, review),
      ...socket.notes,
      ...stale.map((secret) => staleSecretText(name, secret)),
    ],
  };
}
