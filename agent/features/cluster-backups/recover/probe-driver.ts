/** Looks whether a node of the backup may still exist. It sends nothing but a TLS handshake. */
import { networkInterfaces } from "node:os";
import { callerFromSubject } from "../../../../shared/domain/api/caller.ts";
import type { InventoryNode } from "../../../../shared/features/cluster-backups/inventory.ts";
import type { OldNodeState } from "../../../../shared/features/cluster-backups/recovery.ts";
import { connect } from "../../../../shared/node/owned/tls.ts";

const PROBE_MS = 4_000;

/** @param taken the addresses of the nodes that the recovered cluster has */
export async function probeNode(
  node: InventoryNode,
  taken: readonly string[],
): Promise<OldNodeState> {
  if (node.standing === "lost") return "lost";
  const found = await probe(node);
  const own = Object.values(networkInterfaces()).flatMap((some = []) =>
    some.map(({ address }) => address),
  );
  // A new machine may have got the address.
  return found === "answers" && [...own, ...taken].includes(node.Addr) ? "silent" : found;
}

function probe({ ID, controlAddr }: InventoryNode): Promise<OldNodeState> {
  const [, host = "", port] = /^\[?(.*?)\]?:(\d+)$/.exec(controlAddr) ?? [];
  if (host === "") return Promise.resolve("silent");
  return new Promise((resolve) => {
    let found: OldNodeState = "silent";
    // A false claim gains nothing: it only keeps a backup from being used.
    const options = { ca: [], rejectUnauthorized: false, ALPNProtocols: ["h2"] };
    const socket = connect({ host, port: Number(port), ...options });
    const timer = setTimeout(() => socket.destroy(), PROBE_MS);
    socket.once("connect", () => {
      found = "answers";
    });
    socket.once("secureConnect", () => {
      const caller = callerFromSubject(socket.getPeerCertificate().subject ?? {});
      if (caller.kind === "node" && caller.nodeId === ID) found = "manages";
      socket.destroy();
    });
    socket.on("error", ({ code }: NodeJS.ErrnoException) => {
      if (code === "ECONNREFUSED") found = "answers";
    });
    socket.once("close", () => {
      clearTimeout(timer);
      resolve(found);
    });
  });
}
