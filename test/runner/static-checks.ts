/** The first steps of `npm run verify` and `npm run check`. */
import type { Steps } from "./steps.ts";
import { ensureBuild, runCheck } from "./vitest-driver.ts";

const CHECKS: Readonly<Record<string, readonly string[]>> = {
  "generated code is fresh": ["npm", "run", "--silent", "proto", "--", "--check"],
  lint: ["npm", "run", "--silent", "lint"],
  "unused files and packages": ["npx", "knip", "--include", "files,dependencies,unlisted"],
};

export async function staticChecks(steps: Steps): Promise<void> {
  await steps.run("types", () => runCheck(["npm", "run", "--silent", "typecheck"]));
  await steps.run("build", ensureBuild);
  // No cluster runs yet: these get no second try, and their failures should show soon.
  await Promise.all(
    Object.entries(CHECKS).map(([name, command]) => steps.run(name, () => runCheck(command))),
  );
}
