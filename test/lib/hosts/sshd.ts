/** Lets a laptop log in to a host of `startHosts`. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../cluster.ts";
import type { Host, Hosts } from "../hosts.ts";
import { eventually } from "../wait.ts";
import { debianRoot } from "./debian.ts";
import { TRIXIE } from "./engines.ts";
import { outputOf, ROUTER_ADDRESS } from "./lan.ts";
import type { Laptop } from "./laptop.ts";
import { System } from "./system.ts";

/** A host's own Debian has no sshd. This one has the host's address, and sees its sockets. */
export async function serveSsh(hosts: Hosts, host: Host, laptop: Laptop): Promise<void> {
  const system = await System.boot({
    name: "sshd",
    base: await debianRoot(TRIXIE),
    disk: join(hosts.folder, "sshd", "disk"),
    shared: [hosts.folder],
    network: host.station.enter,
    resolver: `nameserver ${ROUTER_ADDRESS}\n`,
  });
  const [nsenter, ...enter] = system.enter;
  const hostKey = join(hosts.folder, "sshd", "key");
  const keygen = "mkdir -p -m 700 .ssh; for k; do ssh-keygen -q -t ed25519 -N '' -f $k; done";
  await laptop.runOk("sh", "-ec", keygen, "sh", ".ssh/id_ed25519", hostKey);
  laptop.write("/root/.ssh/known_hosts", `${host.address} ${readFileSync(`${hostKey}.pub`)}`);
  const input = readFileSync(laptop.file("/root/.ssh/id_ed25519.pub"), "utf8");
  const prepare = "mkdir -p -m 700 /run/sshd /root/.ssh; cat >/root/.ssh/authorized_keys";
  outputOf(
    "sshd",
    [prepare],
    await runCommand(nsenter, [...enter, "sh", "-ec", prepare], { input }),
  );
  const options = ["-D", "-f", "/dev/null", "-h", hostKey, "-o", "UsePAM=yes"];
  spawn(nsenter, [...enter, "/usr/sbin/sshd", ...options], { stdio: "ignore" }).unref();
  await eventually("the laptop logs in", 30_000, async () => {
    await laptop.runOk("ssh", `root@${host.address}`, "true");
    return true;
  });
}
