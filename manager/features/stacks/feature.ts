/** Deploys a whole stack in one Raft entry, and keeps the versions that it can go back to. */
import type { ManagerFeature } from "../../api/feature.ts";
import { noteChanges } from "./changes.ts";
import { deployStack } from "./deploy.ts";
import { notePrune } from "./docker-deploys.ts";
import { forgetRemovedStacks } from "./forget-loop.ts";
import { announceRemoval, beginCommand } from "./order.ts";
import { checkStackRollback, rollBackStack } from "./rollback.ts";
import { STACK_ROUTES } from "./routes.ts";
import { changeVariables, forgetVariables } from "./variables/change.ts";
import { refuseOtherValues } from "./variables/docker-deploys.ts";
import { checkEarlierValues } from "./variables/earlier-values.ts";
import { VARIABLE_ROUTES } from "./variables/routes.ts";
import { listStackVolumes } from "./volumes.ts";

export const STACKS: ManagerFeature = {
  duty: forgetRemovedStacks,
  routes: [...STACK_ROUTES, ...VARIABLE_ROUTES],
  admit: refuseOtherValues,
  checkRollback: checkEarlierValues,
  beforeRemove: notePrune,
  aroundWrite: noteChanges,
  clusterActions: {
    "begin-command": beginCommand,
    "announce-stack-removal": announceRemoval,
    "deploy-stack": deployStack,
    "roll-back-stack": rollBackStack,
    "check-stack-rollback": checkStackRollback,
    "change-variables": changeVariables,
    "forget-variables": forgetVariables,
    "list-stack-volumes": listStackVolumes,
  },
};
