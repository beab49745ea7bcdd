/**
 * Chooses the image that a name means, from what the trusted nodes and the registry say.
 *
 * The candidate is the newest image that got the name on a node, unless the registry is known to
 * have got one since.
 *
 * |   | candidate      | registry                             | image      | warning            |
 * |---|----------------|--------------------------------------|------------|--------------------|
 * | A | none           | answers                              | registry's | if one is outdated |
 * | B | none           | refuses                              | none       | if one is outdated |
 * | C | made on a node | has none, or cannot have one         | candidate  | no                 |
 * | D | made on a node | has another                          | candidate  | yes                |
 * | E | made on a node | refuses, and may have one            | candidate  | yes                |
 * | F | unknown origin | has another, which a build outranks  | candidate  | yes                |
 * | G | unknown origin | has another                          | registry's | yes                |
 * | H | unknown origin | refuses, and nothing says it had one | candidate  | yes                |
 * | I | unknown origin | refuses, and may have had one        | none       | yes                |
 */
import { isRateLimited } from "../../shared/domain/images/registry-refusals.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { Digest } from "../../shared/util/ids.ts";
import { hasHost } from "./image-names.ts";
import type { NameReport } from "./name-report.ts";
import { isLocal, type Origin } from "./origin.ts";

/** An image that a node's engine or a manager has under the name. */
export interface Candidate {
  /** Where it was made. */
  readonly host: string;
  readonly origin: Origin;
  readonly atMs: Instant;
  /** The digests by which a registry would know it. */
  readonly digests: readonly string[];
  readonly mayBePushed: boolean;
  readonly place:
    | { readonly kind: "engine"; readonly report: number; readonly id: string }
    | { readonly kind: "kept"; readonly digest: Digest };
}

export interface Survey {
  readonly name: string;
  /** Newest first. */
  readonly candidates: readonly Candidate[];
  /** Unpushed images in engines, which are older than the registry's. */
  readonly outdated: readonly Candidate[];
  readonly wasInRegistry: boolean;
  /** The hosts that did not report. */
  readonly silent: readonly string[];
}

export type RegistryWord =
  | { readonly kind: "image"; readonly digest: string }
  | { readonly kind: "refusal"; readonly status: number; readonly message: string }
  | { readonly kind: "not asked" };

export interface Choice {
  /** Undefined: the registry's answer holds. */
  readonly candidate: Candidate | undefined;
  readonly warnings: readonly string[];
}

/** @param reports the first is that of the manager that takes the request */
export function surveyOf(
  name: string,
  reports: readonly NameReport[],
  silent: readonly string[],
): Survey {
  const inEngines = reports.flatMap(({ host, record: { image }, details }, report) => {
    if (image === undefined || image.origin === "pulled" || image.origin === "pushed") return [];
    const { id, origin, atMs } = image;
    const place = { kind: "engine", report, id } as const;
    return [{ host, origin, atMs, digests: [], mayBePushed: false, ...details, place }];
  });
  const kept = reports.flatMap(({ builds }) =>
    builds.map(({ digest, host, atMs }): Candidate => {
      const place = { kind: "kept", digest } as const;
      return { host, origin: "local", atMs, digests: [digest], mayBePushed: false, place };
    }),
  );
  const isOutdated = ({ host, atMs }: Candidate): boolean =>
    reports.some(({ record: { registryMs = -Infinity, pulledMs = -Infinity }, ...report }) => {
      // Another node may pull an old image at any time, for a task or a build.
      return registryMs >= atMs || (report.host === host && pulledMs > atMs);
    });
  return {
    name,
    candidates: [...inEngines, ...kept]
      .filter((one) => !isOutdated(one))
      .sort((a, b) => b.atMs - a.atMs),
    outdated: inEngines.filter((one) => isLocal(one.origin) && isOutdated(one)),
    wasInRegistry: reports.some(({ record }) => record.registryMs !== undefined),
    silent,
  };
}

/** True if the name means this image of an engine, and may mean an older one without it. */
export function hidesOlder(
  { candidates: [newest, ...older], silent }: Survey,
  id: string,
): boolean {
  const isIt = ({ place }: Candidate): boolean => place.kind === "engine" && place.id === id;
  return newest !== undefined && isIt(newest) && (silent.length > 0 || !older.every(isIt));
}

