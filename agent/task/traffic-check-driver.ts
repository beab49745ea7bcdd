/** Runs a task's traffic check again and again. A run that can't be made leaves the last result. */

import type { Socket } from "node:net";
import type { CheckResult } from "../../shared/domain/objects.ts";
import type { TrafficCheck } from "../../shared/domain/spec.ts";
import { get } from "../../shared/node/owned/http.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { bounded } from "../../shared/node/with-timeout.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { SteadyResult } from "../health/steady-result.ts";
import { mayNotHaveRun, type Runtime } from "../runtime/runtime.ts";

interface CheckHost {
  readonly runtime: Pick<Runtime, "exec" | "ping" | "couldStartSince" | "wasPausedSince">;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface CheckedTask {
  readonly id: TaskId;
  readonly check: TrafficCheck;
  readonly last: CheckResult;
  /** Resolves with undefined if the task does not accept, and rejects if it can't be asked. */
  readonly dial: (port: number) => Promise<Socket | undefined>;
  readonly onResult: (result: CheckResult) => void;
}

const DEFAULT_INTERVAL_MS = 1_000;
const TIMEOUT_MS = 3_000;
/** An engine can't end a command. So the next one waits this long, or they would pile up. */
const COMMAND_LIMIT_MS = 60_000;

const PASSES: CheckResult = { passes: true, detail: "" };
const fails = (detail: string): CheckResult => ({ passes: false, detail });
const LATE = fails(`no answer within ${TIMEOUT_MS / 1_000} s`);

export function firstResult({ Standby }: TrafficCheck): CheckResult {
  return { ...fails("no result yet"), ...(Standby && { isUnfit: true }) };
}

/** Ends when the signal aborts, and never rejects. */
export async function runTrafficCheck(
  host: CheckHost,
  task: CheckedTask,
  signal: AbortSignal,
): Promise<void> {
  const { runtime, clock, logger } = host;
  const { Standby, IntervalMs = DEFAULT_INTERVAL_MS } = task.check;
  const steady = new SteadyResult(task.last);
  let own = task.last.passes ? PASSES : fails(task.last.detail);
  // A task that has served must show that it stands by.
  let standsBy = !task.last.passes && !task.last.isUnfit;
  let trouble = "";
  while (!signal.aborted) {
    const beganMs = clock.now();
    const run = async (probe: TrafficCheck): Promise<void> => {
      const note = (seen: CheckResult): void => {
        if (signal.aborted || runtime.wasPausedSince?.(task.id, beganMs)) return;
        if (probe === Standby) standsBy = seen.passes;
        else [own, standsBy] = [seen, standsBy && !seen.passes];
        const isUnfit = Standby !== undefined && !own.passes && !standsBy;
        const result = steady.note(isUnfit ? { ...own, isUnfit } : own, clock.now());
        if (result !== undefined) task.onResult(result);
      };
      const passed = probe === Standby ? standsBy : own.passes;
      if (probe.Cmd === undefined) note(await ask(clock, task, probe, signal));
      else await runCommand(host, task.id, probe.Cmd, passed, note, signal);
    };
    try {
      await run(task.check);
      if (Standby !== undefined && !own.passes) await run(Standby);
      trouble = "";
    } catch (error) {
      const err = messageOf(error);
      if (err !== trouble && !signal.aborted)
        logger.warn({ task: task.id, err }, "cannot run the task's traffic check");
      trouble = err;
    }
    await sleep(clock, IntervalMs, signal);
  }
}

async function ask(
  clock: Clock,
  task: CheckedTask,
  probe: TrafficCheck,
  signal: AbortSignal,
): Promise<CheckResult> {
  const { Port: port = 0, Path: path } = probe;
  const socket = await task.dial(port);
  if (socket === undefined) return fails(`no connection to port ${port}`);
  const request = { path, port, createConnection: () => socket.resume() };
  const statusOf = (timeout: AbortSignal): Promise<CheckResult> =>
    new Promise((resolve) => {
      let result: CheckResult | undefined;
      const end = (): void => resolve(result ?? (timeout.aborted ? LATE : fails("no HTTP answer")));
      get({ ...request, signal: timeout }, (answer) => {
        const { statusCode = 0 } = answer;
        result = statusCode >= 200 && statusCode < 300 ? PASSES : fails(`status ${statusCode}`);
        // It reads the body, or the server would log a reset for each run.
        answer.resume().on("close", end);
      }).on("error", end);
    });
  return await bounded(clock, TIMEOUT_MS, signal, statusOf).finally(() => socket.destroy());
}

/** @param passed the last result. A task that fails anyway is worth no probe of the engine */
async function runCommand(
  { runtime, clock }: CheckHost,
  id: TaskId,
  Cmd: readonly string[],
  passed: boolean,
  note: (seen: CheckResult) => void,
  signal: AbortSignal,
): Promise<void> {
  const beganMs = clock.now();
  await bounded(clock, COMMAND_LIMIT_MS, signal, async (limit) => {
    const noteUnlessUnrun = async (seen: CheckResult): Promise<void> => {
      if (!passed || (await runtime.couldStartSince?.(id, beganMs, limit)) !== false) note(seen);
    };
    const done = runtime.exec?.(id, { Cmd }, limit);
    const isLate = await bounded(clock, TIMEOUT_MS, limit, (timeout) =>
      Promise.race([done, sleep(clock, COMMAND_LIMIT_MS, timeout)]).then(() => timeout.aborted),
    );
    if (isLate) {
      // An engine that hangs says nothing about the task.
      const ping = bounded(clock, TIMEOUT_MS, limit, async (timeout) => runtime.ping?.(timeout));
      const noted = ping.then(() => noteUnlessUnrun(LATE));
      await Promise.allSettled([noted, done]);
      await noted;
      return;
    }
    const { exitCode = -1 } = (await done) ?? {};
    if (exitCode < 0) return;
    const seen = exitCode === 0 ? PASSES : fails(`exit code ${exitCode}`);
    if (mayNotHaveRun(exitCode)) await noteUnlessUnrun(seen);
    else note(seen);
  });
}
