import { once } from "node:events";
import { expect, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { Presence } from "./presence-loop.ts";

test.each<[string, (presence: Presence) => unknown, readonly string[]]>([
  [
    "keeps its session, and describes the node again, when the engine only restarts",
    (presence) => presence.engineAnswers(),
    ["run", "describe", "end"],
  ],
  [
    "reports the engine's end once, and returns with the engine",
    (presence) => {
      presence.engineEnded();
      presence.engineEnded();
      presence.engineAnswers();
      return presence.announceStop(true).then(() => presence.engineAnswers());
    },
    ["run", "down", "end", "run", "restarts", "end"],
  ],
  [
    "does not promise running tasks when skepd stops after the engine",
    (presence) => {
      presence.engineEnded();
      return presence.announceStop(true);
    },
    ["run", "down", "end"],
  ],
])("%s", async (_name, act, expected) => {
  const calls: string[] = [];
  const run = async (signal: AbortSignal): Promise<void> => {
    calls.push("run");
    await once(signal, "abort");
    calls.push("end");
  };
  const announceStop = async (tasksRunOn: boolean): Promise<void> => {
    calls.push(tasksRunOn ? "restarts" : "down");
  };
  const redescribe = (): void => void calls.push("describe");
  const presence = new Presence({ run, announceStop, redescribe }, silentLogger);
  presence.start();
  await act(presence);
  await presence.close();
  expect(calls).toEqual(expected);
});
