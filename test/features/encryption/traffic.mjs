/**
 * traffic.mjs serve: echoes TCP and UDP at port 9000.
 * traffic.mjs ask MARKER NAME=URL…: keeps a flow going to each URL, and prints a line when all have
 * had an answer. When its input ends, it awaits one more answer of each, and prints each flow's
 * longest wait in ms as JSON. Plain JavaScript, as it runs in a network of its own.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import http from "node:http";
import https from "node:https";
import { connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const PORT = 9000;
const PAUSE_MS = 50;
const BLOCK_BYTES = 30_000;
const END_MS = 30_000;
const [mode, marker, ...targets] = process.argv.slice(2);

/** Opens a connection for each request. The URL's fragment names a site of the cluster's own CA. */
function visit({ get }, { origin, hash }, onAnswer) {
  const headers = { cookie: marker, ...(hash && { host: hash.slice(1) }) };
  const options = { headers, agent: false, timeout: 2_000, rejectUnauthorized: false };
  setInterval(() => {
    const request = get(`${origin}/cgi-bin/whoami`, options);
    request.on("timeout", () => request.destroy()).on("error", () => {});
    request.on("response", (response) => {
      if (response.resume().statusCode === 200) onAnswer();
    });
  }, 4 * PAUSE_MS);
}

/** Each sends until the process ends, and calls `onAnswer` for each whole answer. */
const FLOWS = {
  "http:": (url, onAnswer) => visit(http, url, onAnswer),
  "https:": (url, onAnswer) => visit(https, url, onAnswer),
  /** tcp://HOST keeps one connection, and fills its segments. */
  "tcp:"({ hostname }, onAnswer) {
    const block = Buffer.alloc(BLOCK_BYTES, marker);
    const socket = connect({ host: hostname, port: PORT, noDelay: true });
    let bytes = 0;
    socket.on("error", ({ message }) => console.error(`${hostname}: ${message}`));
    socket.on("data", ({ length }) => {
      bytes += length;
      if (bytes % BLOCK_BYTES !== 0) return;
      onAnswer();
      setTimeout(() => socket.write(block), PAUSE_MS);
    });
    socket.write(block);
  },
  /** udp://HOST/BYTES sends datagrams of that size. */
  "udp:"({ hostname, pathname }, onAnswer) {
    const datagram = Buffer.alloc(Number(pathname.slice(1)), marker);
    const socket = createSocket("udp4");
    socket.on("message", (answer) => answer.equals(datagram) && onAnswer());
    setInterval(() => socket.send(datagram, PORT, hostname, () => {}), PAUSE_MS);
  },
};

function serve() {
  const echo = (socket) => socket.on("error", () => {}).pipe(socket);
  createServer({ noDelay: true }, echo).listen(PORT);
  const socket = createSocket("udp4");
  socket.on("message", (datagram, { port, address }) => socket.send(datagram, port, address));
  socket.bind(PORT, () => console.log("ready"));
}

async function ask() {
  const flows = targets.map((target) => {
    const [name, url] = target.split("=");
    const flow = { name, lastMs: 0, gapMs: 0 };
    FLOWS[new URL(url).protocol](new URL(url), () => {
      const now = performance.now();
      if (flow.lastMs > 0) flow.gapMs = Math.max(flow.gapMs, now - flow.lastMs);
      flow.lastMs = now;
    });
    return flow;
  });
  const silentAfter = async (sinceMs) => {
    const silent = () => flows.filter(({ lastMs }) => lastMs <= sinceMs);
    while (silent().length > 0 && performance.now() < sinceMs + END_MS) await sleep(PAUSE_MS);
    return silent();
  };
  const neverAnswered = await silentAfter(performance.now());
  for (const flow of flows) flow.gapMs = 0;
  console.log("ready");
  await once(process.stdin.resume(), "end");
  const broken = [...neverAnswered, ...(await silentAfter(performance.now()))];
  const gaps = flows.map((flow) => [flow.name, broken.includes(flow) ? null : flow.gapMs]);
  console.log(JSON.stringify(Object.fromEntries(gaps)));
  process.exit();
}

if (mode === "serve") serve();
else await ask();
