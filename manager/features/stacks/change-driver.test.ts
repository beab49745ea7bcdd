import { expect, test } from "vitest";
import { task } from "../../../test/lib/objects.ts";
import { app, shopForTest } from "./testing.ts";

test("answers for a change that has happened or happens, and otherwise after its time", async () => {
  const { deploy, ok, index, service, store } = await shopForTest();
  await deploy({ Services: [app("web")] });
  const change = (query: string) => ok("GET", `/skep/v1/stacks/shop/change?${query}`);
  expect(await change("after=0&ms=10000")).toEqual({ IsChanged: true });
  expect(await change(`after=${index()}&ms=1`)).toEqual({ IsChanged: false });
  const waiting = change(`after=${index()}&ms=10000`);
  await change("ms=0");
  await store.update((tx) => tx.create("task", task("t", service("shop_web").id)));
  expect(await waiting).toEqual({ IsChanged: true });
  await expect(change("ms=1h")).rejects.toThrow('ms: "1h": expected a whole number up to 10000');
});
