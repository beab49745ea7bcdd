/** Asks nodes for the anonymous volumes of a container, and for the `VOLUME` paths and files of an image. */

import type { Duplex } from "node:stream";
import type { Task } from "../../shared/domain/objects.ts";
import {
  anonymousVolumesIn,
  parseVolumePaths,
  type VolumesByPath,
} from "../../shared/domain/volumes/image-volumes.ts";
import { isRefusal, readText } from "../../shared/node/docker-client/answers.ts";
import { type ApiRequest, DockerClient } from "../../shared/node/docker-client/docker-client.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { DutyView } from "../topics/duty-views.ts";

/** Each call ends within a few seconds. The first two reject if the node does not answer. */
export interface Containers {
  /** A container that is gone has no volumes. */
  volumesOf(task: Task, signal: AbortSignal): Promise<VolumesByPath>;
  /** Also rejects if the node lacks the image. */
  pathsOf(image: string, nodeId: NodeId, signal: AbortSignal): Promise<readonly string[]>;
  /** Has the node pull the image if it lacks it. Never rejects. */
  filesOf(place: PlaceInImage, nodeId: NodeId, signal: AbortSignal): Promise<ImageFiles>;
  /** True if the volume has only the image's files, as its node's looks say from now on. Never rejects. */
  recognize(place: PlaceInImage, nodeId: NodeId, signal: AbortSignal): Promise<boolean>;
  /** True if the volume has copies of the image's files, from any path, that `next` replaces. Never rejects. */
  hasOutdatedCopies(
    place: PlaceInImage,
    nodeId: NodeId,
    signal: AbortSignal,
  ): Promise<boolean | "late">;
}

export interface PlaceInImage {
  readonly image: string;
  readonly path: string;
  readonly login: Uint8Array | undefined;
  /** For `recognize` and `hasOutdatedCopies`. */
  readonly volume?: string;
  readonly next?: string;
}

/** `late`: the node has not answered in time. `unknown`: it can't get the image, or can't tell. */
export type ImageFiles = "none" | "late" | "unknown" | { readonly digest: string };

/** Every manager has this view, but no plan. */
export const CONTAINERS: DutyView<Containers> = { name: "containers" };

interface Target {
  readonly nodeId: NodeId;
  readonly taskId?: TaskId;
}

const ANSWER_TIMEOUT_MS = 5_000;
export const PULL_TIMEOUT_MS = 8_000;
const LIMIT = { maxBytes: 4 << 20, tooLong: (): Error => new Error("its answer is too long") };

function filesRequest({ image: name, login, ...place }: PlaceInImage): ApiRequest {
  const document = { ...place, credentials: Buffer.from(login ?? []).toString("base64") };
  return { method: "POST", path: "/volume-files", query: { name }, document };
}

export function containersOver(streams: {
  open(target: Target, signal: AbortSignal): Promise<Duplex>;
}): Containers {
  const ask = async (
    target: Target,
    request: ApiRequest,
    signal: AbortSignal,
  ): Promise<unknown> => {
    let stream: Duplex | undefined;
    try {
      signal.throwIfAborted();
      const opened = await streams.open(target, signal);
      stream = opened;
      const client = new DockerClient({ address: { kind: "dial", dial: async () => opened } });
      const answer = await client.send({ ...request, signal });
      const text = await readText(answer, LIMIT);
      if (answer.statusCode === 404) return undefined;
      if (isRefusal(answer)) throw new Error(`it answered with the status ${answer.statusCode}`);
      return JSON.parse(text);
    } catch (error) {
      throw signal.aborted ? new Error("it does not answer", { cause: error }) : error;
    } finally {
      stream?.destroy();
    }
  };
  return {
    async volumesOf({ id: taskId, nodeId }, signal) {
      const request = { method: "GET", path: `/containers/${taskId}/json` };
      const inTime = withTimeout(signal, ANSWER_TIMEOUT_MS);
      return anonymousVolumesIn(Object(await ask({ nodeId, taskId }, request, inTime)).Mounts);
    },
    async pathsOf(name, nodeId, signal) {
      const request = { method: "POST", path: "/volumes", query: { name }, document: {} };
      const paths = await ask({ nodeId }, request, withTimeout(signal, ANSWER_TIMEOUT_MS));
      if (!Array.isArray(paths)) throw new Error(`it lacks the image ${name}`);
      return parseVolumePaths(paths);
    },
    async recognize(place, nodeId, signal) {
      const inTime = withTimeout(signal, ANSWER_TIMEOUT_MS);
      return (await ask({ nodeId }, filesRequest(place), inTime).catch(() => false)) === true;
    },
    async hasOutdatedCopies(place, nodeId, signal) {
      const inTime = withTimeout(signal, PULL_TIMEOUT_MS);
      const answer = await ask({ nodeId }, filesRequest(place), inTime).catch(() => undefined);
      return answer === undefined && inTime.aborted ? "late" : answer === true;
    },
    async filesOf(place, nodeId, signal) {
      const inTime = withTimeout(signal, PULL_TIMEOUT_MS);
      const digest = await ask({ nodeId }, filesRequest(place), inTime).catch(() => undefined);
      if (typeof digest !== "string") return inTime.aborted ? "late" : "unknown";
      return digest === "" ? "none" : { digest };
    },
  };
}
