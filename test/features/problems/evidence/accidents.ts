/**
 * Ten accidents with disks, files, addresses, firewalls and locks. Like the mishaps, they were chosen
 * without knowledge of Skep's probes.
 */
import { closeSync } from "node:fs";
import { ROUTER_ADDRESS } from "../../../lib/hosts/lan.ts";
import { openMount } from "../../../lib/hosts/loop-mount.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { change, type Kind, type Kinds, onSwitch, type Repair } from "./kind.ts";
import { databaseContainer } from "./world.ts";

const DEFAULT_ROUTE = `default via ${ROUTER_ADDRESS} dev eth0`;
const UNUSED_UID = 4242;
const LOCK_TIMEOUT_MS = 30_000;
const LOCK_TABLE = "begin; lock table written; select pg_sleep(3600)";
const FIND_LOCK_HOLDER = `select pid from pg_locks
  where relation = 'written'::regclass and mode = 'AccessExclusiveLock' and granted`;

/** ext4 keeps the blocks that a failed fallocate has taken. The disk's image stays sparse. */
function fillDisk(host: Host, disk: "skepd" | "engine", folder: string): Promise<Repair> {
  // Throws if the folder is on the machine's own file system.
  closeSync(openMount(host.file(folder), host.disk(disk).image));
  const file = `${folder}/dump`;
  return change(host, `fallocate -l 1T '${file}' 2>&1 | grep 'No space left'`, `rm '${file}'`);
}

/** Adds a table to the victim's firewall, with the rule in a chain at each hook. */
const firewall = (hooks: readonly string[], priority: "raw" | "filter", rule: string): Kind => ({
  cause({ victim }) {
    const chains = hooks.map(
      (hook) => `chain ${hook} { type filter hook ${hook} priority ${priority}; ${rule}; };`,
    );
    const script = `nft 'table inet drawn { ${chains.join(" ")} }'`;
    return change(victim, script, "nft delete table inet drawn");
  },
});

async function databaseFolder(host: Host): Promise<string> {
  const [{ Mounts }] = JSON.parse(await host.engine("inspect", await databaseContainer(host)));
  const { Source } = Mounts.find(({ Destination }) => Destination === "/var/lib/postgresql/data");
  if (!Source.startsWith(`${host.folder}/`)) throw new Error(`${Source} is outside ${host.name}`);
  return Source;
}

export const ACCIDENTS: Kinds = {
  // The same nightly job fills the disks of every host.
  "full-disks": {
    hits: "all",
    async cause({ hosts }) {
      const filled = hosts.nodes.flatMap((host) => [
        fillDisk(host, "skepd", host.plan.dataRoot),
        fillDisk(host, "engine", host.engineRoot),
      ]);
      const repairs = await Promise.all(filled);
      return () => Promise.all(repairs.map((repair) => repair()));
    },
  },
  // An admin runs `chown -R` in the wrong folder.
  "chowned-volume": {
    hits: "database",
    async cause({ victim }) {
      const folder = await databaseFolder(victim);
      const uid = await victim.runOk(
        "find",
        folder,
        "-name",
        "PG_VERSION",
        "-printf",
        "%U",
        "-quit",
      );
      const chown = (from: number, to: number) => `chown -hR --from=${from} ${to} '${folder}'`;
      const owner = Number.parseInt(uid, 10);
      return change(victim, chown(owner, UNUSED_UID), chown(UNUSED_UID, owner));
    },
  },
  // A job that cleans up old files deletes the socket on which skepd listens.
  "deleted-socket": {
    async cause({ victim }) {
      await victim.runOk("rm", victim.plan.socket);
      return () => victim.crash().then(() => victim.start());
    },
  },
  // A migration hangs while it holds a lock. The waiting queries use up the database's connections.
  "locked-table": {
    hits: "database",
    isOfApplication: true,
    async cause({ victim }) {
      const container = await databaseContainer(victim);
      const psql = [container, "psql", "-h", "/tmp", "-Atc"];
      const findHolder = async () =>
        (await victim.engine("exec", ...psql, FIND_LOCK_HOLDER)) || undefined;
      await victim.engine("exec", "-d", ...psql, LOCK_TABLE);
      const pid = await eventually("the table is locked", LOCK_TIMEOUT_MS, findHolder);
      // A signal needs no free connection, unlike pg_terminate_backend.
      return async () => {
        if ((await databaseContainer(victim)) !== container) return;
        await victim.engine("exec", container, "sh", "-c", `kill ${pid} || test ! -e /proc/${pid}`);
      };
    },
  },

  // The DHCP client has died, and the address expires. The link stays up.
  "expired-lease": {
    cause({ victim }) {
      const address = `${victim.address}/24 dev eth0`;
      const renew = `ip addr add ${address}; ip route replace ${DEFAULT_ROUTE}`;
      return change(victim, `ip addr del ${address}`, renew);
    },
  },
  // A copied network configuration gives the victim's address to a second host.
  "duplicate-address": {
    hits: "pair",
    async cause({ hosts, victim, peer }) {
      const address = `${victim.address}/32 dev eth0`;
      // Has the effect of a gratuitous ARP on the router and the third host.
      const announce = async ({ station }: Host): Promise<void> => {
        const entry = `neigh replace ${victim.address} lladdr ${station.mac} nud stale`;
        const third = hosts.nodes.find((host) => host !== victim && host !== peer);
        await onSwitch(hosts, "ip", `${entry} dev br0`);
        await third.runOk("sh", "-ec", `ip ${entry} dev eth0`);
      };
      const remove = await change(peer, `ip addr add ${address}`, `ip addr del ${address}`);
      await announce(peer);
      return async () => {
        await remove();
        await announce(victim);
      };
    },
  },
  // The new network configuration lacks the gateway. The hosts still reach each other.
  "lost-default-route": {
    cause: ({ victim }) =>
      change(victim, `ip route del ${DEFAULT_ROUTE}`, `ip route replace ${DEFAULT_ROUTE}`),
  },

  // An admin turns connection tracking off to save memory. NAT stops working with it.
  "untracked-connections": firewall(["prerouting", "output"], "raw", "notrack"),
  // An admin runs `ufw default deny outgoing`. Existing connections stay open.
  "denied-outgoing": firewall(["output"], "filter", "oifname != lo ct state new drop"),
  // A limit that suits SSH logins is copied to the HTTPS port.
  "rate-limited-https": firewall(
    ["input"],
    "filter",
    "iifname eth0 tcp dport 443 ct state new limit rate over 12/minute drop",
  ),
};
