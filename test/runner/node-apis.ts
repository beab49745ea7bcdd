/** Chooses the unit tests that the newest Node repeats: those that touch Node's APIs. */
import { dirname, join } from "node:path";

const IMPORT = /^(?:import|export) (?!type )[^;]*?from "([^"]+)"|\bimport\("([^"]+)"\)/gm;
/** These only compute. */
const PURE = /^(vitest|fast-check|raft-ts|protobufjs|node:(assert|events|path))\b/;
/** These search Skep's own logic with many examples, which a second Node would only replay. */
const SEARCH = /\.(prop|sim)\.test\.ts$/;
/** The tests' own tools are no part of Skep. */
const TOOLS = /^test\/(lib|programs|runner)\//;

/**
 * True if the test, or a module that it imports, imports a module of Node or a package. Modules
 * further down do not count: they have tests of their own, and nearly every test reaches one.
 * @param read returns a file's text
 */
export function touchesNode(test: string, read: (path: string) => string): boolean {
  if (SEARCH.test(test) || TOOLS.test(test)) return false;
  const importsOf = (path: string): readonly string[] =>
    [...read(path).matchAll(IMPORT)].map(([, plain, lazy]) => plain ?? lazy ?? "");
  const isOwn = (name: string): boolean => name.startsWith(".");
  const modules = importsOf(test)
    .filter(isOwn)
    .map((name) => join(dirname(test), name));
  return [test, ...modules].flatMap(importsOf).some((name) => !isOwn(name) && !PURE.test(name));
}

/** CI repeats only the tests of Skep's layer over Node's APIs. The release check repeats all. */
export function wrapsNode(test: string): boolean {
  return test.startsWith("shared/node/");
}
