/**
 * The network host's name server: a process in the engine's network namespace. It keeps answering
 * while its agent is down, since tasks continue.
 */

import { randomInt } from "node:crypto";
import { nameServersOf } from "../../shared/domain/network/resolv-conf.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { readOrEmpty } from "../../shared/node/optional-files.ts";
import { compactHeapAtRest } from "../../shared/node/resting-heap.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { sourceStack } from "../../shared/node/source-stack.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { NetCommands } from "../network/kernel/commands/commands-driver.ts";
import type { LinkView } from "../network/kernel/commands/links.ts";
import { isOverlayDevice, isVxlan } from "../network/kernel/names.ts";
import { forwardQuestion } from "./forward-driver.ts";
import { dnsListeners } from "./listeners-driver.ts";
import { NameResolver } from "./name-resolver-driver.ts";
import type { FromNameServer, ToNameServer } from "./name-server-protocol.ts";
import { hostOpener } from "./open-hosts-driver.ts";
import { openSockets } from "./sockets/sockets-driver.ts";

/** A server without an agent checks at this interval whether any container still needs it. */
const ORPHAN_LOOK_MS = 120_000;
const LAST_WORDS_MS = 100;
/** The heap has about 4 MiB, and V8 alone lets more garbage than that pile up over hours. */
const HEAP_GROWTH_BYTES = 2 ** 20;
const RESOLV_CONF = "/etc/resolv.conf";
const RESOLV_CONF_LIFE_MS = 1_000;

let known: { readonly at: number; readonly servers: readonly string[] } | undefined;

function hostResolvers(): readonly string[] {
  const now = systemClock.now();
  if (known === undefined || now - known.at > RESOLV_CONF_LIFE_MS) {
    // Without the file, the host has no resolvers, but the cluster's names still work.
    known = { at: now, servers: nameServersOf(readOrEmpty(RESOLV_CONF)) };
  }
  return known.servers;
}

function tell(message: FromNameServer): void {
  if (process.connected) process.send?.(message, undefined, undefined, () => {});
}

// The first argument only marks the process: see process-driver.ts.
const service = new NameResolver({
  nodeId: (process.argv[3] ?? "") as NodeId,
  clock: systemClock,
  turn: () => randomInt(0x10000),
  hostResolvers,
  forward: (question, resolvers, transport) =>
    forwardQuestion(question, resolvers, transport, systemClock),
  open: hostOpener(systemClock),
  onBlocked: (previewId, name) => tell({ kind: "blocked", previewId, name }),
});

const listeners = dnsListeners({
  answer: (question, place) => service.answer(question, place),
  onError: (error) => tell({ kind: "warning", message: messageOf(error) }),
});

function hear(message: ToNameServer): void {
  if (message.kind === "update") service.apply(message.update);
  else if (message.kind === "task") service.know(message.taskId, message.facts);
  else if (message.kind === "ping") tell({ kind: "pong" });
  else service.gone(message.taskId);
}

async function endAfterLastContainer(): Promise<void> {
  const { signal } = new AbortController();
  for (;;) {
    await sleep(systemClock, ORPHAN_LOOK_MS);
    const links = await new NetCommands([]).list<LinkView>("ip", ["link", "show"], signal);
    const isUsed = links.some(
      ({ ifname, master = "" }) => isOverlayDevice(master) && !isVxlan(ifname),
    );
    if (!isUsed) process.exit(0);
  }
}

for (const event of ["uncaughtException", "unhandledRejection"] as const) {
  process.on(event, (error: unknown) => {
    const message = sourceStack(error) ?? String(error);
    tell({ kind: "warning", message: `the name server exits on an internal error: ${message}` });
    systemClock.after(LAST_WORDS_MS, () => process.exit(1));
  });
}
process.on("message", hear);
process.on("disconnect", () => void endAfterLastContainer());
// The server ignores Ctrl-C, which is meant for the agent.
process.on("SIGINT", () => {});
process.on("SIGTERM", () => process.exit(0));
// It has no log. The agent compacts its heap too, and says if Node.js can't.
compactHeapAtRest({ debug: () => {}, info: () => {} }, HEAP_GROWTH_BYTES);

try {
  const device = await openSockets(listeners);
  tell({ kind: "listening", device });
} catch (error) {
  tell({ kind: "failed", reason: messageOf(error) });
  systemClock.after(LAST_WORDS_MS, () => process.exit(1));
}
