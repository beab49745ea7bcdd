/** An HTTP client for tests, over a real socket. It fails on an answer that breaks the contract. */
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { statusOf } from "../../../shared/node/docker-client/answers.ts";
import { DockerClient } from "../../../shared/node/docker-client/docker-client.ts";
import { checkAnswer } from "../../../test/lib/api-contract.ts";

export interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly bytes: Buffer;
  readonly text: string;
  // biome-ignore lint/suspicious/noExplicitAny: tests read into documents of every shape
  readonly json: any;
}

export interface TestClient {
  ask(
    method: string,
    target: string,
    body?: object | string,
    headers?: Readonly<Record<string, string>>,
  ): Promise<Answer>;
  close(): Promise<void>;
}

export async function listen(listener: RequestListener): Promise<TestClient> {
  const server = createServer(listener);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const client = new DockerClient({ address: { kind: "tcp", host: "127.0.0.1", port } });
  return {
    ask: askerOf(client),
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

export function askerOf(client: DockerClient): TestClient["ask"] {
  return async (method, path, body, headers = {}) => {
    const text = typeof body === "object" && !Buffer.isBuffer(body) ? JSON.stringify(body) : body;
    const sent = text === undefined ? undefined : Buffer.from(text);
    const json = sent && { "content-type": "application/json", "content-length": sent.length };
    const incoming = await client.send({
      method,
      path,
      headers: { ...json, ...headers },
      body: sent,
    });
    const bytes = await buffer(incoming);
    const answer = {
      status: statusOf(incoming),
      headers: incoming.headers,
      bytes,
      text: bytes.toString(),
      get json() {
        return JSON.parse(bytes.toString());
      },
    };
    checkAnswer(method, path, answer);
    return answer;
  };
}
