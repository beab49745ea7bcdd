import { expect, test } from "vitest";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { MAX_PORTS } from "../../shared/domain/specs/published-ports.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { portsForTask, portsOf } from "../allocator/allocation.ts";
import { changedService, newService } from "../orchestrator/next-spec.ts";
import { storeForTest } from "../store/testing.ts";
import { parseDocument } from "./parse-document.ts";
import { portWarnings } from "./port-rules.ts";

function withPorts(
  length: number,
  PublishMode: "ingress" | "host" = "ingress",
  Image = "app",
): ServiceSpec {
  const Ports = Array.from({ length }, (_, at) => ({
    ...({ Protocol: "udp", PublishMode } as const),
    ...{ TargetPort: 16_384 + at, PublishedPort: 16_384 + at },
  }));
  return { Name: "rtp", TaskTemplate: { ContainerSpec: { Image } }, EndpointSpec: { Ports } };
}

function parse(spec: object): unknown {
  const specJson = new TextEncoder().encode(JSON.stringify(spec));
  return parseDocument({ kind: "service", specJson, registryAuth: new Uint8Array(0) });
}

test("the largest service is accepted, and its update fits one entry", async () => {
  const spec = parse({
    ...withPorts(MAX_PORTS),
    Labels: { large: "x".repeat(260_000) },
  }) as ServiceSpec;
  const { store } = storeForTest();
  const id = "s" as ServiceId;
  const { service, revision } = newService(id, spec, undefined, 0);
  await store.update((tx) => [tx.create("service", service), tx.create("specRevision", revision)]);
  await store.update((tx) => {
    const next = changedService(
      tx.get("service", id) ?? service,
      { ...spec, Labels: { large: "y".repeat(260_000) } },
      undefined,
      1,
    );
    tx.update("service", next.service);
    tx.create("specRevision", next.revision);
  });
  expect(store.view((tx) => tx.get("service", id)?.endpoint?.ports.length)).toBe(MAX_PORTS);
});

test("a long range may leave out the protocol and the mode", () => {
  const Ports = Array.from({ length: MAX_PORTS }, (_, at) => ({
    TargetPort: 16_384 + at,
    PublishedPort: 16_384 + at,
  }));
  const spec = parse({ ...withPorts(0), EndpointSpec: { Ports } }) as ServiceSpec;
  expect(spec.EndpointSpec?.Ports?.[0]).toStrictEqual(Ports[0]);
});

test.each<[string, object, string]>([
  ["too many ports", withPorts(MAX_PORTS + 1), "36001 ports: expected at most 36000"],
  ["host mode", withPorts(16_385, "host"), "16385 ports in host mode: expected at most 256"],
  ["a process", withPorts(16_385, "ingress", "host"), "too many for the image host"],
  ["large labels", { ...withPorts(2_000), Labels: { a: "x".repeat(2 ** 20) } }, "at most 1048576"],
  [
    "a large name",
    { EndpointSpec: { Ports: Array(2_000).fill({ TargetPort: 1, Name: "x".repeat(999) }) } },
    "at most 1048576",
  ],
  ["ports that are no list", { EndpointSpec: { Ports: withPorts(16_385) } }, "at most 1048576"],
])("a large document is refused for %s", (_, spec, message) => {
  expect(() => parse(spec)).toThrow(message);
});

test("warnings name a range's effects once", () => {
  expect(portWarnings(withPorts(16_385))).toEqual([
    expect.stringContaining("all of 30000-32767/udp"),
  ]);
  expect(portWarnings(withPorts(300, "host"))).toEqual([
    expect.stringContaining("300 ports in host mode"),
  ]);
  expect(portWarnings(withPorts(16_385), withPorts(16_385))).toEqual([]);
  expect(portWarnings(withPorts(16_383))).toEqual([]);
});

test("of many ingress ports, only a process gets a copy", () => {
  const countOf = (spec: ServiceSpec): number =>
    portsForTask(spec, portsOf(spec.EndpointSpec)).length;
  const specs = [withPorts(2_000), withPorts(2_000, "host"), withPorts(2_000, "ingress", "host")];
  expect(specs.map(countOf)).toEqual([0, 2_000, 2_000]);
});
