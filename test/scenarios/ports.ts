import { expect, test } from "vitest";
import { WEB_IMAGE } from "../lib/engine.ts";
import { on, type Site } from "./site.ts";

export function ports(site: Site): void {
  test("a task runs behind the firewall", async () => {
    await site.create("web", ...on(site.guarded), WEB_IMAGE);
    await site.running("web", 1);
    const container = await site.container(site.guarded, "web");
    expect((await site.exec(site.guarded, container, "echo up")).stdout).toBe("up\n");
  });
}
