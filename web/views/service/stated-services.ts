/** Pairs services with their states, for the lists of services and stacks. */
import { compareNames } from "../../../shared/compare-names.ts";
import type { LiveService, LiveTask } from "../../../shared/live/protocol.ts";
import type { Problem } from "../../../shared/problems/problem.ts";
import { type ServiceState, serviceState, type Tone } from "../../service-state.ts";

export interface StatedService {
  readonly service: LiveService;
  readonly state: ServiceState;
}

export const isTrouble = (tone: Tone): boolean => tone === "critical" || tone === "warning";

/** Puts trouble first. Other tones leave the order alone, so that an update moves no row. */
export function byTrouble(a: Tone, b: Tone): number {
  const rank = (tone: Tone): number => (tone === "critical" ? 0 : tone === "warning" ? 1 : 2);
  return rank(a) - rank(b);
}

export function withStates(
  services: readonly LiveService[],
  tasks: readonly LiveTask[],
  problems: readonly Problem[],
): readonly StatedService[] {
  const own = new Map(services.map(({ id }): [string, LiveTask[]] => [id, []]));
  for (const task of tasks) own.get(task.service)?.push(task);
  return services
    .map((service) => ({
      service,
      state: serviceState(service, own.get(service.id) ?? [], problems),
    }))
    .sort(
      (a, b) =>
        byTrouble(a.state.tone, b.state.tone) || compareNames(a.service.name, b.service.name),
    );
}

/** Continues a count of rows: ", 2 need attention". Empty if none does. */
export function troubleText(rows: readonly { readonly state: { readonly tone: Tone } }[]): string {
  const count = rows.filter(({ state }) => isTrouble(state.tone)).length;
  if (count === 0) return "";
  return `, ${count.toLocaleString("en")} ${count === 1 ? "needs" : "need"} attention`;
}
