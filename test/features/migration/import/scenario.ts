/** Tries `skep migrate check` and `import` on a real Swarm. */

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ApiClient, targetFrom } from "../../../../cli/connection/api-client.ts";
import { SKEP } from "../../../lib/cluster.ts";
import { commandPid } from "../../../lib/command-pid.ts";
import type { Host, Hosts } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { declare } from "../../../programs/program.ts";
import { MANAGER_ENGINE, migrateCommand, otherEngine, startSwarmHosts } from "../swarm-hosts.ts";
import { BINARY, fillSwarm } from "./stack.ts";

const WAIT_MS = 60_000;
const SUBNET = "172.30.0.0/20";

async function migrate(
  manager: Host,
  expected: number,
  ...args: readonly string[]
): Promise<string> {
  const { code, stdout, stderr } = await manager.run(...migrateCommand(manager, ...args));
  if (!args.includes("--json")) console.log(`$ skep migrate ${args.join(" ")}\n${stdout}${stderr}`);
  assert.equal(code, expected, stderr);
  return stdout + stderr;
}

const swarmsContainers = (hosts: Hosts): Promise<readonly string[]> =>
  Promise.all(hosts.nodes.map((host) => host.engine("ps", "-q", "--filter", "name=shop_")));

async function versions(manager: Host): Promise<readonly unknown[]> {
  const paths = ["/services", "/secrets", "/configs"];
  const lists = await Promise.all(paths.map((path) => manager.api(path)));
  return lists.flat().map(({ ID, Version }) => [ID, Version.Index]);
}

async function startSkepAsCheckSays(manager: Host, worker: Host): Promise<void> {
  await manager.stop();
  assert.match(
    await migrate(manager, 0, "check"),
    /Secrets that can be read: 3 of 3. Registry logins: 2/,
  );
  await manager.start();
  const { init, join } = JSON.parse(await migrate(manager, 0, "check", "--json")).sideBySide;
  const words = (line: string): string[] => line.split(" ").slice(1);
  await manager.runOk(process.execPath, SKEP, "-H", manager.host, ...words(init));
  const token = await manager.dockerOk("swarm", "join-token", "-q", "worker");
  await worker.skepOk(...words(join.replace("TOKEN", token)));
  await eventually("both nodes are in Skep", WAIT_MS, async () => {
    const { nodes } = JSON.parse(await migrate(manager, 0, "check", "--json"));
    return nodes.every(({ inSkep }) => inSkep);
  });
}

async function importInPieces({ first: manager, folder }: Hosts): Promise<void> {
  const [command = "", ...args] = [...manager.enter, ...migrateCommand(manager, "import")];
  const killed = spawn(command, args, { stdio: ["ignore", "pipe", "inherit"] });
  await once(killed.stdout, "data");
  process.kill(commandPid(killed.pid ?? 0), "SIGKILL");
  await once(killed, "exit");

  const root = await manager.engine("info", "--format", "{{.DockerRootDir}}");
  const key = join(root, "swarm/certificates/swarm-node.key");
  renameSync(key, `${key}.away`);
  assert.match(
    await migrate(manager, 1, "import"),
    /skep secret set shop_key FILE[\s\S]*shop_web waits/,
  );
  await manager.skepOk("secret", "set", "shop_key", join(folder, "key"));
  assert.match(await migrate(manager, 1, "import"), /secret shop_key: taken as you gave it/);
  renameSync(`${key}.away`, key);
  await migrate(manager, 0, "import");
  assert.match(
    await migrate(manager, 0, "import", "--subnet", `shop_fixed=${SUBNET}`),
    /shop_web: created/,
  );
  const before = await versions(manager);
  assert.match(await migrate(manager, 0, "import"), /^Nothing has changed/);
  assert.deepEqual(await versions(manager), before);
}

