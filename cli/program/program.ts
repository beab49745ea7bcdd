/**
 * Declares the commands and options of `skep`, the source of its help and docs/reference/skep.md.
 */

import type { Command } from "commander";
import { registerCluster } from "../commands/cluster.ts";
import { registerContext } from "../commands/context.ts";
import { registerExec } from "../commands/exec.ts";
import { registerFiles } from "../commands/file.ts";
import { registerForward } from "../commands/forward.ts";
import { registerImages } from "../commands/image.ts";
import { registerNetwork } from "../commands/network.ts";
import { registerNode } from "../commands/node.ts";
import { registerObserve } from "../commands/observe.ts";
import { registerPs } from "../commands/ps.ts";
import { registerRaft } from "../commands/raft.ts";
import { registerScale } from "../commands/scale.ts";
import { registerService } from "../commands/service.ts";
import { registerSettings } from "../commands/settings/command.ts";
import { registerTrace } from "../commands/trace.ts";
import { registerUi } from "../commands/ui.ts";
import { registerUpdate } from "../commands/update.ts";
import { registerCompletion } from "../completion/command.ts";
import type { CliContext } from "../context/context.ts";
import { registerAccess } from "../features/access/command.ts";
import { registerAudit } from "../features/audit/command.ts";
import { registerAutoscale } from "../features/autoscale/command.ts";
import { registerBackup } from "../features/cluster-backups/backup.ts";
import { registerCron } from "../features/cron/command.ts";
import { registerLogs } from "../features/logs/command.ts";
import { registerMigrate } from "../features/migration/command.ts";
import { registerNotify } from "../features/notify/command.ts";
import { registerPlan } from "../features/plan/command.ts";
import { registerPreviews } from "../features/previews/command.ts";
import { registerStatus } from "../features/problems/command.ts";
import { registerRebalance } from "../features/rebalance/command.ts";
import { registerRun } from "../features/run/command.ts";
import { registerSetup } from "../features/setup/command.ts";
import { registerRecover } from "../features/setup/recover-command.ts";
import { registerUpgrade } from "../features/setup/upgrade/command.ts";
import { registerHttp } from "../features/sites/command.ts";
import { registerStack } from "../features/stacks/command.ts";
import { registerDown } from "../features/stacks/down/command.ts";
import { registerEnv } from "../features/stacks/env/command.ts";
import { registerStop } from "../features/stop/command.ts";
import { registerVolume } from "../features/volumes/command.ts";
import { registerLocal } from "../local/command.ts";
import { formatRootHelp } from "./help.ts";
import { programWith, type Register } from "./root-command.ts";

/** help.ts has the order in which the help lists them. */
const COMMANDS: readonly Register[] = [
  registerService,
  registerUpdate,
  registerScale,
  registerAutoscale,
  registerCron,
  registerRebalance,
  registerStack,
  registerPreviews,
  registerDown,
  registerEnv,
  registerStop,
  registerPs,
  registerLogs,
  registerExec,
  registerRun,
  registerForward,
  registerFiles,
  registerImages,
  registerStatus,
  registerPlan,
  registerTrace,
  registerObserve,
  registerAudit,
  registerRaft,
  registerUi,
  registerSetup,
  registerContext,
  registerAccess,
  registerCluster,
  registerNode,
  registerNetwork,
  registerVolume,
  registerHttp,
  registerNotify,
  registerBackup,
  registerRecover,
  registerUpgrade,
  registerSettings,
  registerMigrate,
  registerLocal,
  registerCompletion,
];

export function programFor(context: CliContext): Command {
  return programWith(context, COMMANDS).configureHelp({ formatHelp: formatRootHelp });
}
