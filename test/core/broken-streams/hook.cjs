/** Runs inside each daemon, before its own code. daemons.ts installs it, and reads its report. */
const { subscribe } = require("node:diagnostics_channel");
const { writeFileSync } = require("node:fs");
const { Agent } = require("node:http");
const { Session } = require("node:inspector/promises");
const { Server, Socket } = require("node:net");
const { isMainThread } = require("node:worker_threads");

const pools = new Set();
const { keepSocketAlive } = Agent.prototype;
Agent.prototype.keepSocketAlive = function (socket) {
  pools.add(this);
  return keepSocketAlive.call(this, socket);
};

/** What each socket was last used for. */
const uses = new WeakMap();
const noteUse = (socket, text) =>
  socket && uses.set(socket, `${text}, at ${new Date().toISOString().slice(11, 23)}`);

const { emit } = Server.prototype;
Server.prototype.emit = function (event, ...values) {
  const [incoming] = values;
  if (event === "request" || event === "upgrade")
    noteUse(incoming.socket, `got ${incoming.method} ${incoming.url}`);
  return emit.call(this, event, ...values);
};
subscribe("http.client.request.start", ({ request }) => {
  const note = (socket) => noteUse(socket, `sent ${request.method} ${request.path}`);
  if (request.socket) note(request.socket);
  else request.once("socket", note);
});
subscribe("child_process", ({ process: child }) =>
  child.once("spawn", () => {
    const command = child.spawnargs.join(" ").slice(0, 200);
    for (const pipe of child.stdio) noteUse(pipe, `a pipe of ${command}`);
  }),
);

function describe(socket) {
  const peer = socket.remotePort && `with ${socket.remoteAddress}:${socket.remotePort}`;
  return [
    uses.get(socket),
    peer,
    `read ${socket.bytesRead} bytes, holds ${socket.readableLength}`,
    `wrote ${socket.bytesWritten}, holds ${socket.writableLength}`,
    !socket.readableFlowing && "has no reader",
    socket.readableEnded && "the peer has ended",
    socket.writableEnded && "the daemon has ended",
  ]
    .filter(Boolean)
    .join("; ");
}

/** Closes the pools' idle connections first, which would hide a leak or look like one. */
async function report() {
  for (const pool of pools)
    for (const idle of Object.values(pool.freeSockets).flat()) idle.destroy();
  pools.clear();
  const session = new Session();
  session.connect();
  for (let round = 0; round < 2; round++) {
    await session.post("HeapProfiler.collectGarbage");
    await new Promise(setImmediate);
  }
  session.disconnect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  const open = process._getActiveHandles().filter((one) => one instanceof Socket && one._handle);
  const sockets = Object.fromEntries(open.map((one) => [one._handle.fd, describe(one)]));
  const text = JSON.stringify({ bytes: heapUsed + arrayBuffers, sockets });
  writeFileSync(`${__filename}.${process.pid}`, text);
}

if (isMainThread) process.on("SIGUSR2", report);
