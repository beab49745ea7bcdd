/** Clients of socket.io, each of whose requests goes to the next edge. */
import { Agent } from "node:https";
import type { LookupFunction } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { io } from "socket.io-client";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { Tally } from "./loads.ts";
import { connectOptions, type Visit } from "./request.ts";

type ChatTally = Pick<Tally, "answers" | "failures" | "byTask">;

const PAUSE_MS = 1_500;
const ANSWER_MS = 30_000;

/**
 * Of every three clients, one polls in one session, one upgrades to a WebSocket, and one polls in
 * one short session after the other. Resolves when each has had an answer or a failure.
 */
export async function startChats(visits: readonly Visit[], count: number) {
  const tally: ChatTally = { answers: 0, failures: [], byTask: {} };
  let isOver = false;

  const session = async (client: number, onAnswer: () => void): Promise<void> => {
    let turn = client;
    const lookup: LookupFunction = (...args) =>
      connectOptions(visits[turn++ % visits.length]).lookup(...args);
    const socket = io(visits[0].url, {
      agent: new Agent({ ...connectOptions(visits[0]), lookup }),
      transports: client % 3 === 1 ? ["polling", "websocket"] : ["polling"],
      withCredentials: true,
      forceNew: true,
      reconnection: false,
    });
    const fail = (why: unknown, details?: { description?: unknown }): void =>
      void tally.failures.push(`client ${client}: ${messageOf(why)} ${details?.description ?? ""}`);
    socket.on("connect_error", fail).on("disconnect", fail);
    try {
      for (let left = client % 3 === 2 ? 2 : Infinity; left > 0 && !isOver; left--) {
        const task = await socket.timeout(ANSWER_MS).emitWithAck("who");
        tally.answers++;
        tally.byTask[task] = (tally.byTask[task] ?? 0) + 1;
        onAnswer();
        await sleep(PAUSE_MS);
      }
    } catch (error) {
      fail(error);
      onAnswer();
    }
    socket.off("disconnect", fail).disconnect();
  };

  const clients: Promise<void>[] = [];
  const chat = async (client: number, onAnswer: () => void): Promise<void> => {
    while (!isOver) await session(client, onAnswer);
  };
  for (let client = 0; client < count; client++) {
    await new Promise<void>((resolve) => clients.push(chat(client, resolve)));
  }
  return {
    tally,
    async stop(): Promise<ChatTally> {
      isOver = true;
      await Promise.all(clients);
      return tally;
    },
  };
}
