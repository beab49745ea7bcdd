import { expect, onTestFinished, test, vi } from "vitest";
import { encodeNodeDescription } from "../../shared/domain/gen/objects.ts";
import type { NodeDevices } from "../../shared/domain/objects.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { node } from "../../test/lib/objects.ts";
import { storeForTest } from "../store/testing.ts";
import { parseDescription } from "./parse-description.ts";
import { ReportLoop } from "./report-loop.ts";

const NODE = node("n1");
const DEVICES: NodeDevices = {
  paths: ["/dev/fuse"],
  unlistedFolders: [],
  missingPaths: [],
  hasCdi: true,
  cdi: ["v.com/gpu=0"],
  runtimes: ["runc"],
};
const DESCRIPTION = { ...(NODE.description ?? expect.unreachable()), devices: DEVICES };

const parsed = (more: Partial<NodeDevices>): NodeDevices | undefined =>
  parseDescription(encodeNodeDescription({ ...DESCRIPTION, devices: { ...DEVICES, ...more } }))
    .description.devices;

test("names that no service can ask for are dropped", () => {
  const paths = ["/dev/\u001b[2J", "fuse", "/dev/fuse", `/dev/${"a".repeat(999)}`];
  expect(parsed({ paths, cdi: ["v.com/gpu=0", "a\nb"], runtimes: ["runc", "a b"] })).toEqual(
    DEVICES,
  );
});

test("a report with too many or too long names is refused", () => {
  expect(() => parsed({ cdi: Array(201).fill("v.com/gpu=0") })).toThrow(
    "devices.cdi: 201: expected at most 200",
  );
  expect(() => parsed({ paths: Array(600).fill(`/dev/${"a".repeat(200)}`) })).toThrow(
    /^devices: \d+ bytes: expected at most 65536/,
  );
});

test("a node's devices are stored with its description", async () => {
  const { store } = storeForTest();
  await store.update((tx) => tx.create("node", NODE));
  const lead = new AbortController();
  onTestFinished(() => lead.abort());
  const complain = (_node: string, reason: string): never => expect.unreachable(reason);
  const options = { store, clock: systemClock, logger: silentLogger, onWritten() {}, complain };
  const reports = new ReportLoop(options, lead.signal);
  const stored = () => store.view((tx) => tx.get("node", NODE.id))?.description;
  reports.node(NODE.id, { description: DESCRIPTION });
  await vi.waitFor(() => expect(stored()?.devices).toEqual(DEVICES), { timeout: 20_000 });
});
