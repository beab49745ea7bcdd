/** Messages between the agent and its name server. */
import type { TaskId } from "../../shared/ids.ts";
import type { Beside } from "../network/beside.ts";
import type { NetworkUpdate } from "../network/model.ts";

/** What the agent knows of a task that it runs. */
export interface TaskFacts {
  /** Without prefix lengths. Known before the task's container exists. */
  readonly addresses?: readonly string[];
  /** Empty: the host's resolvers. */
  readonly resolvers?: readonly string[];
  /** Names of its own service that its health check connects to. */
  readonly checkedNames?: readonly string[];
  /** The container's other networks. */
  readonly beside?: Beside;
  /** The task's virtual addresses work, so answers may contain them. */
  readonly programmed?: boolean;
}

export type ToNameServer =
  | { readonly kind: "update"; readonly update: NetworkUpdate }
  /** Replaces earlier facts. */
  | { readonly kind: "task"; readonly taskId: TaskId; readonly facts: TaskFacts }
  | { readonly kind: "gone"; readonly taskId: TaskId };

export type FromNameServer =
  | { readonly kind: "warning"; readonly message: string }
  /** `device` is the host's end of the link to the server's sockets. */
  | { readonly kind: "listening"; readonly device: string }
  | { readonly kind: "failed"; readonly reason: string };
