import { describe, expect, test } from "vitest";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { SERVICE_LABELS } from "../process/features.ts";
import { labelWarnings } from "./label-rules.ts";
import { parseServiceSpec } from "./service-spec.ts";

type Labels = Record<string, string>;

function specOf(Labels: Labels, ofContainer?: Labels): ServiceSpec {
  const isJob = /cron/i.test(Object.keys(Labels).join());
  return {
    Name: "web",
    Labels,
    TaskTemplate: {
      ContainerSpec: { Image: "app:1", ...(ofContainer && { Labels: ofContainer }) },
    },
    ...(isJob && { Mode: { ReplicatedJob: {} } }),
  };
}

const stores = (labels: Labels, stored?: Labels) =>
  parseServiceSpec(specOf(labels), SERVICE_LABELS, stored && specOf(stored)).Labels;

const withOthers = (name: string, value: string): Labels => ({
  ...(name.startsWith("skep.cron.") && { "skep.cron": "@daily" }),
  [name]: value,
});

/** Lists, for each label and clean value, what people type for it. */
const ORDINARY: Record<string, Record<string, readonly string[]>> = {
  "skep.lb.sticky": {
    on: ["On", "true", "True", "YES", "1", "on ", '"on"', "'true'", "on\r", "\ufeffon", "“on”"],
    off: ["OFF", "false", "No", "0", "disabled"],
  },
  "skep.rebalance": { auto: ["Auto", "on", "true"], off: ["false"] },
  "skep.after.updates": { on: ["true"] },
  "skep.privileged": { on: ["True"], off: ["no"] },
  "skep.shm-size": { "1.5GB": ["1,5 GB"], "256MiB": ['"256MiB"'] },
  "skep.start.timeout": { "5m": ["5 minutes"] },
  "skep.device": {
    "/dev/a,/dev/b:/dev/c": ["/dev/a\n/dev/b:/dev/c\n", '["/dev/a", "/dev/b:/dev/c"]'],
  },
  "skep.gpus": { all: ["true"], "0,1": ["0 1", "0,1,", "['0', '1']"], "1": ["'1'"] },
  "skep.address": { "a=10.0.0.2,b=10.1.0.2": ["a=10.0.0.2; b = 10.1.0.2"] },
  "skep.volume": { shared: [" Shared"] },
  "skep.api": { read: ["READ", "read-only", "ro"] },
  "skep.failover": { never: ["Never", "off"], "5m": ["5 min"] },
  "skep.update.canary": { "10%": ["10 %", "10\u00a0%", "10.0%", "10 percent"], "1": ["01", "1 "] },
  "skep.update.timeout": {
    "10m": ["10 m", "10min", "10 Minutes", "10MIN", "00:10:00", "PT10M"],
    "1h30m": ["1h 30m", "1H30M", "1 hour and 30 minutes", "1:30:00"],
    "1.5h": ["1,5h", "1.5 hours"],
    "0.5h": [".5h"],
    "24h": ["1d", "1 day", "P1D"],
    "168h12h": ["1w 12h"],
  },
  "skep.after": {
    "db:healthy": [
      ...["db: healthy", "db :healthy", "db:Healthy", "db:service_healthy", "db:healthy,"],
      ...['"db:healthy"', '"db":healthy', "db=healthy"],
    ],
    "db:healthy,c:completed": [
      ...["db:healthy c:completed", "db:healthy;c:completed", "db:healthy\nc:completed\n"],
      ...['["db:healthy", "c:service_completed_successfully"]'],
    ],
  },
  "skep.publish.address": { "127.0.0.1": ["localhost", "127.0.0.1/32"], "::1": ["[::1]"] },
  "skep.cron.overlap": { skip: ["Skip", "Forbid"], replace: ["Replace"] },
  "skep.cron.timezone": {
    "Europe/Berlin": ["Europe/Berlin ", '"Europe/Berlin"', "Berlin", "Europe\\Berlin"],
    "America/New_York": ["America/New York", "New York"],
    UTC: ["Z", "UTC+0"],
  },
  "skep.cron": {
    "0 3 * * *": ['"0 3 * * *"', "'0 3 * * *'", "“0 3 * * *”", "0 3 * * * # nightly"],
    "*/5 * * * *": ["0/5 * * * *", "@every 5m", "@every 300s", "every 5 minutes", "* /5 * * * *"],
    "5-59/15 * * * *": ["5/15 * * * *"],
    "0 3 1-31/2 * *": ["0 3 1/2 * *"],
    "0 * * * *": ["@every 1h", "every hour"],
    "0 */6 * * *": ["@every 6h"],
    "0 0 * * *": ["@every 24h", "@every 1d"],
    "*/30 * * * * *": ["@every 30s"],
    "@daily": ["daily", "Daily"],
    "0 3 * Jan Mon": ["0 3 * January Monday"],
    "0 3 * * Tue-Thu": ["0 3 * * Tues-Thursday", "0 3 * * Tue – Thu"],
    "0 3 * * Fri#2": ["0 3 * * Friday#2 # the second one"],
    "0 3 * * 5-6,0-1": ["0 3 * * FRI-MON", "0 3 * * 5-1"],
    "0 3 * * 6,0": ["0 3 * * 6-0"],
    "0 22-23,0-2 * * *": ["0 22-2 * * *"],
    "0 22,0,2 * * *": ["0 22-3/2 * * *"],
    "0 3 * 11-12,1-2 *": ["0 3 * November-February *"],
    "0 3,15 * * 1,3": ["0 3, 15 * * 1, 3", "0 3 , 15 * * 1,3"],
  },
};

