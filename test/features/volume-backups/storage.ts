/** An S3 server on the hosts' network, and the secrets and labels that lead backups to it. */
import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { condaProgram } from "../../lib/hosts/conda.ts";
import type { Host, Hosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";

const PORT = 9000;
const KEY_ID = "skep-test-key";
export const KEY = "storage-key-that-no-log-shows";
export const PASSWORD = "password-that-no-log-shows";

export const LABELS = {
  "skep.backup": "manual",
  "skep.backup.repository": "url",
  "skep.backup.password": "password",
  "skep.backup.credentials": "keys",
};

export interface Storage {
  /** The files with the secrets' data, by the names in `LABELS`. */
  readonly secrets: Readonly<Record<string, string>>;
  hang(ms: number): Promise<void>;
  stop(): void;
}

/** @param flags those of rclone */
export async function startStorage(
  { client, folder }: Hosts,
  flags: readonly string[] = [],
): Promise<Storage> {
  const root = join(folder, "s3");
  mkdirSync(join(root, "bucket"), { recursive: true });
  const address = `${client.address}:${PORT}`;
  const [nsenter = "", ...enter] = client.enter;
  const serve = [
    "serve",
    "s3",
    "--config",
    "",
    "--addr",
    address,
    "--auth-key",
    `${KEY_ID},${KEY}`,
  ];
  const server = spawn(nsenter, [...enter, condaProgram("rclone"), ...serve, ...flags, root], {
    stdio: "ignore",
    env: { PATH: process.env["PATH"], HOME: root },
  });
  await eventually("the S3 server answers", 20_000, async () => {
    return (await client.run("curl", "-s", "--noproxy", "*", `http://${address}/`)).code === 0;
  });
  const texts = {
    url: `s3:http://${address}/bucket/backups\n`,
    password: `${PASSWORD}\n`,
    keys: `AWS_ACCESS_KEY_ID=${KEY_ID}\nAWS_SECRET_ACCESS_KEY=${KEY}\n`,
  };
  const secrets = Object.entries(texts).map(([name, text]) => {
    writeFileSync(join(folder, name), text);
    return [name, join(folder, name)];
  });
  const hang = async (ms: number): Promise<void> => {
    server.kill("SIGSTOP");
    await pause(ms);
    server.kill("SIGCONT");
  };
  return { secrets: Object.fromEntries(secrets), hang, stop: () => void server.kill("SIGKILL") };
}

export async function createSecrets(manager: Host, { secrets }: Storage): Promise<void> {
  for (const [name, file] of Object.entries(secrets)) {
    await manager.dockerOk("secret", "create", name, file);
  }
}

/** Resolves with what a command that must fail has said. */
export async function refusalOf(manager: Host, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await manager.skep(...args);
  if (code === 0) throw new Error(`skep ${args.join(" ")} has succeeded: ${stdout}`);
  return stderr;
}
