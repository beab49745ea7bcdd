import { expect, test } from "vitest";
import { nearMissOf, unknownLabelWarning } from "../../shared/domain/labels/unknown-labels.ts";
import { SERVICE_LABELS } from "../process/features.ts";

test.each([
  ...[
    "Skep.cron",
    "SKEP.CRON",
    "skep.Cron",
    " skep.cron",
    "skep.cron ",
    "skep_cron",
    "skep-cron",
  ].map((label) => [label, "skep.cron"]),
  ['"skep.cron', "skep.cron"],
  ["skep.corn", "skep.cron"],
  ["skep.crons", "skep.cron"],
  ["skpe.cron", "skep.cron"],
  ["skep.volumes", "skep.volume"],
  ["skep.fail-over", "skep.failover"],
  ["skep.fallover", "skep.failover"],
  ["skep.lb.stiky", "skep.lb.sticky"],
  ["skep.ingress.clientip", "skep.ingress.client-ip"],
  ["skep.update.cannery", "skep.update.canary"],
  ["skep.update.canary-wait", "skep.update.canary.wait"],
  ["skep.publish.adress", "skep.publish.address"],
])("%j is a near miss of %s", (label, meant) => {
  expect(nearMissOf(label, SERVICE_LABELS)).toBe(meant);
});

test.each([
  ...SERVICE_LABELS.map(({ name }) => name),
  ...["skep.owner", "skep.team", "skep.core", "skep.value", "skep.tier", "skep.", "skep", ""],
  ...["skep.cron.owner", "skep.update.note", "skep.schedule", "skep.volume.size", "skep.cron.名前"],
  ...["step.cron", "keep.volume", "skeptic.cron", "com.example.skep.cron", "cron", "constructor"],
])("%j is no near miss", (label) => {
  expect(nearMissOf(label, SERVICE_LABELS)).toBeUndefined();
});

test("a slip in a very short name counts only beside a value of the known label", () => {
  expect(nearMissOf("skep.app", SERVICE_LABELS, "shop")).toBeUndefined();
  expect(nearMissOf("skep.app", SERVICE_LABELS, "read")).toBe("skep.api");
  expect(nearMissOf("SKEP_API", SERVICE_LABELS, "readonly")).toBe("skep.api");
});

test.each([
  ["skep.schedule", ". Did you mean skep.cron?"],
  ["skep.depends_on", ". Did you mean skep.after?"],
  ["skep.timezone", ". Did you mean skep.cron.timezone?"],
  ["skep.owner", ""],
])("the warning for %s ends with %j", (label, hint) => {
  expect(unknownLabelWarning(label, SERVICE_LABELS)).toBe(
    `Skep does not know this label, so it has no effect${hint}`,
  );
});
