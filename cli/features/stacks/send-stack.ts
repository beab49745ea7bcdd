/** Sends a whole stack to the managers, which commit it at once or refuse it. */

import { RESOLVE_IMAGE } from "../../../shared/domain/api/docker-api.ts";
import { reasonInText } from "../../../shared/domain/api/docker-refusals.ts";
import type { Consent } from "../../../shared/domain/api/findings.ts";
import type { StackDeploy, StackRemark, StackResult } from "../../../shared/domain/api/stack.ts";
import { type ConfigSpec, MAX_FILE_BYTES, type ServiceSpec } from "../../../shared/domain/spec.ts";
import { parseReason } from "../../../shared/util/error-reason.ts";
import { type GuardOptions, guarded } from "../../api/guard-driver.ts";
import { withImageProgress } from "../../api/image-progress.ts";
import { postToStack } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";
import { checkPortCount, FEWER_PORTS } from "../../project/port-count.ts";

/** The API takes no larger body. */
const MAX_BYTES = 4 * 1024 * 1024;
const NAMED_OBJECTS = 3;
const SMALLER_SERVICES = "Move large values into configs, or split the stack into several";

/**
 * Returns the warnings for the caller to print. A `Check` also returns its refusals, and a deploy
 * throws them as one CliError.
 *
 * @param resolveImage whether skepd gives a digest to each image that has none
 */
export async function sendStack(
  context: CliContext,
  name: string,
  deploy: StackDeploy,
  resolveImage: "always" | "never" = "always",
  guards: GuardOptions = {},
): Promise<StackResult> {
  checkSize(name, deploy);
  const isCheck = deploy.Check === true;
  const query = { [RESOLVE_IMAGE]: resolveImage };
  const images = deploy.Spec.Services.flatMap(
    (one) => one.TaskTemplate?.ContainerSpec?.Image ?? [],
  );
  const send = (guard: Consent): Promise<StackResult> => {
    const sent = postToStack(context, name, "deploy", deploy, { ...query, ...guard });
    return withImageProgress(context, isCheck ? [] : images, sent);
  };
  // A check changes nothing. The guards judge the deploy that follows it.
  const result = await (isCheck ? send({ guard: "accept" }) : guarded(context, guards, send));
  const { Warnings, Refusals } = result;
  return { ...result, Warnings: Warnings.map(withReason), Refusals: Refusals.map(withReason) };
}

function withReason({ Reason: sent, ...remark }: StackRemark): StackRemark {
  const Reason = parseReason(sent) ?? reasonInText(remark.Message);
  return { ...remark, ...(Reason && { Reason }) };
}

function checkSize(name: string, deploy: StackDeploy): void {
  const bytesOf = (value: object): number => Buffer.byteLength(JSON.stringify(value));
  const bytes = bytesOf(deploy);
  if (bytes <= MAX_BYTES) return;
  const { Secrets, Configs, Services } = deploy.Spec;
  for (const spec of Secrets) checkFileSize("secret", spec);
  for (const spec of Configs) checkFileSize("config", spec);
  const portsOf = ({ EndpointSpec }: ServiceSpec) => EndpointSpec?.Ports ?? [];
  for (const spec of Services) checkPortCount(spec.Name ?? "", portsOf(spec).length);
  const largest = [...Secrets, ...Configs, ...Services]
    .map((spec) => ({ name: spec.Name, bytes: bytesOf(spec) }))
    .sort((a, b) => b.bytes - a.bytes)
    .slice(0, NAMED_OBJECTS)
    .map((one) => `${one.name} (${one.bytes})`);
  const why =
    `stack ${name} has ${bytes} bytes as a request: expected at most ${MAX_BYTES}. Its largest ` +
    `objects are ${largest.join(", ")}`;
  const set = "`skep secret set` or `skep config set`";
  const external = `Create large secrets and configs with ${set}, and declare them as external`;
  const isMostly = (part: object): boolean => 2 * bytesOf(part) > bytes;
  const ofServices = isMostly(Services.map(portsOf)) ? FEWER_PORTS : SMALLER_SERVICES;
  throw new CliError(EXIT.failed, `${why}. ${isMostly(Services) ? ofServices : external}`);
}

/** No other command would take such a file either. */
function checkFileSize(kind: keyof typeof MAX_FILE_BYTES, { Name, Data = "" }: ConfigSpec): void {
  const bytes = Buffer.byteLength(Data, "base64");
  if (bytes < MAX_FILE_BYTES[kind]) return;
  const fault = `${kind} ${Name} has ${bytes} bytes: expected less than ${MAX_FILE_BYTES[kind]}`;
  throw new CliError(EXIT.failed, `${fault}. Put a larger file into a volume`);
}
