/**
 * The leader's duty that stores the homes which follow from its placements, and keeps the checks of
 * tasks that have no container yet up to date. It logs each start on a new volume.
 */

import type { Task, VolumeCheck, VolumeHome } from "../../../shared/domain/objects.ts";
import { compareTaskStates } from "../../../shared/domain/task-state.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import { type DutyOptions, runDuty } from "../../store/duty.ts";
import { CHANGES_A_WRITE, type WriteTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { disputeAdvice, recoveryAdvice } from "../../volumes/advice.ts";
import { needsOf } from "../../volumes/claim.ts";
import { currentHome, isLive } from "../../volumes/current-home.ts";
import { binds, checkOf, isAt, newWarning, writeHome } from "../../volumes/home.ts";
import { HOSTNAMES_LEVEL, withHostnames } from "../../volumes/hostnames.ts";
import { VolumeView } from "../../volumes/volume-view.ts";

interface Outdated {
  readonly name: string;
  readonly before: VolumeHome | undefined;
  readonly after: VolumeHome | undefined;
  readonly tasks: readonly { readonly task: Task; readonly volumes: readonly VolumeCheck[] }[];
}

export function startHomes(options: DutyOptions, signal: AbortSignal): void {
  const { store, clock, logger } = options;
  let view = new VolumeView();
  let keepsHostnames = false;
  runDuty(options, signal, {
    load: (tx) => {
      view = VolumeView.of(tx);
    },
    apply: (change) => {
      view.apply(change);
      const { table, before, after } = change;
      const warning = table === "volumeHome" && after && newWarning(before, after);
      if (warning) logger.warn({ volume: after.id }, warning);
      return view.touched.size > 0 || table === "cluster";
    },
    plan: (tx) => {
      if (!keepsHostnames && tx.level >= HOSTNAMES_LEVEL) {
        keepsHostnames = true;
        for (const name of view.names()) view.touched.add(name);
      }
      return takeOutdated(view, keepsHostnames);
    },
    execute: async (outdated) => {
      if (outdated.length === 0) return null;
      try {
        await updateInParts(store, outdated, signal, write);
      } finally {
        for (const { name } of outdated) view.touched.add(name);
      }
      return clock.now();
    },
    failure: "cannot store the homes of volumes yet",
    neededBy: "cluster",
  });
}

function takeOutdated(view: VolumeView, keepsHostnames: boolean): readonly Outdated[] {
  const outdated: Outdated[] = [];
  for (const name of view.touched) {
    if (outdated.length === CHANGES_A_WRITE) break;
    view.touched.delete(name);
    const before = view.homes.get(name);
    // Many replicas may share a name, and each of their changes marks it.
    if (before === undefined && view.usersOf(name).length === 0) continue;
    const home = currentHome(view, name);
    const after = home && keepsHostnames ? withHostnames(view, home) : home;
    const tasks = view.usesOf(name).flatMap(({ task }) => {
      const volumes = newChecks(view, task);
      return volumes === undefined ? [] : [{ task, volumes }];
    });
    if (before !== after || tasks.length > 0) outdated.push({ name, before, after, tasks });
  }
  return outdated;
}

/** After `forget` or a change of the policy, an agent that waits for a volume may go on. */
function newChecks(view: VolumeView, task: Task): readonly VolumeCheck[] | undefined {
  if (!isLive(task) || compareTaskStates(task.status.state, "preparing") > 0) return undefined;
  const needs = needsOf(view, task);
  const homes = needs.map(({ home }) => home).filter(binds);
  const isFaulty = homes.some(({ fault }) => fault !== undefined);
  const names = needs.map(({ name }) => name);
  const found = isFaulty ? (disputeAdvice(view, names) ?? recoveryAdvice(view, homes)) : undefined;
  const advice = found?.text;
  const checks = needs.map((need) => {
    const isHome = need.home !== undefined && isAt(need.home, task.nodeId, view.nodeOf);
    const check = checkOf(need.name, isHome ? need.home : undefined, need);
    return advice !== undefined && need.home?.fault !== undefined ? { ...check, advice } : check;
  });
  return isSame(checks, task.volumes ?? []) ? undefined : checks;
}

/** Leaves out what has changed since the plan. */
function write(tx: WriteTx, { name, before, after, tasks }: Outdated): void {
  if (tx.get("volumeHome", name) !== before) return;
  writeHome(tx, before, after);
  for (const { task, volumes } of tasks) {
    if (tx.get("task", task.id) === task) tx.update("task", { ...task, volumes });
  }
}
