/** Deploys a whole stack in one Raft entry, and keeps the versions that it can go back to. */
import type { ManagerFeature } from "../../api/feature.ts";
import { deployStack } from "./deploy.ts";
import { forgetRemovedStacks } from "./forget-loop.ts";
import { announceRemoval, beginCommand } from "./order.ts";
import { checkStackRollback, rollBackStack } from "./rollback.ts";
import { STACK_ROUTES } from "./routes.ts";
import { listStackVolumes } from "./volumes.ts";

export const STACKS: ManagerFeature = {
  duty: forgetRemovedStacks,
  routes: STACK_ROUTES,
  clusterActions: {
    "begin-command": beginCommand,
    "announce-stack-removal": announceRemoval,
    "deploy-stack": deployStack,
    "roll-back-stack": rollBackStack,
    "check-stack-rollback": checkStackRollback,
    "list-stack-volumes": listStackVolumes,
  },
};
