/** The rule against a new password or user that a database with data would ignore. */

import type { MountRecord, Secret, Service } from "../../shared/domain/objects.ts";
import { sharesData, writtenBy } from "../../shared/domain/volumes/storage.ts";
import type { Harm } from "../../shared/node/judge.ts";
import { sh } from "../../shared/util/command-line.ts";
import { type ChangeRule, type ClientChange, renewedSecrets } from "../judge/change.ts";
import { versionsOf } from "../store/data-versions.ts";
import { firstStartOf, firstValuesOf } from "./first-values.ts";
import { hasOwnData, mayKnow, recordsWithFirstValues } from "./mounts/records.ts";

export const DATABASE_PASSWORD: ChangeRule = {
  id: "database-password",
  verdict: "asks",
  protects: "a database's clients",
  finds: "change a password, user or database name that the image reads only at its first start",
  instead: "change it in the database, and remove the variable with `service update --env-rm`",
  check(change) {
    const { before, after, services, intent } = change;
    if (intent === "import" || intent === "run") return [];
    const renewed = renewedSecrets(change);
    const followers = renewed
      .flatMap(({ spec }) => versionsOf(before, "secret", spec.Name ?? ""))
      .flatMap(({ id }) => after.by("service", "secret", id));
    const all = [...followers, ...services.flatMap(({ service }) => service ?? [])];
    const byId = new Map(all.filter(hasOwnData).map((one) => [one.id, one]));
    return [...byId.values()].flatMap((service) =>
      ignoredVariables(change, service, renewed).map((name) => harmOf(change, service, name)),
    );
  },
};

function ignoredVariables(
  change: ClientChange,
  service: Service,
  renewed: readonly Secret[],
): readonly string[] {
  const plain = (name: string): string => name.replace(/_FILE$/, "");
  const names = writtenBy(service).flatMap((storage) => {
    const values = Object.entries(
      firstValuesOf(change.after, service.spec, storage.target, renewed),
    );
    if (values.length === 0) return [];
    const earlier = earlierRecords(change, service, storage.name)
      .filter((record) => sharesData(record, storage))
      .flatMap(({ firstValues = {} }) => Object.entries(firstValues));
    return values.flatMap(([name, digest]) =>
      earlier.some(([was, its]) => plain(was) === plain(name) && its !== digest) ? name : [],
    );
  });
  return [...new Set(names)];
}

/** A new service goes on with the data of the last one that was removed, also by this request. */
function earlierRecords(
  { before, after }: ClientChange,
  service: Service,
  storage: string,
): readonly MountRecord[] {
  const stored = before.get("service", service.id);
  if (stored !== undefined) return recordsWithFirstValues(before, stored);
  return [before, after]
    .flatMap((tx) => tx.by("mountRecord", "storage", storage))
    .filter((record) => record.firstValues !== undefined && mayKnow(service, record))
    .toSorted((a, b) => b.sinceMs - a.sinceMs)
    .slice(0, 1);
}

function harmOf({ before }: ClientChange, { id, spec }: Service, variable: string): Harm {
  const { Name: name = "" } = spec;
  const { database, step } = firstStartOf(variable) ?? {};
  const text =
    `${name} would ignore its new ${variable}, because ${database} reads that only at its first ` +
    "start. The earlier value stays valid, and clients with the new one are locked out";
  const start = before.get("service", id) ? "First" : "Deploy it with the earlier value. Then";
  const change = `${start} change it in the database: for a password, ${step}`;
  const again = "and repeat this command";
  const ahead = {
    skep: `${change}. Then accept this, or run \`${sh`skep service update --env-rm ${variable} ${name}`}\` ${again}`,
    docker: `${change}. Then run \`${sh`docker service update --env-rm ${variable} ${name}`}\`, ${again}`,
  };
  return { name, text, ahead };
}
