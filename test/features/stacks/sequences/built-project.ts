/** A project whose image is built, and whose tasks tell which build they run. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import type { Stage } from "../../volumes/sequences/stage.ts";

/** A service that is built from the project's folder, idles, and stops at once. */
export const BUILT = { build: ".", init: true, command: ["sleep", "1d"] };

export interface ProjectWanted {
  /** The Compose file, without its `name`. By default it has one service `web`, which is `BUILT`. */
  readonly compose?: object;
  /** Further lines of the Dockerfile. They follow the content, so each new content runs them. */
  readonly steps?: readonly string[];
  /** Below the hosts' folder. By default each content has its own, like a checkout in CI. */
  readonly folder?: string;
}

/** Writes a project for the stack, whose image has `content` in `/content`. Returns its folder. */
export function builtProject(
  stage: Stage,
  stack: string,
  content: string,
  wanted: ProjectWanted = {},
): string {
  const { compose = { services: { web: BUILT } }, steps = [] } = wanted;
  const folder = stage.project(wanted.folder ?? `${stack}-${content}`, { name: stack, ...compose });
  const lines = [`FROM ${BUSYBOX_IMAGE}`, "COPY content /content", ...steps];
  writeFileSync(join(folder, "Dockerfile"), `${lines.join("\n")}\n`);
  writeFileSync(join(folder, "content"), content);
  return folder;
}

/** Reads the content from the service's only running container. */
export function contentOf(stage: Stage, service: string): Promise<string> {
  return stage.exec(service, "cat /content");
}
