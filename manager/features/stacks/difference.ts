/** Says how two versions of a stack differ, service by service and setting by setting. */

import { compareSettings } from "../../../shared/domain/api/compare-settings.ts";
import type { ServiceDifference, Setting } from "../../../shared/domain/api/settings-report.ts";
import { BUILD_RECORD_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { StackVersion } from "../../../shared/domain/objects.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import type { ReadTx } from "../../store/types.ts";
import { namesIn } from "../settings/names.ts";
import { settingsOf } from "../settings/settings.ts";
import { nameOf } from "./members.ts";

type Contents = Pick<StackVersion, "services" | "networks">;

export function differenceOf(
  tx: ReadTx,
  from: Contents,
  to: Contents,
): readonly ServiceDifference[] {
  const names = namesIn(tx, [...from.networks, ...to.networks]);
  const settingsIn = ({ services }: Contents): ReadonlyMap<string, readonly Setting[]> =>
    new Map(
      services.map((service) => [
        nameOf(service),
        settingsOf(service.spec, names).filter(isTelling),
      ]),
    );
  const [before, after] = [settingsIn(from), settingsIn(to)];
  return [...new Set([...before.keys(), ...after.keys()])]
    .sort(compareNames)
    .map((Service): ServiceDifference => {
      const [old, next] = [before.get(Service), after.get(Service)];
      if (old && next) return { Service, Action: "change", Changes: compareSettings(old, next) };
      const Changes = compareSettings(imageIn(old), imageIn(next));
      return { Service, Action: next ? "add" : "remove", Changes };
    })
    .filter(({ Action, Changes }) => Action !== "change" || Changes.length > 0);
}

/** Skep derives these labels, so they would repeat a change of the image. */
const DERIVED_LABELS = ["com.docker.stack.image", BUILD_RECORD_LABEL];

function isTelling({ Group, Name }: Setting): boolean {
  return Group !== "Labels" || !DERIVED_LABELS.includes(Name);
}

function imageIn(settings: readonly Setting[] = []): readonly Setting[] {
  return settings.filter(({ Group, Name }) => Group === "Container" && Name === "Image");
}

export function withoutPrivateValues(difference: ServiceDifference): ServiceDifference {
  const Changes = difference.Changes.map((change) => {
    const { From, To, ...rest } = change;
    return change.IsPrivate ? rest : change;
  });
  return { ...difference, Changes };
}
