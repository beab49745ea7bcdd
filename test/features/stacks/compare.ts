/** Runs a case on both sides, and compares what they see. */
import { fileURLToPath } from "node:url";
import { expect } from "vitest";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Hosts } from "../../lib/hosts.ts";
import { IS_LONG } from "../../lib/later.ts";
import type { Project } from "./project.ts";
import { ComposeProject, SkepProject } from "./sides.ts";

interface Common {
  /** CI leaves the case out. */
  readonly long?: true;
  /** More files of the project's folder, by path. */
  readonly files?: Readonly<Record<string, string>>;
}

interface Compared extends Common {
  /** Deploys the project, and returns what its containers saw and did. */
  readonly see: (project: Project) => Promise<unknown>;
  /** Both sides must see this, with `toMatchObject`. Beyond that, they must see the same. */
  readonly right: object;
}

/** A case that Compose can't run, or where Skep must refuse what Compose runs. */
interface SkepAlone extends Common {
  readonly check: (project: SkepProject) => Promise<void>;
}

/** Cases by name. The project's compose.yaml is `cases/NAME.yaml`. */
export type Cases = Readonly<Record<string, Compared | SkepAlone>>;

export interface Sites {
  readonly compose: Hosts;
  readonly skep: Hosts;
}

export async function runCase(sites: Sites, name: string, one: Cases[string]): Promise<void> {
  const skep = new SkepProject(sites.skep, name);
  const compose = new ComposeProject(sites.compose, name);
  for (const project of [skep, compose]) {
    for (const [path, text] of Object.entries(one.files ?? {})) project.write(path, text);
    project.copy(fileURLToPath(new URL(`cases/${name}.yaml`, import.meta.url)), "compose.yaml");
  }
  if ("check" in one) return using(skep, one.check);
  const [underCompose, underSkep] = await Promise.allSettled([
    using(compose, one.see),
    using(skep, async () => {
      const seen = await one.see(skep);
      if (IS_LONG) await expectNoReplacement(skep);
      return seen;
    }),
  ]);
  if (underCompose.status === "rejected") throw underCompose.reason;
  expect(underCompose.value, "under Compose").toMatchObject(one.right);
  if (underSkep.status === "rejected") throw underSkep.reason;
  expect(underSkep.value, "under Skep").toEqual(underCompose.value);
}

async function expectNoReplacement(project: SkepProject): Promise<void> {
  const ids = async (): Promise<string[]> => (await project.running()).map(({ Id }) => Id);
  const before = await ids();
  await project.up();
  expect(await ids(), "after another deploy of the same files").toEqual(before);
}

/** Removes the project afterwards, and adds its state to a failure. */
export async function using<P extends Project, T>(
  project: P,
  use: (project: P) => Promise<T>,
): Promise<T> {
  try {
    return await use(project);
  } catch (error) {
    const side = project.constructor.name;
    if (error instanceof Error) {
      error.message = `${side}: ${messageOf(error)}\n${await project.describe()}`;
    }
    throw error;
  } finally {
    await project.remove();
  }
}