/** False where no answer could change the choice: users cannot push a name such as `shop:7`. */
export function dependsOnRegistry({ name, candidates: [newest] }: Survey): boolean {
  return newest === undefined || !isLocal(newest.origin) || name.includes("/");
}

export function chooseImage(survey: Survey, registry: RegistryWord): Choice {
  const [newest] = survey.candidates;
  if (newest === undefined) {
    return { candidate: undefined, warnings: warnOfOutdated(survey, registry) };
  }
  const { isChosen, warning } = isLocal(newest.origin)
    ? { isChosen: true, warning: warnOfRegistry(survey, newest, registry) }
    : weighUnknown(survey, newest, registry);
  const warnings = [warning, ...(isChosen ? warnOfNodes(survey, newest) : [])];
  return { candidate: isChosen ? newest : undefined, warnings: warnings.filter(Boolean) };
}

/** Rows A and B. */
function warnOfOutdated({ name, outdated }: Survey, registry: RegistryWord): readonly string[] {
  const digest = registry.kind === "image" ? registry.digest : "";
  const other = outdated.find(({ digests }) => !digests.includes(digest));
  if (other === undefined) return [];
  const why = "the registry got an image of this name since";
  return [`${name}: not using ${describe(other)}, because ${why}. ${toUse(name, other)}`];
}

/** Rows C to E. */
function warnOfRegistry(survey: Survey, newest: Candidate, registry: RegistryWord): string {
  const { name, wasInRegistry } = survey;
  const using = `${name}: using ${describe(newest)}`;
  if (registry.kind === "image") {
    return `${using}. The registry has another one; for that, run docker pull ${name} on ${newest.host}.`;
  }
  if (registry.kind === "not asked" || registry.status === 404) return "";
  if (!wasInRegistry && !hasHost(name)) return "";
  return `${using}. The registry may have a newer one, but did not say: ${registry.message}`;
}

/** Rows F to I. */
function weighUnknown(
  { name, candidates, wasInRegistry }: Survey,
  newest: Candidate,
  registry: RegistryWord,
): { readonly isChosen: boolean; readonly warning: string } {
  const isChosen =
    registry.kind === "image"
      ? candidates.some(({ origin }) => isLocal(origin))
      : !wasInRegistry && !hasHost(name) && !isRateLimit(registry);
  const doubt = "it may be an old copy from a registry";
  const verdict = isChosen
    ? `using ${describe(newest)}, although ${doubt}`
    : `not using ${describe(newest)}, because ${doubt}`;
  const remedy = `If it is your own, run docker tag ${name} ${name} on ${newest.host}.`;
  return { isChosen, warning: `${name}: ${verdict}. ${remedy}` };
}

function isRateLimit(registry: RegistryWord): boolean {
  if (registry.kind !== "refusal") return false;
  return registry.status === 429 || isRateLimited(registry.message);
}

function warnOfNodes({ name, candidates, silent }: Survey, newest: Candidate): readonly string[] {
  const own = candidates.find(({ place }) => place.kind === "engine" && place.report === 0);
  const warnings: string[] = [];
  if (own !== undefined && !isSameImage(own, newest)) {
    warnings.push(
      `${name}: using ${describe(newest)}, which is newer than ${describe(own)}. ${toUse(name, own)}`,
    );
  }
  if (silent.length > 0) {
    const hosts = silent.join(", ");
    warnings.push(
      `${name}: using ${describe(newest)}. No answer from ${hosts}, which may have a newer one.`,
    );
  }
  return warnings;
}

function isSameImage(a: Candidate, b: Candidate): boolean {
  if (a.place.kind === "engine" && b.place.kind === "engine") return a.place.id === b.place.id;
  return a.digests.some((digest) => b.digests.includes(digest));
}

export function describe({ origin, host, atMs }: Candidate): string {
  if (origin === "unknown") return `the image of unknown origin on ${host}`;
  const time = new Date(atMs).toISOString().replace(/\.\d+/, "");
  return `the image that was ${origin === "local" ? "made" : origin} on ${host} at ${time}`;
}

/** A new tag makes the image the newest, and tells its origin. */
export function toUse(name: string, { host, place }: Candidate): string {
  return place.kind === "kept"
    ? `To use that one, name ${name}@${place.digest}.`
    : `To use that one, run docker tag ${name} ${name} on ${host}.`;
}
