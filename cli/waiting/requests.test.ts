import { expect, test } from "vitest";
import { isOwnFailure } from "./own-failure.ts";
import { play, service, task } from "./testing.ts";

const SITE = { Labels: { "skep.http": "shop.test:80" } };
const counts = { new: { answers: 50, errors: 10 }, old: { answers: 90, errors: 0 } };

test("a version that fails its requests fails the deploy, although all its tasks run", () => {
  const SkepReason = { kind: "more-errors", detail: "both rates" };
  const UpdateStatus = { State: "paused", SkepReason };
  const played = play(
    () => [service("web", [task("a", "running")], SITE, { UpdateStatus })],
    "update",
  );
  expect(played.progress.services).toMatchObject([
    { state: "failed", text: "its update is paused: both rates" },
  ]);
  expect(isOwnFailure(played)).toBe(true);
});

test("a rollback that has completed still names both rates", () => {
  const UpdateStatus = {
    State: "rollback_completed",
    SkepRequests: { verdict: "worse", ...counts },
  };
  const played = play(
    () => [service("web", [task("a", "running")], SITE, { UpdateStatus })],
    "update",
  );
  expect(played.progress.services[0].text).toMatch(/rolled back: .* 10 of 50 .*\(20%\).* 0 of 90/);
});

test("a deploy does not wait for the end of a site's reserve", () => {
  const UpdateStatus = { State: "completed", SkepRequests: { verdict: "no-worse", ...counts } };
  const reserve = task("old", "running", { isUpToDate: false, DesiredState: "shutdown" });
  const endOf = (...old) =>
    play(() => [service("web", [...old, task("a", "running")], SITE, { UpdateStatus })], "update");
  expect(endOf(reserve)).toMatchObject({ second: endOf().second, progress: { outcome: "done" } });
});
