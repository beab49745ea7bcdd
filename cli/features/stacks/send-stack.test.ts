import { expect, test } from "vitest";
import { sendStack } from "./send-stack.ts";

const fileOf = (bytes: number) => ({ Name: "big", Data: Buffer.alloc(bytes).toString("base64") });

test.each([
  ["secret big has 5000000 bytes: expected less than 512000", { Secrets: [fileOf(5e6)] }],
  ["config big has 5000000 bytes: expected less than 1024000", { Configs: [fileOf(5e6)] }],
  ["with `skep secret set`", { Secrets: Array(9).fill(fileOf(5e5)) }],
])("a stack that is too large gets advice that works: %s", async (advice, files) => {
  const Spec = { Services: [], Secrets: [], Configs: [], ...files };
  await expect(sendStack({}, "shop", { Spec })).rejects.toThrow(advice);
});

const many = <Item>(length: number, item: (at: number) => Item): Item[] =>
  Array.from({ length }, (_, at) => item(at));
const withPorts = (Name: string, ports: number) => ({
  Name,
  EndpointSpec: {
    Ports: many(ports, (at) => ({
      Protocol: "tcp",
      TargetPort: at,
      PublishedPort: at,
      PublishMode: "ingress",
    })),
  },
});
const withVariable = (Name: string) => ({
  Name,
  TaskTemplate: { ContainerSpec: { Env: [`A=${"a".repeat(500_000)}`] } },
});

test.each([
  [
    "one service's ports",
    { Services: [withPorts("web", 65_535)] },
    /65535 ports: expected at most 36000\. Publish a smaller/,
  ],
  [
    "several services' ports",
    { Services: many(3, (at) => withPorts(`s${at}`, 30_000)) },
    /Publish a smaller range/,
  ],
  ["its variables", { Services: many(10, (at) => withVariable(`s${at}`)) }, /split the stack/],
])("the advice fits a stack that is too large because of %s", async (_, objects, advice) => {
  const Spec = { Services: [], Secrets: [], Configs: [], ...objects };
  await expect(sendStack({}, "shop", { Spec })).rejects.toThrow(advice);
});
