/**
 * Ten mishaps of operators and of other programs on a node. They were chosen without knowledge of
 * Skep's probes, to check that the status also shows faults for which no probe was designed.
 */
import {
  addRule,
  change,
  changeProcesses,
  frozen,
  type Kind,
  type Kinds,
  onSwitch,
} from "./kind.ts";
import { databaseContainer } from "./world.ts";

/** The setting must be one that each network namespace has for itself. */
const setting = (name: `net.ipv4.${string}`, value: string): Kind => ({
  async cause({ victim }) {
    const before = await victim.runOk("sysctl", "-n", name);
    const file = `/proc/sys/${name.replaceAll(".", "/")}`;
    return change(victim, `echo '${value}' >${file}`, `echo '${before}' >${file}`);
  },
});

const rule = (table: string, text: string): Kind => ({
  cause: ({ victim }) => addRule(victim, table, text),
});

/** Sets the soft limit as the process's own user, who needs no CAP_SYS_RESOURCE for that. */
const limitFiles = (soft: string): string => `sh -ec '
  owner=$(stat -c "--reuid=%u --regid=%g" /proc/$0)
  hard=$(grep "open files" /proc/$0/limits | tr -s " " | cut -d " " -f 5)
  setpriv $owner --clear-groups prlimit --pid $0 --nofile=${soft}:'`;

export const MISHAPS: Kinds = {
  // A hardening script runs.
  "forwarding-off": setting("net.ipv4.ip_forward", "0"),
  // Another program has used up the ports for outgoing connections.
  "no-source-ports": setting("net.ipv4.ip_local_reserved_ports", "32768-60999"),
  // A rule that should hide the database from the internet also hides it from the application.
  "overbroad-rule": {
    ...rule("filter", "DOCKER-USER -p tcp --dport 5432 -j DROP"),
    hits: "database",
  },
  // Saved rules come back, which send visitors to a proxy that is long gone.
  "leftover-redirect": rule("nat", "PREROUTING -p tcp --dport 443 -j REDIRECT --to-ports 8443"),
  // A VPN client takes the private addresses, with a routing table of its own.
  "vpn-routes": {
    cause({ victim }) {
      const script = `ip link add vpn0 up type veth peer name vpn1
        ip link set vpn1 up
        ip route add 10.0.0.0/8 dev vpn0 table 52
        ip rule add priority 5270 table 52`;
      return change(victim, script, "ip rule del priority 5270; ip link del vpn0");
    },
  },
  // A network manager takes the containers' devices out of their bridges.
  "unbridged-containers": {
    async cause({ victim }) {
      const links = JSON.parse(await victim.runOk("ip", "-json", "link", "show", "type", "veth"));
      const ports = links.filter(({ ifname, master }) => ifname.startsWith("veth") && master);
      if (ports.length === 0) throw new Error(`${victim.name} has no container on a bridge`);
      const detach = ports.map(({ ifname }) => `ip link set ${ifname} nomaster`);
      const attach = ports.map(
        ({ ifname, master }) =>
          `ip link set ${ifname} master ${master} || ! ip link show ${ifname}`,
      );
      return change(victim, detach.join("\n"), attach.join("\n"));
    },
  },
  // The hoster throttles a server that has used up its traffic.
  "throttled-link": {
    async cause({ hosts, victim }) {
      const queue = `dev ${victim.station.port} root`;
      await onSwitch(hosts, "tc", `qdisc add ${queue} tbf rate 128kbit burst 4kb latency 400ms`);
      return () => onSwitch(hosts, "tc", `qdisc del ${queue}`);
    },
  },
  // The proxy runs, but has reached its limit of open files.
  "proxy-out-of-files": {
    cause: ({ victim }) => changeProcesses(victim, "haproxy", limitFiles("8"), limitFiles("$hard")),
  },
  "frozen-name-server": frozen("name server"),
  // A backup script pauses the database for a snapshot, and dies.
  "paused-database": {
    hits: "database",
    async cause({ victim }) {
      const container = await databaseContainer(victim);
      await victim.engine("pause", container);
      return async () => {
        const paused = await victim.engine("ps", "-q", "--filter", "status=paused");
        if (paused === container) await victim.engine("unpause", container);
      };
    },
  },
};
