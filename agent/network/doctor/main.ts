/**
 * Sends the probes on its standard input from the network namespace that it runs in, and prints how
 * many milliseconds each answer took.
 */

import { isIPv6 } from "node:net";
import { json } from "node:stream/consumers";
import { AUTHORITATIVE_ANSWER, encode, RECURSION_DESIRED } from "dns-packet";
import { createSocket } from "../../../shared/node/owned/dgram.ts";
import { connect } from "../../../shared/node/owned/net.ts";
import { frame, readFrames } from "../dns-frames.ts";
import { askTable } from "../kernel/container/probe-driver.ts";
import { knock } from "../kernel/lost/knock-driver.ts";
import { DNS_PORT, type Probe, SMALL_BYTES, statusMessage } from "./probe.ts";

const TRIES = 3;
const TRY_MS = 500;
const CODE_BITS = 0xf;

/** Returns a function that ends the attempt. Without an answer, `hear` reports a closed port. */
type Send = (probe: Probe, message: Buffer, hear: (answer?: Buffer) => void) => () => void;

const sendUdp: Send = ({ from = "", address }, message, hear) => {
  const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
  let timer: NodeJS.Timeout | undefined;
  const onError = (error: NodeJS.ErrnoException | null): void => {
    if (error?.code === "ECONNREFUSED") hear();
  };
  socket.on("error", onError).on("message", (answer) => hear(answer));
  socket.once("connect", () => {
    timer = setInterval(() => socket.send(message, onError), TRY_MS);
    socket.send(message, onError);
  });
  socket.bind(from === "" ? {} : { address: from }, () => socket.connect(DNS_PORT, address));
  return () => {
    clearInterval(timer);
    socket.close();
  };
};

const sendTcp: Send = ({ address }, message, hear) => {
  const socket = connect({ host: address, port: DNS_PORT });
  socket.on("error", () => hear()).on("data", readFrames(hear));
  socket.write(frame(message));
  return () => socket.destroy();
};

function messageOf({ name, bytes = 0 }: Probe): Buffer {
  if (name !== undefined) {
    return encode({ type: "query", flags: RECURSION_DESIRED, questions: [{ name, type: "A" }] });
  }
  return Buffer.from(statusMessage(bytes));
}

/** The engine's resolver knows some names too, but does not answer with authority. */
function isAnswered({ name, mayRefuse = false }: Probe, answer: Buffer | undefined): boolean {
  if (answer === undefined) return mayRefuse;
  if (name === undefined) return true;
  const flags = answer.length < SMALL_BYTES ? 0 : answer.readUInt16BE(2);
  return (flags & (AUTHORITATIVE_ANSWER | CODE_BITS)) === AUTHORITATIVE_ANSWER;
}

async function askNameServer(probe: Probe): Promise<boolean> {
  let end = (): void => {};
  let timer: NodeJS.Timeout | undefined;
  const hasAnswer = await new Promise<boolean>((resolve) => {
    timer = setTimeout(() => resolve(false), TRIES * TRY_MS);
    end = (probe.transport === "tcp" ? sendTcp : sendUdp)(probe, messageOf(probe), (answer) => {
      if (isAnswered(probe, answer)) resolve(true);
    });
  });
  clearTimeout(timer);
  end();
  return hasAnswer;
}

async function ask(probe: Probe): Promise<boolean> {
  const { to, address, from = "", port } = probe;
  if (to === "node") return (await knock(address, from, TRIES * TRY_MS, port)) === "answered";
  if (to === "table") return (await askTable(address, TRIES * TRY_MS)) !== "unanswered";
  return askNameServer(probe);
}

async function time(probe: Probe): Promise<number | null> {
  const begin = performance.now();
  return (await ask(probe)) ? performance.now() - begin : null;
}

const probes = (await json(process.stdin)) as readonly Probe[];
process.stdout.write(JSON.stringify(await Promise.all(probes.map(time))));
