/** Compares the states of the managers of this level at one index, and tells them the result. */

import { FEATURE_LEVEL, levelOf } from "../../shared/domain/feature-level.ts";
import { abortWith } from "../../shared/node/abort-with.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Consensus, RaftMember } from "../raft/consensus.ts";
import type { Store } from "../store/types.ts";
import { type Described, differenceOf, keysToShow, Tally } from "./differences.ts";
import { managerName } from "./managers.ts";
import type { Digest, Question, SkippedManager, StateReport } from "./messages.ts";
import { type Ask, partsOf } from "./peer-driver.ts";

export interface ComparePorts {
  readonly store: Store;
  readonly consensus: Consensus;
  readonly logger: Logger;
  readonly examine: (member: RaftMember, signal: AbortSignal) => Ask;
}

export interface Comparison {
  readonly report: StateReport;
  /** Of all objects that differ. */
  readonly keys: readonly string[];
}

interface Peer {
  readonly nodeId: string;
  readonly ask: Ask;
  /** It holds the states from this index on. */
  readonly index: number;
}

const SHOWN_DIFFERENCES = 100;

/**
 * Skips managers that have another level or do not answer the first question. Rejects with
 * UNAVAILABLE if this manager is cut off, or if another fails midway.
 * @param fresh trust no earlier hash
 */
export async function compareStates(
  ports: ComparePorts,
  fresh: boolean,
  signal: AbortSignal,
): Promise<Comparison> {
  const over = new AbortController();
  abortWith(over, [signal]);
  try {
    const { members, raftId } = ports.consensus.status();
    const sorted = members.toSorted((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
    const held = await Promise.all(sorted.map((member) => hold(ports, member, over.signal)));
    const own = held[sorted.findIndex((member) => member.raftId === raftId)];
    if (own === undefined || "reason" in own) {
      const why = `this manager has no contact with a leader (${own?.reason ?? "no member yet"})`;
      throw new ClusterError("UNAVAILABLE", `the states cannot be compared: ${why}`);
    }
    const peers = held.filter((one) => "ask" in one);
    const index = Math.max(...peers.map((peer) => peer.index));
    const keys = peers.length < 2 ? [] : await differingKeys(peers, index, fresh);
    const shown = keysToShow(keys, SHOWN_DIFFERENCES);
    const described = keys.length === 0 ? [] : await describe(peers, shown);
    const report: StateReport = {
      index,
      compared: peers.map(({ nodeId }) => nodeId),
      skipped: held.filter((one) => "reason" in one),
      differenceCount: keys.length,
      differences: shown.map((key) => differenceOf(key, described)),
    };
    await tell(peers, report, ports.logger);
    return { report, keys };
  } finally {
    over.abort();
  }
}

async function hold(
  { store, consensus, examine }: ComparePorts,
  member: RaftMember,
  signal: AbortSignal,
): Promise<Peer | SkippedManager> {
  const { nodeId } = member;
  const otherLevel = (version: string, level: number): SkippedManager => ({
    nodeId,
    reason: `it runs Skep ${version}, of feature level ${level} instead of ${FEATURE_LEVEL}`,
  });
  // An older manager would log a warning for each question.
  const node = store.view((tx) => tx.get("node", nodeId));
  const isSelf = member.raftId === consensus.status().raftId;
  if (!isSelf && node?.description?.skepVersion && levelOf(node) < FEATURE_LEVEL) {
    return otherLevel(node.description.skepVersion, levelOf(node));
  }
  const ask = examine(member, signal);
  try {
    const { index, level, version } = await ask({ hold: true });
    if (level !== FEATURE_LEVEL) return otherLevel(version, level);
    const name = store.view((tx) => managerName(tx, nodeId));
    return { nodeId, index, ask: naming(name, ask) };
  } catch (error) {
    return { nodeId, reason: messageOf(error) };
  }
}

function naming(name: string, ask: Ask): Ask {
  return (question) =>
    ask(question).catch((cause: unknown) => {
      const message = `the state of ${name} cannot be compared: ${messageOf(cause)}`;
      throw new ClusterError("UNAVAILABLE", message, { cause });
    });
}

async function differingKeys(
  peers: readonly Peer[],
  index: number,
  fresh: boolean,
): Promise<string[]> {
  const ranges = await differing(peers, { hash: { index, fresh } });
  return ranges.length === 0 ? [] : differing(peers, { list: { keys: ranges } });
}

/** Takes the managers' parts in step, so that the tally forgets equal objects early. */
async function differing(peers: readonly Peer[], question: Question): Promise<string[]> {
  const tally = new Tally(peers.length);
  const answers = peers.map(({ ask }) => partsOf(ask, question));
  while (true) {
    const parts = await Promise.all(answers.map((answer) => answer.next()));
    if (parts.every(({ done }) => done)) return tally.differing();
    tally.add(parts.flatMap((part): Digest[] => (part.done ? [] : part.value.digests)));
  }
}

function describe(peers: readonly Peer[], keys: string[]): Promise<Described[]> {
  return Promise.all(
    peers.map(async ({ nodeId, ask }) => {
      const { objects } = await ask({ describe: { keys } });
      return { nodeId, objects };
    }),
  );
}

/** A manager that misses the report compares by itself when its time comes. */
async function tell(peers: readonly Peer[], report: StateReport, logger: Logger): Promise<void> {
  await Promise.all(
    peers.map(({ nodeId, ask }) =>
      ask({ report }).catch((error: unknown) => {
        logger.info({ node: nodeId, err: messageOf(error) }, "a manager missed a comparison");
      }),
    ),
  );
}
