/** Runs Nomad inside test hosts: the first is server and client, the others are clients. */
import { spawn, spawnSync } from "node:child_process";
import { closeSync, copyFileSync, existsSync, openSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { WEB_IMAGE } from "../../lib/engine.ts";
import { installConda } from "../../lib/hosts/conda.ts";
import type { Host, Hosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";

const NOMAD = { spec: "nomad=1.11", folder: "conda-nomad-1", command: "nomad" };
/** Nomad pulls the tag `latest` at every start. */
const IMAGE = WEB_IMAGE.replace(":latest", ":1");
/** By default a client also asks the metadata addresses of four clouds, Consul and Vault. */
const FINGERPRINTS = "arch,cgroup,cpu,host,memory,network,nomad,signal,storage";
const CGROUPS = "/sys/fs/cgroup";
const START_MS = 60_000;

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
`;
}

/** Nomad has no overlay and no routing mesh, so each task publishes a port of its own host. */
function job(hosts: Hosts, tasksANode: number): string {
  const groups = hosts.nodes.map(
    ({ name }) => `
  group "${name}" {
    count = ${tasksANode}
    constraint {
      attribute = "\${node.unique.name}"
      value     = "${name}"
    }
    network {
      port "http" { to = 8080 }
    }
    task "web" {
      driver = "docker"
      config {
        image = "${IMAGE}"
        ports = ["http"]
      }
      resources {
        cpu    = 20
        memory = 32
      }
    }
  }`,
  );
  return `job "web" {${groups.join("")}\n}\n`;
}

/** The hosts share this machine's cgroups, so Nomad's outlast them. */
function removeCgroupsAtExit(): void {
  const ofControllers = readdirSync(CGROUPS).map((name) => join(CGROUPS, name, "nomad"));
  const fresh = [join(CGROUPS, "nomad.slice"), ...ofControllers].filter((one) => !existsSync(one));
  process.once("exit", () => {
    for (const one of fresh.filter(existsSync)) spawnSync("find", [one, "-type", "d", "-delete"]);
  });
}

/** Nomad ends with the hosts. */
export async function deployOnNomad(hosts: Hosts, tasksANode: number): Promise<void> {
  removeCgroupsAtExit();
  const program = join(hosts.folder, "nomad");
  copyFileSync(await installConda(NOMAD), program);
  for (const host of hosts.nodes) {
    await host.engine("tag", WEB_IMAGE, IMAGE);
    const file = join(host.folder, "nomad.hcl");
    writeFileSync(file, configuration(host, hosts.first));
    const log = openSync(join(host.folder, "nomad.log"), "a");
    const [command = "", ...words] = [...host.enter, program, "agent", `-config=${file}`];
    spawn(command, words, { stdio: ["ignore", log, log] }).unref();
    closeSync(log);
  }
  const file = join(hosts.folder, "web.hcl");
  writeFileSync(file, job(hosts, tasksANode));
  const run = ["job", "run", "-detach", `-address=http://${hosts.first.address}:4646`, file];
  await eventually("Nomad takes the job", START_MS, () => hosts.first.runOk(program, ...run));
}
