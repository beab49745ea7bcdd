/** Deploys the example service and waits until every replica answers. */
import { RESOLVE_IMAGE } from "../../shared/docker-api.ts";
import { packageFile } from "../../shared/node/package-file.ts";
import type { ApiClient } from "../api-client.ts";
import type { ApiNode, ApiTask } from "../commands/api-types.ts";
import type { CliContext } from "../context.ts";
import { filtersQuery } from "../context.ts";
import { answers, buildExampleImage, isImageFresh } from "./engine-image.ts";
import { type ExampleInput, exampleService } from "./plan.ts";
import type { RunningNode } from "./processes.ts";
import { until } from "./wait.ts";

const REPLICAS = 3;
const SHOWN = 3;
const IMAGE = "skep-example-web:latest";
const SERVE_TIMEOUT_MS = 120_000;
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
  const query = { [RESOLVE_IMAGE]: "never" };
  const create = { method: "POST", query, body: spec, signal: context.signal } as const;
  const { ID: id } = await api.call<{ ID: string }>("/services/create", create);
  const filters = filtersQuery([`service=${id}`, "desired-state=running"]);
  let shown = "";
  const wait = { context, running, timeoutMs: SERVE_TIMEOUT_MS };
  return until(wait, "the service answers", async () => {
    const tasks = await api.call<ApiTask[]>("/tasks", { query: { filters } });
    const progress = progressLine(tasks);
    if (progress !== shown) context.note(`  ${progress}\n`);
    shown = progress;
    const nodes = await api.call<ApiNode[]>("/nodes");
    const up = tasks.filter(({ Status }) => Status.State === "running");
    if (up.length < REPLICAS) return undefined;
    const addresses = mesh
      ? nodes.map(({ Status }) => `${Status.Addr}:${port}`)
      : up.flatMap((task) => addressOf(task, nodes));
    if (addresses.length === 0) return undefined;
    const answered = await Promise.all(addresses.map((at) => answers(`tcp://${at}`, "/")));
    const urls = addresses.map((address) => `http://${address}/`).sort();
    return answered.every(Boolean) ? urls.slice(0, SHOWN) : undefined;
  });
}

function program(engine: string | undefined): Pick<ExampleInput, "image" | "command" | "mounts"> {
  if (engine !== undefined) return { image: IMAGE, command: undefined, mounts: [] };
  const image = "host:latest";
  // Only root can isolate the file system, which then needs a mount for the script.
  if (process.getuid?.() !== 0) return { image, command: [process.execPath, SCRIPT], mounts: [] };
  const target = "/srv/server.mjs";
  const mounts = [{ Type: "bind", Source: SCRIPT, Target: target, ReadOnly: true }] as const;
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
