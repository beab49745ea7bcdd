/** The table of the leader's rules: those of the core, and those that features add. */

import type { ManagerFeature } from "../api/feature.ts";
import { labelsOf } from "../api/feature.ts";
import { HIDDEN_FILES } from "../image-volumes/hidden-files.ts";
import { UNKEPT_DATABASE } from "../image-volumes/unkept-database.ts";
import type { ChangeRule } from "../judge/change.ts";
import type { Table } from "../judge/review.ts";
import { CLOSED_PORT, DATABASE_PORT } from "../protections/database-ports.ts";
import { READ_ONLY_SOCKET, SOCKET_FOLDER } from "../protections/new-socket.ts";
import { HOST_PORT, SECOND_PORT } from "../protections/open-ports.ts";
import { PORT_ADDRESS } from "../protections/ports.ts";
import { ROTATED_SECRET } from "../protections/revived-secrets.ts";
import { SITE_PROTECTION } from "../protections/rules.ts";
import { DATABASE_PASSWORD } from "../volumes/first-password.ts";
import { HELD_TASK } from "../volumes/holds.ts";
import { MOUNT_RULES } from "../volumes/mounts/rules.ts";
import { NODE_ANSWERS } from "../volumes/sole-writers.ts";
import { alterationsIn } from "./alterations.ts";
import { DRAIN } from "./drain.ts";
import { EMPTIED_CREDENTIAL } from "./emptied-credentials.ts";
import { mistypedLabel } from "./label-rules.ts";

/** A refusal names the findings in this order. */
export function rulesOf(features: readonly ManagerFeature[]): readonly ChangeRule[] {
  return [
    mistypedLabel(labelsOf(features)),
    ...features.flatMap(({ rules = [] }) => rules),
    SITE_PROTECTION,
    PORT_ADDRESS,
    DATABASE_PORT,
    CLOSED_PORT,
    HOST_PORT,
    SECOND_PORT,
    READ_ONLY_SOCKET,
    SOCKET_FOLDER,
    ROTATED_SECRET,
    EMPTIED_CREDENTIAL,
    DATABASE_PASSWORD,
    HIDDEN_FILES,
    UNKEPT_DATABASE,
    ...MOUNT_RULES,
    HELD_TASK,
    NODE_ANSWERS,
    DRAIN,
  ];
}

export function tableOf(features: readonly ManagerFeature[]): Table {
  return { rules: rulesOf(features), alterations: alterationsIn };
}
