import { expect, test } from "vitest";
import { localAddressFor, MetricsGuard } from "./host-driver.ts";

const { signal } = new AbortController();
const NODES = [
  { address: "192.0.2.1", isOpen: true },
  { address: "192.0.2.2", isOpen: false },
  { address: "2001:db8::3", isOpen: false },
];

function machine(rules = "") {
  const kernel = { rules, scripts: [] };
  const guard = new MetricsGuard({
    rulesOf: async () => kernel.rules,
    async nft(script) {
      kernel.scripts.push(script);
      kernel.rules = script.match(/(?<=through ).* drop/g)?.join("\n") ?? "";
    },
  });
  return { kernel, guard };
}

test("keeps all but the nodes from the ports that the setting has opened", async () => {
  const { kernel, guard } = machine();
  await guard.ensure(NODES, signal);
  expect(kernel.rules).toBe(
    "tcp dport 9323 ip daddr { 192.0.2.1 } ip saddr != { 192.0.2.1, 192.0.2.2 } drop",
  );
});

test("writes the table again only if it is gone", async () => {
  const { kernel, guard } = machine();
  await guard.ensure(NODES, signal);
  await guard.ensure(NODES, signal);
  kernel.rules = "";
  await guard.ensure(NODES, signal);
  expect(kernel.scripts).toEqual([kernel.scripts[0], kernel.scripts[0]]);
});

test.each([
  ["", []],
  ["drop", ["add table inet skep_metrics\ndelete table inet skep_metrics\n"]],
])("without the setting, touches only a table that is left: %j", async (rules, scripts) => {
  const { kernel, guard } = machine(rules);
  await guard.ensure([], signal);
  expect(kernel.scripts).toEqual(scripts);
});

test("listens on an address that the machine has", async () => {
  expect(await localAddressFor("127.0.2.3")).toBe("127.0.2.3");
});
