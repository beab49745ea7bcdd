/** Follows the services that a command names, also those that later deploys create. */
import type { ApiService } from "../../../shared/domain/api/api-types.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { listMembers } from "../../api/stack-api.ts";
import { poll } from "../../base/poll.ts";
import { type CliContext, filtersQuery } from "../../context/context.ts";
import { askPatiently } from "../../context/follow-progress.ts";

const POLL_MS = 750;
/** A removed service's tasks print until they have stopped, and its stream never ends. */
const REMOVED_MS = 10 * 60_000;

/**
 * Reads each service once. Resolves if the cluster has ended all streams.
 *
 * @param first the services that `names` meant when the command began. A name keeps that meaning
 */
export function followServices(
  context: CliContext,
  names: readonly string[],
  first: readonly ApiService[],
  read: (service: ApiService, signal: AbortSignal) => Promise<void>,
): Promise<unknown> {
  const stackOf = ({ Spec }: ApiService): string => Spec.Labels?.[STACK_LABEL] ?? "";
  const stacks = names.filter(
    (name) =>
      first.some((one) => stackOf(one) === name) && !first.some(({ Spec }) => Spec.Name === name),
  );
  const singles = first.filter((one) => !stacks.includes(stackOf(one))).map((one) => one.Spec.Name);
  const list = async (): Promise<readonly ApiService[]> => {
    const query = { filters: filtersQuery(singles.map((name) => `name=${name}`)) };
    const all = singles.length > 0 ? await context.api().call("/services", { query }) : [];
    // The filter also matches the start of a name.
    const found = all.filter(({ Spec }) => singles.includes(Spec.Name));
    for (const name of stacks) found.push(...(await listMembers(context, "service", name)));
    return found;
  };
  const streams = new Map<string, { end: AbortController; listedAt: number; hasEnded?: true }>();
  return new Promise((resolve, reject) => {
    const follow = (services: readonly ApiService[]): void => {
      for (const service of services) {
        const known = streams.get(service.ID);
        const stream = known ?? { end: new AbortController(), listedAt: 0 };
        stream.listedAt = context.now();
        if (known !== undefined) continue;
        streams.set(service.ID, stream);
        read(service, AbortSignal.any([context.signal, stream.end.signal])).then(
          () => Object.assign(stream, { hasEnded: true }),
          (error: unknown) => stream.end.signal.aborted || reject(error),
        );
      }
      for (const [id, { end, listedAt }] of streams) {
        if (context.now() - listedAt < REMOVED_MS) continue;
        streams.delete(id);
        end.abort();
      }
    };
    follow(first);
    poll(context, {
      everyMs: POLL_MS,
      ask: () => askPatiently(context, "run the command again", list),
      until: () => streams.size > 0 && [...streams.values()].every(({ hasEnded }) => hasEnded),
      meanwhile: follow,
    }).then(resolve, reject);
  });
}
