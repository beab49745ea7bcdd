/**
 * Decides how long to wait for workers that can't find their only manager, because its address has
 * changed or is gone, and for nodes that are refused for their version. That they have no session
 * says nothing about their containers, so their tasks are not replaced.
 */

import { FEATURE_LEVEL, releasesWith } from "../../shared/domain/feature-level.ts";
import type { Node } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { bareHost } from "../../shared/util/host-port.ts";
import type { ReadTx } from "../store/types.ts";
import type { NodeUpdate } from "./node-writes.ts";

export type Wait = NonNullable<NodeUpdate["state"]> & { readonly awaitedUntilMs: Instant };

/** The operator must visit each worker. */
const AFTER_MOVE_MS = 3_600_000;
/** The wait is renewed while the address is gone. */
const WHILE_GONE_MS = 120_000;

/**
 * The wait for all other nodes, if this manager leads at another address than it had.
 * @param advertiseAddr this manager's host:port
 */
export function waitAfterMove(
  tx: ReadTx,
  own: Node | undefined,
  advertiseAddr: string | undefined,
  now: Instant,
): Wait | undefined {
  const before = onlyManagersAddr(tx, own);
  if (before === undefined || advertiseAddr === undefined || before === advertiseAddr) return;
  const until = now + AFTER_MOVE_MS;
  const step = `run \`skep reconnect ${advertiseAddr}\` on this node`;
  const deadline = `down if it is not back by ${new Date(until).toISOString()}`;
  const message = `the only manager has moved: ${step}; ${deadline}`;
  return { ...wait(message, now, until), reason: { kind: "manager-moved" } };
}

/** Undefined if the node, whose time is up, counts as down. */
export function furtherWait(
  tx: ReadTx,
  own: Node | undefined,
  node: Node | undefined,
  now: Instant,
): Wait | undefined {
  if (node === undefined || node.id === own?.id) return undefined;
  const { status, awaitedUntilMs = now } = node;
  if (status.reason?.kind === "manager-moved" && awaitedUntilMs > now) {
    return { ...wait(status.message, now, awaitedUntilMs), reason: status.reason };
  }
  const addr = onlyManagersAddr(tx, own);
  const reason = own?.status.reason;
  if (reason?.kind !== "address-gone" || addr === undefined || reason.address !== bareHost(addr))
    return;
  return wait(`the only manager has lost its address ${reason.address}`, now, now + WHILE_GONE_MS);
}

/**
 * What to store of a node that is too old, and has just called. Undefined if the store has all of
 * it. A node that is down stays down, because its tasks may have been replaced.
 */
export function waitForUpgrade(
  { status, description, awaitedUntilMs = 0 }: Node,
  skepVersion: string,
  now: Instant,
  waitMs: number,
): NodeUpdate | undefined {
  const message = `it runs Skep ${skepVersion}, which is too old: upgrade it to ${releasesWith(FEATURE_LEVEL)}`;
  const isDown = status.state === "down";
  const isAwaited = status.state === "disconnected" && awaitedUntilMs > now + waitMs / 2;
  if (
    description?.skepVersion === skepVersion &&
    (isDown || isAwaited) &&
    status.message === message
  ) {
    return undefined;
  }
  const state = isDown
    ? { state: status.state, message, at: now, refused: true }
    : wait(message, now, now + waitMs);
  return { state, ...(description && { description: { ...description, skepVersion } }) };
}

/** By the store, since after `--force-new-cluster` the lost managers' tasks must be replaced. */
function onlyManagersAddr(tx: ReadTx, own: Node | undefined): string | undefined {
  return tx.by("node", "role", "manager").length === 1 ? own?.manager?.addr : undefined;
}

function wait(message: string, at: Instant, awaitedUntilMs: Instant): Wait {
  return { state: "disconnected", message, at, awaitedUntilMs };
}
