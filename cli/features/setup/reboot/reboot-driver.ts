/** Checks the cluster and its machines, shows the plan, asks, and queues the nodes. */

import {
  isHoldingTasksOff,
  queuedRebootOf,
  type Reboot,
  rebootOf,
  withReboot,
} from "../../../../shared/domain/nodes/node-reboot.ts";
import { getNode } from "../../../api/node-calls.ts";
import { poll } from "../../../base/poll.ts";
import { rememberMachines } from "../../../connection/known-clusters.ts";
import { confirm } from "../../../context/confirm-driver.ts";
import { type CliContext, say, warn } from "../../../context/context.ts";
import type { Machine } from "../machines/machine.ts";
import { readPassword } from "../machines/password-driver.ts";
import { isManager, nameOf } from "../nodes.ts";
import { get } from "../upgrade/cluster-driver.ts";
import { type Entry, withNodeMachines } from "../upgrade/machines-driver.ts";
import { oneAtATime, refusing } from "../upgrade/turns-driver.ts";
import { RebootManagers } from "./cluster-driver.ts";
import { LOGIN_PAUSE_MS, NodeReboot, says } from "./node-driver.ts";
import { choose, hasFewManagers, inRebootOrder, planText, type RebootOptions } from "./plan.ts";
import { HAS_REBOOTED, NEEDS_REBOOT, PURPOSE } from "./scripts.ts";

export const refuse: (obstacles: readonly string[]) => void = refusing("reboot");

export async function reboot(
  context: CliContext,
  entry: Entry,
  options: RebootOptions,
): Promise<void> {
  const { api } = entry;
  const named = await Promise.all(options.named.map((name) => getNode({ api: () => api }, name)));
  const cluster = await new RebootManagers(context, [api]).read();
  const ownId = api.target.address.kind === "unix" ? entry.selfId : undefined;
  const { nodes, down, obstacles, queued } = choose(cluster, options, named, ownId);
  refuse(obstacles);
  for (const node of down) warn(context, `${nameOf(node)} is down, and is left out`);
  const logIn = { entry, options, ...PURPOSE };
  const away = nodes.filter(({ Spec }) => rebootOf(Spec)?.step === "rebooting");
  for (const node of away) context.note(`waiting for ${nameOf(node)}\n`);
  await poll(context, {
    everyMs: LOGIN_PAUSE_MS,
    deadline: context.now() + options.timeoutMs,
    ask: () => withNodeMachines(context, { ...logIn, nodes: away }, async (all) => all),
    until: (all) => [...all.values()].every((one) => typeof one !== "string"),
  });
  await withNodeMachines(context, { ...logIn, nodes }, async (reached) => {
    const [machines, unusable] = [new Map<string, Machine>(), [] as string[]];
    for (const node of nodes) {
      const one = reached.get(node.ID) ?? "";
      const isSure = !options.ifNeeded || options.upgrade || queuedRebootOf(node.Spec);
      if (typeof one === "string") unusable.push(`${nameOf(node)}: ${one}.`);
      else if (isSure || (await says(one, NEEDS_REBOOT))) machines.set(node.ID, one);
    }
    refuse(unusable);
    if (machines.size > 0) await carryOut(context, entry, machines, queued, options);
    else context.write("Nothing to change. No node asks for a reboot.\n");
  });
}

async function carryOut(
  context: CliContext,
  entry: Entry,
  machines: ReadonlyMap<string, Machine>,
  queued: Reboot,
  options: RebootOptions,
): Promise<void> {
  const managers = new RebootManagers(context, [entry.api]);
  const cluster = await managers.facts();
  const aheadMs = cluster.atMs - context.now();
  const pending = new Set(machines.keys());
  const nodes = inRebootOrder(cluster, pending);
  const { UnlockKey: key } = await managers.ask((api) =>
    get(api, "/swarm/unlockkey", context.signal),
  );
  const { unlockKeyFile: file } = options;
  const given = file && (await readPassword(file, "--unlock-key-file: expected a key")).trim();
  // Without a quorum nobody can ask for the key, so the operator must show that it is at hand.
  if (key !== "" && (given ? given !== key : hasFewManagers(cluster) && nodes.some(isManager))) {
    const print = context.address("skep unlock-key -q");
    refuse([`Autolock is on. Save what \`${print}\` prints, and add --unlock-key-file.`]);
  }
  const turns = [];
  for (const node of nodes) {
    const step = rebootOf(node.Spec)?.step;
    const machine = machines.get(node.ID);
    const isUnbooted = step === "returning" && machine && !(await says(machine, HAS_REBOOTED));
    const hasTasks = !step || step === "finishing" || step === "postponed" || isUnbooted;
    const forecast = hasTasks ? await managers.forecast(cluster, node, queued) : undefined;
    const { gaps = [], losses = [] } = forecast ?? {};
    turns.push({ node, address: machine?.address.text ?? "", gaps, losses });
  }
  context.write(planText(cluster, turns, options, key !== ""));
  if (options.dryRun) return;
  if (!options.yes) await confirm(context, `Reboot ${nodes.map(nameOf).join(", ")}?`);

  await rememberMachines(new Map(turns.map(({ node, address }) => [node.ID, address])));
  for (const node of nodes) {
    await managers.update(node, (spec) => {
      const begun = rebootOf(spec);
      // Another command may have begun the node while this one asked.
      if (begun && !rebootOf(node.Spec)) return spec;
      // A step that keeps tasks off gets its time again, or the leader would end it under this run.
      const untilMs = context.now() + aheadMs + options.timeoutMs;
      const renewed = begun && isHoldingTasksOff(begun) && { untilMs };
      return withReboot(spec, { ...(begun ?? queued), ...renewed, runMs: queued.runMs });
    });
  }
  const own = nodes.filter(isManager).flatMap(({ ID }) => machines.get(ID)?.api ?? []);
  const run = {
    ...options,
    apis: [...own, entry.api],
    agreed: cluster,
    losses: turns.flatMap(({ losses }) => losses),
    queued,
    key,
    aheadMs,
    pending,
  };
  await oneAtATime(context, "reboot", await managers.facts(), (now) =>
    inRebootOrder(now, pending).flatMap((node) => {
      const machine = machines.get(node.ID);
      return machine === undefined ? [] : new NodeReboot(context, run, node, machine);
    }),
  );
  say(context, "Done. `skep rebalance` spreads the tasks that have moved.\n");
}
