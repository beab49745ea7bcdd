/** Filters that skepd shares out between the engine and the swarm. */
import { expect, test } from "vitest";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { LONG } from "../../../lib/later.ts";
import { on, type Site } from "../site.ts";

const LABELS: Readonly<Record<string, readonly string[]>> = {
  both: ["keep", "tier=a"],
  keep: ["keep"],
  tier: ["tier=a"],
  none: [],
};

export function filters(site: Site): void {
  test("network prune deletes what its filters select, on the engine and in the swarm", async () => {
    const { manager } = site;
    for (const [name, labels] of Object.entries(LABELS)) {
      const flags = ["pruned", ...labels].flatMap((label) => ["--label", label]);
      for (const driver of ["bridge", "overlay"]) {
        await manager.dockerOk("network", "create", "-d", driver, ...flags, `${name}-${driver}`);
      }
    }
    // The label keeps the prune away from the networks of other scenarios.
    const prune = async (...given: readonly string[]): Promise<readonly string[]> => {
      const flags = ["label=pruned", ...given].flatMap((filter) => ["--filter", filter]);
      const output = await manager.dockerOk("network", "prune", "--force", ...flags);
      return output.split("\n").slice(1).sort();
    };
    const pair = (name: string): readonly string[] => [`${name}-bridge`, `${name}-overlay`];
    expect(await prune("label!=keep", "until=1h")).toEqual([]);
    expect(await prune("until=2020-01-01")).toEqual([]);
    await expect(prune("label!=keep", "until=soon")).rejects.toThrow(/soon/);
    expect(await prune("label!=keep", "label=tier=a")).toEqual(pair("tier"));
    expect(await prune("label!=keep")).toEqual(pair("none"));
    expect(await prune("label!=keep", "label!=tier")).toEqual(pair("keep"));
    expect(await prune()).toEqual(pair("both"));
  });

  test(
    "docker ps finds tasks by is-task beside other filters, and by their overlay",
    LONG,
    async () => {
      const { manager } = site;
      const id = await manager.dockerOk("network", "create", "-d", "overlay", "listed");
      await site.create("inside", ...on(manager), "--network", "listed", WEB_IMAGE);
      await site.create("outside", ...on(manager), WEB_IMAGE);
      for (const name of ["inside", "outside"]) await site.running(name, 1);
      const found = async (...given: readonly string[]): Promise<readonly string[]> => {
        const flags = given.flatMap((filter) => ["--filter", filter]);
        const names = await manager.dockerOk("ps", "--format", "{{.Names}}", ...flags);
        return names.match(/^[a-z]+/gm) ?? [];
      };
      expect(await found("is-task=true", "name=outside")).toEqual(["outside"]);
      expect(await found("is-task=false", "name=outside")).toEqual([]);
      expect(await found("network=listed", "is-task=true")).toEqual(["inside"]);
      expect(await found(`network=${id.slice(0, 12)}`, "status=running")).toEqual(["inside"]);
      await site.removeServices();
      await manager.dockerOk("network", "rm", "listed");
    },
  );
}
