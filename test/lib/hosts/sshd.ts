/** An sshd beside the hosts of `startHosts`, for a laptop's login or for SFTP. */
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../cluster.ts";
import type { Host, Hosts } from "../hosts.ts";
import { eventually } from "../wait.ts";
import { debianRoot } from "./debian.ts";
import { TRIXIE } from "./engines.ts";
import { outputOf, ROUTER_ADDRESS, type Station } from "./lan.ts";
import type { Laptop } from "./laptop.ts";
import { System } from "./system.ts";

export interface Sshd {
  /** The file of the server's public key. */
  readonly publicKey: string;
  /** Runs a line for the shell on the server. */
  sh(line: string, input?: string): Promise<string>;
}

/** A host's own Debian has no sshd. This one has the station's address, and sees its sockets. */
export async function startSshd(hosts: Hosts, station: Station): Promise<Sshd> {
  const system = await System.boot({
    name: "sshd",
    base: await debianRoot(TRIXIE),
    disk: join(hosts.folder, "sshd", "disk"),
    shared: [hosts.folder],
    network: station.enter,
    resolver: `nameserver ${ROUTER_ADDRESS}\n`,
  });
  const [nsenter, ...enter] = system.enter;
  const sh = async (line: string, input = ""): Promise<string> =>
    outputOf("sshd", [line], await runCommand(nsenter, [...enter, "sh", "-ec", line], { input }));
  const hostKey = join(hosts.folder, "sshd", "key");
  await sh(`mkdir -p -m 700 /run/sshd /root/.ssh; ssh-keygen -q -t ed25519 -N '' -f ${hostKey}`);
  const options = ["-o", "UsePAM=yes", "-o", "Subsystem=sftp /usr/lib/openssh/sftp-server"];
  const sshd = ["/usr/sbin/sshd", "-D", "-f", "/dev/null", "-h", hostKey, ...options];
  spawn(nsenter, [...enter, ...sshd], { stdio: "ignore" }).unref();
  await eventually("sshd listens", 30_000, () => sh("ss -Hltn sport = :22"));
  return { publicKey: `${hostKey}.pub`, sh };
}

export async function serveSsh(hosts: Hosts, host: Host, laptop: Laptop): Promise<void> {
  const { publicKey, sh } = await startSshd(hosts, host.station);
  const keygen = "mkdir -p -m 700 .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519";
  await laptop.runOk("sh", "-ec", keygen);
  laptop.write("/root/.ssh/known_hosts", `${host.address} ${readFileSync(publicKey)}`);
  const key = readFileSync(laptop.file("/root/.ssh/id_ed25519.pub"), "utf8");
  await sh("cat >/root/.ssh/authorized_keys", key);
  await laptop.runOk("ssh", `root@${host.address}`, "true");
}
