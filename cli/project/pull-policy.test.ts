import { expect, test } from "vitest";
import { policyOf, sourceOf, withPullPolicy } from "./pull-policy.ts";

test.each([
  [undefined, "build", "missing"],
  ["build", "build", "missing"],
  ["always", "always", "always"],
  ["weekly", "always", "always"],
  ["missing", "missing", "missing"],
  ["if_not_present", "missing", "missing"],
  ["never", "never", "never"],
])("pull_policy %s means %s, and %s with --no-build", (pull_policy, usual, unbuilt) => {
  const service = { image: "web:1", build: {}, pull_policy };
  const sources = [undefined, false, true].map((flag) => sourceOf(service, flag));
  expect(sources).toEqual([usual, unbuilt, "build"]);
});

test("a service without an image's name is never pulled, and one without build never built", () => {
  const unnamed = { build: {}, pull_policy: "always" };
  expect([sourceOf(unnamed, undefined), sourceOf(unnamed, false)]).toEqual(["build", "never"]);
  expect(sourceOf({ image: "web:1" }, true)).toBeUndefined();
});

test("--pull replaces the policy of the services that are not built", () => {
  const services = {
    web: { image: "web:1", build: {} },
    db: { image: "db:1", pull_policy: "never" },
  };
  const policies = (flag) =>
    Object.values(withPullPolicy({ services }, "always", flag).services).map(
      (one) => one.pull_policy,
    );
  expect(policies(undefined)).toEqual([undefined, "always"]);
  expect(policies(false)).toEqual(["always", "always"]);
});

test("only a policy that refreshes the image asks for the newest", () => {
  const policies = [undefined, "missing", "always", "daily"];
  const asks = policies.map((pull_policy) => policyOf({ image: "db:1", pull_policy }));
  expect(asks).toEqual(["none", "missing", "always", "always"]);
});
