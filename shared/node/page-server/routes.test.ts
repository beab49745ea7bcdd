import { expect, test } from "vitest";
import { ROUTE_TABLE } from "../../domain/gen/routes.ts";
import type { AccessRole } from "../../domain/objects.ts";
import { requireAllowed } from "./routes.ts";

const PAGE_ROUTES = ROUTE_TABLE.filter(({ page }) => page !== undefined);

function answerTo(method: string, target: string, role: AccessRole): string {
  try {
    requireAllowed(method, target, role);
    return "allowed";
  } catch (error) {
    return (error as Error).message;
  }
}

const READ = "read";
const WRITE = "deploy";

/** A new route needs a row here, which says again who may call it. */
const ROWS: readonly (readonly [method: string, target: string, least: AccessRole])[] = [
  ["GET", "/skep/v1/live?since=7", READ],
  ["GET", "/skep/v1/live/at?time=5", READ],
  ["GET", "/skep/v1/live/timeline?from=1&to=2&buckets=3", READ],
  ["GET", "/skep/v1/live/usage?service=web&from=1&to=2", READ],
  ["GET", "/skep/v1/live/activity?service=s1", READ],
  ["GET", "/skep/v1/problems", READ],
  ["GET", "/skep/v1/disks", READ],
  ["GET", "/skep/v1/evidence", READ],
  ["GET", "/skep/v1/nodes/worker-1/evidence", READ],
  ["GET", "/skep/v1/logs?name=web&grep=error", READ],
  ["GET", "/services?status=true", READ],
  ["GET", "/services/web", READ],
  ["GET", "/services/web/logs?stdout=1&follow=1", READ],
  ["GET", "/skep/v1/services/web/history", READ],
  ["GET", "/skep/v1/scale", READ],
  ["GET", "/skep/v1/scale/web", READ],
  ["GET", "/skep/v1/access/self", READ],
  ["GET", "/skep/v1/audit", READ],
  ["GET", "/skep/v1/schedules", READ],
  ["GET", "/skep/v1/http", READ],
  ["GET", "/skep/v1/http/addresses", READ],
  ["GET", "/skep/v1/schedules/backup", READ],
  ["GET", "/tasks?filters=%7B%7D", READ],
  ["GET", "/tasks/k2lbqvfbcmbtcnpbw0oh4wx9z", READ],
  ["GET", "/tasks/web.1/logs?stdout=1", READ],
  ["GET", "/nodes", READ],
  ["GET", "/nodes/worker-1.example.com", READ],
  ["GET", "/skep/v1/why/web.1", READ],
  ["GET", "/skep/v1/indispensable-nodes", READ],
  ["GET", "/skep/v1/volumes?service=db", READ],
  ["GET", "/skep/v1/volume-moves", READ],
  ["GET", "/skep/v1/volumes/shop_data/size", WRITE],
  ["GET", "/skep/v1/services/web/settings", READ],
  ["GET", "/skep/v1/services/web/difference?to=1", WRITE],
  ["GET", "/skep/v1/stacks", READ],
  ["GET", "/skep/v1/stacks/shop/history", READ],
  ["GET", "/skep/v1/stacks/shop/difference?from=1&to=2", READ],
  ["GET", "/skep/v1/stacks/shop/difference/whole?from=1&to=2", WRITE],
  ["GET", "/skep/v1/stacks/shop/rollback?to=1", WRITE],
  ["POST", "/skep/v1/stacks/shop/rollback", WRITE],
  ["GET", "/skep/v1/stacks/shop/variables", READ],
  ["GET", "/skep/v1/stacks/shop/variables/values", WRITE],
  ["POST", "/skep/v1/stacks/shop/variables", WRITE],
  ["GET", "/skep/v1/images/progress", WRITE],
  ["GET", "/skep/v1/top?by=task", READ],
  ["GET", "/skep/v1/usage?since=1", READ],
  ["POST", "/services/web/update?version=7", WRITE],
  ["POST", "/skep/v1/services/web/restart", WRITE],
  ["POST", "/nodes/worker-1/update?version=7", "admin"],
  ["DELETE", "/services/web", WRITE],
];

test.each(ROWS)("%s %s needs %s", (method, target, least) => {
  expect(answerTo(method, target, least)).toBe("allowed");
  const [path] = target.split("?", 1);
  const refusal = `${method} ${path}: this login has the role read, expected ${least}`;
  expect(answerTo(method, target, "read")).toBe(least === READ ? "allowed" : refusal);
});

test("every route has a row", () => {
  const patternOf = (path: string): RegExp => new RegExp(`^${path.replaceAll(/:\w+/g, "[^/]+")}$`);
  const missing = PAGE_ROUTES.filter(
    ({ method, path }) =>
      !ROWS.some(([m, target]) => m === method && patternOf(path).test(target.split("?")[0] ?? "")),
  );
  expect(missing).toEqual([]);
});

test.each([
  // Not the page's business.
  ["GET", "/secrets"],
  ["GET", "/configs/app"],
  ["GET", "/containers/json"],
  ["GET", "/containers/web.1/archive?path=/etc"],
  ["POST", "/containers/web.1/exec"],
  ["POST", "/exec/abc/start"],
  ["GET", "/images/json"],
  ["GET", "/swarm"],
  ["GET", "/swarm/unlockkey"],
  ["GET", "/info"],
  ["GET", "/events"],
  ["GET", "/skep/v1/backup"],
  ["GET", "/skep/v1/ui/tokens"],
  ["POST", "/skep/v1/ui/tokens"],
  ["POST", "/services/create"],
  ["POST", "/skep/v1/plans"],
  ["POST", "/skep/v1/stacks/shop/deploy"],
  ["POST", "/skep/v1/volume-moves"],
  ["DELETE", "/nodes/worker-1"],
  ["DELETE", "/tasks/web.1"],
  ["GET", "/skep/v1/plans/p/docker/services"],
  // skepd passes these on, because they lie below a root of the manager or of its live thread.
  ["GET", "/services/web/unknown"],
  ["GET", "/skep/v1/unknown"],
  ["GET", "/skep/v1/live/unknown"],
  ["POST", "/skep/v1/live"],
  ["*", "/services"],
  // The same routes, written so that another reader may understand them differently.
  ["get", "/services"],
  ["HEAD", "/services"],
  ["PUT", "/services/web/update"],
  ["GET", ""],
  ["GET", "services"],
  ["GET", "/services/"],
  ["GET", "//services"],
  ["GET", "/services//logs"],
  ["GET", "/v1.51/services"],
  ["GET", "/services/web%2F..%2F..%2Fsecrets"],
  ["GET", "/%73ecrets"],
  ["GET", "/services/../secrets"],
  ["GET", "/services/.."],
  ["GET", "/services/."],
  ["GET", "/tasks/..%2f..%2fsecrets/logs"],
  ["GET", "/services;x=/secrets"],
  ["GET", "/services\\web"],
  ["GET", "/services/web\t"],
  ["GET", "/services#/secrets"],
  ["GET", "http://127.0.0.1/services"],
  ["GET", "/services/%"],
  ["GET", `/services/${"a".repeat(256)}`],
])("%s %s is no route of the page", (method, target) => {
  expect(answerTo(method, target, "admin")).toBe("page not found");
});
