/** Waits until the services of a deploy run, and shows their progress. waiting/README.md has the rules. */

import type { StackResult } from "../../shared/domain/api/stack.ts";
import { DEFAULT_START_TIMEOUT_MS } from "../../shared/domain/labels/start-timeout.ts";
import { stoppedText } from "../../shared/domain/specs/stopped.ts";
import type { Problem } from "../../shared/domain/verdict/problem.ts";
import { sh } from "../../shared/util/command-line.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { type CliContext, say, warn } from "../context/context.ts";
import { addressLines } from "./addresses.ts";
import { delayLine } from "./delays.ts";
import { ProgressDisplay } from "./display.ts";
import { adviceLines } from "./problem-text.ts";
import { withMisbound } from "./reach.ts";
import { Reaches } from "./reach-driver.ts";
import {
  awaitChange,
  readEvidence,
  readNewestVersion,
  readRollbackFindings,
  readSiteWarnings,
  readSnapshot,
} from "./read-driver.ts";
import {
  culpritsOf,
  describeFailure,
  describeOutcome,
  type Ending,
  type Evidence,
} from "./report.ts";
import { sayRequests } from "./requests.ts";
import type { Snapshot } from "./snapshot.ts";
import {
  awaitedOf,
  failedBy,
  judgeStack,
  POLL_MS,
  patienceOf,
  pauseAfter,
  QUICK_POLL_MS,
  type StackProgress,
} from "./stack-progress.ts";
import { awaitServices, type Look, outlastProblems } from "./wait-driver.ts";
import { names } from "./wait-rules.ts";
import { afterOutage, applySnapshot, newWatch, type Watch } from "./watch.ts";

export interface TimeoutOption {
  /** Nanoseconds. */
  readonly timeout?: number;
}

export function timeoutMsOf(
  { timeout }: TimeoutOption,
  usualMs: number = DEFAULT_START_TIMEOUT_MS,
): number {
  return timeout === undefined ? usualMs : timeout / 1e6;
}

interface Followed {
  readonly watch: Watch;
  readonly snapshot: Snapshot;
  readonly progress: StackProgress;
  /** Those that the wait has ended with. */
  readonly problems: readonly Problem[];
}

/** The wait has ended, and the stack does not run. */
export class NotUp extends CliError {
  readonly ending: Ending;
  /** The message without its advice, for a command that takes the next step itself. */
  readonly failure: string;

  constructor(ending: Ending, evidence: ReadonlyMap<string, Evidence>) {
    super(EXIT.notConverged, describeOutcome(ending, evidence));
    this.ending = ending;
    this.failure = describeFailure(ending, evidence);
  }
}

/**
 * Throws a CliError unless every service of `result` runs, has completed or is stopped.
 * @param headline what to print if none is stopped
 */
export async function awaitStack(
  context: CliContext,
  name: string,
  result: StackResult,
  timeoutMs: number,
  headline = `${name} is up.`,
): Promise<void> {
  const display = new ProgressDisplay(context.rawNote, context.interactive && process.stderr);
  const deadline = context.now() + timeoutMs;
  const addresses = new Reaches(context);
  try {
    const untilWell = async (before: Watch, shown: ProgressDisplay): Promise<Followed & Ending> => {
      const followed = await follow(context, { display: shown, addresses }, name, before, deadline);
      shown.finish();
      const ending = { ...followed, stack: name, result, timeoutMs };
      if (ending.progress.outcome !== "done") throw await failure(context, ending, ending.problems);
      return ending;
    };
    const ending = await untilWell(newWatch(result), display);
    const { snapshot, progress, watch } = ending;
    const wellAt = context.now();
    // A rollback leaves stopped services as they are, and none of their addresses would answer.
    const stopped = [...snapshot.services.values()].filter(({ SkepStoppedAt }) => SkepStoppedAt);
    const services = new Map([...snapshot.services].filter(([, one]) => !one.SkepStoppedAt));
    const deployed = result.Changes.filter(({ Kind }) => Kind === "service").map(
      ({ ID }) => snapshot.services.get(ID) ?? { ID },
    );
    await outlastProblems(context, deployed, deadline, (line) => context.note(`${line}\n`));
    const reaches = await addresses.tryAll({ ...snapshot, services });
    const tried = withMisbound(progress, reaches);
    if (tried.outcome !== "done") throw await failure(context, { ...ending, progress: tried }, []);
    // Another version may have come while the command waited for problems and addresses.
    if (result.Specs && context.now() - wellAt > POLL_MS)
      await untilWell(watch, new ProgressDisplay(() => {}, false));
    const heads =
      stopped.length === 0 ? [headline] : stopped.map(({ Spec }) => `${stoppedText(Spec.Name)}.`);
    say(context, [...heads, ...addressLines(reaches), ""].join("\n"));
    for (const { ID, Action } of result.Changes) {
      const service = Action === "none" ? undefined : services.get(ID);
      if (service !== undefined) sayRequests(context, service);
    }
    const delay = delayLine(watch.delays, snapshot);
    if (delay !== undefined) context.note(`${delay}\n`);
    for (const warning of await readSiteWarnings(context, snapshot)) {
      warn(context, warning);
    }
  } catch (error) {
    display.finish();
    if (!context.signal.aborted) throw error;
    const next = `\`${sh`skep stack ps ${name}`}\` shows how far it is.`;
    throw new CliError(
      EXIT.interrupted,
      `stopped waiting. The cluster continues with ${name}: ${next}`,
    );
  } finally {
    addresses.close();
  }
}

