/**
 * Writes the rules that prepare a request for its task. All sites' backends share them, so they also
 * run for a request that has skipped the frontend's last rules. None of them refuses a request.
 */
import { NAME_USER } from "./entry-rules.ts";
import { DEFAULTS } from "./global.ts";
import { HAS_SETTINGS } from "./route-entry.ts";
import { FIND_PINNED } from "./sticky.ts";
import { STRIP } from "./strip.ts";
import { DROP_OTHER_HEADER, HAS_OTHER_HEADER, NAME_VISITOR } from "./visitor.ts";

/** Only the sites' backends may follow this section. */
export const SITE_BACKENDS: string = `defaults sites
  ${DEFAULTS}
  ${NAME_VISITOR}
  http-request allow unless ${HAS_SETTINGS} || ${HAS_OTHER_HEADER}
  ${NAME_USER}
  ${STRIP}
  ${FIND_PINNED}
  http-request allow unless ${HAS_OTHER_HEADER}
  ${DROP_OTHER_HEADER}
`;
