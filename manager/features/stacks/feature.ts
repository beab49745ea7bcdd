/** Deploys a whole stack in one Raft entry, and keeps the versions that it can go back to. */

import type { ManagerFeature } from "../../api/feature.ts";
import { noteChanges } from "./changes.ts";
import { deployStack } from "./deploy.ts";
import { notePrune } from "./docker-deploys.ts";
import { forgetRemovedStacks } from "./forget-loop.ts";
import { KEPT_IMAGE } from "./kept-image.ts";
import { FIXED_NETWORK } from "./network-changes.ts";
import { announceRemoval, beginCommand, OVERTAKEN } from "./order.ts";
import { checkStackRollback, rollBackStack } from "./rollback.ts";
import { STACK_ROUTES } from "./routes.ts";
import { noteStackSent } from "./sent.ts";
import { changeVariables, forgetVariables } from "./variables/change.ts";
import { STACK_VARIABLES } from "./variables/docker-deploys.ts";
import { EARLIER_VARIABLE, earlierValueWarnings } from "./variables/earlier-values.ts";
import { IMPORT_OVERWRITES } from "./variables/import.ts";
import { VARIABLE_ROUTES } from "./variables/routes.ts";
import { listStackVolumes } from "./volumes.ts";

export const STACKS: ManagerFeature = {
  duty: forgetRemovedStacks,
  routes: [...STACK_ROUTES, ...VARIABLE_ROUTES],
  rules: [
    OVERTAKEN,
    FIXED_NETWORK,
    STACK_VARIABLES,
    EARLIER_VARIABLE,
    IMPORT_OVERWRITES,
    KEPT_IMAGE,
  ],
  checkRollback: earlierValueWarnings,
  beforeRemove: notePrune,
  aroundWrite: noteChanges,
  clusterActions: {
    "begin-command": beginCommand,
    "announce-stack-removal": announceRemoval,
    "deploy-stack": deployStack,
    "note-stack-sent": noteStackSent,
    "roll-back-stack": rollBackStack,
    "check-stack-rollback": checkStackRollback,
    "change-variables": changeVariables,
    "forget-variables": forgetVariables,
    "list-stack-volumes": listStackVolumes,
  },
};
