/** Host firewalls as people set them up: nothing comes in but by the README's ports. */
import type { Host } from "./host.ts";

/**
 * "policy" and "reject" are the two usual forms of iptables rules: a chain that drops by default,
 * and one that ends with a REJECT. "nftables" is a table of its own, which no other can overrule.
 */
export const FIREWALLS = ["ufw", "policy", "reject", "nftables"] as const;
export type Firewall = (typeof FIREWALLS)[number];

const OPEN = [
  { port: 2377, protocol: "tcp" },
  { port: 7946, protocol: "tcp" },
  { port: 4789, protocol: "udp" },
  { port: 7946, protocol: "udp" },
  { port: 7947, protocol: "udp" },
] as const;

const forBothFamilies = (rules: readonly string[]): readonly string[] =>
  ["iptables", "ip6tables"].flatMap((command) => rules.map((rule) => `${command} ${rule}`));

const ACCEPTS = [
  "ip6tables -A INPUT -p ipv6-icmp -j ACCEPT",
  ...forBothFamilies([
    "-A INPUT -i lo -j ACCEPT",
    "-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
    ...OPEN.map(({ port, protocol }) => `-A INPUT -p ${protocol} --dport ${port} -j ACCEPT`),
  ]),
];

const TABLE = `table inet filter {
  chain input {
    type filter hook input priority filter; policy drop
    iif lo accept
    ct state established,related accept
    meta l4proto ipv6-icmp accept
    ${OPEN.map(({ port, protocol }) => `${protocol} dport ${port} accept`).join("\n")}
  }
}`;

const CLOSE: Readonly<Record<Firewall, readonly string[]>> = {
  ufw: [
    "ufw logging off",
    ...OPEN.map(({ port, protocol }) => `ufw allow ${port}/${protocol}`),
    "ufw --force enable",
  ],
  policy: [...ACCEPTS, ...forBothFamilies(["-P INPUT DROP"])],
  reject: [...ACCEPTS, ...forBothFamilies(["-A INPUT -j REJECT"])],
  nftables: [`echo '${TABLE}' | nft -f -`],
};

/** Flushing INPUT would also remove ufw's jumps, which `ufw enable` does not add twice. */
const undone = (commands: readonly string[]): readonly string[] =>
  commands.map((one) => one.replace(" -A ", " -D ").replace("-P INPUT DROP", "-P INPUT ACCEPT"));
const REOPEN: Readonly<Record<Firewall, readonly string[]>> = {
  ufw: ["ufw --force disable"],
  policy: undone(CLOSE.policy),
  reject: undone(CLOSE.reject),
  nftables: ["nft delete table inet filter"],
};

/** The rules last until `openFirewall` or a reboot. */
export async function closeFirewall(host: Host, firewall: Firewall): Promise<void> {
  await host.runOk("sh", "-ec", CLOSE[firewall].join("\n"));
}

export async function openFirewall(host: Host, firewall: Firewall): Promise<void> {
  await host.runOk("sh", "-ec", REOPEN[firewall].join("\n"));
}
