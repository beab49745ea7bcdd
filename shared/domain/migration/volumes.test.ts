import { describe, expect, test } from "vitest";
import { ANY_MARKED } from "../volumes/volume-identity.ts";
import { isPlacedByService, wentToPlace } from "./volume-backups.ts";
import { claimedIdentities } from "./volumes.ts";

test.each([
  ["a claim of 0.4.0", { isNew: true }, [ANY_MARKED, "home"]],
  ["a claim with a list", { isNew: true, identities: ["own"] }, ["own"]],
  ["a hand-over that is not bound yet", {}, undefined],
])("the identities of %s", (_name, record, identities) => {
  expect(claimedIdentities(record, "home")).toEqual(identities);
});

describe("a backup of 0.3.0", () => {
  const last = { endedMs: 100 };
  const secret = (createdMs) => ({ meta: { createdMs } });

  test("went to the place of a secret that existed then", () => {
    expect(wentToPlace(last, "here", secret(50))).toBe(true);
    expect(wentToPlace(last, "here", secret(150))).toBe(false);
    expect(isPlacedByService({ last })).toBe(true);
  });

  test("differs from a later one, which names its place", () => {
    expect(wentToPlace({ ...last, place: "here" }, "here", secret(150))).toBe(true);
    expect(wentToPlace({ ...last, place: "there" }, "here", secret(50))).toBe(false);
    expect(isPlacedByService({ last: { ...last, place: "here" } })).toBe(false);
  });
});
