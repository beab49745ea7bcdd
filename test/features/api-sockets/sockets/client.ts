/** A task that uses the Docker API from inside its container. */
import type { Host } from "../../../lib/hosts.ts";
import type { Site } from "../../swarm/site.ts";

/** Has the docker CLI, and sleeps. */
export const CLIENT_IMAGE = "skep-test/client:latest";
export const SOCKET = "/var/run/docker.sock";

export function bind(source: string, target = SOCKET): readonly string[] {
  return ["--mount", `type=bind,source=${source},target=${target}`];
}

/** Runs a script in the task, and returns its output with its errors. */
export type Client = (script: string) => Promise<string>;

export async function clientIn(site: Site, host: Host, service: string): Promise<Client> {
  const container = await site.container(host, service);
  return async (script) => {
    const { stdout, stderr } = await site.exec(host, container, script);
    return (stdout + stderr).trim();
  };
}
