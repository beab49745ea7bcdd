import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";

/** Below the ports that the kernel gives to `listen(0)` and to clients, and those of services. */
const FIRST = 13_000;
const COUNT = 7_000;

let next = randomInt(COUNT);

/** Returns a free loopback port, which the kernel gives to nobody who does not ask for it. */
export async function freePort(): Promise<number> {
  for (let tries = 1; ; tries++) {
    const port = FIRST + (next++ % COUNT);
    const server = createServer().listen(port, "127.0.0.1");
    try {
      await once(server, "listening");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EADDRINUSE" && tries < COUNT) continue;
      throw error;
    }
    await once(server.close(), "close");
    return port;
  }
}
