import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ROUTE_TABLE } from "../../domain/gen/routes.ts";
import { requireAllowed } from "./routes.ts";

const PAGE_ROUTES = ROUTE_TABLE.filter(({ page }) => page !== undefined);

const piece = fc.oneof(
  fc.constantFrom(...PAGE_ROUTES.flatMap(({ path }) => path.split("/"))),
  fc.constantFrom("..", ".", "", "%2e%2e", "%2f", "\\", ";", "v1.51", "secrets", "@", ":"),
  fc.string({ maxLength: 4 }),
);
const path = fc.array(piece, { maxLength: 6 }).map((pieces) => `/${pieces.join("/")}`);

test("safety: no parser reads an allowed path differently", async () => {
  let allowed = 0;
  await fc.assert(
    fc.property(path, (text) => {
      try {
        requireAllowed("GET", text, "admin");
      } catch {
        return;
      }
      allowed++;
      const [bare] = text.split("?", 1);
      expect(new URL(text, "http://api").pathname).toBe(bare);
      expect(decodeURIComponent(bare ?? "")).toBe(bare);
    }),
    { numRuns: 20_000 },
  );
  expect(allowed).toBeGreaterThan(10);
});
