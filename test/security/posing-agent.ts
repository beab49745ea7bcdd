/** Poses as a node's agent with its certificate. */
import { dispatcherService } from "../../proto/gen/services.ts";
import type { skep } from "../../proto/messages.ts";
import { PROTOCOL_VERSION } from "../../shared/domain/version.ts";
import type { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import { eventually } from "../lib/wait.ts";

export type Description = skep.v1.NodeDescription.$Properties;
type Heard = skep.v1.ManagerMessage.$Properties;

export interface PosingAgent {
  readonly heard: readonly Heard[];
  say(message: skep.v1.AgentMessage.$Properties): void;
  /** Resolves with the reason when the leader ends the session. */
  ended(): Promise<string>;
  leave(): void;
}

export const HONEST: Description = {
  hostname: "worker-2",
  os: "linux",
  architecture: "x86_64",
  runtime: "process",
  resources: { nanoCpus: 1e9, memoryBytes: 1e9 },
};

export function poseAsAgent(
  channel: GrpcChannel,
  description: Description = {},
  more: skep.v1.AgentHello.$Properties = {},
): PosingAgent {
  const stream = channel.open(dispatcherService.session);
  const heard: Heard[] = [];
  stream.onMessage((message) => void heard.push(message));
  let end: string | undefined;
  stream.onClose((error) => {
    end = error?.message ?? "in order";
  });
  const told = { ...HONEST, ...description };
  stream.send({ hello: { protocolVersion: PROTOCOL_VERSION, description: told, ...more } });
  let seq = 0;
  const beat = setInterval(() => stream.send({ heartbeat: { seq: ++seq } }), 500);
  stream.onClose(() => clearInterval(beat));
  return {
    heard,
    say: (message) => void stream.send(message),
    ended: () => eventually("the leader ends the session", 5_000, () => end),
    leave: () => stream.end(),
  };
}

export function heardBy<T>(
  { heard }: PosingAgent,
  what: string,
  find: (message: Heard) => T | null | undefined,
): Promise<T> {
  return eventually(what, 10_000, () => {
    for (const message of heard) {
      const found = find(message);
      if (found !== null && found !== undefined) return found;
    }
    return undefined;
  });
}
