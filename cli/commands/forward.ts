/** `skep forward` lets programs on this machine reach a port of a task that is not published. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { Command } from "commander";
import { messageOf } from "../../shared/util/errors.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { reasonOf } from "../base/system-errors.ts";
import { usageError } from "../base/units.ts";
import { type CliContext, warn } from "../context/context.ts";
import { findTask } from "../project/names/find-task.ts";

interface PortPair {
  /** 0 lets the system choose. */
  readonly local: number;
  readonly remote: number;
}

export function registerForward(program: Command, context: CliContext): void {
  program
    .command("forward")
    .description("Reach a task's TCP port from this machine, until Ctrl-C")
    .argument(
      "<service|task>",
      "a service (one of its running tasks), SERVICE.SLOT, or a task's id",
    )
    .argument("<port...>", "5432, or 15432:5432 for another port here, or :5432 for any free one")
    .option("--address <ip>", "Listen on this address", "127.0.0.1")
    .action((name: string, ports: readonly string[], { address }: { address: string }) =>
      forward(context, name, ports.map(parsePortPair), address),
    );
}

export function parsePortPair(text: string): PortPair {
  const [, local, remote] = /^(?:(\d*):)?(\d+)(?:\/tcp)?$/.exec(text) ?? [];
  const pair = { local: Number(local ?? remote), remote: Number(remote) };
  if (pair.remote >= 1 && pair.remote <= 65_535 && pair.local <= 65_535) return pair;
  throw usageError("port", text, "a TCP port from 1 to 65535, like 5432 or 15432:5432");
}

async function forward(
  context: CliContext,
  name: string,
  pairs: readonly PortPair[],
  address: string,
): Promise<void> {
  // A wrong name fails here, not at the first connection.
  await context.api().call(`/containers/${encodeURIComponent(await findTask(context, name))}/top`);
  const end = new AbortController();
  const signal = AbortSignal.any([context.signal, end.signal]);
  try {
    for (const { local, remote } of pairs) {
      const server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (client) => {
        void connect({ ...context, signal }, name, remote, client);
      });
      await once(server.listen({ host: address, port: local, signal }), "listening").catch(
        (error: NodeJS.ErrnoException) => {
          const next = ["EADDRINUSE", "EACCES"].includes(error.code ?? "")
            ? `Choose another port here, as in :${remote}`
            : "Give --address an address of this machine";
          const failure = `cannot listen on port ${local} of ${address}: ${reasonOf(error)}`;
          throw new CliError(EXIT.failed, `${failure}. ${next}`);
        },
      );
      const { port } = server.address() as AddressInfo;
      const host = address.includes(":") ? `[${address}]` : address;
      context.write(`${host}:${port} leads to port ${remote} of ${name}\n`);
    }
    if (!signal.aborted) await once(signal, "abort");
  } finally {
    end.abort();
  }
}

/** Each connection looks for the task anew, so that the command outlasts a deploy. */
async function connect(
  context: CliContext,
  name: string,
  port: number,
  client: Socket,
): Promise<void> {
  client.on("error", () => client.destroy());
  let task: Duplex;
  try {
    const id = encodeURIComponent(await findTask(context, name));
    task = await context.api().upgrade(`/containers/${id}/forward?port=${port}`, {});
  } catch (error) {
    warn(context, `a connection failed: ${messageOf(error)}`);
    client.resetAndDestroy();
    return;
  }
  const { signal } = context;
  // An error closes both sockets, which is how the two programs learn of it.
  await Promise.allSettled([
    pipeline(client, task, { signal }),
    pipeline(task, client, { signal }),
  ]);
}
