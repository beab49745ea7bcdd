import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { seededRandom } from "../test/network.ts";
import { KvNode, tickAll } from "./kv.ts";

describe("the key-value store of the README", () => {
  it("replicates a value to all nodes", () => {
    const nodes = [1, 2, 3].map((id) => new KvNode(id, seededRandom(id)));
    const tick = (times: number): void => {
      for (let i = 0; i < times; i++) tickAll(nodes);
    };
    tick(30);
    expect(nodes.map((node) => node.set({ key: "skep", value: "woven" }))).toEqual([
      true,
      true,
      true,
    ]);
    tick(2);
    for (const node of nodes) expect(node.state).toEqual(new Map([["skep", "woven"]]));
  });

  it.each([1, 2, 3])("takes writes after the loss of node %i", (lost) => {
    const nodes = [1, 2, 3].map((id) => new KvNode(id, seededRandom(id)));
    for (let i = 0; i < 30; i++) tickAll(nodes);
    const survivors = nodes.filter((node) => node.raft.basicStatus().id !== lost);
    const tickSurvivors = (times: number): void => {
      for (let i = 0; i < times; i++) {
        for (const node of survivors) {
          node.raft.tick();
          node.run((message) => message.to !== lost && nodes[message.to - 1]?.raft.step(message));
        }
      }
    };
    tickSurvivors(100);
    expect(survivors[0]?.set({ key: "skep", value: "woven" })).toBe(true);
    tickSurvivors(10);
    expect(survivors.map((node) => node.state.get("skep"))).toEqual(["woven", "woven"]);
  });

  it("is quoted in full in the README", () => {
    const read = (name: string): string => readFileSync(new URL(name, import.meta.url), "utf8");
    const source = read("kv.ts");
    expect(read("../README.md")).toContain(source);
    expect(source.trimEnd().split("\n").length).toBeLessThanOrEqual(60);
  });
});
