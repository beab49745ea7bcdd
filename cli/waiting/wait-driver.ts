/** The one wait for services, which also reads the cluster's problems. wait-rules.ts decides. */

import type { Problem } from "../../shared/domain/verdict/problem.ts";
import { allProblemsOf } from "../../shared/domain/verdict/problem.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import { asCliError, type CliError, EXIT } from "../base/exit.ts";
import { type Poll, poll } from "../base/poll.ts";
import type { CliContext } from "../context/context.ts";
import { noticeOf } from "./problem-text.ts";
import {
  type Awaited,
  type Blocker,
  blockerOf,
  type Deployed,
  hindering,
  LINGER_MS,
  leftOver,
  nextStandstills,
  patienceAfter,
  type Standstills,
} from "./wait-rules.ts";

const READ_MS = 1_000;
const POLL_MS = 500;
const ANSWER_MS = 5_000;

interface Outlook {
  /** Those of the services that have not arrived. */
  readonly problems: readonly Problem[];
  readonly blocker?: Blocker | undefined;
  /** One line for each problem, or one that says why the list could not be read. */
  readonly notices: readonly Notice[];
}

interface Notice {
  readonly id: string;
  readonly text: string;
  readonly isWarning?: true;
}

interface Reading {
  /** After a failure, those of the reading before. */
  readonly problems: readonly Problem[];
  readonly failure?: CliError;
}

/** What a command makes of one reading of its services. */
export interface Look {
  /** Services that settle have begun to run in time, and are watched to the end. */
  readonly state: "waiting" | "settling" | "over";
  readonly awaited: readonly Awaited[];
  readonly now: Instant;
}

/**
 * Looks until the command's own rules end the wait, a problem that needs a person holds a service,
 * or the time is up. Returns the last look.
 */
export function awaitServices<Own extends Look>(
  context: CliContext,
  how: Omit<Poll<Own & Outlook>, "ask" | "until"> & { readonly look: () => Promise<Own> },
): Promise<Own & Outlook> {
  let standstills: Standstills = new Map();
  let listed: Reading = { problems: [] };
  // Until the first reading, the list may still have what the command has cured.
  let readAt: Instant | undefined;
  return poll(context, {
    ...how,
    ask: async () => {
      const look = await how.look();
      const { awaited, now } = look;
      readAt ??= now + LINGER_MS;
      standstills = nextStandstills(standstills, awaited, now);
      const reads = now >= readAt && !awaited.every(({ hasArrived }) => hasArrived);
      if (reads) {
        readAt = now + READ_MS;
        listed = await readProblems(context, listed);
      }
      const isFresh = reads && listed.failure === undefined;
      const blocker = isFresh ? blockerOf(listed.problems, awaited, standstills, now) : undefined;
      return { ...look, ...outlookOf(listed, awaited), blocker };
    },
    until: ({ state, blocker }) => state === "over" || blocker !== undefined,
    outlasts: ({ state }) => state === "settling",
  });
}

function outlookOf({ problems: all, failure }: Reading, services: readonly Awaited[]): Outlook {
  const problems = hindering(all, services);
  if (failure !== undefined)
    return { problems, notices: [{ id: "", text: warningOf(failure), isWarning: true }] };
  return { problems, notices: problems.map((one) => ({ id: one.id, text: noticeOf(one) })) };
}

/**
 * Waits until the problems that a deploy has cured have left the list, so that a `skep status` right
 * after it agrees. A list that can't be read may have such a problem, so it is asked for again. The
 * deploy has succeeded, whatever happens here.
 *
 * @param say gets each line once
 */
export async function outlastProblems(
  context: CliContext,
  services: readonly Deployed[],
  deadline: Instant,
  say: (line: string, isWarning?: true) => void,
): Promise<void> {
  const began = context.now();
  const said = new Set<string>();
  let reading: Reading = { problems: [] };
  const last = await poll(context, {
    everyMs: POLL_MS,
    deadline,
    ask: async () => {
      reading = await readProblems(context, reading);
      const { problems, failure } = reading;
      const left = leftOver(problems, services);
      const waitedMs = context.now() - began;
      const ending = left.filter(({ waitMs }) => waitedMs < waitMs).map(({ problem }) => problem);
      const asksAgain = failure !== undefined && waitedMs < patienceAfter(failure);
      return { left, ending, failure, asksAgain };
    },
    until: ({ ending, asksAgain }) => ending.length === 0 && !asksAgain,
    meanwhile: ({ ending, failure }) => {
      for (const { id, title } of ending.filter(({ id }) => !said.has(id))) {
        said.add(id);
        say(`Waiting for the end of an earlier problem: ${plainLine(title)}`);
      }
      if (failure !== undefined && !said.has("")) {
        said.add("");
        say(`Waiting for the cluster's list of problems: ${plainLine(failure.message)}`);
      }
    },
  });
  if (last.failure !== undefined)
    say(`${warningOf(last.failure)}. Check with \`skep status\``, true);
  for (const { problem } of last.left) {
    const title = plainLine(problem.title);
    say(`warning: \`skep status\` still lists a problem: ${title}`, true);
  }
}

function warningOf({ message }: CliError): string {
  return `warning: cannot read the cluster's problems: ${plainLine(message).replace(/\.$/, "")}`;
}

/** Only a manager that is too old to keep a list has no problems without saying so. */
async function readProblems({ api, signal }: CliContext, before: Reading): Promise<Reading> {
  try {
    const options = { signal, timeoutMs: ANSWER_MS };
    return { problems: allProblemsOf(await api().call("/skep/v1/problems", options)) };
  } catch (error) {
    const failure = asCliError(error);
    if (signal.aborted || failure === undefined) throw error;
    return failure.exitCode === EXIT.notFound ? { problems: [] } : { ...before, failure };
  }
}
