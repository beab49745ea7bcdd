/** A registry like a public one, on the router: it has tokens that expire, and a rate limit. */
import { type ChildProcess, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { join } from "node:path";
import { ROUTER_ADDRESS } from "../../../lib/hosts/lan.ts";
import type { Machines } from "../../../lib/hosts/machines.ts";

export const REGISTRY_HOST = "registry.example.com";
const PORT = 5000;
export const REGISTRY = `${REGISTRY_HOST}:${PORT}`;

/** Runs in the router's network, and passes each connection to the test's process. */
const FORWARD = `
net.createServer((client) => stream.pipeline(client, net.connect(process.argv[1]), client, () => {}))
  .listen(${PORT}, "${ROUTER_ADDRESS}")`;

export class HostedRegistry {
  /** The only valid password. Repositories below `public/` need none, but refuse a wrong one. */
  token = "first-job";
  /** How many more requests for manifests it answers. */
  allowed = Number.POSITIVE_INFINITY;
  /** The paths of the GET requests for manifests, which a public registry counts. */
  readonly counted: string[] = [];
  readonly #storage: string;
  readonly #server = createServer((asked, answer) => this.#answer(asked, answer));
  readonly #children: readonly ChildProcess[];

  constructor({ folder, enterRouter }: Machines) {
    const [front, config] = [join(folder, "front.sock"), join(folder, "registry.yml")];
    this.#storage = join(folder, "storage.sock");
    const lines = [
      "version: 0.1",
      `storage: { filesystem: { rootdirectory: ${join(folder, "registry")} } }`,
      `http: { net: unix, addr: ${this.#storage} }`,
    ];
    writeFileSync(config, lines.join("\n"));
    this.#server.listen(front);
    const [enter, ...words] = enterRouter;
    this.#children = [
      ["docker-registry", "serve", config],
      [process.execPath, "-e", FORWARD, front],
    ].map((command) => spawn(enter, [...words, ...command], { stdio: "ignore" }));
  }

  /** The content of a client's config.json with the present token. */
  get auths(): object {
    return { [REGISTRY]: { auth: btoa(`ci:${this.token}`) } };
  }

  stop(): void {
    for (const child of this.#children) child.kill();
    this.#server.close();
  }

  #answer(asked: IncomingMessage, answer: ServerResponse): void {
    const { url: path = "", method, headers } = asked;
    const [, given = "anonymous"] = headers.authorization?.split(" ") ?? [];
    const isValid = given === btoa(`ci:${this.token}`);
    const send = (status: number, document: object): void => {
      answer.setHeader(
        "WWW-Authenticate",
        `Bearer realm="http://${REGISTRY}/token",service="test"`,
      );
      answer
        .writeHead(status, { "Content-Type": "application/json" })
        .end(JSON.stringify(document));
    };
    const refuse = (status: number, code: string): void =>
      send(status, { errors: [{ code, message: code }] });
    const isOpen = given === "anonymous" && /^\/(token|v2\/public\/)/.test(path);
    if (!isValid && !isOpen) return void refuse(401, "UNAUTHORIZED");
    if (path.startsWith("/token")) return void send(200, { token: given });
    if (method === "GET" && path.includes("/manifests/")) {
      this.counted.push(path);
      if (this.allowed-- <= 0) return void refuse(429, "TOOMANYREQUESTS");
    }
    const passed = request({ socketPath: this.#storage, path, method, headers }, (stored) =>
      stored.pipe(answer.writeHead(stored.statusCode ?? 500, stored.headers)),
    );
    asked.pipe(passed.on("error", () => answer.destroy()));
  }
}
