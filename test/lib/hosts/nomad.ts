/** Runs Nomad inside test hosts, for benchmarks that compare Skep with it. */
import { spawn, spawnSync } from "node:child_process";
import { closeSync, copyFileSync, existsSync, openSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { eventually } from "../wait.ts";
import { installConda } from "./conda.ts";
import type { Host } from "./host.ts";

const NOMAD = { spec: "nomad=1.11", folder: "conda-nomad-1", command: "nomad" };
/** By default a client also asks the metadata addresses of four clouds, Consul and Vault. */
const FINGERPRINTS = "arch,cgroup,cpu,host,memory,network,nomad,signal,storage";
const CGROUPS = "/sys/fs/cgroup";
const START_MS = 60_000;

export interface Nomad {
  /** Runs the `nomad` CLI on the server's host, and returns its output. */
  cli(...words: readonly string[]): Promise<string>;
  /** Submits a job in HCL, without waiting for its tasks. */
  run(job: string): Promise<void>;
  /** Reads a path of the HTTP API, such as `/v1/jobs`. */
  read<T>(path: string): Promise<T>;
}

function configuration(host: Host, server: Host): string {
  return `
name                 = "${host.name}"
data_dir             = "${host.folder}/nomad"
bind_addr            = "${host.address}"
disable_update_check = true
consul {
  auto_advertise   = false
  server_auto_join = false
  client_auto_join = false
}
server {
  enabled          = ${host === server}
  bootstrap_expect = 1
}
client {
  enabled           = true
  servers           = ["${server.address}"]
  network_interface = "eth0"
  cpu_total_compute = 4000
  options = {
    "fingerprint.allowlist" = "${FINGERPRINTS}"
    "driver.allowlist"      = "docker"
  }
}
plugin "docker" {
  config {
    # The test images can't be pulled again.
    gc { image = false }
  }
}
`;
}

/** The hosts share this machine's cgroups, so Nomad's outlast them. */
function removeCgroupsAtExit(): void {
  const ofControllers = readdirSync(CGROUPS).map((name) => join(CGROUPS, name, "nomad"));
  const fresh = [join(CGROUPS, "nomad.slice"), ...ofControllers].filter((one) => !existsSync(one));
  process.once("exit", () => {
    for (const one of fresh.filter(existsSync)) spawnSync("find", [one, "-type", "d", "-delete"]);
  });
}

/** All hosts are clients, and `server` is the server too. Nomad ends with the hosts. */
export async function startNomad(server: Host, ...others: readonly Host[]): Promise<Nomad> {
  removeCgroupsAtExit();
  const folder = dirname(server.folder); // all hosts see it
  const program = join(folder, "nomad");
  copyFileSync(await installConda(NOMAD), program);
  const clients = [server, ...others];
  for (const host of clients) {
    const file = join(host.folder, "nomad.hcl");
    writeFileSync(file, configuration(host, server));
    const log = openSync(join(host.folder, "nomad.log"), "a");
    const [command = "", ...words] = [...host.enter, program, "agent", `-config=${file}`];
    spawn(command, words, { stdio: ["ignore", log, log] }).unref();
    closeSync(log);
  }
  const address = `http://${server.address}:4646`;
  const nomad: Nomad = {
    cli: (...words) => server.runOk(`NOMAD_ADDR=${address}`, program, ...words),
    run: async (job) => {
      const file = join(folder, "job.hcl");
      writeFileSync(file, job);
      await nomad.cli("job", "run", "-detach", file);
    },
    read: async (path) => JSON.parse(await server.curl(address + path)),
  };
  await eventually("Nomad's clients are ready", START_MS, async () => {
    const nodes = await nomad.read<{ Status: string }[]>("/v1/nodes");
    return nodes.filter(({ Status }) => Status === "ready").length === clients.length;
  });
  return nomad;
}