describe.each(Object.entries(ORDINARY))("%s", (name, spellings) => {
  const rows = Object.entries(spellings).flatMap(([clean, all]) => all.map((one) => [one, clean]));
  test.each(rows)("stores %j as %j, also at the next deploy", (typed, clean) => {
    const first = stores(withOthers(name, typed));
    expect(first).toEqual(withOthers(name, clean));
    expect(stores(withOthers(name, typed), first)).toEqual(first);
  });
});

test.each(
  [
    ...["0  3 * * *", " 0 3 * * * ", "0\t3 * * *\r", "0\u00a03 * * *", "00 03 * JAN,jul sat-sun"],
    ...["@DAILY", "0 0 3 * * ?", "0 0 3 ? * MON", "* * * * * *", "0 3 L * *", "0 3 1-7 * +MON"],
  ]
    .map((value) => ["skep.cron", value])
    .concat([
      ["skep.cron.timezone", "europe/berlin"],
      ["skep.cron.timezone", "Etc/GMT+2"],
      ["skep.cron.timezone", "PST"],
      ["skep.after", " DB:healthy, c:started"],
      ["skep.update.timeout", "90.0m"],
    ]),
)("keeps %s=%j, which 0.2.0 stored as typed", (name, value) => {
  expect(stores(withOthers(name, value))).toEqual(withOthers(name, value));
});

test.each([
  ["skep.lb.sticky", "", '"": expected on or off'],
  ["skep.lb.sticky", " Maybe", '" Maybe": expected on or off'],
  ["skep.gpus", "none", "remove the label"],
  ["skep.failover", "0", "expected never, or a duration"],
  ["skep.update.timeout", "600", "the unit is missing: write 600s for seconds or 600m"],
  ["skep.update.timeout", "10M", "M may mean minutes or months: write 10m"],
  ["skep.update.timeout", "10:30", "write 10h30m or 10m30s"],
  ["skep.update.timeout", "1,500s", "expected a duration"],
  ["skep.update.timeout", "1 month", "months and years differ in length"],
  ["skep.update.timeout", "P1M", "expected a duration"],
  ["skep.update.canary", "0.1", "write 1 for tasks, or 10% for a part"],
  ["skep.update.canary", "12.5%", "a whole percentage, like 13%"],
  ["skep.update.canary", "0", "remove the label"],
  ["skep.after", "db,c:healthy", "db has no condition: write db:started or db:healthy"],
  ["skep.after", "db:ready", "with the conditions started, healthy, completed"],
  ["skep.after", "$DB:healthy", "this is no list of services"],
  ["skep.publish.address", "203.0.113.1:80", "leave the port out"],
  ["skep.publish.address", "203.0.113.0/24", "this is a network"],
  ["skep.publish.address", "203.0.113.1,203.0.113.2", "this is a list"],
  ["skep.cron.overlap", "Allow", "two runs of a job never overlap"],
  ["skep.cron.timezone", "BST", "several zones are called BST: write Asia/Dhaka or Europe/London"],
  ["skep.cron.timezone", "ist", "Asia/Kolkata or Europe/Dublin"],
  ["skep.cron.timezone", "CEST", "write a place, like Europe/Berlin"],
  ["skep.cron.timezone", "UTC+2", "Etc/GMT-2 for 2 h ahead of UTC"],
  ["skep.cron.timezone", "Local", "their local zones may differ"],
  ["skep.cron.timezone", "Europe/Berln", "did you mean Europe/Berlin?"],
  ["skep.cron", "cron(0 3 * * ? *)", "Amazon's form"],
  ["skep.cron", "0 3 * *", "this has 4 fields"],
  ["skep.cron", "0 24 * * *", '"24" is no hour: that field takes 0 to 23'],
  ["skep.cron", "0 3 * * Funday", '"Funday" is no day of the week'],
  ["skep.cron", "0 3 0 * *", '"0" is no day of the month'],
  ["skep.cron", "0 0 30 * * *", '"30" is no hour: that field takes 0 to 23, and 6 fields begin'],
  ["skep.cron", "*/90 * * * *", '"*/90" is no minute: a step counts within its field'],
  ["skep.cron", "0 3 28-3/2 * *", '"28-3/2" is no day of the month'],
  ["skep.cron", "0 3 * * * root /bin/backup -a", "write 0 3 * * *, without a user or a command"],
  ["skep.cron", "0 3 * * * 2027", "write 0 0 3 * * * 2027"],
  ["skep.cron", "0 3 * * ? *", "six fields begin with the second, and have no year"],
  ["skep.cron", "H 3 * * *", "H is Jenkins' hash"],
  ["skep.cron", "03:00", "write 0 3 * * *"],
  ["skep.cron", "@reboot", "a cluster has no boot"],
  ["skep.cron", "@every 7m", "cannot be exactly 7m apart"],
  ["skep.cron", "@every 1h30m", "cannot be exactly 1h30m apart"],
  ["skep.cron", "@every 0s", "cannot be exactly 0s apart"],
  ["skep.cron", "@every 5", "the unit is missing"],
  ["skep.cron", "TZ=BST 0 3 * * *", "several zones are called BST"],
  ["skep.cron", "TZ=Mars 0 3 * * *", '"Mars": expected a name like Europe/Berlin'],
])("refuses %s=%j with %j", (name, value, message) => {
  expect(() => stores(withOthers(name, value))).toThrow(message);
});

