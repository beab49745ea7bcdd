import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { CliError } from "../base/exit.ts";
import { targetFrom } from "../connection/api-client.ts";
import { openPage } from "./page.ts";

test("names a port that is taken, or is none", async () => {
  const other = createServer().listen(0, "127.0.0.1");
  await once(other, "listening");
  onTestFinished(() => void other.close());
  const { port } = other.address() as AddressInfo;
  const target = targetFrom("unix:///none.sock");
  for (const bad of [port, 65_536]) {
    const error = await openPage({ target, port: bad, renewed: () => {} }).catch((why) => why);
    expect(error).toBeInstanceOf(CliError);
    expect(error.message).toContain(`port ${bad}: `);
  }
});
