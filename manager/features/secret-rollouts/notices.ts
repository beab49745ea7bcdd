/** Reports the services that a rotation has not reached, because their update has gone back. */

import type { Notice } from "../../../shared/domain/verdict/problem.ts";
import { ownedBy, type Scene, serviceSubject } from "../../checks/finding.ts";
import { rotatedSecretsOf, staleSecretText } from "../../protections/rotated-secrets.ts";

/**
 * @notice rotated-secret A service has gone back to a value that `skep secret set` has replaced.
 */
export function rotatedSecretNotices({ tx }: Pick<Scene, "tx">): readonly Notice[] {
  const replaced = [...tx.all("secret")].filter(({ replacedBy }) => replacedBy !== undefined);
  const rolling = new Set(
    replaced.filter(({ rolloutAtMs }) => rolloutAtMs !== undefined).map(({ spec }) => spec.Name),
  );
  const users = new Set(replaced.flatMap(({ id }) => tx.by("service", "secret", id)));
  return [...users].flatMap((service) =>
    rotatedSecretsOf(tx, service.spec)
      .filter(({ spec }) => !rolling.has(spec.Name))
      .map((secret) => ({
        kind: "rotated-secret",
        text: `${staleSecretText(service.spec.Name ?? "", secret)}.`,
        services: [serviceSubject(service)],
        nodes: [],
        ...ownedBy([service.owner]),
      })),
  );
}
