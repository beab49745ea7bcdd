/**
 * Freezes this build's surface for its release, unless it has a break that is not accepted.
 *
 *     node test/compat/surface/main.ts
 */
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import { ACCEPTED_BREAKS } from "./accepted-breaks.ts";
import { collectSurface } from "./collect.ts";
import { freeze, readFrozen } from "./frozen.ts";
import { breaksOf } from "./surface.ts";

const frozen = readFrozen();
const surface = await collectSurface(frozen.surface);
const breaks = breaksOf(frozen.surface, surface).filter((one) => !ACCEPTED_BREAKS.includes(one));
if (breaks.length === 0) freeze(SKEP_VERSION, surface);
else {
  console.error(
    [`Nothing is frozen, because this build breaks ${frozen.release}:`, ...breaks].join("\n"),
  );
  process.exitCode = 1;
}
