/** Asks the leader which of this node's volumes a service mounts, for the node's Docker API. */

import {
  MOUNTERS,
  type MountedVolume,
  type MountersAnswer,
  NAMES_PER_QUESTION,
} from "../../../shared/domain/volumes/mounters-topic.ts";
import { duringAll } from "../../../shared/node/abort-with.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { newId } from "../../../shared/util/ids.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import type { Capability } from "../../capability/capability.ts";
import type { NodeTopics } from "../../session/node-topic.ts";

/** Outlasts an election. */
const ANSWER_MS = 8_000;

type Ask = (volumes: readonly string[], signal: AbortSignal) => Promise<MountersAnswer | undefined>;

/** Exists also while the node is in no cluster. */
export class VolumeMounters {
  #ask: Ask | undefined;

  readonly capability: Capability = {
    name: "volume-mounters",
    start: ({ session, clock, rng }) => {
      this.#ask = askerOver(session.topics, clock, rng);
      return {
        stop: () => {
          this.#ask = undefined;
        },
      };
    },
  };

  /** Returns undefined if no manager answers. */
  async among(
    names: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly MountedVolume[] | undefined> {
    const mounted: MountedVolume[] = [];
    for (let at = 0; at < names.length; at += NAMES_PER_QUESTION) {
      const answer = await this.#ask?.(names.slice(at, at + NAMES_PER_QUESTION), signal);
      if (answer === undefined) return undefined;
      mounted.push(...answer.mounted);
    }
    return mounted;
  }
}

function askerOver(topics: NodeTopics, clock: Clock, rng: Rng): Ask {
  const open = new Map<string, (answer: MountersAnswer) => void>();
  const topic = topics.follow(MOUNTERS, (answers) => {
    for (const [key, answer] of answers) open.get(key)?.(answer);
  });
  return async (volumes, signal) => {
    const [key, answered] = [newId(rng), new AbortController()];
    let answer: MountersAnswer | undefined;
    open.set(key, (given) => {
      answer = given;
      answered.abort();
    });
    topic.report(key, { volumes });
    await duringAll([signal, answered.signal], (either) => sleep(clock, ANSWER_MS, either));
    topic.report(key, undefined);
    open.delete(key);
    signal.throwIfAborted();
    return answer;
  };
}
