/** A page server in front of an API that a test answers for. */
import { once } from "node:events";
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  request,
  type Server,
} from "node:http";
import { type AddressInfo, connect } from "node:net";
import { text as readText } from "node:stream/consumers";
import { WebSocket } from "ws";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import type { UiRole } from "../../../domain/objects.ts";
import { TOKEN_RIGHTS } from "../../../features/access/ui-tokens.ts";
import { silentLogger } from "../../../util/logger.ts";
import type { Login, Logins } from "../logins.ts";
import { PAGE_LIMITS, servePage } from "../page-server.ts";
import { PageUpstream } from "../upstream.ts";

export interface Answer {
  readonly status: number;
  readonly text: string;
  readonly headers: IncomingMessage["headers"];
}

export interface Received {
  readonly messages: readonly string[];
  readonly code: number;
  readonly reason: string;
}

/** Sessions are the names of the roles. */
class TestLogins implements Logins {
  readonly ends = new Map<string, AbortController>();
  lookup: Promise<void> = Promise.resolve();
  readonly #logins = new Map<string, Login>();

  constructor() {
    for (const role of ["read-only", "operator"] as const) this.#add(role);
  }

  async begin(token: string): ReturnType<Logins["begin"]> {
    const login = this.#logins.get(token);
    return login && { session: token, login };
  }

  async find(session: string): Promise<Login | undefined> {
    await this.lookup;
    return this.#logins.get(session);
  }

  #add(role: UiRole): void {
    const [over, unconfirmed] = [new AbortController(), new AbortController()];
    this.ends.set(role, over).set(`${role} consoles`, unconfirmed);
    const signals = { over: over.signal, unconfirmed: unconfirmed.signal };
    this.#logins.set(role, {
      name: `a ${role}`,
      role: TOKEN_RIGHTS[role].Role,
      identity: { kind: "admin" },
      expiresMs: 1,
      ...signals,
    });
  }
}

export class TestPage {
  readonly api: Server;
  readonly server: Server = createServer(PAGE_LIMITS);
  readonly #logins = new TestLogins();
  port = 0;

  constructor(api: RequestListener) {
    this.api = createServer(api);
  }

  async open(): Promise<this> {
    const port = await listen(this.api);
    const upstream = new PageUpstream({ kind: "tcp", host: "127.0.0.1", port });
    const logins = this.#logins;
    // It stands still, so that a slow test earns no further logins.
    const clock = new HandClock();
    servePage(this.server, { upstream, logins, clock, logger: silentLogger });
    this.port = await listen(this.server);
    return this;
  }

  close(): void {
    for (const end of this.#logins.ends.values()) end.abort();
    for (const server of [this.server, this.api]) {
      server.close();
      server.closeAllConnections();
    }
  }

  /** @param what a role, or its consoles as `operator consoles` */
  end(what: string, reason: Error): void {
    this.#logins.ends.get(what)?.abort(reason);
  }

  /** Keeps calls waiting until their session is found. @returns ends it */
  delayLogins(): () => void {
    let end = (): void => {};
    this.#logins.lookup = new Promise((resolve) => {
      end = resolve;
    });
    return end;
  }

  async call(
    method: string,
    path: string,
    { session, body, ...headers }: { readonly [name: string]: string } = {},
  ): Promise<Answer> {
    const sent = request({
      host: "127.0.0.1",
      port: this.port,
      method,
      path,
      headers: { ...headers, ...(session && { authorization: `Bearer ${session}` }) },
      agent: false,
    });
    sent.end(body);
    const [answer] = (await once(sent, "response")) as [IncomingMessage];
    return {
      status: answer.statusCode ?? 0,
      text: await readText(answer),
      headers: answer.headers,
    };
  }

  /** Sends bytes that no client library would. The request must make the server close. */
  async raw(text: string): Promise<string> {
    const socket = connect(this.port, "127.0.0.1");
    socket.write(text);
    return readText(socket);
  }

  connect(path: string, session: string, headers: Record<string, string> = {}): WebSocket {
    return new WebSocket(`ws://127.0.0.1:${this.port}${path}`, ["skep", session], { headers });
  }

  async receive(path: string, session: string): Promise<Received> {
    const socket = this.connect(path, session);
    const messages: string[] = [];
    socket.on("message", (data) => messages.push(String(data)));
    const [code, reason] = (await once(socket, "close")) as [number, Buffer];
    return { messages, code, reason: String(reason) };
  }
}

export async function listen(server: Server): Promise<number> {
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}
