/**
 * Offers the secrets that restic and ssh read only from files. Each is an unnamed file in memory,
 * which children reach through skepd's descriptor, so nothing is left when skepd dies.
 */
import { randomUUID } from "node:crypto";
import { type FileHandle, open, statfs, unlink } from "node:fs/promises";
import {
  type RepositoryAccess,
  SSH_ALIAS,
  type SshAccess,
} from "../../../shared/features/volume-backups/repository.ts";
import { ClusterError } from "../../../shared/util/errors.ts";

const MEMORY = "/dev/shm";
const TMPFS_MAGIC = 0x01021994;

export class SecretFiles {
  readonly #handles: FileHandle[] = [];

  /** Returns restic's flags and variables for the repository. */
  async offer(
    access: RepositoryAccess,
  ): Promise<{ readonly flags: readonly string[]; readonly env: Record<string, string> }> {
    const { location, password, variables, ssh, googleKey, ca } = access;
    const env: Record<string, string> = {
      ...variables,
      RESTIC_REPOSITORY: location,
      RESTIC_PASSWORD: password,
    };
    const flags = ca === undefined ? [] : ["--cacert", await this.#file(ca)];
    if (googleKey !== undefined)
      env["GOOGLE_APPLICATION_CREDENTIALS"] = await this.#file(googleKey);
    if (ssh === undefined) return { flags, env };
    const command = (await this.sftpCommand(ssh)).join(" ");
    return { flags: [...flags, "--option", `sftp.command=${command}`], env };
  }

  async sftpCommand(ssh: SshAccess): Promise<readonly string[]> {
    const settings = {
      HostName: ssh.host,
      Port: ssh.port,
      User: ssh.user,
      IdentityFile: await this.#file(ssh.key),
      IdentitiesOnly: "yes",
      UserKnownHostsFile: await this.#file(ssh.knownHosts),
      GlobalKnownHostsFile: "/dev/null",
      StrictHostKeyChecking: "yes",
      UpdateHostKeys: "no",
      BatchMode: "yes",
      ConnectTimeout: "20",
      ServerAliveInterval: "30",
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} ${value}\n`);
    return ["ssh", "-F", await this.#file(lines.join("")), SSH_ALIAS, "-s", "sftp"];
  }

  async close(): Promise<void> {
    await Promise.all(this.#handles.splice(0).map((handle) => handle.close()));
  }

  async #file(text: string): Promise<string> {
    if ((await statfs(MEMORY)).type !== TMPFS_MAGIC) {
      const message = `${MEMORY} is no tmpfs, and Skep writes no key to a disk`;
      throw new ClusterError("FAILED_PRECONDITION", message);
    }
    const path = `${MEMORY}/skep-${randomUUID()}`;
    const handle = await open(path, "wx", 0o600);
    this.#handles.push(handle);
    await unlink(path);
    await handle.writeFile(text);
    return `/proc/${process.pid}/fd/${handle.fd}`;
  }
}
