/** Measures the leader's work in characters of JSON, not in time. */
import { afterEach, expect, test, vi } from "vitest";
import { NO_BYTES } from "../api/requests.ts";
import { gatewayForTest } from "../gateway/testing/gateway.ts";

const { signal } = new AbortController();
const encoder = new TextEncoder();

afterEach(() => vi.restoreAllMocks());

const variables = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => `VARIABLE_${i}=${"x".repeat(50)}`);
const labels = (count: number): object =>
  Object.fromEntries(variables(count).map((text) => text.split("=")));
const service = (container: object): object => ({
  Name: "web",
  TaskTemplate: { ContainerSpec: { Image: "app:1", ...container } },
});

test.each([
  ["service", service({ Env: variables(12_000) }), 1],
  ["service", service({ Labels: labels(12_000) }), 1],
  ["network", { Name: "net", Driver: "overlay", Labels: labels(12_000) }, 1],
  // The stored content is not JSON.
  ["config", { Name: "file", Data: Buffer.alloc(1_000_000).toString("base64") }, 0],
] as const)("a large %s is read once, and written once", async (kind, document, writes) => {
  const { control } = await gatewayForTest();
  const text = JSON.stringify(document);
  expect(text.length).toBeGreaterThan(800_000);
  const [parse, stringify] = [vi.spyOn(JSON, "parse"), vi.spyOn(JSON, "stringify")];
  await control.writes.create(
    { kind, specJson: encoder.encode(text), registryAuth: NO_BYTES },
    signal,
  );
  const read = parse.mock.calls.reduce((sum, [given]) => sum + given.length, 0);
  const written = stringify.mock.results.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
  expect(read / text.length).toBeCloseTo(1, 1);
  expect(written / text.length).toBeCloseTo(writes, 1);
});

test.each([
  ["service", 1024 * 1024],
  ["network", 1024 * 1024],
  ["secret", 1.5 * 1024 * 1024],
] as const)("refuses a %s of more than %i bytes without parsing it", async (kind, most) => {
  const { control } = await gatewayForTest();
  const parse = vi.spyOn(JSON, "parse");
  const request = { kind, specJson: new Uint8Array(most + 1), registryAuth: NO_BYTES };
  await expect(control.writes.create(request, signal)).rejects.toMatchObject({
    code: "INVALID_ARGUMENT",
    message: `body: ${most + 1} bytes: expected at most ${most}`,
  });
  expect(parse).not.toHaveBeenCalled();
});

test("refuses a spec with more than 1,000 template actions", async () => {
  const { control } = await gatewayForTest();
  const create = (actions: number): Promise<unknown> => {
    const Env = [`A=${"{{.Node.ID}}".repeat(actions)}`];
    const specJson = encoder.encode(JSON.stringify({ ...service({ Env }), Name: `s${actions}` }));
    return control.writes.create({ kind: "service", specJson, registryAuth: NO_BYTES }, signal);
  };
  await create(1_000);
  await expect(create(1_001)).rejects.toThrow("1001 template actions: expected at most 1000");
});

test("refuses a spec with more than 500 mounts", async () => {
  const { control } = await gatewayForTest();
  const create = (length: number): Promise<unknown> => {
    const Mounts = Array.from({ length }, (_, at) => ({ Type: "tmpfs", Target: `/tmp/${at}` }));
    const specJson = encoder.encode(JSON.stringify({ ...service({ Mounts }), Name: `s${length}` }));
    return control.writes.create({ kind: "service", specJson, registryAuth: NO_BYTES }, signal);
  };
  await create(500);
  await expect(create(501)).rejects.toThrow("501 mounts: expected at most 500");
});