/** A service of Skep's own reads the imported secrets, on an imported network. */
async function probe(manager: Host): Promise<void> {
  const { Spec } = await manager.api("/services/shop_web");
  assert.match(Spec.TaskTemplate.ContainerSpec.Image, /@sha256:/);
  await manager.dockerOk(
    ...[
      "service",
      "create",
      "--quiet",
      "--name",
      "probe",
      "--mode",
      "global",
      "--network",
      "shop_fixed",
    ],
    ...["--secret", "unused", "--secret", "templated", "--stop-signal", "SIGKILL"],
    ...["--with-registry-auth", Spec.TaskTemplate.ContainerSpec.Image],
  );
  const inside = async (service: string, script: string): Promise<string> => {
    const id = await manager.engine("ps", "-q", "--filter", `name=${service}.`);
    return manager.engine("exec", id.split("\n")[0] ?? "", "sh", "-c", script);
  };
  const encoded = await inside("probe", "base64 /run/secrets/unused");
  assert.deepEqual(Buffer.from(encoded, "base64"), BINARY);
  assert.equal(await inside("probe", "cat /run/secrets/templated"), "probe");
  assert.ok((await inside("probe", "ip route")).includes(SUBNET));
  for (const service of ["probe", "shop_web"]) {
    const script =
      `for one in $(nslookup -type=a tasks.${service}. | sed -n 's/^Address: //p'); do ` +
      "timeout 5 wget -qO /dev/null http://$one:8080/ && echo answers; done";
    assert.equal(await inside(service, script), "answers\nanswers", service);
  }
  await manager.dockerOk("service", "rm", "probe");
}

async function followChanges({ first: manager, folder }: Hosts): Promise<void> {
  const swarm = new ApiClient(targetFrom(manager.engineAddress));
  const { ID, Version, Spec } = await swarm.call("/services/pinned");
  await swarm.call(`/services/${ID}/update`, {
    method: "POST",
    query: { version: Version.Index },
    headers: { "X-Registry-Auth": btoa('{"username":"new"}') },
    body: Spec,
  });
  await manager.engine("service", "rm", "agent");
  await manager.engine("service", "update", "--detach", "--label-add", "a=b", "shop_db");
  await manager.engine("secret", "rm", "unused");
  writeFileSync(join(folder, "unused"), "new");
  await manager.engine("secret", "create", "unused", join(folder, "unused"));
  const said = await migrate(manager, 0, "import");
  for (const line of [
    "service agent: removed",
    "service shop_db: updated",
    "unused: created",
    "pinned: has a new login",
  ]) {
    assert.ok(said.includes(line), line);
  }
}

async function importWhole(hosts: Hosts): Promise<void> {
  const [manager, worker] = [hosts.node(0), hosts.node(1)];
  hosts.image();
  const stackFile = await fillSwarm(hosts);
  await eventually("the Swarm runs its stack", WAIT_MS, async () => {
    const counts = await manager.engine("stack", "services", "--format", "{{.Replicas}}", "shop");
    return counts === "1/1\n2/2";
  });
  const containers = await swarmsContainers(hosts);
  await startSkepAsCheckSays(manager, worker);
  await migrate(manager, 0, "check");
  await importInPieces(hosts);
  assert.deepEqual(await manager.api("/tasks"), []);
  assert.match(await manager.dockerOk("stack", "ls"), /shop +2/);
  const workerId = await worker.dockerOk("info", "--format", "{{.Swarm.NodeID}}");
  assert.match(await manager.dockerOk("service", "inspect", "pinned"), new RegExp(workerId));
  await probe(manager);
  await followChanges(hosts);
  console.log(await manager.dockerOk("stack", "deploy", "-c", stackFile, "shop"));
  assert.deepEqual(await manager.api("/tasks").then((all) => all.filter(({ Slot }) => Slot)), []);
  console.log(await manager.dockerOk("stack", "rm", "shop"));
  assert.match(await migrate(manager, 0, "import"), /service shop_web: created with its login/);
  assert.deepEqual(await swarmsContainers(hosts), containers);
  console.log("The import kept everything, and the Swarm's containers ran throughout.");
}

export const program = declare({
  needs: "debian",
  options: { manager: MANAGER_ENGINE },
  async run({ manager }, run) {
    const engines = [manager, otherEngine(manager)];
    await importWhole(run.keep(await startSwarmHosts({ engines, autolock: true })));
  },
});
