/** Deploys the example service and waits until every replica answers. */

import type { ApiNode, ApiTask } from "../../shared/domain/api/api-types.ts";
import { RESOLVE_IMAGE } from "../../shared/domain/api/docker-api.ts";
import { packageFile } from "../../shared/node/package-file.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { EXIT } from "../base/exit.ts";
import { framesOf } from "../base/frames.ts";
import type { ApiClient } from "../connection/api-client.ts";
import type { CliContext } from "../context/context.ts";
import { filtersQuery } from "../context/context.ts";
import { answers, buildExampleImage, isImageFresh, linkedLibraries } from "./engine-image.ts";
import { libraryFolders } from "./node-libraries.ts";
import { type ExampleInput, exampleService } from "./plan.ts";
import type { RunningNode } from "./processes.ts";
import { until, WaitFailed } from "./wait.ts";

const REPLICAS = 3;
const SHOWN = 3;
const IMAGE = "skep-example-web:latest";
const SERVE_TIMEOUT_MS = 120_000;
const LOG_TIMEOUT_MS = 5_000;
const LOG_LINES = 5;
const SCRIPT = packageFile("deploy/examples/web/server.js");

export interface Example {
  readonly context: CliContext;
  readonly api: ApiClient;
  /** undefined: the process runtime. */
  readonly engine: string | undefined;
  readonly running: readonly RunningNode[];
  readonly port: number;
}

/** Needs no cluster, so that it can run while one starts. */
export async function prepareExample(
  context: CliContext,
  engine: string | undefined,
): Promise<void> {
  if (engine === undefined || (await isImageFresh(engine, IMAGE, SCRIPT))) return;
  context.note("Building the example's image from this machine's Node.js\n");
  await buildExampleImage(engine, IMAGE, SCRIPT, context.signal);
}

/** @returns the replicas' URLs */
export async function deployExample(example: Example): Promise<readonly string[]> {
  const { context, api, engine, running, port } = example;
  context.note(`Deploying the service web with ${REPLICAS} replicas\n`);
  const mesh = engine === undefined;
  const spec = exampleService({ ...program(engine), replicas: REPLICAS, port, mesh });
  // All nodes share one engine, so none needs a copy of the image.
  const query = { [RESOLVE_IMAGE]: "never" } as const;
  const create = { method: "POST", query, body: spec, signal: context.signal } as const;
  const { ID: id } = await api.call("/services/create", create);
  const filters = filtersQuery([`service=${id}`]);
  let shown = "";
  const wait = { context, running, timeoutMs: SERVE_TIMEOUT_MS };
  return until(wait, "the service answers", async () => {
    const tasks = await api.call("/tasks", { query: { filters } });
    await failWithAny(api, tasks);
    const progress = progressLine(tasks);
    if (progress !== shown) context.note(`  ${progress}\n`);
    shown = progress;
    const nodes = await api.call("/nodes");
    const up = tasks.filter(({ Status }) => Status.State === "running");
    if (up.length < REPLICAS) throw new Error(`its tasks are ${progress}`);
    const addresses = mesh
      ? nodes.map(({ Status }) => `${Status.Addr}:${port}`)
      : up.flatMap((task) => addressOf(task, nodes));
    if (addresses.length === 0) return undefined;
    const answered = await Promise.all(addresses.map((at) => answers(`tcp://${at}`, "/")));
    const silent = addresses.filter((_address, at) => !answered[at]);
    if (silent.length > 0) throw new Error(`no answer at ${silent.join(", ")}`);
    const urls = addresses.map((address) => `http://${address}/`).sort();
    return urls.slice(0, SHOWN);
  });
}

const PROBLEMS: ReadonlyMap<string, string> = new Map([
  ["failed", "failed"],
  ["rejected", "was rejected"],
  ["complete", "has ended"],
]);

/** Undefined while the task runs or is on its way. */
export function problemOf({ Status }: Pick<ApiTask, "Status">): string | undefined {
  const { State, Err = "", Message = "" } = Status;
  const what = State === "pending" && Err !== "" ? "cannot be placed" : PROBLEMS.get(State);
  return what && `${what}: ${Err || Message}`;
}

/** The next task would fail in the same way. */
async function failWithAny(api: ApiClient, tasks: readonly ApiTask[]): Promise<void> {
  const task = tasks.find((one) => problemOf(one) !== undefined);
  if (task === undefined) return;
  const hasRun = ["failed", "complete"].includes(task.Status.State);
  const output = hasRun ? await lastOutputOf(api, task) : "";
  throw new WaitFailed(EXIT.failed, `the task web.${task.Slot} ${problemOf(task)}${output}`);
}

async function lastOutputOf(api: ApiClient, { ID }: ApiTask): Promise<string> {
  const query = { stdout: true, stderr: true, tail: LOG_LINES };
  const signal = AbortSignal.timeout(LOG_TIMEOUT_MS);
  try {
    let text = "";
    const stream = await api.stream(`/tasks/${ID}/logs`, { query, signal });
    for await (const { data } of framesOf(stream, true)) text += data.toString();
    return text === "" ? "" : `\nIts last output:\n${text.trimEnd()}`;
  } catch (error) {
    return `\nIts output cannot be read: ${messageOf(error)}`;
  }
}

function program(engine: string | undefined): Pick<ExampleInput, "image" | "command" | "mounts"> {
  if (engine !== undefined) return { image: IMAGE, command: undefined, mounts: [] };
  const image = "host:latest";
  // Only root can isolate the file system, which then needs mounts for the script and libraries.
  if (process.getuid?.() !== 0) return { image, command: [process.execPath, SCRIPT], mounts: [] };
  const target = "/srv/server.mjs";
  const bind = (Source: string, Target = Source) =>
    ({ Type: "bind", Source, Target, ReadOnly: true }) as const;
  const libraries = libraryFolders(process.execPath, linkedLibraries(process.execPath));
  const mounts = [...libraries.map((folder) => bind(folder)), bind(SCRIPT, target)];
  return { image, command: [process.execPath, target], mounts };
}

function progressLine(tasks: readonly ApiTask[]): string {
  const counts = new Map<string, number>();
  for (const { Status } of tasks) {
    const words = (Status.Err ?? "") === "" ? Status.State : `${Status.State} (${Status.Err})`;
    counts.set(words, (counts.get(words) ?? 0) + 1);
  }
  return [...counts]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([words, count]) => `${count} ${words}`)
    .join(", ");
}

function addressOf(task: ApiTask, nodes: readonly ApiNode[]): readonly string[] {
  const port = task.Status.PortStatus?.Ports?.[0]?.PublishedPort;
  const address = nodes.find((node) => node.ID === task.NodeID)?.Status.Addr;
  return port === undefined || address === undefined ? [] : [`${address}:${port}`];
}
