/** Starts and ends the local cluster. */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect, type Socket } from "node:net";
import type { NodeAddresses } from "../../shared/contract/docker.ts";
import { CONTROL_PORT, METRICS_PORT } from "../../shared/domain/nodes/default-ports.ts";
import { findOwnFolder, makeOwnFolder } from "../../shared/node/own-folder.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { poll, UNINTERRUPTED } from "../base/poll.ts";
import { ApiClient, type ApiTarget, targetFrom } from "../connection/api-client.ts";
import type { CliContext } from "../context/context.ts";
import { type LocalPage, openPage } from "../page/page.ts";
import { ownerOf, writeClusterFile } from "./cluster-file.ts";
import { answers } from "./engine-image.ts";
import { deployExample, prepareExample } from "./example.ts";
import type { LocalNode, LocalOptions, LocalPlan } from "./plan.ts";
import { planLocal } from "./plan.ts";
import type { RunningNode } from "./processes.ts";
import { checkPorts, hasEnded, kill, startNode } from "./processes.ts";
import { takeDownFolder } from "./take-down.ts";
import { until } from "./wait.ts";

export interface UpOptions extends LocalOptions {
  /** A unix socket, `auto` or `none`. */
  readonly engine: string;
}

const DEFAULT_ENGINE = "/var/run/docker.sock";
/** Lets other users' tasks reach their own files. */
const FOLDER_MODE = 0o711;
const POLL_MS = 100;
const STEP_TIMEOUT_MS = 60_000;
/** Longer than the owner's own timeouts together. */
const OWNER_TIMEOUT_MS = 90_000;

export async function up(context: CliContext, options: UpOptions): Promise<void> {
  const started = context.now();
  context.finishFirst();
  await clearLeftovers(context, options.folder);
  const engine = await chooseEngine(context, options.engine);
  const address = engine === undefined ? undefined : `unix://${engine}`;
  await checkPorts(planLocal({ ...options, engine: address }));
  const folder = makeOwnFolder(options.folder, FOLDER_MODE);
  const plan = planLocal({ ...options, folder, engine: address });
  writeClusterFile(folder, engine);
  let page: LocalPage | undefined;
  try {
    const running: RunningNode[] = [];
    const { servicePort: port } = options;
    const cluster = startCluster(context, plan, running);
    const image = port === undefined ? undefined : prepareExample(context, engine);
    const [api] = await Promise.all([cluster, image]);
    const urls =
      port === undefined ? [] : await deployExample({ context, api, engine, running, port });
    page = await openPage({
      target: anyManager(plan),
      port: 0,
      renewed: (address) => context.write(`The web page for another browser: ${address}\n`),
    });
    const seconds = ((context.now() - started) / 1000).toFixed(1);
    context.write(summary(plan, { urls, page: page.address() }, seconds));
    await untilInterrupted(context, running);
  } finally {
    page?.close();
    context.note("Taking the cluster down\n");
    await takeDownFolder(folder, context.note);
    context.note("Everything is down\n");
  }
}

export async function down(context: CliContext, path: string): Promise<void> {
  const folder = findOwnFolder(path);
  if (folder === undefined) return context.note("There is no local cluster.\n");
  context.finishFirst();
  const owner = ownerOf(folder);
  if (owner !== undefined) {
    kill(owner, "SIGINT");
    await poll(UNINTERRUPTED, {
      everyMs: POLL_MS,
      deadline: Date.now() + OWNER_TIMEOUT_MS,
      ask: () => ownerOf(folder),
      until: (present) => present !== owner,
    });
  }
  await takeDownFolder(folder, context.note);
  context.note("The local cluster is down.\n");
}

async function clearLeftovers(context: CliContext, path: string): Promise<void> {
  const folder = findOwnFolder(path);
  if (folder === undefined) return;
  const owner = ownerOf(folder);
  if (owner !== undefined) {
    throw new CliError(
      EXIT.failed,
      `a local cluster runs already in ${folder} (process ${owner}). Stop it with Ctrl-C where ` +
        "it was started, or with `skep local down`.",
    );
  }
  context.note("Removing what an earlier local cluster left behind\n");
  await takeDownFolder(folder, context.note);
}

