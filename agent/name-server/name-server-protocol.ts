/** Messages between the agent and its name server. */
import type { TaskId } from "../../shared/util/ids.ts";
import type { Beside } from "../network/beside.ts";
import type { NetworkUpdate } from "../network/model.ts";

/** What the agent knows of a task that it runs. */
export interface TaskFacts {
  /** The addresses have no prefix lengths. The agent knows them before the container exists. */
  readonly addresses?: readonly string[];
  /** The server forwards the task's queries to these, or to the host's if the list is empty. */
  readonly resolvers?: readonly string[];
  /** The task's health check connects to these names of its own service. */
  readonly checkedNames?: readonly string[];
  /** The container's other networks. */
  readonly beside?: Beside;
  /** True once the task's virtual addresses work, so that answers may contain them. */
  readonly programmed?: boolean;
}

export type ToNameServer =
  | { readonly kind: "ping" }
  | { readonly kind: "update"; readonly update: NetworkUpdate }
  /** This message replaces all earlier facts about the task. */
  | { readonly kind: "task"; readonly taskId: TaskId; readonly facts: TaskFacts }
  | { readonly kind: "gone"; readonly taskId: TaskId };

export type FromNameServer =
  | { readonly kind: "pong" }
  /** A preview's task has looked up a name that is not open to it. */
  | { readonly kind: "blocked"; readonly previewId: string; readonly name: string }
  | { readonly kind: "warning"; readonly message: string }
  /** `device` is the host's end of the link to the server's sockets. */
  | { readonly kind: "listening"; readonly device: string }
  | { readonly kind: "failed"; readonly reason: string };
