import { expect, test } from "vitest";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { node } from "../../test/lib/objects.ts";
import { updateRequest } from "../api/requests.ts";
import { gatewayForTest } from "../gateway/testing/gateway.ts";

test.each([
  ["a new true becomes on", {}, "on"],
  ["a stored true gains no trust", { "skep.builder": "true" }, "true"],
])("skep.builder: %s", async (_name, before, after) => {
  const { store, control } = await gatewayForTest();
  const worker = node("worker");
  const spec = { Role: "worker", Availability: "active", Labels: before };
  await store.update((tx) => tx.create("node", { ...worker, spec }));
  const stored = () => store.view((tx) => tx.get("node", worker.id));
  const specJson = jsonBytes({ ...spec, Labels: { "skep.builder": "true" } });
  const { versionIndex } = stored().meta;
  const request = updateRequest({ kind: "node", id: worker.id, versionIndex, specJson });
  await control.writes.update(request, new AbortController().signal);
  expect(stored().spec.Labels).toEqual({ "skep.builder": after });
});

test("skep.edge is stored as on or off, and any other value as it is", async () => {
  const { store, control } = await gatewayForTest();
  const worker = node("worker");
  await store.update((tx) => tx.create("node", worker));
  const stored = () => store.view((tx) => tx.get("node", worker.id));
  const label = (value: string) => {
    const spec = { Role: "worker", Availability: "active", Labels: { "skep.edge": value } };
    const { versionIndex } = stored().meta;
    const request = { kind: "node", id: worker.id, versionIndex, specJson: jsonBytes(spec) };
    return control.writes.update(updateRequest(request), new AbortController().signal);
  };
  await label("False");
  expect(stored().spec.Labels).toEqual({ "skep.edge": "off" });
  await label("eu-west");
  expect(stored().spec.Labels).toEqual({ "skep.edge": "eu-west" });
});
