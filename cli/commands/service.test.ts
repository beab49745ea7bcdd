import { Command } from "commander";
import { expect, test } from "vitest";
import type { CallOptions } from "../connection/api-client.ts";
import type { CliContext } from "../context/context.ts";
import { registerService } from "./service.ts";

test.each([
  [[], undefined],
  [["--no-healthcheck"], { Test: ["NONE"] }],
  [["--health-cmd", "true"], { Test: ["CMD-SHELL", "true"] }],
])("service create with %j has the health check %j", async (flags, expected) => {
  const sent: unknown[] = [];
  const call = async (_path: string, { body }: CallOptions): Promise<object> => {
    if (body) sent.push(body);
    return { ID: "s" };
  };
  const program = new Command().enablePositionalOptions();
  const context = { api: () => ({ call }), write: () => {}, now: () => 0 };
  registerService(program, context as unknown as CliContext);
  const create = ["service", "create", "--detach", ...flags, "web"];
  await program.parseAsync(create, { from: "user" });
  const ContainerSpec = { Image: "web:latest", ...(expected && { Healthcheck: expected }) };
  expect(sent).toEqual([{ Mode: expect.anything(), TaskTemplate: { ContainerSpec } }]);
});
