/** Tries a place for backups from this node, with the programs and the login that a backup uses. */
import type {
  PlaceOrder,
  PlaceReport,
} from "../../../shared/features/backup-places/tests-topic.ts";
import {
  CLUSTER_REPOSITORY,
  type RepositoryAccess,
  type SshAccess,
} from "../../../shared/features/volume-backups/repository.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { runProgram } from "../../../shared/node/programs/run.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { Restic, ResticError, type ResticHost } from "../volume-backups/restic-driver.ts";
import { SecretFiles } from "../volume-backups/secret-files-driver.ts";
import { Series } from "../volume-backups/series-driver.ts";
import { checkFolder } from "./folder-driver.ts";

const SCAN_SECONDS = 10;
/** Each type takes a connection without a login, and OpenSSH 9.8 shuts a client out after a few. */
const KEY_TYPES = ["ed25519", "ecdsa,rsa"];
const FOLDER_MS = 30_000;
const LOGIN_MS = 30_000;
/** ssh says so, with the methods that the server offers. */
const REFUSED_LOGIN = /Permission denied \(/;

/** Never rejects. */
export async function testPlace(
  host: ResticHost,
  order: PlaceOrder,
  signal: AbortSignal,
): Promise<PlaceReport> {
  let { access } = order;
  let found: PlaceReport = {};
  try {
    const restic = await Restic.open(host, access);
    const isFolder = access.location.startsWith("/");
    if (isFolder) found = { isShare: await isWritableShare(host, access, signal) };
    if (order.action === "find") {
      // A folder may be another disk on each node.
      if (!isFolder) await findRepository(restic, signal);
      return found;
    }
    if (order.scansHost && access.ssh !== undefined) {
      const knownHosts = await scanHost(access.ssh, signal);
      [found, access] = [{ knownHosts }, { ...access, ssh: { ...access.ssh, knownHosts } }];
    }
    if (access.ssh !== undefined) await checkLogin(access.ssh, signal);
    const held = order.heldSeries !== undefined && { heldSeries: order.heldSeries };
    const target = { name: CLUSTER_REPOSITORY, series: "", access, deadHosts: [], ...held };
    await Series.open(host, target, signal);
    return found;
  } catch (cause) {
    const error = messageOf(cause);
    if (hasTrouble(cause, "wrong password")) return { ...found, error, fault: "password" };
    return { ...found, error, ...(REFUSED_LOGIN.test(error) && { fault: "ssh-key" }) };
  }
}

function hasTrouble(error: unknown, trouble: ResticError["trouble"]): boolean {
  return error instanceof ResticError && error.trouble === trouble;
}

/** restic reads the repository's keys before it finds that the password fits none of them. */
async function findRepository(restic: Restic, signal: AbortSignal): Promise<void> {
  try {
    await restic.list(signal);
  } catch (error) {
    if (hasTrouble(error, "no repository"))
      throw new ResticError("the address leads to other storage than from the manager");
    if (!hasTrouble(error, "wrong password")) throw error;
  }
}

function isWritableShare(
  { clock }: ResticHost,
  { location }: RepositoryAccess,
  signal: AbortSignal,
): Promise<boolean> {
  return bounded(clock, FOLDER_MS, signal, (bound) =>
    checkFolder({ root: hostRoot(), path: location }, bound).catch((error: unknown) => {
      throw bound.aborted ? new ResticError("the folder does not answer. Check its mount") : error;
    }),
  );
}

/**
 * restic sometimes ends before it has passed on that ssh was refused. ssh's exit code proves
 * nothing, because it is also 255 if a server ends a good session without a status.
 */
async function checkLogin(ssh: SshAccess, signal: AbortSignal): Promise<void> {
  const files = new SecretFiles();
  try {
    const words = await files.sftpCommand(ssh);
    const { stderr } = await runProgram(words, { signal, limitMs: LOGIN_MS });
    const refusal = stderr.split(/\r?\n/).find((line) => REFUSED_LOGIN.test(line));
    if (refusal !== undefined) throw new ResticError(refusal);
  } finally {
    await files.close();
  }
}

async function scanHost({ host, port }: SshAccess, signal: AbortSignal): Promise<string> {
  const isText = (line: string): boolean => line !== "" && !line.startsWith("#");
  let said: string | undefined;
  for (const types of KEY_TYPES) {
    const words = ["ssh-keyscan", "-T", `${SCAN_SECONDS}`, "-t", types, "-p", port, host];
    const { stdout, stderr } = await runProgram(words, { signal });
    const keys = stdout.split("\n").filter(isText).sort();
    if (keys.length > 0) return `${keys.join("\n")}\n`;
    said ??= stderr.split("\n").find(isText);
  }
  throw new ResticError(`no ssh server answers at port ${port}${said ? `: ${said}` : ""}`);
}
