/** Finds out where a service's image has a `VOLUME`, and which volumes its container has there. */

import {
  type ApiCaller,
  AS_SKEPD,
  accessIdOf,
  callerHeaders,
} from "../../shared/domain/api/api-caller.ts";
import type { ApiTask } from "../../shared/domain/api/api-types.ts";
import type { PullWish, SeenContainer, SeenVolumes } from "../../shared/domain/api/stack.ts";
import { isHostImage } from "../../shared/domain/images/host-image.ts";
import { nameOfImage } from "../../shared/domain/images/image-name.ts";
import type { ImageProgress } from "../../shared/domain/images/image-progress.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { nodeFrom } from "../../shared/domain/specs/api-node.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { anonymousVolumesIn, parseVolumePaths } from "../../shared/domain/volumes/image-volumes.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import type { Clock, Instant } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { type DeclaredVolumes, type Pull, volumesIn } from "./declared-volumes-driver.ts";
import { type ClusterNode, hostOf, isReady, type Nodes } from "./nodes-driver.ts";

export interface ServiceVolumesOptions {
  readonly declared: Pick<DeclaredVolumes, "read">;
  readonly nodes: Pick<Nodes, "api" | "others" | "ask" | "inspect">;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface Survey {
  /** With the image that the service gets. */
  readonly spec: ServiceSpec;
  /** Undefined for a new service. */
  readonly serviceId: string | undefined;
  /** The path of the plan that the deploy goes to, or else empty. A plan pulls no image. */
  readonly root: string;
  readonly credentials: () => Promise<string>;
  /** `SKEPD` for an admin. */
  readonly caller: ApiCaller;
  /** With `never`, only the nodes that have the image can describe it. */
  readonly pull?: PullWish | undefined;
}

type Paths = readonly string[];

/** A client waits for a mere warning no longer than this. */
const LOOK_TIMEOUT_MS = 2_000;
const INSPECT_TIMEOUT_MS = 10_000;
const PULL_TIMEOUT_MS = 15 * 60_000;
const MAX_NODES_ASKED = 20;
const SILENCE_MEMORY_MS = 60_000;

export class ServiceVolumes {
  readonly #options: ServiceVolumesOptions;
  /** Each with the caller that waits for it. */
  readonly #pulls = new Map<ImageProgress, ApiCaller>();
  /** When each node last let a look time out. A node that hangs must not delay every write. */
  readonly #silentMs = new Map<string, Instant>();

  constructor(options: ServiceVolumesOptions) {
    this.#options = options;
  }

  progress(caller: ApiCaller): readonly ImageProgress[] {
    return [...this.#pulls].flatMap(([row, waiter]) =>
      caller.kind === "skep" || accessIdOf(waiter) === accessIdOf(caller) ? row : [],
    );
  }

