/** Finds the devices that this node's engine can give to containers, and those for one task. */

import {
  deviceNeedsOf,
  gpusNamed,
  isCdiName,
  lackOf,
  MAX_REPORTED,
  ownDevicesOf,
} from "../../../shared/domain/devices/node-devices.ts";
import type { NodeDevices, Task } from "../../../shared/domain/objects.ts";
import type { FromLabels } from "../../../shared/domain/spec.ts";
import type { EngineInfo } from "../../engine/engine-types.ts";
import { TaskRejected } from "../runtime.ts";
import type { HostFiles } from "./host-files-driver.ts";

const MAX_ASKED_PATHS = 32;

export class EngineDevices {
  readonly #files: HostFiles | undefined;
  /** Paths that tasks asked for and did not find, oldest first. Each report checks them again. */
  readonly #asked = new Set<string>();

  /** @param files undefined if the engine runs on another machine */
  constructor(files: HostFiles | undefined) {
    this.#files = files;
  }

  async report(info: EngineInfo): Promise<NodeDevices> {
    const listed = (await this.#files?.listDevices()) ?? { paths: [], unlistedFolders: ["/dev"] };
    return {
      ...listed,
      missingPaths: await this.#missing([...this.#asked].sort()),
      hasCdi: (info.CDISpecDirs ?? []).length > 0,
      cdi: (await this.#cdiNames(info)).toSorted().slice(0, MAX_REPORTED.others),
      runtimes: Object.keys(info.Runtimes ?? {})
        .sort()
        .slice(0, MAX_REPORTED.others),
    };
  }

  /**
   * Returns the CDI names of the task's own and shared devices.
   * @param askEngine is called only for a task that needs devices
   * @throws TaskRejected if the node lacks one of its devices
   */
  async namesFor(
    task: Task,
    fromLabels: FromLabels | undefined,
    askEngine: () => Promise<EngineInfo>,
  ): Promise<readonly string[]> {
    const own = ownDevicesOf(task);
    const shared = deviceNeedsOf(fromLabels);
    if (shared === undefined && own.length === 0) return [];
    const { paths = [], cdi = [], gpus = [], runtime = "" } = shared ?? {};
    const missingPaths = await this.#missing(paths);
    for (const path of missingPaths) this.#remember(path);
    const report = await this.report(await askEngine());
    const needs = { paths, cdi: [...own, ...cdi], gpus, runtime };
    // The look at each path is exact, also where the list is not.
    const lack = lackOf(needs, { ...report, missingPaths, unlistedFolders: ["/dev"] });
    if (lack !== undefined) throw new TaskRejected(`this node lacks ${lack}`);
    return [...new Set([...needs.cdi, ...gpus.flatMap((id) => gpusNamed(id, report))])];
  }

  #remember(path: string): void {
    this.#asked.delete(path);
    this.#asked.add(path);
    for (const old of [...this.#asked].slice(0, -MAX_ASKED_PATHS)) this.#asked.delete(old);
  }

  async #missing(paths: readonly string[]): Promise<readonly string[]> {
    const missing: string[] = [];
    for (const path of paths) if ((await this.#files?.has(path)) === false) missing.push(path);
    return missing;
  }

  /**
   * Engines before API 1.50 list no devices, so the specs' files name them. No engine notices that
   * a card has gone while its spec remains.
   */
  async #cdiNames({ CDISpecDirs, DiscoveredDevices }: EngineInfo): Promise<readonly string[]> {
    const inFiles = await this.#files?.cdiDevices(CDISpecDirs ?? []);
    const listed = DiscoveredDevices?.filter(({ Source }) => Source === "cdi").map(({ ID }) => ID);
    const names = (listed ?? [...(inFiles?.keys() ?? [])]).filter(isCdiName);
    const filesOf = (name: string): readonly string[] => inFiles?.get(name)?.files ?? [];
    const missing = new Set(await this.#missing([...new Set(names.flatMap(filesOf))]));
    return names.filter((name) => !filesOf(name).some((path) => missing.has(path)));
  }
}
