/**
 * `skep volume import` copies a folder of this machine into a new volume. The volume gets its home
 * only when it is whole, and a deploy goes by the home, so no task starts with half of a copy.
 */

import { once } from "node:events";
import { realpath, stat } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { Readable } from "node:stream";
import { text as readText } from "node:stream/consumers";
import type { Command } from "commander";
import type { NodeEnginePath } from "../../../shared/contract/docker.ts";
import { isVolumeName } from "../../../shared/domain/volumes/copy-names.ts";
import { NODE_CALLS, NODES_PATH } from "../../../shared/features/migration/api.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { isKnownLimited } from "../../api/is-limited.ts";
import { getNode, selfId } from "../../api/node-calls.ts";
import { refuseTooOld } from "../../api/node-versions.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { usageError } from "../../base/units.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { fullVolumeName } from "../../project/names/volume-names.ts";
import { followMove } from "../volume-moves/follow-move.ts";

const VOLUMES = "/skep/v1/volumes";
/** An engine writes into a volume only through a container, which needs an image but no program. */
const EMPTY_ARCHIVE_BYTES = 1_024;
const TAR = { "Content-Type": "application/x-tar" };

interface Copy {
  readonly volume: string;
  readonly folder: string;
  /** The path of the node's engine in the API. */
  readonly engine: NodeEnginePath;
  readonly helper: string;
}

/** While the container of this name exists, the volume is not whole. */
export function importHelper(volume: string): string {
  return `skep-import-${volume}`;
}

export function registerImport(volume: Command, context: CliContext): void {
  volume
    .command("import")
    .summary("Copy a folder of this machine into a new volume")
    .description(
      "Copy a folder of this machine into a new volume, with its owners and modes. The node " +
        "becomes the volume's home. Stop the programs that write the folder first.",
    )
    .argument("<volume>")
    .argument("<folder>")
    .option("--node <node>", "Default: the manager that you talk to")
    .action(async (name: string, folder: string, { node }: { node?: string }) =>
      importFolder(context, await fullVolumeName(context, name, true), folder, node),
    );
}

async function importFolder(
  context: CliContext,
  volume: string,
  given: string,
  nodeName: string | undefined,
): Promise<void> {
  if (!isVolumeName(volume)) throw usageError("volume", volume, "the name of a volume");
  const folder = await realpath(given);
  if (folder === "/" || !(await stat(folder)).isDirectory()) {
    throw usageError("folder", given, "a folder other than /");
  }
  const [limited] = await Promise.all([isKnownLimited(context), refuseKnown(context, volume)]);
  if (limited) {
    const way = "Ask one, or start the service and copy the files with docker cp";
    throw new CliError(
      EXIT.failed,
      `an import works in a node's engine, so it needs an admin. ${way}`,
    );
  }
  const node = await getNode(context, nodeName ?? (await selfId(context)));
  const host = node.Description?.Hostname ?? node.ID;
  const engine = `${NODES_PATH}/${node.ID}${NODE_CALLS.engine}` as const;
  const copy = { volume, folder, engine, helper: importHelper(volume) };
  const api = context.api();
  if (await api.find(`${engine}/containers/${copy.helper}/json`)) await discard(context, copy);
  if (await api.find(`${engine}/volumes/${volume}`)) {
    const use = sh`skep volume use ${volume} ${host}`;
    const remove = sh`skep volume rm --node ${host} ${volume}`;
    const ways = `\`${use}\` keeps it, and \`${remove}\` deletes it`;
    throw new CliError(EXIT.failed, `${host} has a volume ${volume} already. ${ways}`);
  }
  await createHelper(context, copy);
  try {
    await send(context, copy);
  } catch (error) {
    await discard(context, copy).catch((cause: unknown) =>
      warn(context, `the next import removes the unfinished copy: ${messageOf(cause)}`),
    );
    throw error;
  }
  await removeHelper(context, copy);
  const body = { Names: [volume], Node: node.ID };
  const { Move } = await api.call(`${VOLUMES}/use`, { method: "POST", body });
  if (Move !== undefined) await followMove(context, Move);
  context.write(`Copied ${given} into the volume ${volume} on ${host}.\n`);
}

async function refuseKnown({ api }: CliContext, volume: string): Promise<void> {
  // An older leader would not take the volume, after the whole copy.
  refuseTooOld(await api().call("/nodes"));
  const all = await api().call(VOLUMES);
  const known = all.find(({ Name }) => Name === volume);
  if (known === undefined || (known.NodeID === "" && known.Services.length === 0)) return;
  const where = known.Node === "" ? `in ${known.Services.join(", ")}` : `on ${known.Node}`;
  const remedy = `To replace it, remove its services and run \`${sh`skep volume rm ${volume}`}\``;
  throw new CliError(EXIT.failed, `the volume ${volume} exists ${where}. ${remedy}`);
}

function imageOf({ volume }: Copy): string {
  return `skep-import:${volume.slice(-100).replace(/^\W+/, "")}`;
}

/** The archive has the folder's own entry, so the volume gets its owner and mode too. */
async function createHelper({ api }: CliContext, copy: Copy): Promise<void> {
  const { engine, volume, folder, helper } = copy;
  const [repo, tag] = imageOf(copy).split(":");
  const progress = await api().stream(`${engine}/images/create`, {
    method: "POST",
    query: { fromSrc: "-", repo, tag },
    headers: TAR,
    body: Readable.from([Buffer.alloc(EMPTY_ARCHIVE_BYTES)]),
  });
  await readText(progress);
  const Mounts = [{ Type: "volume", Source: volume, Target: `/import/${basename(folder)}` }];
  await api().call(`${engine}/containers/create`, {
    method: "POST",
    query: { name: helper },
    body: { Image: imageOf(copy), Cmd: ["none"], HostConfig: { Mounts, NetworkMode: "none" } },
  });
}

async function send({ api, signal }: CliContext, { engine, helper, folder }: Copy): Promise<void> {
  const args = ["--numeric-owner", "--no-xattrs", "-cf", "-", "-C", dirname(folder)];
  // Without the variable, a Mac's tar adds a file `._NAME` for each file with attributes.
  const tar = startProgram(["tar", ...args, `./${basename(folder)}`], {
    isOwned: true,
    stdio: ["ignore", "pipe", "pipe"],
    env: { ...process.env, COPYFILE_DISABLE: "1" },
  });
  const upload = { query: { path: "/import" }, headers: TAR, body: tar.stdout, signal };
  try {
    const [[code], complaints] = await Promise.all([
      once(tar, "exit"),
      readText(tar.stderr),
      api().call(`${engine}/containers/${helper}/archive`, { method: "PUT", ...upload }),
    ]);
    if (code === 0) return;
    const remedy = "Stop the programs that write the folder, and use sudo if you may not read it";
    throw new CliError(EXIT.failed, `${complaints}Nothing was imported. ${remedy}`);
  } finally {
    tar.kill();
  }
}

async function removeHelper({ api }: CliContext, copy: Copy): Promise<void> {
  await api().call(`${copy.engine}/containers/${copy.helper}`, { method: "DELETE" });
  await api().call(`${copy.engine}/images/${imageOf(copy)}`, { method: "DELETE" });
}

/** The engine keeps a volume that any container uses. */
async function discard(context: CliContext, copy: Copy): Promise<void> {
  await removeHelper(context, copy);
  await context.api().call(`${copy.engine}/volumes/${copy.volume}`, { method: "DELETE" });
}
