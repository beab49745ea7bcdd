import { expect, test } from "vitest";
import {
  containerFiles,
  containerPaths,
  ownMemoryOf,
  parseCpuSeconds,
  parseIo,
  parseMemoryBytes,
  parseMemoryLimit,
  parseNetworkBytes,
  parseOomKills,
  parseProcCgroup,
  usageFiles,
} from "./cgroup.ts";

test("reads version 1 files on a hybrid host", () => {
  const paths = parseProcCgroup("5:memory:/docker/c\n2:cpu,cpuacct:/docker/c\n0::/x\n");
  expect(usageFiles("/cg", paths)).toMatchObject({
    cpu: "/cg/cpuacct/docker/c/cpuacct.usage",
    memory: "/cg/memory/docker/c/memory.usage_in_bytes",
  });
});

test("reads version 2 files from the single tree", () => {
  const paths = parseProcCgroup("0::/system.slice/docker-c.scope\n");
  expect(usageFiles("/cg", paths)?.cpu).toBe("/cg/system.slice/docker-c.scope/cpu.stat");
});

test.each([
  ["Podman", "0::/machine.slice/libpod-c1.scope/container", "/machine.slice/libpod-c1.scope"],
  ["systemd in a container", "0::/docker/c1/init.scope", "/docker/c1"],
  ["a plain container", "0::/system.slice/docker-c1.scope", "/system.slice/docker-c1.scope"],
])("measures the whole container: %s", (_name, text, expected) => {
  expect(containerPaths(parseProcCgroup(text), "c1").v2).toBe(expected);
});

test.each([
  ["0::/libpod-c1.scope/container", "/cg/libpod-c1.scope/memory.events"],
  [
    "5:memory:/libpod-c1.scope/container",
    "/cg/memory/libpod-c1.scope/container/memory.oom_control",
  ],
])("counts the OOM kills of a process in %s where the kernel does", (text, file) => {
  expect(containerFiles("/cg", parseProcCgroup(text), "c1").memoryEvents).toBe(file);
});

test.each([
  ["version 1", "oom_kill_disable 0\nunder_oom 0\noom_kill 12\n", 12],
  ["version 2", "low 0\nhigh 0\nmax 90\noom 14\noom_kill 12\noom_group_kill 0\n", 12],
  ["a kernel without the count", "oom_kill_disable 1\nunder_oom 0\n", undefined],
])("reads the OOM kills of %s", (_name, text, count) => expect(parseOomKills(text)).toBe(count));

test("a process without cgroups has no files", () => {
  expect(usageFiles("/cg", parseProcCgroup(""))).toBeNull();
});

test.each([
  ["version 1", "1500000000\n"],
  ["version 2", "usage_usec 1500000\nuser_usec 1\n"],
])("CPU time of %s is in seconds", (_name, text) => expect(parseCpuSeconds(text)).toBe(1.5));

test("memory usage excludes the inactive file cache", () => {
  expect(parseMemoryBytes("100\n", "inactive_file 1\ntotal_inactive_file 30\n")).toBe(70);
  expect(parseMemoryBytes("100\n", "inactive_file 25\n")).toBe(75);
});

test.each([
  [
    "version 1",
    { active_anon: 1, total_active_anon: 3, total_inactive_anon: 4, total_active_file: 60 },
    7,
  ],
  ["version 2", { inactive_anon: 4, sock: 1, active_file: 60, slab_reclaimable: 20 }, 5],
  ["a kernel without the entries", {}, undefined],
])("a task's own memory has no cache in %s", (_name, stat, bytes) => {
  expect(ownMemoryOf((name) => stat[name])).toBe(bytes);
});

test.each([
  ["max\n", 0],
  ["9223372036854771712\n", 0],
  ["1048576\n", 1048576],
])("reads the memory limit %s", (text, limit) => expect(parseMemoryLimit(text)).toBe(limit));

test("reads disk I/O of both cgroup versions", () => {
  expect(parseIo("8:0 rbytes=10 wbytes=20 rios=1\n8:1 rbytes=1 wbytes=2\n")).toEqual({
    read: 11,
    write: 22,
  });
  expect(parseIo("8:0 Read 10\n8:0 Write 20\n8:0 Sync 5\nTotal 30\n")).toEqual({
    read: 10,
    write: 20,
  });
});

test("network traffic excludes the loopback interface", () => {
  const head = "Inter-| Receive\n face |bytes\n";
  const lo = "    lo: 99 0 0 0 0 0 0 0 99 0 0 0 0 0 0 0\n";
  const eth = "  eth0:7 0 0 0 0 0 0 0 9 0 0 0 0 0 0 0\n";
  expect(parseNetworkBytes(head + lo + eth)).toEqual({ rx: 7, tx: 9 });
});
