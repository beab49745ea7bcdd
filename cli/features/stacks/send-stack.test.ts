import { expect, test } from "vitest";
import { sendStack } from "./send-stack.ts";

const fileOf = (bytes: number) => ({ Name: "big", Data: Buffer.alloc(bytes).toString("base64") });

test.each([
  ["secret big has 5000000 bytes: expected less than 512000", { Secrets: [fileOf(5e6)] }],
  ["config big has 5000000 bytes: expected less than 1024000", { Configs: [fileOf(5e6)] }],
  ["with skep secret set", { Secrets: Array(9).fill(fileOf(5e5)) }],
])("a stack that is too large gets advice that works: %s", async (advice, files) => {
  const Spec = { Services: [], Secrets: [], Configs: [], ...files };
  await expect(sendStack({}, "shop", { Spec })).rejects.toThrow(advice);
});
