/**
 * `restic init` writes a key and then the config, each atomically. After an interruption between
 * the two, a new restic refuses another `init`. An old one adds a second key, and may then pick the wrong one.
 */
import { hostRoot } from "../../../shared/node/host-root.ts";
import { BRIEF, outputOf } from "../../../shared/node/programs/run.ts";

const MOVE_KEYS = `
set -e
[ -d "$1/keys" ] || exit 0
cd "$1"
other=$(find . ! -type d ! -path './keys*' ! -name 'config-tmp-*' -print -quit)
[ -n "$other" ] || mv -T --backup=numbered keys keys.unused`;

/** Does nothing unless the repository is a folder that holds only keys. */
export async function moveUnusedKeys(location: string): Promise<void> {
  if (location.startsWith("/"))
    await outputOf(["sh", "-c", MOVE_KEYS, "sh", hostRoot() + location], BRIEF);
}
