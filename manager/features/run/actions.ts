/** The leader's writes for runs. */

import { isHostImage } from "../../../shared/domain/images/host-image.ts";
import {
  RUN_ENDS,
  RUN_ID_LENGTH,
  RUN_LABEL,
  runOf,
} from "../../../shared/domain/labels/run-label.ts";
import { MOUNT_SPEC } from "../../../shared/domain/spec.ts";
import { isHeldForMigration } from "../../../shared/domain/specs/migration-stage.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import type { CreatedRun, RunRequest } from "../../../shared/features/run/api.ts";
import {
  boolean,
  choice,
  conform,
  list,
  map,
  object,
  refuse,
  string,
} from "../../../shared/util/document.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import type { AnsweringAction, ClusterAction, ClusterActionContext } from "../../api/action.ts";
import { labelsOf } from "../../api/feature.ts";
import { lookUp } from "../../api/lookup.ts";
import { showVariable } from "../../control/container-rules.ts";
import { FILE_KINDS } from "../../control/file-versions.ts";
import { parseFile } from "../../control/file-writes.ts";
import { parseNetworkSpec } from "../../control/network-rules.ts";
import { checkService } from "../../control/service-checks.ts";
import { checkNameIsFree } from "../../control/service-references.ts";
import { parseServiceSpec } from "../../control/service-spec.ts";
import { askedBy } from "../../control/service-writes.ts";
import { keepRevision } from "../../orchestrator/history.ts";
import { ANY_NODE, taskWithId } from "../../orchestrator/new-task.ts";
import { newService } from "../../orchestrator/next-spec.ts";
import type { WriteTx } from "../../store/types.ts";
import { withinTaskLimit } from "../../task-limit/limit-writes.ts";
import { ranImageOf, withRanImage } from "../../volumes/ran-images.ts";
import { isUnderWay, underWayText } from "../../volumes/under-way.ts";
import { withBorrowedVolumes } from "../image-volumes/deploy.ts";
import { sharingOf, wantedService } from "../stacks/deploy.ts";
import { ensureFile } from "../stacks/file-writes.ts";
import { adoptVolumes } from "../stacks/found-volumes.ts";
import { membersOf } from "../stacks/members.ts";
import { composeFilesOf, settleStackMounts } from "../stacks/mount-writes.ts";
import { ensureNetwork } from "../stacks/network-writes.ts";
import { noteOrigin } from "../stacks/origin.ts";
import { allOrNothing, type StackWrite } from "../stacks/outcome.ts";
import { checkStackName, type Deploy, forEachObject, parseDeploy } from "../stacks/parse-deploy.ts";
import type { WantedService } from "../stacks/service-writes.ts";
import { refuseStaleVariables } from "../stacks/variables/deployed.ts";
import { runDataOf } from "./run-data.ts";
import { type Origin, runSpecOf } from "./run-spec.ts";
import { CLIENTS } from "./runs-loop.ts";
import { requireRun, unfinishedRuns } from "./stored-runs.ts";

const TEXTS = list(string);
const REQUEST = object({
  End: choice(...RUN_ENDS),
  Command: TEXTS,
  Args: TEXTS,
  Env: TEXTS,
  User: string,
  Dir: string,
  Labels: map(string),
  Mounts: list(MOUNT_SPEC),
  CapabilityAdd: TEXTS,
  CapabilityDrop: TEXTS,
  TTY: boolean,
  OpenStdin: boolean,
  WriteVolumes: boolean,
});

