import { HandOver } from "../../manager/task-streams/hand-over-driver.ts";
import { HandedStreams } from "../../shared/node/direct-streams/handed-streams.ts";

/** A manager's and its skepd's ends of the IPC channel for streams, both in this process. */
export function skepdStreams(): { handOver: HandOver; handed: HandedStreams } {
  const handed = new HandedStreams((message) => handOver.hear(message));
  const handOver = new HandOver(async (message, socket) => handed.hear(message, socket));
  return { handOver, handed };
}
