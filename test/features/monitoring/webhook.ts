/** A server on the router, which gets Alertmanager's messages, Skep's own, and the heartbeat. */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { wordingOf } from "../../../manager/features/notify/wording.ts";
import { ROUTER_ADDRESS } from "../../lib/hosts/lan.ts";
import type { Machines } from "../../lib/hosts/machines.ts";
import type { Run } from "../../programs/program.ts";

const PORT = 8099;
const SERVER = `http.createServer(async (request, response) => {
  const body = Buffer.concat(await request.toArray()).toString();
  console.log(JSON.stringify({ path: request.url, body }));
  response.end();
}).listen(${PORT})`;

export const SENDERS = ["alertmanager", "skep"] as const;
export type Sender = (typeof SENDERS)[number];

/** What a message says of one alert or problem. */
export interface Alarm {
  readonly sender: Sender;
  readonly atMs: number;
  readonly id: string;
  readonly isResolved: boolean;
  readonly text: string;
  /** Only Skep's messages have a next step. */
  readonly advice?: string;
  /** Only Alertmanager has groups. */
  readonly groupKey?: string;
}

export class Webhook {
  readonly alarms: Alarm[] = [];
  readonly heartbeatsMs: number[] = [];
  readonly #run: Run;

  constructor(run: Run, { enterRouter }: Machines) {
    this.#run = run;
    const [command, ...args] = [...enterRouter, process.execPath, "-e", SERVER];
    const child = spawn(command, args, { stdio: ["ignore", "pipe", "inherit"] });
    run.atEnd(() => child.kill());
    createInterface(child.stdout).on("line", (line) => {
      const { path, body } = JSON.parse(line);
      if (path === "/heartbeat") this.heartbeatsMs.push(Date.now());
      else if (path === "/skep") this.#fromSkep(JSON.parse(body));
      else this.#fromAlertmanager(JSON.parse(body));
    });
  }

  urlFor(sender: Sender | "heartbeat"): string {
    return `http://${ROUTER_ADDRESS}:${PORT}/${sender}`;
  }

  /** The alarms whose last message was not their end. */
  get open(): readonly Alarm[] {
    const last = new Map(this.alarms.map((alarm) => [`${alarm.sender} ${alarm.id}`, alarm]));
    return [...last.values()].filter(({ isResolved }) => !isResolved);
  }

  #fromAlertmanager({ alerts, groupKey, status: ofGroup }): void {
    const atMs = Date.now();
    for (const { status, fingerprint: id, labels, annotations } of alerts) {
      const text = `${labels.alertname} (${labels.severity}): ${annotations.summary} ${annotations.description}`;
      const isResolved = status === "resolved";
      this.#run.note(`  Alertmanager> [${status}] ${text}`);
      this.alarms.push({ sender: "alertmanager", atMs, id, isResolved, text, groupKey });
    }
    if (ofGroup !== "resolved") return;
    // An Alertmanager that has just started may end a group without knowing all its alerts, and
    // the others then send nothing more.
    for (const alarm of this.open.filter((one) => one.groupKey === groupKey))
      this.alarms.push({ ...alarm, atMs, isResolved: true });
  }

  /** Prints the message as a chat would get it. */
  #fromSkep({ data: news, timestamp }): void {
    const { paragraphs } = wordingOf({ id: "", createdMs: Date.parse(timestamp), news });
    for (const list of ["started", "worsened", "improved", "ended", "passed"]) {
      for (const { id, title, impact, next } of news[list] ?? []) {
        const text = [impact?.summary, title, impact?.outlook].filter(Boolean).join(". ");
        const isResolved = list === "ended" || list === "passed";
        const advice = JSON.stringify(next);
        this.alarms.push({ sender: "skep", atMs: Date.now(), id, isResolved, text, advice });
      }
    }
    for (const { heading, lines, choice } of paragraphs) {
      const all = [heading, ...lines, ...choice.flatMap(({ text, command }) => [text, command])];
      this.#run.note(`  Skep> ${all.join("\n               ")}`);
    }
  }
}
