/** Sends a service's spec, with the guards and the registry's login that the flags ask for. */
import { RESOLVE_IMAGE } from "../../shared/domain/api/docker-api.ts";
import { listsNextRuns } from "../../shared/domain/api/next-runs.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { escapedLine } from "../../shared/util/plain-text.ts";
import { guarded } from "../api/guard-driver.ts";
import { withImageProgress } from "../api/image-progress.ts";
import { NEW_IMAGE_TIMEOUT_MS } from "../api/stack-api.ts";
import type { AnswerAt, OptionsAt } from "../connection/api-client.ts";
import { type CliContext, warn } from "../context/context.ts";
import { loginFor } from "../project/logins-driver.ts";
import type { WaitOptions } from "../waiting/service-action.ts";

export interface WriteOptions extends WaitOptions {
  /** True asks for the login that docker has stored. */
  readonly withRegistryAuth?: string | true;
  /** False with --no-resolve-image. */
  readonly resolveImage?: boolean;
  readonly image?: string;
}

type WritePath = "/services/create" | `/services/${string}/update`;

export function writeService<Path extends WritePath>(
  context: CliContext,
  path: Path,
  body: ServiceSpec,
  options: WriteOptions,
  query?: OptionsAt<"POST", Path>["query"],
): Promise<AnswerAt<"POST", Path>>;
export async function writeService(
  context: CliContext,
  path: WritePath,
  body: ServiceSpec,
  options: WriteOptions,
  query: OptionsAt<"POST", WritePath>["query"] = {},
): Promise<AnswerAt<"POST", WritePath>> {
  const { withRegistryAuth, resolveImage, image, quiet } = options;
  const auth =
    withRegistryAuth === true
      ? await loginFor(body.TaskTemplate?.ContainerSpec?.Image ?? "", process.env, context.signal)
      : withRegistryAuth;
  const headers = auth === undefined ? {} : { "X-Registry-Auth": auth };
  const resolves = image !== undefined && resolveImage !== false;
  const answer = await guarded(context, options, (guard) => {
    const sent = context.api().call(path, {
      method: "POST",
      query: { ...query, ...guard, [RESOLVE_IMAGE]: resolves ? "always" : "never" },
      body,
      headers,
      ...(image !== undefined && { timeoutMs: NEW_IMAGE_TIMEOUT_MS }),
    });
    return withImageProgress(context, resolves && !quiet ? [image] : [], sent);
  });
  for (const line of answer.Warnings ?? []) {
    if (listsNextRuns(line)) context.note(`${escapedLine(line)}\n`);
    else warn(context, line);
  }
  return answer;
}
