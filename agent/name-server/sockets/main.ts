/**
 * Runs in a new network namespace: links it to the host, opens port 53 in it, passes the sockets to
 * the parent process, and ends. The namespace and its link last as long as those sockets.
 */
import type { Socket } from "node:dgram";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import type { Server } from "node:net";
import { createSocket } from "../../../shared/node/owned/dgram.ts";
import { createServer } from "../../../shared/node/owned/net.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { identifier } from "../../network/kernel/commands/command-text.ts";
import { NetCommands } from "../../network/kernel/commands/commands-driver.ts";
import { linkLines, TAKE_QUERIES } from "../../network/kernel/plan-name-sockets.ts";

const DNS_PORT = 53;
const NO_IPV6 = "/proc/sys/net/ipv6/conf/default/disable_ipv6";

function pass(transport: "udp" | "tcp", socket: Socket | Server): Promise<void> {
  return new Promise((resolve, reject) => {
    process.send?.(transport, socket, {}, (error) => (error === null ? resolve() : reject(error)));
  });
}

async function open(host: string): Promise<void> {
  const ipv6Only = host === "::";
  const udp = createSocket({ type: ipv6Only ? "udp6" : "udp4", ipv6Only });
  await once(udp.bind(DNS_PORT, host), "listening");
  await pass("udp", udp);
  const tcp = createServer();
  await once(tcp.listen({ host, port: DNS_PORT, ipv6Only }), "listening");
  await pass("tcp", tcp);
}

try {
  const here = new NetCommands([]);
  const { signal } = new AbortController();
  const hasIpv6 = existsSync(NO_IPV6);
  if (hasIpv6) writeFileSync(NO_IPV6, "0");
  await here.ip(linkLines(identifier(process.argv[2] ?? ""), process.ppid, hasIpv6), signal);
  await here.nft(TAKE_QUERIES, signal);
  await open("0.0.0.0");
  if (hasIpv6) await open("::");
  // This message leaves once the parent has taken the last socket.
  process.send?.("done", undefined, {}, () => process.exit(0));
} catch (error) {
  process.stderr.write(messageOf(error), () => process.exit(1));
}
