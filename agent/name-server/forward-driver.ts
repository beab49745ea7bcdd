/**
 * Forwards queries to other name servers. Asks the next server after a failure or a delay, and
 * takes the first answer.
 */
import { randomInt } from "node:crypto";
import { isIPv6 } from "node:net";
import { createSocket } from "../../shared/node/owned/dgram.ts";
import { connect } from "../../shared/node/owned/net.ts";
import type { Clock, Timer } from "../../shared/util/clock.ts";
import type { HostPort } from "../../shared/util/host-port.ts";
import { frame, readFrames } from "../network/dns-frames.ts";
import { answersQuestion, isFailure } from "./message.ts";

export type DnsTransport = "udp" | "tcp";

/** Resolvers retry or give up after 5 s, so an answer must come earlier. */
const DEADLINE_MS = 4_500;
const NEXT_AFTER_MS = 1_000;
const MAX_RESOLVERS = 3;
const ROUNDS = 2;

/**
 * Resolves with the first good answer. Without one, it resolves with the first error answer, or
 * with undefined if no server has answered.
 */
export function forwardQuestion(
  question: Buffer,
  resolvers: readonly HostPort[],
  transport: DnsTransport,
  clock: Clock,
): Promise<Buffer | undefined> {
  return new Promise((resolve) => {
    const list = resolvers.slice(0, MAX_RESOLVERS);
    const queue = Array.from({ length: ROUNDS }, () => list).flat();
    const failed = new Set<HostPort>();
    const open = new Set<() => void>();
    const timers: Timer[] = [];
    let refusal: Buffer | undefined;
    let over = false;
    const finish = (answer: Buffer | undefined): void => {
      if (over) return;
      over = true;
      for (const timer of timers) timer.cancel();
      for (const close of open) close();
      if (answer !== undefined) question.copy(answer, 0, 0, 2);
      resolve(answer);
    };
    const next = (): void => {
      if (over) return;
      let resolver = queue.shift();
      while (resolver !== undefined && failed.has(resolver)) resolver = queue.shift();
      if (resolver === undefined) {
        if (open.size === 0) finish(refusal);
        return;
      }
      const asked = resolver;
      const close = askOne(question, asked, transport, (answer) => {
        open.delete(close);
        if (answer !== undefined && !isFailure(answer)) return finish(answer);
        failed.add(asked);
        refusal ??= answer;
        next();
      });
      open.add(close);
    };
    for (let at = 1; at < queue.length; at++) timers.push(clock.after(at * NEXT_AFTER_MS, next));
    timers.push(clock.after(DEADLINE_MS, () => finish(refusal)));
    next();
  });
}

/**
 * Asks one server, and returns a function that cancels the query. `done` is called at most once,
 * and never before this function has returned.
 */
function askOne(
  question: Buffer,
  resolver: HostPort,
  transport: DnsTransport,
  done: (answer: Buffer | undefined) => void,
): () => void {
  const asked = Buffer.from(question);
  // A random id and port make answers hard to forge.
  asked.writeUInt16BE(randomInt(0x10000), 0);
  let ended = false;
  const once = (answer: Buffer | undefined): void => {
    if (ended) return;
    ended = true;
    close();
    done(answer);
  };
  const close = (transport === "udp" ? askUdp : askTcp)(asked, resolver, once);
  return () => {
    ended = true;
    close();
  };
}

type Ask = (asked: Buffer, resolver: HostPort, done: (answer?: Buffer) => void) => () => void;

const askUdp: Ask = (asked, { host, port }, done) => {
  const socket = createSocket(isIPv6(host.split("%")[0] ?? "") ? "udp6" : "udp4");
  let closed = false;
  const close = (): void => {
    if (closed) return;
    closed = true;
    socket.close();
  };
  socket.on("error", () => done());
  socket.on("message", (answer) => {
    if (answersQuestion(answer, asked)) done(answer);
  });
  // A connected socket receives only from this server, and gets an error if its port is closed.
  socket.connect(port, host, () => {
    if (!closed) socket.send(asked, (error) => error !== null && done());
  });
  return close;
};

const askTcp: Ask = (asked, { host, port }, done) => {
  const socket = connect({ host, port });
  const read = readFrames((answer) => done(answersQuestion(answer, asked) ? answer : undefined));
  socket.on("data", read);
  socket.on("error", () => done());
  socket.on("end", () => done());
  socket.write(frame(asked));
  return () => socket.destroy();
};
