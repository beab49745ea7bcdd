/** Runs `skep migrate finish`: saves the Swarm's state, and takes each engine out of the Swarm. */

import type { SwarmInfo } from "../../../../shared/domain/api/api-types.ts";
import {
  MIGRATING_PATH,
  type MigratingService,
  STAGES_PATH,
  type StageChange,
} from "../../../../shared/features/migration/api.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { confirm } from "../../../context/confirm-driver.ts";
import { type CliContext, say } from "../../../context/context.ts";
import { type ConnectedNode, connectNodes } from "../nodes-driver.ts";
import { groupsOf } from "../swarm/groups.ts";
import type { SwarmSnapshot } from "../swarm/snapshot.ts";
import { type Engine, readSwarm } from "../swarm/swarm-driver.ts";
import { counterpartsOf } from "./clusters-driver.ts";
import { attachedId, leavingOrder, whyNotFinish } from "./finish.ts";
import { saveSwarm } from "./save-driver.ts";
import { statusOf } from "./status.ts";

export interface Finish {
  readonly engine: Engine;
  readonly output: string | undefined;
  readonly asks: boolean;
  readonly signal: AbortSignal;
}

/** An engine first stops its tasks, and waits for the other managers. */
const LEAVE_TIMEOUT_MS = 300_000;

export async function finish(context: CliContext, asked: Finish): Promise<void> {
  const skep = context.api();
  const list = (): Promise<readonly MigratingService[]> => skep.call(MIGRATING_PATH);
  const change = (body: readonly StageChange[]): Promise<unknown> =>
    skep.call(STAGES_PATH, { method: "POST", body });
  const imported = await list();
  const own = await swarmStateOf(asked.engine);
  if (imported.length === 0 && own.LocalNodeState === "inactive") {
    context.write("Nothing is left to do: this machine's engine is in no Swarm.\n");
    return;
  }
  const nodes = await connectNodes(skep);
  if (!imported.some(({ Migration }) => Migration.heading === "out")) {
    await prepare(context, asked, nodes);
    const out = (await list()).map(({ ID, Migration }) => ({
      ID,
      Migration: { ...Migration, heading: "out" as const },
    }));
    await change(out);
  }
  const engines = await Promise.all(
    nodes.map(async ({ hostname, engine, trouble }) => {
      if (engine !== undefined) return { hostname, engine, state: await swarmStateOf(engine) };
      throw new CliError(EXIT.unavailable, `${hostname} ${trouble}. Then run this command again`);
    }),
  );
  for (const { hostname, engine } of leavingOrder(engines, own)) {
    asked.signal.throwIfAborted();
    const options = { query: { force: true }, timeoutMs: LEAVE_TIMEOUT_MS };
    await engine.call("/swarm/leave", { method: "POST", ...options });
    context.write(`${hostname} has left the Swarm.\n`);
  }
  await change((await list()).map(({ ID }) => ({ ID })));
  context.write("The migration is complete.\n");
}

async function prepare(
  context: CliContext,
  { engine, output, asks, signal }: Finish,
  nodes: readonly ConnectedNode[],
): Promise<void> {
  const check = async (): ReturnType<typeof readSwarm> => {
    const swarm = await readSwarm(engine);
    const reasons = whyNotFinish(
      swarm,
      statusOf(swarm, groupsOf(swarm), await counterpartsOf(context.api(), swarm.services)),
      nodes,
      await containerNames(swarm, nodes),
    );
    if (reasons.length === 0) return swarm;
    const lines = ["the engines stay in the Swarm:", ...reasons.map((one) => `  ${one}`)];
    throw new CliError(EXIT.failed, lines.join("\n"));
  };
  const swarm = await check();
  const stamp = new Date(context.now()).toISOString().replace(/[-:]|\.\d+/g, "");
  const file = output ?? `swarm-${stamp}.tar.gz`;
  const isLocked = swarm.cluster.Spec.EncryptionConfig?.AutoLockManagers === true;
  const lines = [
    `The Swarm's state is saved in ${file}. Then its ${swarm.nodes.length} engines leave it.`,
    ...(isLocked ? ["The copy needs the key that `docker swarm unlock-key` prints now."] : []),
    "After that, `skep migrate back` no longer works.",
  ];
  say(context, `${lines.join("\n")}\n`);
  if (asks) {
    await confirm(context, "Go on?");
    await check();
  }
  await saveSwarm(swarm.manager, file, signal);
  context.write(`Saved ${file}. It holds all secrets.\n`);
}

/** By id, the names of the containers of `docker run` on the Swarm's networks. */
async function containerNames(
  { attachments }: SwarmSnapshot,
  nodes: readonly ConnectedNode[],
): Promise<ReadonlyMap<string, string>> {
  const names = new Map<string, string>();
  for (const { swarmId, engine } of nodes) {
    const ids = attachments.filter(({ NodeID }) => NodeID === swarmId).map(attachedId);
    if (engine === undefined || ids.length === 0) continue;
    const all = await engine.call<{ Id: string; Names: string[] }[]>("/containers/json?all=1");
    for (const { Id, Names } of all) names.set(Id, Names[0]?.replace(/^\//, "") ?? Id);
  }
  return names;
}

async function swarmStateOf(engine: Engine): Promise<Partial<SwarmInfo>> {
  return (await engine.call("/info")).Swarm ?? {};
}
