/** The managers' writes and deciding duties on virtual time, with agents that follow a script. */

import { type ClusterAct, parseAction } from "../../manager/api/action.ts";
import { updateRequest } from "../../manager/api/requests.ts";
import { createFile, parseFile, updateFile } from "../../manager/control/file-writes.ts";
import { SERVICE_ACTIONS } from "../../manager/control/service-actions.ts";
import { createService, updateService } from "../../manager/control/service-writes.ts";
import { explainName } from "../../manager/features/plan/why.ts";
import { deployStack } from "../../manager/features/stacks/deploy.ts";
import { rollBackStack } from "../../manager/features/stacks/rollback.ts";
import { STOP } from "../../manager/features/stop/feature.ts";
import { FEATURES } from "../../manager/process/features.ts";
import type { WriteTx } from "../../manager/store/types.ts";
import { DutyViews } from "../../manager/topics/duty-views.ts";
import type { StackResult } from "../../shared/domain/api/stack.ts";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isOnNode, isWanted, type TaskState } from "../../shared/domain/task-state.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import { node } from "./objects.ts";
import { reviewed } from "./review.ts";
import { STEP_MS, VirtualCluster } from "./virtual-cluster.ts";

const NO_BYTES = new Uint8Array();
const IN_STACK = { [STACK_LABEL]: "s" };

/**
 * A service of the stack `s`, whose image is `NAME:VERSION`. Its command is its script: `slow` takes
 * 4 s to become healthy, and `complete` and `failed` end so after 3 s, or after 100 s with
 * `long ` before them. `pulling` never gets its image.
 */
export function member(
  name: string,
  version: number,
  script = "serve",
  { Labels, TaskTemplate, ...more }: ServiceSpec = {},
): ServiceSpec {
  const container = { Image: `${name}:${version}`, Command: [script] };
  return {
    Name: `s_${name}`,
    Labels: { ...IN_STACK, ...Labels },
    Mode: { Replicated: { Replicas: 1 } },
    TaskTemplate: {
      ...TaskTemplate,
      ContainerSpec: { ...container, ...TaskTemplate?.ContainerSpec },
    },
    ...more,
  };
}

export class OrderCluster extends VirtualCluster {
  /** What the containers did, in order, like `app:2 starting`. */
  readonly log: string[] = [];

  /** Has the nodes a, b and c. */
  static async start(): Promise<OrderCluster> {
    const cluster = new OrderCluster();
    await cluster.found(["a", "b", "c"].map((id) => node(id)));
    cluster.failOver();
    return cluster;
  }

  /** Sends each service in a call of its own, as the docker CLI does. */
  async send(...specs: readonly ServiceSpec[]): Promise<void> {
    for (const spec of specs) await this.store.update((tx) => this.#put(tx, spec));
  }

  /** Deploys all services in one transaction, as `skep up` does. Returns those that it changes. */
  deploy(Services: readonly ServiceSpec[], more: object = {}): Promise<readonly string[]> {
    return this.#actOnStack(deployStack({ Spec: { Services }, ...more }));
  }

  rollBackStack(To?: number, more: object = {}): Promise<readonly string[]> {
    return this.#actOnStack(rollBackStack(To === undefined ? more : { To, ...more }));
  }

  async #actOnStack(act: ClusterAct): Promise<readonly string[]> {
    const context = { ...this.context, subject: "s", client: "", views: new DutyViews() };
    const { answer } = await this.store.update((tx) => act(tx, this.clock.now(), context));
    const { Changes } = answer as StackResult;
    return Changes.filter(({ Action }) => Action !== "none")
      .map(({ Name }) => Name)
      .sort();
  }

  async rollBack(name: string): Promise<void> {
    await this.store.update((tx) => this.#put(tx, this.service(name).spec, "previous"));
  }

  #put(tx: WriteTx, spec: ServiceSpec, rollback: "" | "previous" = ""): void {
    const [stored] = tx.by("service", "name", spec.Name ?? "");
    reviewed(tx, this.context, (context) => {
      if (rollback !== "") context.review.intent = "rollback";
      if (stored === undefined)
        return createService(tx, context.newId(), spec, { registryAuth: NO_BYTES }, context);
      const { id, meta } = stored;
      const request = { id, versionIndex: meta.versionIndex, specJson: NO_BYTES, rollback };
      return updateService(tx, updateRequest({ kind: "service", ...request }), spec, context);
    });
  }

