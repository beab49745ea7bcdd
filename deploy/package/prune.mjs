// Deletes the programs that an earlier build left, which would be packed too.
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

/** Node's recursive listing follows symbolic links, which may lead to files that are not ours. */
function filesBelow(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return filesBelow(path);
    return entry.isFile() ? [path] : [];
  });
}

/** @param built the set of this build's programs, whose paths begin with `folder` */
export function prune(folder, built) {
  for (const file of filesBelow(folder)) {
    // A program, its source map or its cache.
    const program = /^(.*\.js)(\.map|\..*cache)?$/.exec(file)?.[1];
    const isOurs = program !== undefined && !file.startsWith(join(folder, "web/"));
    if (isOurs && !built.has(program)) rmSync(file);
  }
}
