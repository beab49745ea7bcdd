/**
 * Asks both versions of a site for its route's path while an update is judged, if visitors are too
 * few to tell or the new version is suspected.
 */

import type { SiteOrder, TasksReport } from "../../../shared/features/sites/sites-topic.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import type { NetworkModel } from "../../network/model.ts";
import { endpointOf, targetsOf } from "./plan-servers.ts";
import type { KnockPorts } from "./reach/knock-driver.ts";
import { askedRouteOf, askTask } from "./reach/request-driver.ts";

export interface OwnRequestsOptions extends KnockPorts {
  readonly model: NetworkModel;
  /** Returns the site's newest order. */
  readonly orderOf: (id: ServiceId) => SiteOrder | undefined;
  /** Returns how many visitors' requests the site has had. */
  readonly visitsOf: (id: ServiceId) => number;
}

type Counts = [answers: number, errors: number];

const PAUSE_MS = 200;
const COMPARING_PAUSE_MS = 100;
/** So many requests in a pause are enough without the edge's own. */
const BUSY_VISITS = 10;
const BUSY_PAUSE_MS = 1_000;
/** A pull or a canary may take long. After so many rounds with the same tasks, the edge asks seldom. */
const QUICK_ROUNDS = 25;
const SLOW_PAUSE_MS = 5_000;

export class OwnRequests {
  readonly #options: OwnRequestsOptions;
  readonly #counts = new Map<ServiceId, { readonly new: Counts; readonly old: Counts }>();
  readonly #asking = new Set<ServiceId>();

  constructor(options: OwnRequestsOptions) {
    this.#options = options;
  }

  follow(sites: ReadonlyMap<ServiceId, SiteOrder>): void {
    for (const id of this.#counts.keys()) if (!sites.has(id)) this.#counts.delete(id);
    for (const { id, trial } of sites.values())
      if (trial !== undefined && !this.#asking.has(id)) void this.#keepAsking(id);
  }

  countsOf(id: ServiceId): NonNullable<TasksReport["own"]> {
    return structuredClone(this.#counts.get(id) ?? { new: [0, 0], old: [0, 0] });
  }

  async #keepAsking(id: ServiceId): Promise<void> {
    const { clock, signal, orderOf, visitsOf } = this.#options;
    this.#asking.add(id);
    let [round, waitedMs, tasks] = [0, 0, ""];
    let busy = { visits: visitsOf(id), atMs: clock.now(), isBusy: false };
    for (let site = orderOf(id); site?.trial && !signal.aborted; site = orderOf(id)) {
      const { isComparing, new: fresh } = site.trial;
      if (fresh.join() !== tasks) [round, tasks] = [0, fresh.join()];
      if (Math.abs(clock.now() - busy.atMs) >= BUSY_PAUSE_MS) {
        const visits = visitsOf(id);
        busy = { visits, atMs: clock.now(), isBusy: visits - busy.visits >= BUSY_VISITS };
      }
      const isDue = !busy.isBusy && (round < QUICK_ROUNDS || waitedMs >= SLOW_PAUSE_MS);
      if (isComparing || isDue) {
        await this.#askBoth(site, round++);
        waitedMs = 0;
      }
      await sleep(clock, isComparing ? COMPARING_PAUSE_MS : PAUSE_MS, signal);
      waitedMs += PAUSE_MS;
    }
    this.#asking.delete(id);
  }

  /** Both answers count at the same moment, so that a report has both or none. */
  async #askBoth(site: SiteOrder, round: number): Promise<void> {
    const { new: fresh = [], old = [] } = site.trial ?? {};
    const [ofNew, ofOld] = await Promise.all([
      this.#ask(site, fresh[round % fresh.length]),
      this.#ask(site, old[round % old.length]),
    ]);
    const counts = this.countsOf(site.id);
    this.#counts.set(site.id, { new: added(counts.new, ofNew), old: added(counts.old, ofOld) });
  }

  async #ask(site: SiteOrder, taskId: TaskId | undefined): Promise<Counts> {
    const { model } = this.#options;
    const [route] = site.routes;
    const ingress = model.ingress();
    const member =
      ingress && model.tasksOf(site.id, ingress.id).find((one) => one.taskId === taskId);
    const target = route && member && targetsOf(route, site.detours)(member.taskId);
    const endpoint = member && target && endpointOf(member, target.port);
    if (route === undefined || endpoint === undefined) return [0, 0];
    const asked = askedRouteOf({ ...route, protocol: target?.protocol ?? route.protocol }, site);
    const reply = await askTask(this.#options, endpoint, asked);
    // The task or its node may be gone, which is no answer of the version.
    if (reply === "silent" || reply === "broken") return [0, 0];
    return [1, Number(reply === "error")];
  }
}

function added(counts: Readonly<Counts>, more: Counts): Counts {
  return [counts[0] + more[0], counts[1] + more[1]];
}