  async act(name: string, action: string): Promise<void> {
    const argumentsJson = new TextEncoder().encode("{}");
    const act = parseAction([SERVICE_ACTIONS, STOP.serviceActions], { action, argumentsJson });
    const context = { ...this.context, client: "", views: new DutyViews() };
    await this.store.update((tx) =>
      reviewed(tx, context, (own) => act(tx, this.service(name), own)),
    );
  }

  /** Sets a secret of the stack, as a deploy does or as `skep secret set` does. Returns its reference. */
  async setSecret(Name: string, text: string, replaceData = false) {
    const file = parseFile({ Name, Labels: IN_STACK, Data: btoa(text) });
    const id = `${Name}-${text}`;
    await this.store.update((tx) => {
      const [old] = tx.by("secret", "name", Name);
      const next = { id, now: this.clock.now() };
      if (old === undefined) return createFile(tx, "secret", file, next, FEATURES);
      const request = { id: old.id, versionIndex: old.meta.versionIndex, replaceData };
      updateFile(tx, "secret", request, file, next, FEATURES);
    });
    return { SecretID: id, SecretName: Name, File: { Name, UID: "0", GID: "0", Mode: 0o444 } };
  }

  async crash({ id }: Task): Promise<void> {
    await this.store.update((tx) => this.#report(tx, tx.get("task", id) as Task, "failed"));
  }

  async run(seconds: number): Promise<void> {
    for (let ms = 0; ms < seconds * 1_000; ms += STEP_MS) {
      await this.store.update((tx) => {
        for (const task of tx.all("task")) {
          const isUp = isOnNode(task) && tx.get("node", task.nodeId)?.status.state === "ready";
          const state = isUp ? this.#next(task) : undefined;
          if (state !== undefined) this.#report(tx, task, state);
        }
      });
      await this.clock.advance(STEP_MS);
    }
  }

  #next(task: Task): TaskState | undefined {
    const { state, timestampMs } = task.status;
    const script = this.containerOf(task).Command?.[0];
    const ageMs = this.clock.now() - timestampMs;
    if (!isWanted(task)) return "shutdown";
    if (state === "assigned") return script === "pulling" ? undefined : "ready";
    if (state === "ready") return task.desiredState === "ready" ? undefined : "starting";
    if (state === "starting") return script === "slow" && ageMs < 4_000 ? undefined : "running";
    const end = script?.replace("long ", "");
    const isOver = ageMs >= (end === script ? 3_000 : 100_000);
    return (end === "complete" || end === "failed") && isOver ? end : undefined;
  }

  #report(tx: WriteTx, task: Task, state: TaskState): void {
    const err = state === "failed" && { err: "task: non-zero exit (1)" };
    const status = { state, timestampMs: this.clock.now(), message: state, ...err };
    tx.update("task", { ...task, status });
    this.log.push(`${this.containerOf(task).Image} ${state}`);
  }

  containerOf({ serviceId, specVersion }: Task) {
    const id = specRevisionId(serviceId, specVersion);
    const revision = this.store.view((tx) => tx.get("specRevision", id));
    if (revision === undefined) throw new Error(`no revision ${id}`);
    return revision.spec.TaskTemplate?.ContainerSpec ?? {};
  }

  service(name: string): Service {
    const [found] = this.store.view((tx) => tx.by("service", "name", `s_${name}`));
    if (found === undefined) throw new Error(`no service ${name}`);
    return found;
  }

  running(name: string): readonly Task[] {
    const tasks = this.store.view((tx) => tx.by("task", "service", this.service(name).id));
    return tasks.filter((task) => isWanted(task) && task.status.state === "running");
  }

  images(name: string): readonly (string | undefined)[] {
    return this.running(name)
      .map((task) => this.containerOf(task).Image)
      .sort();
  }

  /** How many containers of the image have started. */
  starts(image: string): number {
    return this.log.filter((line) => line === `${image} starting`).length;
  }

  /** What `skep why` says that the service waits for. */
  why(name: string): string {
    const { Waiting } = this.store.view((tx) => explainName(tx, `s_${name}`, this.clock.now()));
    return Waiting.map(({ Reason }) => Reason).join("\n");
  }
}