  /** Pulls nothing. Returns undefined if neither this node nor one for the service has the image. */
  async look(spec: ServiceSpec, signal: AbortSignal): Promise<Paths | undefined> {
    const image = imageOf(spec);
    if (image === "" || isHostImage(image)) return [];
    const bounded = withTimeout(signal, LOOK_TIMEOUT_MS);
    const answers = (node: ClusterNode): boolean => !this.#isSilent(node);
    return (await this.#read(undefined, image, bounded)) ?? this.#onOthers(spec, bounded, answers);
  }

  /** For a single replica that keeps its volumes. Pulls the image if that is the only way. */
  async survey(survey: Survey, signal: AbortSignal): Promise<SeenVolumes> {
    const image = imageOf(survey.spec);
    if (image === "" || isHostImage(image)) return { Paths: [] };
    const task = await this.#taskOf(survey);
    const seen = task && (await this.inspect(task.ID, signal));
    const bounded = (): AbortSignal => withTimeout(signal, INSPECT_TIMEOUT_MS);
    const mayPull = survey.root === "" && survey.pull !== "never";
    const Paths =
      (await this.#read(undefined, image, bounded())) ??
      (task?.Spec?.ContainerSpec?.Image === image ? seen?.paths : undefined) ??
      (mayPull ? await this.#pull(survey, task, signal) : undefined) ??
      (await this.#onOthers(survey.spec, bounded()));
    signal.throwIfAborted();
    return { ...(Paths && { Paths }), ...(seen && { Container: seen.container }) };
  }

  /** Returns the task that runs in the lowest slot, or else the last one that has run. */
  async #taskOf({ serviceId, root, caller }: Survey): Promise<ApiTask | undefined> {
    if (serviceId === undefined) return undefined;
    const query = new URLSearchParams({ filters: JSON.stringify({ service: [serviceId] }) });
    const all = await this.#options.nodes.api<readonly ApiTask[]>(
      `${root}/tasks?${query}`,
      callerHeaders(caller),
    );
    const tasks = all
      .filter(({ Status }) => Status.ContainerStatus?.ContainerID && Status.State !== "ready")
      .sort((a, b) => Date.parse(a.CreatedAt ?? "") - Date.parse(b.CreatedAt ?? ""));
    const running = tasks
      .filter(
        ({ DesiredState, Status }) => DesiredState === "running" && Status.State === "running",
      )
      .sort((a, b) => (a.Slot ?? 0) - (b.Slot ?? 0));
    return running[0] ?? tasks.at(-1);
  }

  /** Returns undefined if the task's node does not answer. */
  async inspect(
    ID: string,
    signal: AbortSignal,
  ): Promise<{ readonly container: SeenContainer; readonly paths: Paths } | undefined> {
    const asked = this.#options.nodes.inspect(ID, withTimeout(signal, INSPECT_TIMEOUT_MS));
    const { Mounts, Config } = Object(await this.#orNone(`task ${ID}`, asked));
    if (!Array.isArray(Mounts)) return undefined;
    const container = { TaskID: ID, Volumes: anonymousVolumesIn(Mounts) };
    return { container, paths: volumesIn(Config) };
  }

  /**
   * The image is pulled where the task will need it, if that is known. Any other worker must get
   * neither the login nor a say in the service's mounts, so this node is the second choice.
   */
  async #pull(
    survey: Survey,
    task: ApiTask | undefined,
    signal: AbortSignal,
  ): Promise<Paths | undefined> {
    const image = imageOf(survey.spec);
    const able = await this.#nodesFor(
      survey.spec,
      this.#options.nodes.api<readonly ClusterNode[]>("/nodes", AS_SKEPD),
    );
    const node = able.length === 1 ? able[0] : able.find(({ ID }) => ID === task?.NodeID);
    const pull = { credentials: await survey.credentials() };
    for (const puller of new Set([node, undefined])) {
      const Node = puller === undefined ? "this manager" : hostOf(puller);
      const row = { Name: nameOfImage(image), Step: "pulling", Node, Bytes: 0, Size: 0 } as const;
      this.#pulls.set(row, survey.caller);
      const paths = await this.#read(puller, image, withTimeout(signal, PULL_TIMEOUT_MS), pull);
      this.#pulls.delete(row);
      if (paths !== undefined) return paths;
    }
    return undefined;
  }

  /** Returns the first answer of a node that has the image. */
  async #onOthers(
    spec: ServiceSpec,
    signal: AbortSignal,
    isAsked: (node: ClusterNode) => boolean = () => true,
  ): Promise<Paths | undefined> {
    const able = await this.#orNone(
      "the nodes",
      this.#nodesFor(spec, this.#options.nodes.others({})),
    );
    const answers = (able ?? [])
      .filter(isAsked)
      .slice(0, MAX_NODES_ASKED)
      .map(async (node) => {
        const paths = await this.#read(node, imageOf(spec), signal);
        if (signal.aborted) this.#silentMs.set(node.ID, this.#options.clock.now());
        return paths;
      });
    for (const answer of answers) if ((await answer) !== undefined) return answer;
    return undefined;
  }

  #isSilent({ ID }: ClusterNode): boolean {
    const sinceMs = this.#silentMs.get(ID) ?? Number.NEGATIVE_INFINITY;
    if (this.#options.clock.now() - sinceMs >= SILENCE_MEMORY_MS) this.#silentMs.delete(ID);
    return this.#silentMs.has(ID);
  }

  async #nodesFor(
    spec: ServiceSpec,
    nodes: Promise<readonly ClusterNode[]>,
  ): Promise<readonly ClusterNode[]> {
    const constraints = spec.TaskTemplate?.Placement?.Constraints;
    return (await nodes).filter((node) => {
      const described = nodeFrom(node);
      const isActive = (described.spec.Availability ?? "active") === "active";
      return isReady(node) && isActive && nodeMeets(constraints, described);
    });
  }

  /** @param node undefined for this one */
  async #read(
    node: ClusterNode | undefined,
    image: string,
    signal: AbortSignal,
    pull?: Pull,
  ): Promise<Paths | undefined> {
    const { declared, nodes } = this.#options;
    if (node === undefined) return this.#orNone("this node", declared.read(image, pull, signal));
    const target = `/volumes?${new URLSearchParams({ name: image })}`;
    const asked = nodes.ask(node.ID, "POST", target, signal, JSON.stringify({ pull }));
    const paths = await this.#orNone(hostOf(node), asked);
    return Array.isArray(paths) ? parseVolumePaths(paths) : undefined;
  }

  /** A node may be away. The deploy says what it could not find out. */
  async #orNone<Answer>(asked: string, answer: Promise<Answer>): Promise<Answer | undefined> {
    try {
      return await answer;
    } catch (error) {
      const fields = { asked, error: messageOf(error) };
      this.#options.logger.debug(fields, "no answer on the volumes of an image");
      return undefined;
    }
  }
}
