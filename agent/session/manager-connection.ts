/** Defines a session's connection to a manager. grpc-driver.ts and the simulator provide it. */
import type { skep } from "../../proto/messages.ts";
import type { MessageStream } from "../../shared/node/grpc/stream.ts";
import type { Probe } from "./path-watch.ts";

export type AgentMessage = skep.v1.AgentMessage.$Properties;
export type ManagerMessage = skep.v1.ManagerMessage.$Properties;
export type LogSubscription = skep.v1.LogSubscription.$Properties;
export type PublishStream = MessageStream<
  skep.v1.PublishLogsResponse.$Properties,
  skep.v1.PublishLogsMessage.$Properties
>;

export interface ManagerConnection {
  readonly session: MessageStream<ManagerMessage, AgentMessage>;
  publishLogs(signal: AbortSignal): PublishStream;
  readonly probe?: Probe;
  close(): void;
}

export type Connect = (addr: string, signal: AbortSignal) => ManagerConnection;

export interface LogSubscriptions {
  subscribe(subscription: LogSubscription, connection: ManagerConnection): void;
  /** Ends all subscriptions. Their readers subscribe again in the next session. */
  reset(): void;
}
