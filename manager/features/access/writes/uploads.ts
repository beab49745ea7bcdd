/** Keeps a team's upload out of a service to which an admin gives more than the team's grants. */
import type { Service } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { imageOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { isGranted } from "../../../../shared/features/access/grants.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { refuse } from "../../../../shared/util/document.ts";
import { stackOfOwner } from "../../../store/owners.ts";
import type { ReadTx } from "../../../store/types.ts";
import { isPower } from "../needs/entry.ts";
import { needsOfService } from "../needs/needs.ts";
import type { Need } from "../needs/rules.ts";

/**
 * Any login of the stack may have uploaded an image under a name like `traefik:v3`. An admin who
 * means that image names its digest, and then skepd does not list it.
 * @param uploads the images that skepd has put in place of an admin's names
 */
export function checkUpload(tx: ReadTx, service: Service, uploads: readonly string[]): void {
  const { id, spec, owner } = service;
  const image = imageOf(spec);
  const stack = uploads.includes(image) ? stackOfOwner(tx, owner) : undefined;
  if (stack === undefined) return;
  const logins = [...tx.all("access")].filter(
    ({ role, stacks }) => role === "deploy" && stacks.includes(stack),
  );
  const allHave = ({ grant }: Need): boolean =>
    grant !== undefined &&
    (isGranted(tx.get("ownedStack", stack)?.grants ?? [], grant) ||
      (logins.length > 0 && logins.every(({ grants }) => isGranted(grants, grant))));
  const powersOf = (one: ServiceSpec): readonly Need[] =>
    needsOfService({ tx, spec: one, stack, isOwn: (other) => other === owner }).filter(
      (need) => isPower(need) && !allHave(need),
    );
  const before = tx.get("service", id)?.spec ?? {};
  const had = imageOf(before) === image ? powersOf(before).map(({ grant }) => grant) : [];
  const added = powersOf(spec).find(({ grant }) => !had.includes(grant));
  if (added === undefined) return;
  const [name = ""] = image.split("@");
  const why =
    `${name} is an upload of the stack ${stack}, whose logins have no grant for ` +
    `${added.field}: ${added.value}`;
  const remove = sh`skep image rm ${name} --stack ${stack}`;
  refuse(
    "TaskTemplate.ContainerSpec.Image",
    `${why}. To run it, name ${image}. To give the name back, run \`${remove}\``,
    "FAILED_PRECONDITION",
  );
}