function parseRequest(document: unknown, path: string): RunRequest {
  const { End, ...request } = conform(document, REQUEST, path);
  const wrong = request.Env?.find((one) => !/^[^={]+=/.test(one));
  if (wrong !== undefined) refuse("Env", `${showVariable(wrong)}: expected NAME=VALUE`);
  return { ...request, End: End || refuse("End", `nothing: expected ${RUN_ENDS.join(" or ")}`) };
}

/** Stores the run's job together with the only task that it will ever have. */
function createRun(
  tx: WriteTx,
  origin: Origin & { readonly login: Uint8Array | undefined },
  request: RunRequest,
  { now, newId, features, memory, client, review }: ClusterActionContext,
): CreatedRun {
  refuseUnfit(tx, origin);
  const data = runDataOf(tx, origin, request);
  const id = newId() as ServiceId;
  const derived = runSpecOf(origin, request, data, id.slice(0, RUN_ID_LENGTH));
  const spec = parseServiceSpec(derived, labelsOf(features), origin.spec);
  const { Name = "" } = spec;
  checkNameIsFree(tx, Name);
  // This feature's own check refuses every run. What the stored service has already is accepted.
  const others = features.filter(({ labels }) => !labels?.includes(RUN_LABEL));
  const stored = tx.get("service", origin.id);
  checkService(tx, spec, stored, others, now);
  review.intent = "run";
  review.ask(spec, stored);
  for (const { name } of localVolumesOf(spec, id, data.slot)) {
    const move = tx.by("volumeMove", "volume", name).find(isUnderWay);
    if (move !== undefined) refuse("", underWayText(name, move), "FAILED_PRECONDITION");
  }
  const { service, revision } = newService(id, spec, origin.login, now);
  const hasImage = stored !== undefined && imageOf(stored.spec) === imageOf(spec);
  const job = withRanImage(service, hasImage ? ranImageOf(stored, stored.specVersion) : undefined);
  withinTaskLimit(id, memory, () => tx.create("service", { ...job, specSince: tx.index }))(tx);
  keepRevision(tx, askedBy(revision, client));
  const TaskID = newId() as TaskId;
  // The container waits, prepared, until its client is connected to it.
  const desired = request.End === "client" ? "ready" : "complete";
  tx.create(
    "task",
    taskWithId(TaskID, service, { slot: data.slot, nodeId: ANY_NODE }, desired, now),
  );
  const IsProcess = isHostImage(imageOf(spec));
  const Others = unfinishedRuns(tx, origin.spec.Name ?? "");
  return { ID: id, Name, TaskID, IsProcess, ReadOnly: data.readOnly, Others };
}

function refuseUnfit(tx: WriteTx, { id, spec }: Origin): void {
  const deny = (why: string): never => refuse("", `${spec.Name} ${why}`, "FAILED_PRECONDITION");
  const run = runOf(spec);
  if (run !== undefined) deny(`is a run itself. Name its service, ${run.Service}`);
  const stored = tx.get("service", id);
  if (stored !== undefined && isHeldForMigration(stored)) {
    deny("has not left its Docker Swarm yet, whose task may write the same volumes");
  }
}

const runService: AnsweringAction<CreatedRun> = (document) => {
  const request = parseRequest(document, "");
  return (tx, _now, context) => {
    // Also while its update waits: a run may be the repair of the migration that has failed.
    const { id, spec, registryAuth: login } = lookUp(tx, "service", context.subject);
    const origin = { id, spec, login };
    return { answer: createRun(tx, origin, request, context) };
  };
};

/** Creates the networks, secrets and configs that the stack lacks, and changes none that it has. */
const runFromFile: ClusterAction = (document) => {
  const deploy = parseDeploy(document);
  const request = parseRequest(Object(document).Run ?? {}, "Run");
  const { length } = deploy.documents.service;
  if (length !== 1) refuse("Spec.Services", `${length} services: expected one`);
  return (tx, _now, context) => {
    checkStackName(context.subject);
    const result = allOrNothing(tx, context, deploy.isCheck, (write) => {
      refuseStaleVariables(write, deploy);
      forEachObject(write, deploy, "network", (one) => ensureNetwork(write, parseNetworkSpec(one)));
      for (const kind of FILE_KINDS) {
        forEachObject(write, deploy, kind, (one, name) => {
          const [file, [stored]] = [parseFile(one), tx.by(kind, "name", name)];
          if (stored === undefined) ensureFile(write, kind, file);
          else if (Buffer.compare(stored.data, file.data ?? stored.data) !== 0) {
            write.outcome.warn(kind, name, ["the run gets the deployed data, not the file's"]);
          }
        });
      }
      const [Run] = forEachObject(write, deploy, "service", (one, name) =>
        wantedService(write, deploy, one, name).map((wanted) =>
          runWanted(write, deploy, wanted, request),
        ),
      ).flat();
      return { ...write.outcome.result(undefined), Run };
    });
    return { answer: { ...result, IsCheck: deploy.isCheck } };
  };
};

function runWanted(
  write: StackWrite,
  deploy: Deploy,
  { spec: given, stored: before, login }: WantedService,
  request: RunRequest,
): CreatedRun {
  const { tx, stack, now } = write;
  const id = before?.id ?? (write.newId() as ServiceId);
  const lenders = membersOf(tx, "service", stack).map((member) => member.spec);
  const spec = sharingOf(write, deploy, [given])(withBorrowedVolumes(given, lenders), before);
  write.review.ask(given, before);
  noteOrigin(write, { ...deploy, isPart: true }, [{ spec }]);
  const run = createRun(tx, { id, spec, login }, request, write);
  adoptVolumes(tx, stack, deploy.found, [requireRun(tx, run.ID).service]);
  const after = { ...(before ?? newService(id, spec, login, now).service), spec };
  const files = composeFilesOf(write, deploy);
  settleStackMounts(write, { changes: [{ before, after }], files });
  return run;
}

export const RUN_ACTIONS: Readonly<Record<string, ClusterAction>> = {
  "run-service": runService,
  "run-from-file": runFromFile,
  "start-run":
    () =>
    (tx, _now, { subject }) => {
      const { task } = requireRun(tx, subject);
      if (task?.desiredState === "ready") tx.update("task", { ...task, desiredState: "complete" });
      return { answer: {} };
    },
  "hold-run":
    () =>
    (tx, _now, { subject, views }) => {
      views.read(CLIENTS)?.heard(requireRun(tx, subject).service.id);
      return { answer: {} };
    },
};
