/** Faults of disks, links, routes, packet sizes, firewalls, processes and power. */
import { addRule, change, dropOnSwitch, frozen, type Kind, type Kinds } from "./kind.ts";
import { WEB } from "./shop.ts";

const frozenDisk = (disk: "skepd" | "engine"): Kind => ({
  cause({ victim }) {
    victim.disk(disk).freeze();
    return () => victim.disk(disk).thaw();
  },
});

const failedDisk = (disk: "skepd" | "engine"): Kind => ({
  cause({ victim }) {
    victim.disk(disk).fail();
    return () => victim.reboot();
  },
});

const dropped = (match: string): Kind => ({ cause: (target) => dropOnSwitch(target, match) });

const closed = (ports: string): Kind => ({
  cause: ({ victim }) => addRule(victim, "filter", `INPUT -i eth0 ${ports} -j DROP`),
});

export const FAULTS: Kinds = {
  "frozen-skepd-disk": frozenDisk("skepd"),
  "frozen-engine-disk": frozenDisk("engine"),
  "failed-skepd-disk": failedDisk("skepd"),
  "failed-engine-disk": failedDisk("engine"),

  "pulled-cable": {
    cause({ victim }) {
      victim.plug(false);
      return () => victim.plug(true);
    },
  },
  "one-way-link": {
    cause({ victim }) {
      victim.cut("in");
      return () => victim.heal();
    },
  },
  "cut-pair": {
    hits: "pair",
    cause({ victim, peer }) {
      victim.cutFrom(peer);
      return () => victim.heal();
    },
  },
  "packet-loss": dropped("numgen random mod 100 < 30"),

  "blackhole-route": {
    hits: "pair",
    cause({ victim, peer }) {
      const route = `blackhole ${peer.address}`;
      return change(victim, `ip route add ${route}`, `ip route del ${route}`);
    },
  },
  // A hoster attaches a private network that has the subnet of the ingress network.
  "overlapping-network": {
    hits: "all",
    async cause({ hosts }) {
      const attached = hosts.nodes.map((host) => {
        const script = `ip link add eth1 up type veth peer name hoster
          ip link set hoster up
          ip addr add ${host.station.privateAddress}/24 dev eth1
          ip route add 10.200.0.0/16 via 10.0.0.254 dev eth1`;
        return change(host, script, "ip link del eth1");
      });
      const repairs = await Promise.all(attached);
      // A node may notice the new addresses only with the next change of its networks.
      await hosts.first.dockerOk("service", "scale", "-d", `${WEB}=4`);
      return async () => {
        await Promise.all(repairs.map((repair) => repair()));
        await hosts.first.dockerOk("service", "scale", "-d", `${WEB}=3`);
      };
    },
  },

  "small-mtu": {
    cause: ({ victim }) => change(victim, "ip link set eth0 mtu 1300", "ip link set eth0 mtu 1500"),
  },
  "lost-large-packets": dropped("meta length > 1400"),
  "lost-large-vxlan": dropped("udp dport 4789 meta length > 1400"),

  "closed-vxlan-port": dropped("udp dport 4789"),
  "closed-control-ports": closed("-p tcp -m multiport --dports 2377,7946"),
  "closed-https-port": closed("-p tcp --dport 443"),
  "flushed-firewall": {
    async cause({ victim }) {
      await victim.runOk("nft", "flush", "ruleset");
      // The engine writes its rules only when it starts.
      return () => victim.stopEngine().then(() => victim.startEngine());
    },
  },

  "frozen-skepd": {
    cause({ victim }) {
      victim.kill("SIGSTOP");
      return () => victim.kill("SIGCONT");
    },
  },
  "frozen-manager": frozen("skep-manager"),
  "frozen-containerd": frozen("containerd"),
  "frozen-proxy": frozen("haproxy"),
  "killed-skepd": {
    async cause({ victim }) {
      await victim.crash();
      return () => victim.start();
    },
  },
  "stopped-engine": {
    async cause({ victim }) {
      await victim.stopEngine();
      return () => victim.startEngine();
    },
  },

  "power-cut": {
    cause({ victim }) {
      victim.powerOff();
      return () => victim.powerOn();
    },
  },
  // One host returns at once, so that there is a manager to ask.
  blackout: {
    hits: "pair",
    async cause({ hosts, victim, peer }) {
      for (const host of hosts.nodes) host.powerOff();
      await hosts.nodes.find((host) => host !== victim && host !== peer).powerOn();
      return () => Promise.all([victim.powerOn(), peer.powerOn()]);
    },
  },
};
