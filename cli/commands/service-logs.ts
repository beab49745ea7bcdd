/** `skep service logs` merges the output of containers. */
import type { Command } from "commander";
import { type CliContext, parsed } from "../context.ts";

interface LogsOptions {
  readonly follow?: boolean;
  readonly since?: string;
  readonly until?: string;
  readonly tail: string;
  readonly timestamps?: boolean;
  readonly raw?: boolean;
}

export function registerServiceLogs(service: Command, context: CliContext): void {
  service
    .command("logs")
    .description("Show the output of a service's tasks")
    .argument("<service|task>")
    .option("-f, --follow", "Follow the output")
    .addOption(parsed("--since <time>", "Start at this time: 10m, or 2026-01-02T15:04:05Z"))
    .addOption(parsed("--until <time>", "Stop at this time"))
    .option("-n, --tail <lines>", "Only the last lines of each task", "all")
    .option("-t, --timestamps", "Show timestamps")
    .option("--raw", "Omit the task's name from each line")
    .action((name: string, options: LogsOptions) => logs(context, name, options));
}

async function logs(context: CliContext, name: string, options: LogsOptions): Promise<void> {
  const query = {
    stdout: true,
    stderr: true,
    details: options.raw !== true,
    follow: options.follow === true,
    timestamps: options.timestamps === true,
    tail: options.tail,
    since: options.since,
    until: options.until,
  };
  const stream = await context.api().stream(`/services/${encodeURIComponent(name)}/logs`, {
    query,
    signal: context.signal,
  });
  const multiplexed = (stream.headers["content-type"] ?? "").includes("multiplexed");
  for await (const { error, data } of framesOf(stream, multiplexed)) {
    const text = options.raw === true ? data.toString() : prefixed(data.toString());
    (error ? context.note : context.raw)(text);
  }
}

/** Shortens the details before a line (`key=value,key=value`) to the task's and node's ids. */
function prefixed(text: string): string {
  return text
    .split("\n")
    .map((line) => {
      const match = /^((?:\S+ )?)(com\.docker\.swarm\.[^ ]+) (.*)$/.exec(line);
      if (match === null) return line;
      const details = new Map(
        (match[2] ?? "").split(",").map((pair) => {
          const at = pair.indexOf("=");
          return [pair.slice(0, at), decodeURIComponent(pair.slice(at + 1))] as const;
        }),
      );
      const task = (details.get("com.docker.swarm.task.id") ?? "").slice(0, 12);
      const node = (details.get("com.docker.swarm.node.id") ?? "").slice(0, 12);
      return `${match[1]}${task}@${node} | ${match[3]}`;
    })
    .join("\n");
}

const HEADER = 8;

/** Splits Docker's multiplexed stream: frames with a header of 8 bytes (stream, length). */
export async function* framesOf(
  stream: AsyncIterable<unknown>,
  multiplexed: boolean,
): AsyncGenerator<{ readonly error: boolean; readonly data: Buffer }> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of stream) {
    if (!multiplexed) yield { error: false, data: chunk as Buffer };
    else rest = Buffer.concat([rest, chunk as Buffer]);
    while (rest.length >= HEADER && rest.length >= HEADER + rest.readUInt32BE(4)) {
      const end = HEADER + rest.readUInt32BE(4);
      yield { error: rest[0] === 2, data: rest.subarray(HEADER, end) };
      rest = rest.subarray(end);
    }
  }
}
