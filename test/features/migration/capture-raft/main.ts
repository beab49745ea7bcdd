/**
 * Writes the test data of cli/features/migration/swarm/raft from real Swarms:
 * `npm run inside -- node test/features/migration/capture-raft/main.ts`
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { ApiClient, targetFrom } from "../../../../cli/connection/api-client.ts";
import { LOGIN, SECRETS } from "../../../../cli/features/migration/swarm/raft/testing.ts";
import { readSwarm } from "../../../../cli/features/migration/swarm/swarm-driver.ts";
import { type Host, startHosts } from "../../../lib/hosts.ts";

const FOLDER = "cli/features/migration/swarm/raft/testdata";

async function capture(host: Host, name: string, autolock: boolean): Promise<void> {
  const api = new ApiClient(targetFrom(host.engineAddress));
  const post = (path: string, body: object, headers = {}) =>
    api.call(path, { method: "POST", body, headers });
  const secret = (Name: keyof typeof SECRETS) =>
    post("/secrets/create", { Name, Data: SECRETS[Name].toString("base64") });
  const service = (Name: string, headers = {}) => {
    const TaskTemplate = { ContainerSpec: { Image: `127.0.0.1:1/app@sha256:${"0".repeat(64)}` } };
    const Mode = { Replicated: { Replicas: 0 } };
    return post("/services/create", { Name, TaskTemplate, Mode }, headers);
  };
  await host.engine("swarm", "init", "--advertise-addr", host.address);
  await secret("binary");
  await service("private", { "X-Registry-Auth": LOGIN });
  // Locking gives the Raft files a new key, and writes a snapshot with it.
  if (autolock) await host.engine("swarm", "update", "--autolock");
  await service("public");
  await secret("relabelled");
  const { ID, Version, Spec } = await api.call("/secrets/relabelled");
  await post(`/secrets/${ID}/update?version=${Version.Index}`, { ...Spec, Labels: { a: "b" } });
  await secret("last");

  const swarm = await readSwarm(api);
  const root = join(swarm.manager.dataRoot, "swarm");
  const files: Record<string, string> = {};
  for (const folder of ["raft/wal-v3-encrypted", "raft/snap-v3-encrypted"]) {
    for (const file of readdirSync(join(root, folder))) {
      const bytes = readFileSync(join(root, folder, file));
      const end = bytes.findLastIndex((byte) => byte !== 0) + 64;
      files[join(folder, file)] = bytes.subarray(0, end).toString("base64");
    }
  }
  // The private key stays behind: the reader needs only the headers.
  const key = "certificates/swarm-node.key";
  files[key] = btoa(readFileSync(join(root, key), "utf8").split("\n\n")[0] ?? "");
  const { UnlockKey } = await api.call("/swarm/unlockkey");
  const brief = ({ ID, Version, Spec }) => ({ ID, Version, Name: Spec.Name });
  const wanted = { secrets: swarm.secrets.map(brief), services: swarm.services.map(brief) };
  const text = JSON.stringify({ unlockKey: UnlockKey, wanted, files });
  writeFileSync(join(FOLDER, `${name}${autolock ? "-autolock" : ""}.json.gz`), gzipSync(text));
  await host.engine("swarm", "leave", "--force");
}

const engines = ["docker-20", "docker-28"] as const;
const hosts = await startHosts({ count: 2, engine: engines, orchestrator: "swarm" });
try {
  await Promise.all(
    engines.map(async (name, at) => {
      for (const autolock of [false, true]) await capture(hosts.node(at), name, autolock);
    }),
  );
} finally {
  hosts.stop();
}
