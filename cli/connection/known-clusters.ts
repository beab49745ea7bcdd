/** Remembers the user's default cluster, and the ssh address of each node that this user set up. */
import { existsSync, readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { CliError, EXIT } from "../base/exit.ts";

export interface KnownClusters {
  /** The name of one of docker's contexts. */
  readonly default?: string | undefined;
  /** Like `root@example.com:2222`, by the node's id. */
  readonly machines: Readonly<Record<string, string>>;
}

export function settingsFolder(env: NodeJS.ProcessEnv): string {
  return join(env["XDG_CONFIG_HOME"] || join(homedir(), ".config"), "skep");
}

function fileOf(env: NodeJS.ProcessEnv): string {
  return join(settingsFolder(env), "clusters.json");
}

export function readKnownClusters(env: NodeJS.ProcessEnv): KnownClusters {
  const path = fileOf(env);
  if (!existsSync(path)) return { machines: {} };
  try {
    const known = { machines: {}, ...JSON.parse(readFileSync(path, "utf8").trim() || "{}") };
    const texts = [known.default ?? "", ...Object.values(known.machines)];
    if (typeof known.machines === "object" && texts.every((text) => typeof text === "string")) {
      return known;
    }
    throw new Error("expected a name in default, and addresses by node in machines");
  } catch (error) {
    throw new CliError(EXIT.usage, `${path}: ${messageOf(error)}. Correct or delete the file`);
  }
}

/** Writes the file only if it changes. */
export async function updateKnownClusters(
  env: NodeJS.ProcessEnv,
  change: (known: KnownClusters) => KnownClusters,
): Promise<void> {
  const known = readKnownClusters(env);
  const [before, after] = [known, change(known)].map((one) => JSON.stringify(one, null, 2));
  if (after === before) return;
  await mkdir(dirname(fileOf(env)), { recursive: true });
  await writeFileAtomic(fileOf(env), `${after}\n`, 0o600);
}

/** A damaged file is reported by the commands that can't do without it. */
function readIfWhole(env: NodeJS.ProcessEnv): KnownClusters {
  try {
    return readKnownClusters(env);
  } catch {
    return { machines: {} };
  }
}

/** By the node's id. */
export function knownLogins(env: NodeJS.ProcessEnv): ReadonlyMap<string, string> {
  return new Map(Object.entries(readIfWhole(env).machines));
}

export function knownDefault(env: NodeJS.ProcessEnv): string | undefined {
  return readIfWhole(env).default;
}

/** @param logins by node id */
export function rememberMachines(logins: Iterable<readonly [string, string]>): Promise<void> {
  return updateKnownClusters(process.env, (known) => ({
    ...known,
    machines: { ...known.machines, ...Object.fromEntries(logins) },
  }));
}
