/** Tells whether a folder is empty. Each task with a volume waits for that, so no helper starts. */
import { BRIEF, outputOf, ProgramError } from "../../shared/node/programs/run.ts";

/** Throws if the folder can't be read. */
export async function isEmptyOrMissing(path: string): Promise<boolean> {
  return !(await hasEntry(path).catch((error: unknown) => {
    const stderr = error instanceof ProgramError ? error.outcome.stderr.trimEnd() : "";
    if (stderr.endsWith(": No such file or directory")) return false;
    throw error;
  }));
}

/** False for a folder that is missing or can't be read, such as one that is only for root. */
export async function isSeenEmpty(path: string): Promise<boolean> {
  return !(await hasEntry(path).catch((error: unknown) => {
    if (error instanceof ProgramError) return true;
    throw error;
  }));
}

async function hasEntry(path: string): Promise<boolean> {
  const words = ["find", `${path}/`, "-mindepth", "1", "-maxdepth", "1", "-print", "-quit"];
  return (await outputOf(words, { ...BRIEF, env: { ...process.env, LC_ALL: "C" } })) !== "";
}