async function chooseEngine(context: CliContext, wanted: string): Promise<string | undefined> {
  if (wanted === "none") return undefined;
  const path = wanted === "auto" ? DEFAULT_ENGINE : wanted.replace(/^unix:\/\//, "");
  if (await answers(`unix://${path}`, "/_ping")) {
    context.note(`A container engine answers at ${path}: replicas are containers\n`);
    return path;
  }
  if (wanted !== "auto") {
    const next = "Start it, or use --engine none to run replicas as processes.";
    throw new CliError(EXIT.failed, `no container engine answers at ${path}. ${next}`);
  }
  context.note("No container engine answers: replicas are processes of this machine\n");
  return undefined;
}

async function startCluster(
  context: CliContext,
  plan: LocalPlan,
  running: RunningNode[],
): Promise<ApiClient> {
  const [leader, ...others] = plan.nodes;
  if (leader === undefined) throw new CliError(EXIT.usage, "a cluster needs a manager");
  const wait = { context, running, timeoutMs: STEP_TIMEOUT_MS };
  context.note(`Starting ${plan.nodes.length} nodes\n`);
  for (const node of plan.nodes) running.push(startNode(node));
  const serves = (node: LocalNode): Promise<true> =>
    until(wait, `${node.name} serves its API`, async () => {
      if (!existsSync(node.socket)) return undefined;
      await clientOf(node).call("/_ping");
      return true;
    });
  await serves(leader);
  const api = clientOf(leader);
  await api.call("/swarm/init", {
    method: "POST",
    body: addresses(leader),
    signal: context.signal,
  });
  context.note(`  ${leader.name.padEnd(10)} ${leader.address}  started the cluster\n`);
  const swarm = await api.call("/swarm");
  const join = async (node: LocalNode): Promise<void> => {
    const token = node.role === "manager" ? swarm.JoinTokens.Manager : swarm.JoinTokens.Worker;
    const remote = { RemoteAddrs: [`${leader.address}:${CONTROL_PORT}`], JoinToken: token };
    const body = { ...addresses(node), ...remote };
    await serves(node);
    await clientOf(node).call("/swarm/join", { method: "POST", body, signal: context.signal });
    context.note(`  ${node.name.padEnd(10)} ${node.address}  joined as a ${node.role}\n`);
  };
  await Promise.all(others.map(join));
  await until(wait, "all nodes are ready", async () => {
    const nodes = await api.call("/nodes");
    const managers = nodes.filter((node) => node.ManagerStatus?.Reachability === "reachable");
    const wanted = plan.nodes.filter((node) => node.role === "manager").length;
    const ready = nodes.filter((node) => node.Status.State === "ready");
    return ready.length === plan.nodes.length && managers.length === wanted ? true : undefined;
  });
  return api;
}

function addresses(node: LocalNode): NodeAddresses {
  const address = `${node.address}:${CONTROL_PORT}`;
  return { ListenAddr: address, AdvertiseAddr: address, Availability: "active" };
}

function clientOf(node: LocalNode): ApiClient {
  return new ApiClient(targetFrom(`unix://${node.socket}`));
}

/** The page outlives each of the managers. */
function anyManager({ nodes }: LocalPlan): ApiTarget {
  const sockets = nodes.filter(({ role }) => role === "manager").map(({ socket }) => socket);
  return { name: "a manager", address: { kind: "dial", dial: () => connectToFirst(sockets) } };
}

/** Tries the sockets in order. Rejects with the error of the last. */
async function connectToFirst([path = "", ...others]: readonly string[]): Promise<Socket> {
  const socket = connect(path);
  try {
    await once(socket, "connect");
    return socket;
  } catch (error) {
    if (others.length === 0) throw error;
    return connectToFirst(others);
  }
}

interface Addresses {
  /** Of the example service. */
  readonly urls: readonly string[];
  readonly page: string;
}

function summary(plan: LocalPlan, { urls, page }: Addresses, seconds: string): string {
  const leader = plan.nodes[0];
  const service =
    urls.length === 0
      ? []
      : [
          `  The service      curl ${urls[0]}`,
          ...urls.slice(1).map((url) => `                   curl ${url}`),
        ];
  return [
    "",
    `The cluster is up after ${seconds} s.`,
    "",
    `  The web page     ${page}`,
    ...service,
    `  docker           export DOCKER_HOST=unix://${leader?.socket}`,
    urls.length === 0
      ? "                   docker node ls"
      : "                   docker node ls; docker service ps web; docker service scale web=5",
    `  without docker   npx skep -H unix://${leader?.socket} service ls`,
    `  Metrics          curl http://${leader?.address}:${METRICS_PORT}/metrics`,
    `  Logs             ${plan.folder}/*/skepd.log`,
    "  Stop             Ctrl-C",
    "",
    "",
  ].join("\n");
}

async function untilInterrupted(
  context: CliContext,
  running: readonly RunningNode[],
): Promise<void> {
  const { signal } = context;
  await new Promise<void>((resolve, reject) => {
    if (signal.aborted) return resolve();
    signal.addEventListener("abort", () => resolve(), { once: true });
    for (const { node, process: child } of running) {
      child.once("exit", (code, by) => {
        if (signal.aborted) return;
        const how = by === null ? `with code ${code}` : `by ${by}`;
        context.note(`${node.name} has ended ${how}; the other nodes keep running\n`);
        if (running.every(hasEnded)) reject(new CliError(EXIT.failed, "no node is left"));
      });
    }
  });
}
