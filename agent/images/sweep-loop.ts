/** On the leader's node: tells every node which images the services need, so that the others can go. */

import { AS_SKEPD } from "../../shared/domain/api/api-caller.ts";
import { Reconciler } from "../../shared/node/reconciler.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { LoopPorts } from "../../shared/util/loop-ports.ts";
import type { NodeLife } from "../membership/lifecycle.ts";
import { neededKeys } from "./brought.ts";
import type { Images } from "./images-driver.ts";
import { type ClusterNode, hostOf, isReady, type Nodes } from "./nodes-driver.ts";
import type { SpareBuilds } from "./spare-builds-driver.ts";

export interface SweepsOptions extends LoopPorts {
  readonly images: Pick<Images, "kept" | "unusedLifeMs">;
  readonly nodes: Pick<Nodes, "api" | "ask">;
  readonly builds: Pick<SpareBuilds, "dropped">;
  readonly life: Pick<NodeLife, "status">;
}

const MOST_PERIOD_MS = 3_600_000;
const LEAST_PERIOD_MS = 1_000;
const SWEEP_TIMEOUT_MS = 5 * 60_000;
/** A round over thousands of nodes takes a while, so it reads the services again after this time. */
const LIST_LIFE_MS = 10_000;

/** Runs until the signal aborts. The first round comes after one period, or a `wake`. */
export function sweepNodes(options: SweepsOptions): Pick<Reconciler, "wake"> {
  const { images, life, clock, logger, signal } = options;
  const wishedMs = Math.max(LEAST_PERIOD_MS, images.unusedLifeMs / 4);
  const periodMs = images.unusedLifeMs === 0 ? MOST_PERIOD_MS : Math.min(wishedMs, MOST_PERIOD_MS);
  let isFirst = true;
  const pass = async (): Promise<Instant> => {
    if (!isFirst && life.status().controlAvailable) await sweepAll(options);
    isFirst = false;
    return clock.now() + periodMs;
  };
  const onFailure = (error: unknown): void =>
    logger.debug({ error: messageOf(error) }, "cannot look for unused images");
  const loop = { name: "removing unused images" };
  const reconciler = new Reconciler({ loop, clock, signal, pass, onFailure, retryMs: periodMs });
  reconciler.wake();
  return reconciler;
}

async function sweepAll(options: SweepsOptions): Promise<void> {
  const { nodes, builds, life, clock, logger, signal } = options;
  const own = await nodes.api<ClusterNode>(`/nodes/${life.status().nodeId}`, AS_SKEPD);
  if (own.ManagerStatus?.Leader !== true) return;
  let list = { atMs: Number.NEGATIVE_INFINITY, body: "" };
  for (const node of (await nodes.api<readonly ClusterNode[]>("/nodes", AS_SKEPD)).filter(
    isReady,
  )) {
    if (Math.abs(clock.now() - list.atMs) > LIST_LIFE_MS) {
      list = { atMs: clock.now(), body: JSON.stringify(await readNeeded(options)) };
    }
    try {
      const target = `/sweep?dropped=${builds.dropped.join()}`;
      await nodes.ask(node.ID, "POST", target, withTimeout(signal, SWEEP_TIMEOUT_MS), list.body);
    } catch (error) {
      // The node logs its own failure.
      logger.debug({ node: hostOf(node), error: messageOf(error) }, "a node keeps its images");
    }
  }
}

async function readNeeded({ nodes, images }: SweepsOptions): Promise<readonly string[]> {
  return neededKeys({
    all: await nodes.api("/skep/v1/used-images", AS_SKEPD),
    current: await nodes.api("/skep/v1/used-images?current=true", AS_SKEPD),
    kept: new Set(images.kept.map(({ digest }) => digest)),
  });
}
