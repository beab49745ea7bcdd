/** Sends a manager one file or folder of a snapshot. It takes no lock, and writes nothing there. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { shortSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import {
  EXTRACT_PATH,
  type ExtractHead,
  type ExtractOrder,
} from "../../../shared/features/volume-backups/extract.ts";
import { show } from "../../../shared/util/document.ts";
import { ClusterError, messageOf, refusalOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { readDocument, sendRefusal } from "../../http/messages-driver.ts";
import { Restic, ResticError, type ResticHost, SHORT_CALL } from "./restic-driver.ts";

/** Each restic takes much memory. */
const MAX_AT_ONCE = 4;
const STALLED_MS = 15 * 60_000;

/** A line of `restic ls --json`. */
interface Entry {
  readonly type?: string;
  readonly path?: string;
  readonly size?: number;
  readonly mode?: number;
  readonly mtime?: string;
}

/** The returned function returns false for a request that is no extraction. */
export function answerExtractions(
  host: ResticHost,
  logger: Logger,
): (request: IncomingMessage, response: ServerResponse) => boolean {
  let open = 0;
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const gone = new AbortController();
    response.once("close", () => gone.abort());
    if (++open > MAX_AT_ONCE)
      throw new ResticError(`it extracts from ${MAX_AT_ONCE} snapshots already. Try again`);
    const order = (await readDocument(request)).document as ExtractOrder;
    const restic = await Restic.open(host, order.access);
    const head = await findPath(restic, order, gone.signal);
    response.writeHead(200).write(`${JSON.stringify(head)}\n`);
    const args = ["dump", "--quiet", "--no-lock", order.snapshot, `/${head.path}`];
    await restic.run(args, { patienceMs: STALLED_MS, output: response }, gone.signal);
    response.end();
  };
  return (request, response) => {
    if (request.method !== "POST" || request.url !== EXTRACT_PATH) return false;
    answer(request, response)
      .finally(() => open--)
      .catch((error: unknown) => {
        if (response.headersSent) throw error;
        return sendRefusal(request, response, refusalOf(error));
      })
      .catch((error: unknown) => {
        logger.warn({ err: messageOf(error) }, "an extraction from a snapshot has broken off");
        response.destroy();
      });
    return true;
  };
}

async function findPath(
  restic: Restic,
  { snapshot, names }: ExtractOrder,
  signal: AbortSignal,
): Promise<ExtractHead> {
  const find = async (folder: string, matches: (path: string) => boolean): Promise<Entry> => {
    let found: Entry = {};
    const onLine = (line: string): boolean => {
      const entry: Entry = line.startsWith("{") ? JSON.parse(line) : {};
      if (entry.path !== undefined && matches(entry.path)) found = entry;
      return true;
    };
    const args = ["ls", "--json", "--no-lock", snapshot, folder];
    await restic.run(args, { ...SHORT_CALL, onLine }, signal);
    return found;
  };
  // A snapshot has the volume's folder at its top, and engines name that folder differently.
  const top = await find("/", () => true);
  if (top.path === undefined)
    throw new ResticError(`the repository has no snapshot ${shortSnapshotId(snapshot)}`);
  const path = [top.path, ...names].join("/");
  const { type, size = 0, mode = 0, mtime = "" } = await find(path, (one) => one === path);
  if (type === "file" || type === "dir")
    return { type, path: path.slice(1), size, mode: mode & 0o777, changedMs: Date.parse(mtime) };
  const typed = show(names.join("/"));
  if (type !== undefined) throw new ResticError(`${typed} is a ${type}: name a file or a folder`);
  const problem = `snapshot ${shortSnapshotId(snapshot)} has no ${typed}`;
  throw new ClusterError("NOT_FOUND", `${problem}. A path begins at the volume's top`);
}
