import { expect, test } from "vitest";
import { controlService } from "../../../proto/gen/services.ts";
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import { gatewayForTest } from "../../gateway/testing/gateway.ts";
import { serveControl } from "./remote-control-server.ts";

const ROOT = { name: "root", from: "m2" };

test.each([
  ["0.4.0", "", "not found"],
  ["0.4.0", JSON.stringify(ROOT), "not found"],
  ["0.4.0", JSON.stringify({ ...ROOT, accessId: "gone" }), "was removed"],
  [SKEP_VERSION, JSON.stringify({ ...ROOT, kind: "admin" }), "not found"],
  [SKEP_VERSION, "", "missing: expected who makes this request"],
  [SKEP_VERSION, JSON.stringify(ROOT), "expected the kind"],
  [SKEP_VERSION, JSON.stringify({ ...ROOT, kind: "nobody" }), "needs a login"],
])("a follower of %s that names the caller %j hears: %s", async (skepVersion, caller, answer) => {
  const { control, consensus } = await gatewayForTest();
  const handlers = new Map();
  serveControl({ unary: (method, handler) => handlers.set(method, handler) }, control, consensus);
  const request = { kind: "service", id: "missing", force: false, client: "", caller };
  const { signal } = new AbortController();
  const removal = handlers.get(controlService.remove)(request, { signal, skepVersion });
  await expect(removal).rejects.toThrow(answer);
});

test("a write of a follower of 0.4.0 keeps the defaults of its decoded message", async () => {
  const { control, consensus } = await gatewayForTest();
  const handlers = new Map();
  serveControl({ unary: (method, handler) => handlers.set(method, handler) }, control, consensus);
  const defaults = { argumentsJson: new Uint8Array(), subject: "", caller: "", guard: "" };
  const request = Object.assign(Object.create(defaults), { action: "confirm-logins" });
  const context = { signal: new AbortController().signal, skepVersion: "0.4.0" };
  const answer = await handlers.get(controlService.actOnCluster)(request, context);
  expect(answer.warnings).toEqual([]);
});
