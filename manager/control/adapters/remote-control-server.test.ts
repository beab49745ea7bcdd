import { expect, test } from "vitest";
import { controlService } from "../../../proto/gen/services.ts";
import { gatewayForTest } from "../../gateway/testing/gateway.ts";
import { serveControl } from "./remote-control-server.ts";

const ROOT = { name: "root", from: "m2" };

test.each([
  [JSON.stringify({ ...ROOT, kind: "admin" }), "not found"],
  ["", "missing: expected who makes this request"],
  [JSON.stringify(ROOT), "expected the kind"],
  [JSON.stringify({ ...ROOT, kind: "nobody" }), "needs a login"],
])("a follower that names the caller %j hears: %s", async (caller, answer) => {
  const { control, consensus } = await gatewayForTest();
  const handlers = new Map();
  serveControl({ unary: (method, handler) => handlers.set(method, handler) }, control, consensus);
  const request = { kind: "service", id: "missing", force: false, client: "", caller };
  const { signal } = new AbortController();
  const removal = handlers.get(controlService.remove)(request, { signal });
  await expect(removal).rejects.toThrow(answer);
});
