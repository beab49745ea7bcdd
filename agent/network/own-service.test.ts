import { expect, test } from "vitest";
import { checkedNames, withOwnTask } from "./own-service.ts";

test.each([
  ["wget -q -O /dev/null http://api:8080/", ["api"]],
  ["curl -f API/health || exit 1", ["api"]],
  ["curl -f http://shop_api.shop_default/", ["shop_api"]],
  ["nc -z tasks.api 80", ["tasks.api"]],
  ["pg_isready -h api", ["api"]],
  ["mysqladmin ping --host=api", ["api"]],
  ["psql postgres://me@api/shop", ["api"]],
  ["grpc_health_probe -addr api:50051", ["api"]],
  ["pg_isready -U api", []],
  ["api status", []],
  ["curl http://localhost/api", []],
  ["curl http://api-gateway/", []],
  ["curl localhost && grep api /run/state", []],
])("finds the service's names in the check %s", (check, expected) => {
  const ContainerSpec = { Healthcheck: { Test: ["CMD-SHELL", check] } };
  const TaskTemplate = { ContainerSpec, Networks: [{ Aliases: ["api"] }] };
  expect(checkedNames({ Name: "shop_api", TaskTemplate })).toEqual(expected);
});

const task = (id: string, ready: boolean, leaving = false) => ({
  ...{ id, ready, leaving, serviceId: "api", networkId: "front" },
});

test.each([
  ["itself while no task is ready", task("me", false), false, false, "me"],
  ["the ready tasks while it starts", task("me", false), true, false, "old"],
  ["only itself if its check uses the name", task("me", false), true, true, "me"],
  ["all ready tasks once it is ready", task("me", true), true, true, "me old"],
  ["the others while it stops", task("me", false, true), true, true, "old"],
])("a task's virtual address leads to %s", (_name, self, isOldReady, checksItself, expected) => {
  const members = withOwnTask([self, task("old", isOldReady)], [self], checksItself);
  expect(members.flatMap(({ id, ready }) => (ready ? id : [])).join(" ")).toBe(expected);
});
