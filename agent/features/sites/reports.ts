/** Sets the edge's rows of both topics, and skips those that have not changed. */

import type { Rows } from "../../../shared/domain/topic.ts";
import type { CertificateReport } from "../../../shared/features/sites/certificates-topic.ts";
import {
  EDGE_KEY,
  type EdgeReport,
  type LoadReport,
  loadKey,
  MAX_REPORTED_TASKS,
  type SitesReport,
  type TasksReport,
  tasksKey,
} from "../../../shared/features/sites/sites-topic.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import type { NodeTopic } from "../../session/node-topic.ts";

type Load = Omit<LoadReport, "kind">;
type Answers = Omit<TasksReport, "kind" | "ready">;

const MAX_TEXT_LENGTH = 500;

export class Reports {
  readonly #sites: NodeTopic<SitesReport>;
  readonly #certificates: NodeTopic<CertificateReport>;
  readonly #onProblem: (problem: string) => void;
  /** Holds each service that has a row, with its last load. */
  readonly #services = new Map<ServiceId, Load | undefined>();
  #problem = "";
  #certificateKeys: readonly string[] = [];
  #certificateInputs: readonly unknown[] = [];

  /** @param onProblem is called once for each new problem */
  constructor(
    sites: NodeTopic<SitesReport>,
    certificates: NodeTopic<CertificateReport>,
    onProblem: (problem: string) => void,
  ) {
    this.#sites = sites;
    this.#certificates = certificates;
    this.#onProblem = onProblem;
  }

  edge(report: EdgeReport | undefined): void {
    const problem = plainLine(report?.problem ?? "", MAX_TEXT_LENGTH);
    if (problem !== "" && problem !== this.#problem) this.#onProblem(problem);
    this.#problem = problem;
    this.#sites.report(EDGE_KEY, report && { ...report, problem });
  }

  /** @param answers has the counts in the order of `tasks` */
  tasks(id: ServiceId, tasks: readonly TaskId[], answers: Answers = {}): void {
    this.#services.set(id, this.#services.get(id));
    const ready = tasks.slice(0, MAX_REPORTED_TASKS);
    this.#sites.report(tasksKey(id), { kind: "tasks", ready, ...answers });
  }

  load(id: ServiceId, load: Load): void {
    const { open, total, errors, held } = this.#services.get(id) ?? {};
    const hasSameCounts = total === load.total && errors === load.errors;
    if (hasSameCounts && open === load.open && held === load.held) return;
    this.#services.set(id, load);
    this.#sites.report(loadKey(id), { kind: "load", ...load });
  }

  keepOnly(sites: ReadonlyMap<ServiceId, unknown>): void {
    for (const id of this.#services.keys()) {
      if (sites.has(id)) continue;
      this.#services.delete(id);
      this.#sites.report(tasksKey(id), undefined);
      this.#sites.report(loadKey(id), undefined);
    }
  }

  /** Calls `rowsOf` only if one of its inputs is another value than the last time. */
  certificates(inputs: readonly unknown[], rowsOf: () => Rows<CertificateReport>): void {
    const before = this.#certificateInputs;
    if (inputs.length === before.length && inputs.every((one, at) => one === before[at])) return;
    this.#certificateInputs = inputs;
    const rows = rowsOf();
    for (const key of this.#certificateKeys) {
      if (!rows.has(key)) this.#certificates.report(key, undefined);
    }
    for (const [key, { inForce, error }] of rows) {
      const short = error && { error: plainLine(error, MAX_TEXT_LENGTH) };
      this.#certificates.report(key, { inForce, ...short });
    }
    this.#certificateKeys = [...rows.keys()];
  }
}
