/** Chooses the version that a rollback brings back. */

import { refuseMissing } from "../../../shared/domain/api/refusals.ts";
import type { StackVersion } from "../../../shared/domain/objects.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { refuse } from "../../../shared/util/document.ts";
import { nameOf } from "./members.ts";
import { isScaledFrom, runsAsIn, type StackHistory } from "./versions.ts";

export interface Target {
  readonly version: StackVersion;
  /** These services were scaled since the last deploy, and keep their number of replicas. */
  readonly scaled: ReadonlySet<string>;
}

/** @param wanted the version that the user has named, if any */
export function chooseTarget(stack: string, history: StackHistory, wanted?: number): Target {
  const { versions, stored } = history;
  const running = versions.at(-1);
  if (running === undefined) refuseMissing("stack", stack);
  const deployed = versions[stored - 1];
  const version =
    wanted === undefined ? versionBefore(history) : versions.find((one) => one.version === wanted);
  if (version === undefined && wanted !== undefined) {
    const next = `\`${sh`skep stack history ${stack}`}\` lists its versions`;
    refuse("", `${stack} has no version ${wanted}. ${next}`);
  }
  if (version === undefined) {
    const next = "`skep service rollback` takes a single service back to its previous spec";
    refuse("", `${stack} has no earlier version. ${next}`, "FAILED_PRECONDITION");
  }
  const scaled = running.services.filter(
    ({ spec }) => version !== deployed && !runsAsIn(deployed, spec) && isScaledFrom(deployed, spec),
  );
  return { version, scaled: new Set(scaled.map(nameOf)) };
}

/**
 * A rollback undoes the last change, whichever command made it. Scaling is no such change. Neither
 * is a service that has gone back by itself: undoing that would repeat the update that failed.
 */
export function versionBefore({ versions, stored }: StackHistory): StackVersion | undefined {
  const [running, deployed] = [versions.at(-1), versions[stored - 1]];
  if (running === undefined || deployed === undefined) return versions.at(-2);
  const earlier =
    versions.find(({ version }) => version === deployed.goesBackTo) ?? versions[stored - 2];
  if (running === deployed) return earlier;
  const isStillThatDeploy =
    running.services.length === deployed.services.length &&
    running.services.every(
      ({ spec }) => isScaledFrom(deployed, spec) || isScaledFrom(earlier, spec),
    );
  return isStillThatDeploy ? (earlier ?? deployed) : deployed;
}
