/** Words what the scripts of scripts.ts report. A machine's output is hostile until it is parsed here. */
import { abridgedLine } from "../../../../shared/util/plain-text.ts";
import { LOG, PREVIOUS_PACKAGE } from "./scripts.ts";

const MAX_CAUSE = 500;

const STEPS: ReadonlyMap<string, string> = new Map([
  ["saving", "saving the installed package"],
  ["installing", "installing the package"],
  ["starting", "waiting for skepd"],
  ["rolling-back", "the package does not start: rolling back"],
]);

export function stepText(line: string): string | undefined {
  return STEPS.get(line.trim());
}

/**
 * Says why the job has failed, or returns undefined if the new skepd runs.
 *
 * @param output all states of the job
 */
export function failureOf(output: string, from: string, to: string): string | undefined {
  const [state, ...words] = (output.trim().split("\n").at(-1) ?? "").split(" ");
  if (state === "upgraded") return undefined;
  const cause = abridgedLine(words.join(" ").trim(), MAX_CAUSE).replace(/\.$/, "");
  const log = `${LOG} there has the details`;
  if (state === "unchanged") return `nothing was installed: ${cause}. ${log}`;
  const failure = `Skep ${to} does not start${cause && ` (${cause})`}`;
  if (state === "rolled-back")
    return `${failure}. It was rolled back, and ${from} runs again. ${log}`;
  if (state !== "broken") return `its upgrade was cut off. ${log}`;
  return (
    `${failure}, and the rollback to ${from} has failed too. ${log}. Until skepd runs, the node ` +
    `counts as down. The earlier package is ${PREVIOUS_PACKAGE}, if it could be saved`
  );
}

const OTHER_WAYS: ReadonlyMap<string, string> = new Map([
  ["no-unit", "its skepd does not run as systemd's skepd.service, as with Skep's container image"],
  ["no-package", "Skep was not installed from the Debian package there, as with npm"],
  ["other-program", "its skepd.service starts another program than the Debian package's"],
]);

/** Says why the machine can't get the package, from the output of `PROBE`. */
export function installationObstacle(output: string): string | undefined {
  if (output.trim() === "package") return undefined;
  const cause = OTHER_WAYS.get(output.trim()) ?? "it does not say how Skep was installed";
  return `${cause}. Upgrade it in the way in which you installed it, and restart skepd`;
}