describe("a zone before the expression", () => {
  const clean = { "skep.cron": "0 3 * * *", "skep.cron.timezone": "Europe/Berlin" };
  const typed = { "skep.cron": "CRON_TZ=Europe/Berlin 0 3 * * *" };

  test("becomes the label of the time zone, at each deploy", () => {
    expect(stores(typed)).toEqual(clean);
    expect(stores(typed, clean)).toEqual(clean);
  });

  test("must agree with that label", () => {
    expect(stores({ ...clean, ...typed })).toEqual(clean);
    expect(() => stores({ ...typed, "skep.cron.timezone": "UTC" })).toThrow(
      'it sets skep.cron.timezone to "Europe/Berlin", but that label is "UTC"',
    );
  });
});

describe("a label's name", () => {
  test.each([
    ...["Skep.cron", "SKEP.CRON", " skep.cron", "skep.cron ", '"skep.cron"', "\ufeffskep.cron"].map(
      (name) => [name, "0 3 * * *"],
    ),
    ['"skep.cron', '0 3 * * *"'],
    ['"skep.cron"', '"0 3 * * *"'],
  ])("%j with %j is stored clean", (name, value) => {
    expect(stores({ [name]: value })).toEqual({ "skep.cron": "0 3 * * *" });
  });

  test("replaces the stored value of the clean name, as --label-add would", () => {
    const stored = { "skep.cron": "@daily" };
    expect(stores({ ...stored, "Skep.cron": "@hourly" }, stored)).toEqual({
      "skep.cron": "@hourly",
    });
  });

  test("is refused twice with different values", () => {
    expect(() => stores({ "skep.cron": "@daily", "Skep.cron": "@hourly" })).toThrow(
      '"skep.cron" is the same label',
    );
  });
});

test.each<[Labels, string]>([
  [{ "skep.rebalance": "true" }, 'Skep cannot use it. Set it to "auto"'],
  [{ "skep.cron": "0/5 * * * *" }, 'Skep cannot use it. Set it to "*/5 * * * *"'],
  [{ "Skep.cron": "@daily" }, "it has no effect. Did you mean skep.cron?"],
])("the stored %j stays without effect, and each update warns of it", (labels, warning) => {
  expect(stores(labels, labels)).toEqual(labels);
  expect(labelWarnings(specOf(labels), SERVICE_LABELS, specOf(labels))).toEqual([
    expect.stringContaining(warning),
  ]);
});

describe("among the container's labels", () => {
  const parse = (spec: ServiceSpec, stored?: ServiceSpec) =>
    parseServiceSpec(spec, SERVICE_LABELS, stored);

  test.each(["skep.cron", "Skep.Cron", "skep.corn"])("%s is refused", (name) => {
    expect(() => parse(specOf({}, { [name]: "@daily" }))).toThrow(
      /expected skep.cron among the service's labels.* deploy.labels/,
    );
  });

  test("a stored label stays, with a warning", () => {
    const spec = specOf({}, { "skep.cron": "@daily" });
    expect(parse(spec, spec)).toEqual(spec);
    expect(labelWarnings(spec, SERVICE_LABELS, spec)).toEqual([
      expect.stringContaining("deploy.labels"),
    ]);
  });

  test("other labels, and copies of the service's own, pass", () => {
    const sticky = { "skep.lb.sticky": "true" };
    const spec = parse(specOf(sticky, { ...sticky, "skep.image-id": "sha256:1" }));
    expect(labelWarnings(spec, SERVICE_LABELS)).toEqual([]);
  });
});
