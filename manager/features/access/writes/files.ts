/** Judges a limited caller's change of the data that the name of a secret or a config leads to. */
import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import { fullNamesOf } from "../../../../shared/domain/labels/service-labels.ts";
import type { Config, FileKind, Secret } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { filesOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { nameKey } from "../../../store/schema.ts";
import { refuseFeeding, specsInEffect } from "../needs/entry.ts";
import { SECRET_NAMING_LABELS } from "../needs/labels.ts";
import { deny, owns } from "../needs/lacking.ts";
import { secretOfLabel } from "../needs/names.ts";
import type { Guard } from "./guard.ts";

/**
 * A duty rolls new data out later, in nobody's name, and labels find a secret by its name each
 * time. Call this after the write, so that it sees what the names mean from then on.
 */
export function judgeFileUsers(
  { tx, rights }: Guard,
  kind: FileKind,
  file: Secret | Config,
  isRemoved = false,
): void {
  const { Name = "" } = file.spec;
  const isIt = (name: string | undefined): boolean => nameKey(name) === nameKey(Name);
  const what = `${isRemoved ? "the removal of" : "new data in"} the ${kind} ${Name}`;
  const refuseOthers = (): never =>
    deny(`${what} would count outside the stacks of ${rights.name}, where that name is in use`);
  const isInLabel = (spec: ServiceSpec): boolean =>
    kind === "secret" &&
    SECRET_NAMING_LABELS.some((label) => {
      const name = labelOf(spec, label);
      if (name === undefined) return false;
      if (isRemoved) return fullNamesOf(spec, name).some(isIt);
      return secretOfLabel({ tx, spec }, name)?.id === file.id;
    });
  const isMounted = (spec: ServiceSpec): boolean =>
    !isRemoved && filesOf(spec).some((one) => one.kind === kind && isIt(one.name));
  for (const service of tx.all("service")) {
    for (const spec of specsInEffect(tx, service)) {
      const isNamed = isInLabel(spec);
      if (isNamed && !owns(rights, service.owner)) refuseOthers();
      if (isNamed || isMounted(spec)) refuseFeeding(tx, rights, { ...service, spec }, what);
    }
  }
  const ofCluster = [...tx.all("clusterBackup")].flatMap(({ secrets }) => Object.values(secrets));
  if (kind === "secret" && ofCluster.some(isIt)) refuseOthers();
}
