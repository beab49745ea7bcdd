/** Parses one node's answer to a search. The node may lie, and can then spoil only its own lines. */
import {
  EntryParser,
  type FoundLine,
  type LogRemark,
  type LogTask,
  parseLogTask,
} from "../../../shared/features/logs/search.ts";
import { conform, list, refuse, show, string } from "../../../shared/util/document.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{9}Z$/;
const MAX_TASKS = 300_000;
/** Of each kind, so that no flood of one hides the other. */
const MAX_REMARKS = 50;
const MAX_REMARK_LENGTH = 600;

export class NodeAnswer {
  readonly tasks: Map<string, LogTask> = new Map();
  readonly remarks: LogRemark[] = [];
  /** Undefined until the node has begun its search. */
  names: readonly string[] | undefined;
  /** Why the node refuses the pattern. */
  refusal: string | undefined;
  hasEnded = false;
  readonly #parser = new EntryParser();
  readonly #mayHave: (taskId: string) => boolean;
  readonly #serviceIds: ReadonlySet<string> | undefined;

  /**
   * @param mayHave is false for a task that the cluster lists on another node
   * @param serviceIds as in the search
   */
  constructor(mayHave: (taskId: string) => boolean, serviceIds?: readonly string[]) {
    this.#mayHave = mayHave;
    this.#serviceIds = serviceIds && new Set(serviceIds);
  }

  /** Returns the lines in this piece of the answer. Throws for anything that no node would send. */
  push(piece: string): readonly FoundLine[] {
    const lines: FoundLine[] = [];
    for (const entry of this.#parser.push(piece)) {
      const fields = (entry ?? {}) as Readonly<Record<string, unknown>>;
      if (fields["kind"] === "line") lines.push(this.#lineOf(fields));
      else this.#take(fields);
    }
    return lines;
  }

  remark(kind: LogRemark["kind"], text: string): void {
    if (this.remarks.filter((one) => one.kind === kind).length >= MAX_REMARKS) return;
    this.remarks.push({ kind, text: plainLine(text, MAX_REMARK_LENGTH) });
  }

  #take(entry: Readonly<Record<string, unknown>>): void {
    const { kind, names, text } = entry;
    if (kind === "start") this.names = conform(names, list(string), "names");
    else if (kind === "task") this.#addTask(parseLogTask(entry));
    else if (kind === "end") this.hasEnded = true;
    else if (kind === "dropped" || kind === "missing") {
      this.remark(kind, conform(text, string, "text"));
    } else if (kind === "refused") {
      this.refusal = plainLine(conform(text, string, "text"), MAX_REMARK_LENGTH);
    }
    // A newer node may send other kinds.
  }

  #addTask(task: LogTask): void {
    if (this.#serviceIds?.has(task.serviceId) === false) {
      // What else the node has said may be about other stacks too.
      this.remarks.length = 0;
      this.names = [];
      refuse("", "it did not keep to the login's stacks");
    }
    if (this.tasks.size >= MAX_TASKS) refuse("tasks", `expected at most ${MAX_TASKS}`);
    if (!this.#mayHave(task.id)) refuse("task", `${task.id} belongs to another node`);
    this.tasks.set(task.id, task);
  }

  #lineOf({ time, task, stream, text }: Readonly<Record<string, unknown>>): FoundLine {
    if (typeof time !== "string" || !TIME.test(time))
      refuse("time", `${show(time)}: expected a time`);
    if (typeof task !== "string" || !this.tasks.has(task))
      refuse("task", `${show(task)} is unknown`);
    if (typeof text !== "string" || text.includes("\n")) refuse("text", "expected one line");
    return { kind: "line", time, task, stream: stream === "stderr" ? stream : "stdout", text };
  }
}
