/**
 * Identifies the network host: the agents that share a network namespace. They share a secret in a
 * file until a reboot. Managers get the secret, other nodes its hash: see
 * shared/node/network-host.ts.
 */
import { randomBytes } from "node:crypto";
import { lstatSync, mkdirSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { networkHostId } from "../../shared/node/network-host.ts";
import { unlessMissing } from "../../shared/node/optional-files.ts";
import { type NetworkNamespace, networkNamespaceOf } from "./network-namespace-driver.ts";
import { createShared, SHARED_FOLDER } from "./shared-file-driver.ts";

export interface NetworkHost extends NetworkNamespace {
  readonly secret: string;
}

const OTHERS_WRITE = 0o022;

/** @param engine empty if there is none */
export function networkHostOf(engine: string, folder: string = folderOf()): NetworkHost {
  const { id, pid } = networkNamespaceOf(engine);
  const [, namespace = "0"] = id.split("/");
  const secret = `${sharedKey(folder, namespace)}/${namespace}`;
  return { id: networkHostId(secret) ?? "", secret, pid };
}

function folderOf(): string {
  const uid = process.getuid?.() ?? 0;
  return uid === 0 ? SHARED_FOLDER : join(tmpdir(), `skep-${uid}`);
}

/** If others may write to the folder, this agent is a network host of its own. */
export function sharedKey(folder: string, namespace: string): string {
  const fresh = randomBytes(32).toString("base64url");
  mkdirSync(folder, { recursive: true, mode: 0o711 });
  const { uid, mode } = lstatSync(folder);
  if (uid !== (process.getuid?.() ?? 0) || (mode & OTHERS_WRITE) !== 0) return fresh;
  const file = join(folder, `host-${namespace}.key`);
  const known = readKey(file);
  if (known !== undefined) return known;
  return createShared(file, fresh) ? fresh : (readKey(file) ?? fresh);
}

function readKey(file: string): string | undefined {
  try {
    const key = readFileSync(file, "utf8");
    return /^[\w-]{43}$/.test(key) ? key : undefined;
  } catch (error) {
    return unlessMissing(error);
  }
}
