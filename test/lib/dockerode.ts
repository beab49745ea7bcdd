/**
 * Keeps dockerode, with which a test compares Skep's own engine client, in the tests' cache. As a
 * dependency of the checkout, it would make every `npm install` compile two native addons for ssh.
 */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { installPackages, packagesFolder } from "./npm-packages.ts";

const PACKAGE = "dockerode@5.0.1";
const FOLDER = packagesFolder(PACKAGE);

/** The part that tests use. */
interface Dockerode {
  listContainers(options: { all: boolean }): Promise<unknown>;
}

export async function installDockerode(): Promise<void> {
  await installPackages(PACKAGE);
}

/** For `skipIf`. Under CI=true the test runs, and fails. */
export function lacksDockerode(): boolean {
  return process.env["CI"] !== "true" && !existsSync(FOLDER);
}

export function dockerodeAt(socketPath: string): Dockerode {
  const Client = createRequire(import.meta.url)(join(FOLDER, "node_modules/dockerode"));
  return new Client({ socketPath });
}
