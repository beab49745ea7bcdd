/** A fake engine and node for the proxy's tests. */

import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type RequestListener } from "node:http";
import { connect, createServer as createSocketServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { vi } from "vitest";
import { HandedStreams } from "../../../shared/node/direct-streams/handed-streams.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import type { ClusterImages } from "../../images/cluster-images-loop.ts";
import type { InitRequest, LocalNodeStatus, NodeLife } from "../../membership/lifecycle.ts";
import type { Mounters } from "../adapters/exchange.ts";
import {
  type ChooseApi,
  type ContainerAttachments,
  chooseAdminApi,
  type NetworkAccess,
} from "../adapters/exchange.ts";
import { createEngineProxy, type EngineProxy } from "../engine-proxy-server.ts";

export interface ProxyForTest {
  readonly socket: string;
  readonly inits: InitRequest[];
  status: LocalNodeStatus;
  /** Of all servers. */
  readonly connections: number;
  /** Starts the manager's live thread. */
  startLive(live: RequestListener): Promise<unknown>;
  /** Starts the manager's end of the channel for writes. Until then, writes go over HTTP. */
  startWrites(serve: (socket: Socket) => void): Promise<unknown>;
  close(): Promise<void>;
}

export interface ProxyForTestOptions {
  readonly engine?: RequestListener;
  readonly onUpgrade?: (request: IncomingMessage, socket: Duplex, head: Buffer) => void;
  readonly manager?: RequestListener;
  readonly choose?: ChooseApi;
  /** Takes the manager's upgrades. */
  readonly onTaskStream?: (request: IncomingMessage, socket: Duplex) => void;
  readonly attach?: ContainerAttachments["attach"];
  readonly overlay?: ContainerAttachments["overlay"];
  readonly look?: ContainerAttachments["look"];
  readonly images?: Partial<ClusterImages>;
  readonly keptVolumes?: () => readonly string[];
  readonly volumeMounters?: Mounters;
}

export const INACTIVE: LocalNodeStatus = {
  state: "inactive",
  nodeId: "",
  clusterId: "",
  nodeAddr: "",
  controlAvailable: false,
  isManager: false,
  error: "",
  remoteManagers: [],
  certificateExpiresMs: undefined,
};

export const MANAGER: LocalNodeStatus = {
  ...INACTIVE,
  state: "active",
  nodeId: "n1",
  nodeAddr: "192.0.2.1",
  controlAvailable: true,
  isManager: true,
  remoteManagers: [{ nodeId: "n1" as NodeId, addr: "192.0.2.1:2377" }],
};

export const WORKER: LocalNodeStatus = { ...MANAGER, controlAvailable: false, isManager: false };

export async function proxyForTest(options: ProxyForTestOptions): Promise<ProxyForTest> {
  const dir = mkdtempSync(join(tmpdir(), "skep-proxy-"));
  const servers: Server[] = [];
  const sockets = new Set<Duplex>();
  const listen = async (name: string, server: Server): Promise<string> => {
    const path = join(dir, name);
    servers.push(server);
    server.on("connection", (socket) => {
      sockets.add(socket);
      socket.once("close", () => sockets.delete(socket));
    });
    await new Promise<void>((resolve) => server.listen(path, resolve));
    return path;
  };
  const inits: InitRequest[] = [];
  const manager = createServer(options.manager ?? notFound);
  if (options.onTaskStream !== undefined) manager.on("upgrade", options.onTaskStream);
  const apiSocket = await listen("manager", manager);
  const state = { status: INACTIVE };
  const listeners = new Set<(status: LocalNodeStatus) => void>();
  const life: NodeLife = {
    status: () => state.status,
    onChange: (listener) => {
      listeners.add(listener);
      return { close: () => listeners.delete(listener) };
    },
    watchManager: () => ({ busyMs: () => 0 }),
    apiSocket,
    handed: new HandedStreams(() => {}),
    init: async (request) => {
      inits.push(request);
      return "n1" as NodeId;
    },
    join: async () => {},
    reconnect: async () => {},
    resumeManager: async () => {},
    addresses: () => undefined,
    checkRestore: async () => {},
    leave: async () => {},
    unlock: async () => {},
    restore: async () => "n1" as NodeId,
  };
  let engine: string | undefined;
  if (options.engine !== undefined) {
    const server = createServer(options.engine);
    if (options.onUpgrade !== undefined) server.on("upgrade", options.onUpgrade);
    engine = await listen("engine", server);
  }
  const proxy: EngineProxy = createEngineProxy({
    life,
    engine: engine === undefined ? undefined : { kind: "unix", path: engine },
    host: {
      hostname: "host1",
      cpus: 2,
      memoryBytes: 4e9,
      kernel: "6.1",
      operatingSystem: "Debian",
      architecture: "x86_64",
      dataRoot: "/var/lib/skep",
      warnings: [],
    },
    networks: () => accessOf(options),
    images: () => options.images as ClusterImages | undefined,
    keptVolumes: options.keptVolumes,
    volumeMounters: options.volumeMounters,
    version: "0.1.0",
    now: () => 0,
    logger: silentLogger,
  });
  const socket = await listen("skepd", proxy.createServer(options.choose ?? chooseAdminApi));
  return {
    socket,
    inits,
    get connections() {
      return sockets.size;
    },
    startLive: (live) => listen("manager.live", createServer(live)),
    startWrites: (serve) => listen("manager.post", createSocketServer(serve)),
    get status() {
      return state.status;
    },
    set status(status) {
      state.status = status;
      for (const listener of listeners) listener(status);
    },
    close: async () => {
      proxy.close();
      for (const open of sockets) open.destroy();
      for (const server of servers) server.close();
      rmSync(dir, { recursive: true });
    },
  };
}

function accessOf({
  attach,
  overlay = () => undefined,
  look = () => {},
}: ProxyForTestOptions): NetworkAccess | undefined {
  if (attach === undefined) return undefined;
  return {
    attachments: { attach, overlay, look, settled: async () => {} },
    redescribe: () => {},
    doctor: async () => [],
  };
}

const notFound: RequestListener = (_request, response) => {
  response.writeHead(404).end();
};

/** Returns the whole answer. `input ends`: the client stops sending first. */
export function exchange(
  socketPath: string,
  sent: string,
  then: "input ends" | "input stays open",
): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ path: socketPath, allowHalfOpen: true });
    let got = "";
    socket.setEncoding("utf8");
    socket.on("data", (part) => {
      got += part;
    });
    socket.on("error", reject);
    socket.on("end", () => {
      socket.destroy();
      resolve(got);
    });
    if (then === "input ends") socket.end(sent);
    else socket.write(sent);
  });
}

export async function ask(
  socketPath: string,
  method: string,
  target: string,
  body?: object,
): Promise<{
  readonly status: number;
  readonly head: string;
  readonly body: string;
}> {
  const text = body === undefined ? "" : JSON.stringify(body);
  const lines = [`${method} ${target} HTTP/1.1`, "Host: docker", "Connection: close"];
  if (body !== undefined) lines.push("Content-Type: application/json");
  if (body !== undefined) lines.push(`Content-Length: ${Buffer.byteLength(text)}`);
  const sent = `${lines.join("\r\n")}\r\n\r\n${text}`;
  const answer = await exchange(socketPath, sent, "input stays open");
  const end = answer.indexOf("\r\n\r\n");
  const head = answer.slice(0, end);
  return { status: Number(head.split(" ")[1]), head, body: answer.slice(end + 4) };
}

/** A busy machine would miss the proxy's limits of a few seconds. Returns what brings them back. */
export function liftTimeLimits(): () => void {
  const spy = vi
    .spyOn(AbortSignal, "timeout")
    .mockImplementation(() => new AbortController().signal);
  return () => spy.mockRestore();
}
