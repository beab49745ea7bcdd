import { expect, test } from "vitest";
import { withAlternatives } from "../../../../shared/domain/verdict/problem.ts";
import { DISKS_TOPIC } from "../../../../shared/features/problems/disks-topic.ts";
import { SPACE_KINDS } from "../../../../shared/features/problems/space-users.ts";
import { spaceUse } from "./space-use.ts";

const MIB = 2 ** 20;
const tx = { get: (_, id) => (id === "s1" ? { spec: { Name: "web" } } : undefined) };
const parse = (users) => DISKS_TOPIC.parseReport({ users }, "engine").users;
const node = { id: "n1", name: "alpha" };
const useOf = (...users) => spaceUse(tx, parse(users), node, "/var/lib/docker");

test("names the users by size, and says what emptying a log loses", () => {
  const { text, next } = useOf(
    { kind: "volume", bytes: 6 * MIB, name: "data" },
    { kind: "logs", bytes: 240 * MIB, serviceId: "s1", name: "web.1", path: "/a b.log" },
    { kind: "images", bytes: MIB },
  );
  expect(text).toBe("The space goes to logs of web (240 MiB), volume data (6.00 MiB).");
  expect(next.command).toBe("skep logs --tail 20 web");
  expect(next.text).toMatch(/`truncate -s 0 '\/a b.log'` on alpha .* lost\.$/);
  expect(withAlternatives(next).alternatives.map(({ runsOn }) => runsOn)).toEqual([
    { kind: "cluster" },
    { kind: "system", node },
  ]);
});

test("names the command for a build cache that is not the largest user", () => {
  const { next } = useOf({ kind: "images", bytes: 9 * MIB }, { kind: "build-cache", bytes: MIB });
  const commands = ["docker system df --verbose", "docker builder prune --all --force"];
  expect(next.alternatives.map(({ command }) => command)).toEqual(commands);
  expect(next.command).toBe(commands[0]);
  expect(next.text).toContain(commands[1]);
});

test.each(SPACE_KINDS)("the command for %s loses no data", (kind) => {
  const { next } = useOf({ kind, bytes: MIB, name: "x", path: "/x" });
  expect(next.command).toMatch(
    /^(du |docker (logs|diff|system df|builder prune) |skep volume ls$)/,
  );
});

test("a node's words reach no command unchecked", () => {
  const hostile = { bytes: 1, serviceId: "gone", name: "x; reboot", path: "/a\nb" };
  expect(useOf({ ...hostile, kind: "layer" }).next.command).toBe(
    "du -x -h -d 2 -- /var/lib/docker",
  );
  expect(parse(Array(99).fill(hostile))).toHaveLength(8);
  expect(() => parse([{ kind: "all" }])).toThrow("users[0].kind");
  expect(() => parse([{ bytes: -1 }])).toThrow("users[0].bytes");
  expect(useOf()).toBeUndefined();
});
