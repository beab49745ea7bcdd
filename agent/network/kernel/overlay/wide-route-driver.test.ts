import { expect, test, vi } from "vitest";
import { WideRoute } from "./wide-route-driver.ts";

const { signal } = new AbortController();

test("a new process removes the rule and the route of an earlier one", async () => {
  const ip = vi.fn();
  await new WideRoute({ ip }).removeAll(signal);
  expect(ip.mock.calls.map(([lines]) => lines).join()).toMatch(/^rule del .*,route del /);
});

test("a kernel without rules keeps its default route", async () => {
  const ip = vi.fn().mockRejectedValue(new Error("Operation not supported"));
  const must = vi.fn();
  const list = async () => [{ ifname: "eth0", addr_info: [{ local: "192.0.2.1" }] }];
  const route = new WideRoute({ ip, must, list });
  await route.apply([{ mtu: 1280, wholeBytes: 1230, local: "192.0.2.1" }], signal);
  await route.removeAll(signal);
  expect(must).not.toHaveBeenCalled();
  expect(ip.mock.calls.map(([lines]) => lines).join()).not.toContain("route");
});
