/** Chooses the unit tests that the newest Node repeats: those that touch Node's APIs. */
import { dirname, join } from "node:path";

const IMPORT = /^(?:import|export) (?!type )[^;]*?from "([^"]+)"|\bimport\("([^"]+)"\)/gm;
/** These only compute. */
const PURE = /^(vitest|fast-check|raft-ts|protobufjs|node:(assert|events|path))\b/;
/** These search Skep's own logic with many examples, which a second Node would only replay. */
const SEARCH = /\.(prop|sim)\.test\.ts$|^test\/sim\//;
/** The tests' own tools are no part of Skep. */
const TOOLS = /^test\/(lib|programs|runner)\//;

/**
 * True if the test, or a module that it imports, imports a module of Node or a package. Modules
 * further down do not count: they have tests of their own, and nearly every test reaches one.
 * @param read returns a file's text
 */
export function touchesNode(test: string, read: (path: string) => string): boolean {
  if (SEARCH.test(test) || TOOLS.test(test)) return false;
  return [test, ...ownImportsOf(test, read)]
    .flatMap((path) => importsOf(read(path)))
    .some((name) => !isOwn(name) && !PURE.test(name));
}

/** Returns the paths of the project's modules whose values a file imports. */
export function ownImportsOf(path: string, read: (path: string) => string): readonly string[] {
  return importsOf(read(path))
    .filter(isOwn)
    .map((name) => join(dirname(path), name));
}

function importsOf(text: string): readonly string[] {
  return [...text.matchAll(IMPORT)].map(([, plain, lazy]) => plain ?? lazy ?? "");
}

function isOwn(name: string): boolean {
  return name.startsWith(".");
}

/** CI repeats only the tests of Skep's layer over Node's APIs. The release check repeats all. */
export function wrapsNode(test: string): boolean {
  return test.startsWith("shared/node/");
}
