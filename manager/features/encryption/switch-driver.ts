/** Encrypts networks that exist, in one write, after the nodes have shown that their tunnels work. */

import { isPlainByDefault, withEncryption } from "../../../shared/domain/network/encrypted.ts";
import type { Network } from "../../../shared/domain/objects.ts";
import { refuse } from "../../../shared/util/document.ts";
import { answerTo } from "../../judge/inquiry.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { NO_VIEWS, type ViewReader } from "../../topics/duty-views.ts";
import {
  hasBridges,
  nodeObstacles,
  planTrials,
  type TrialReports,
  trialObstacles,
} from "./obstacles.ts";
import { TRIALS } from "./trials-driver.ts";

/** An error's text must fit into the headers of gRPC. */
const MAX_OBSTACLES = 5;

/**
 * Throws a refusal if the switch would cut some nodes off.
 * @param views NO_VIEWS for a write that is only rehearsed, which tries no tunnel
 */
export function encrypt(tx: WriteTx, views: ViewReader, networks: readonly Network[]): void {
  if (networks.length === 0) return;
  refuseFor(nodeObstacles(tx, networks));
  if (views !== NO_VIEWS) refuseFor(trialObstacles(tx, tried(tx, views, networks)));
  for (const network of networks) {
    const kept = hasBridges(tx, network) && { keepsPlainMtu: true };
    tx.update("network", { ...network, spec: withEncryption(network.spec), ...kept });
  }
}

/** Encrypts each overlay network that does not say `encrypted=false`. Returns their names. */
export function encryptAll(tx: WriteTx, views: ViewReader): readonly string[] {
  const networks = [...tx.all("network")].filter(({ spec }) => isPlainByDefault(spec));
  encrypt(tx, views, networks);
  return networks.map(({ spec }) => spec.Name ?? "").sort();
}

function tried(tx: ReadTx, views: ViewReader, networks: readonly Network[]): TrialReports {
  const orders = planTrials(tx, networks);
  if (orders.size === 0) return new Map();
  const run =
    views.read(TRIALS) ?? refuse("", "the leader has just changed. Try again", "UNAVAILABLE");
  const silence = new Map(Array.from(orders.keys(), (nodeId) => [nodeId, undefined]));
  return answerTo(views, {
    kind: "tunnels",
    key: "",
    ask: (signal) => run(orders, signal),
    silence,
  });
}

function refuseFor(obstacles: readonly string[]): void {
  if (obstacles.length === 0) return;
  const more = obstacles.length - MAX_OBSTACLES;
  const lines = [
    "encryption would cut tasks off, so no network was changed:",
    ...obstacles.slice(0, MAX_OBSTACLES),
    ...(more > 0 ? [`and ${more} more`] : []),
  ];
  refuse("", lines.join("\n  "), "FAILED_PRECONDITION");
}
