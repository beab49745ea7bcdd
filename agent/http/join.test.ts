import { once } from "node:events";
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { join } from "./upgrade-driver.ts";

test("closes the engine's connection if the client has left before they are joined", async () => {
  const [client, engine] = [new PassThrough(), new PassThrough()];
  await once(client.destroy(), "close");
  join(client, engine, Buffer.alloc(0));
  expect(engine.destroyed).toBe(true);
});
