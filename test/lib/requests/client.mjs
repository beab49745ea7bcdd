/**
 * client.mjs URL…: asks each URL again and again, over a new connection each time, until SIGTERM.
 * Then prints { requests, failures } as JSON. Plain JavaScript, as it runs in a network of its own.
 */
import { request } from "node:http";
import { parseArgs } from "node:util";

const AT_ONCE = 2;
const PAUSE_MS = 10;
/** A busy machine answers late; a lost packet is sent again well before that. */
const TIMEOUT_MS = 10_000;
/**
 * With --fresh-ports, each URL takes these source ports in turn, which lasts about two minutes. The
 * kernel uses a port again sooner, and Docker may break that connection when a container ends
 * (agent/network/kernel/README.md).
 */
const FIRST_PORT = 10_000;
const PORTS = 22_000;

const options = { "fresh-ports": { type: "boolean" } };
const { values, positionals: urls } = parseArgs({ options, allowPositionals: true });
const failures = [];
let requests = 0;
let over = false;
process.once("SIGTERM", () => {
  over = true;
});

function ask(url, from) {
  return new Promise((resolve, reject) => {
    const asking = request(url, { agent: false, timeout: TIMEOUT_MS, ...from }, (response) => {
      response.resume();
      response.once("error", reject);
      response.once("end", () => {
        if (response.statusCode === 200) resolve();
        else reject(new Error(`HTTP ${response.statusCode}`));
      });
    });
    asking.once("timeout", () => {
      const { connecting, localPort } = asking.socket;
      const missing = connecting ? "connection" : "answer";
      asking.destroy(new Error(`no ${missing} for port ${localPort} in ${TIMEOUT_MS} ms`));
    });
    asking.once("error", reject);
    asking.end();
  });
}

async function askOften(target) {
  const { url } = target;
  while (!over) {
    requests++;
    try {
      await ask(url, values["fresh-ports"] && { localPort: FIRST_PORT + (target.turn++ % PORTS) });
    } catch (error) {
      failures.push(`${new Date().toISOString()} ${url}: ${error.message}`);
    }
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
}

const targets = urls.map((url, at) => ({ url, turn: Math.floor((at * PORTS) / urls.length) }));
await Promise.all(Array.from({ length: AT_ONCE }, () => targets.map(askOften)).flat());
console.log(JSON.stringify({ requests, failures }));