/** A reading has failed. An election or a restart of skepd fails requests in many ways that pass. */
class Outage extends CliError {
  readonly problem: string;

  constructor(stack: string, problem: string) {
    super(EXIT.unavailable, `${stack} is deployed, but its state is unknown: ${problem}`);
    this.problem = problem;
  }
}

/** Returns when the outcome is known, or the time is up. */
async function follow(
  context: CliContext,
  { display, addresses }: { readonly display: ProgressDisplay; readonly addresses: Reaches },
  name: string,
  before: Watch,
  deadline: number,
): Promise<Followed> {
  let watch = before;
  let firstRead: number | undefined;
  let hasWaited = false;
  const last = await awaitServices(context, {
    everyMs: POLL_MS,
    deadline,
    look: async () => {
      const began = context.now();
      firstRead ??= began;
      const snapshot = await readSnapshot(context, name, watch.services).catch((error: unknown) => {
        context.signal.throwIfAborted();
        throw new Outage(name, messageOf(error));
      });
      context.signal.throwIfAborted();
      const now = context.now();
      watch = applySnapshot(watch, snapshot, now);
      const progress = judgeStack(watch, snapshot, now);
      const { outcome } = progress;
      const state: Look["state"] =
        outcome === "waiting" || outcome === "settling" ? outcome : "over";
      return { state, awaited: awaitedOf(progress), now, began, snapshot, progress };
    },
    meanwhile: async ({ progress, snapshot, problems, notices, now }) => {
      // The service's own line tells of these crashes.
      const crashes = [...watch.crashes.values()].flat();
      const told = problems
        .filter(({ evidence }) => crashes.some(({ task }) => task.ID === evidence.task))
        .map(({ id }) => id);
      display.show(
        addresses.withServing(progress.services, snapshot),
        notices.filter(({ id }) => !told.includes(id)).map(({ text }) => text),
      );
      hasWaited =
        !addresses.isTrying &&
        (await awaitChange(context, name, snapshot, patienceOf(progress, now)));
    },
    pauseAfter: ({ progress, began, now }, tookMs) => {
      // A stack that changes all the time is read for at most half of it.
      if (hasWaited) return Math.max(0, 2 * Math.max(QUICK_POLL_MS, now - began) - tookMs);
      const waitedMs = now - (firstRead ?? began);
      const wanted = addresses.isTrying ? QUICK_POLL_MS : pauseAfter(progress, waitedMs, now);
      // A manager that is slow to answer gets as long a rest.
      return Math.max(wanted, now - began);
    },
    retries: (error) => {
      if (!(error instanceof Outage)) return false;
      watch = afterOutage(watch);
      display.warn(`no answer from the cluster, trying again: ${error.problem}`);
      return true;
    },
  });
  const { snapshot, blocker } = last;
  const isBlocked = blocker !== undefined && last.progress.outcome !== "failed";
  const progress = isBlocked ? failedBy(blocker, last.progress) : last.progress;
  display.show(progress.services);
  // Any other failure has its own explanation.
  const untold = progress.outcome === "waiting" ? last.problems : [];
  return { watch, snapshot, progress, problems: isBlocked ? [blocker.problem] : untold };
}

async function failure(
  context: CliContext,
  ending: Ending,
  problems: readonly Problem[],
): Promise<CliError> {
  const { stack, progress, result } = ending;
  const isReplaced = progress.services.some(({ replacedBy }) => replacedBy === "command");
  const last = isReplaced ? await readNewestVersion(context, stack) : undefined;
  const newest = last?.Version === result.Version ? undefined : last;
  const own = culpritsOf(progress).filter(({ replacedBy }) => replacedBy !== "command");
  const evidence = await Promise.all(
    own.map(async ({ id, name, task }) => {
      const found = await readEvidence(context, name, task);
      const advice = problems
        .filter((problem) => names(problem, id))
        .flatMap((one) => adviceLines(one, context));
      return [id, { ...found, advice }] as const;
    }),
  );
  const rollback = await readRollbackFindings(context, stack);
  return new NotUp({ ...ending, newest, rollback }, new Map(evidence));
}
