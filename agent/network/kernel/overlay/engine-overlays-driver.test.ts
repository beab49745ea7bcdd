import { expect, test } from "vitest";
import { EngineOverlays } from "./engine-overlays-driver.ts";

const { signal } = new AbortController();
const subnets = (gateway) => [{ subnet: "10.0.1.0/24", gateway }];
const PLAN = {
  id: "front",
  networkId: "front",
  name: "front",
  subnets: subnets("10.0.1.2"),
  ingress: true,
  entries: { origins: new Map([["10.0.1.3", "192.0.2.2"]]) },
};

/** Makes one full check, in which the engine gives this answer for each overlay. */
function checker() {
  const engines = {};
  const overlays = new EngineOverlays({ engines, onMade: () => {} });
  return async (answer, wanted = [PLAN]) => {
    engines.ensure = async () => answer;
    overlays.forget();
    await overlays.ensure(wanted, { facts: {}, hasNew: false }, signal);
    return overlays.leftOut;
  };
}

test("a kept bridge with an earlier address harms the ingress network until it is replaced", async () => {
  const check = checker();
  expect(await check({ kind: "kept", subnets: subnets("10.0.1.9") })).toEqual([
    { row: "network front", why: expect.stringContaining("earlier address"), harmed: "front" },
  ]);
  expect(await check({ kind: "made" })).toEqual([]);
});

test.each([{ ingress: false }, { entries: { origins: new Map() } }])(
  "such a bridge harms no service with %o",
  async (other) => {
    const kept = { kind: "kept", subnets: subnets("10.0.1.9") };
    expect(await checker()(kept, [{ ...PLAN, ...other }])).toEqual([
      { row: "network front", why: expect.any(String) },
    ]);
  },
);

test("a bridge that was kept with another difference is not reported", async () => {
  expect(await checker()({ kind: "kept", subnets: PLAN.subnets })).toEqual([]);
});

test("a kept bridge is not reported once the node has left its network", async () => {
  const check = checker();
  const kept = { kind: "kept", subnets: subnets("10.0.1.9") };
  await check(kept);
  expect(await check(kept, [])).toEqual([]);
});
