import { expect, test } from "vitest";
import { evenedOut, parsePrinted, parseProbe } from "./printed.ts";

const withBinds = (...binds) => ({
  services: { probe: { volumes: binds.map((bind) => ({ bind })) } },
});

test("a dollar sign is one again", () => {
  expect(parsePrinted('{"a":"$$$$ $$& $$HOME"}')).toEqual({ a: "$$ $& $HOME" });
});

test("an empty variable is set, and a missing one is not", () => {
  const { variables } = parseProbe(
    JSON.stringify({ "x-variables": { A: "=$$a\nb", B: "=", C: "" } }),
  );
  expect([...variables]).toEqual([
    ["A", "$a\nb"],
    ["B", ""],
  ]);
});

test.each([
  ["Compose 2", { create_host_path: true }, {}],
  ["Compose 5", {}, { create_host_path: false }],
])("%s says which binds make their folder", (_, making, notMaking) => {
  const probed = parseProbe(JSON.stringify(withBinds(making)));
  const { volumes } = evenedOut(withBinds(making, notMaking, undefined), probed).services.probe;
  expect(volumes.map(({ bind }) => bind?.create_host_path === true)).toEqual([true, false, false]);
});

test("the limits of disks get the specification's names", () => {
  const blkio_config = { device_read_bps: [{ Path: "/dev/sda", Rate: "1" }] };
  const { services } = evenedOut({ services: { a: { blkio_config } } }, parseProbe("{}"));
  expect(services.a.blkio_config).toEqual({ device_read_bps: [{ path: "/dev/sda", rate: "1" }] });
});
