/** Lists and exports this machine's local backups. skepd does it, because the manager may not start any more. */
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { parseUnlockKey } from "../../../shared/domain/nodes/join-token.ts";
import { BACKUP_CONTENT_TYPE, verifyBackup } from "../../../shared/node/backup-file.ts";
import { LocalBackupFiles } from "../../../shared/node/local-backups.ts";
import { conform, object, string } from "../../../shared/util/document.ts";
import { readDocument, sendJson } from "../../http/messages-driver.ts";
import { leaveForRestore } from "../local-restore.ts";
import type { ExchangeOf, NodeRoute, ProxyParts } from "./exchange.ts";

const EXPORT = object({ Name: string, UnlockKey: string });

function filesOf({ host }: ProxyParts): LocalBackupFiles {
  return new LocalBackupFiles(join(host.dataRoot, "swarm"));
}

async function exportBackup(
  parts: ProxyParts,
  { incoming, response }: ExchangeOf<"POST /skep/v1/backup/local/export">,
): Promise<void> {
  const { document } = await readDocument(incoming);
  const { Name = "", UnlockKey } = conform(document ?? {}, EXPORT, "");
  const key = UnlockKey ? parseUnlockKey(UnlockKey) : new Uint8Array();
  // Only before the answer's first byte can a refusal say that the backup is damaged.
  await verifyBackup(await filesOf(parts).open(Name, key));
  const bytes = await filesOf(parts).open(Name, key);
  await pipeline(bytes, response.writeHead(200, { "Content-Type": BACKUP_CONTENT_TYPE }));
}

export const LOCAL_BACKUP_ROUTES: readonly NodeRoute[] = [
  {
    method: "GET",
    path: "/skep/v1/backup/local",
    access: "admin",
    handler: async (parts, { response }) => sendJson(response, await filesOf(parts).list()),
    about: "Lists the backups that this machine's manager has made (`skep backup ls`).",
  },
  {
    method: "POST",
    path: "/skep/v1/backup/local/export",
    access: "admin",
    handler: exportBackup,
    about: "Streams a local backup, decrypted (`skep backup export`).",
  },
  {
    method: "POST",
    path: "/skep/v1/backup/local/leave",
    access: "admin",
    handler: async ({ life }, { query, response }) =>
      sendJson(response, await leaveForRestore(life, query)),
    about:
      "Leaves the swarm by force, and keeps the local backups (`skep backup restore --local`).",
  },
];
