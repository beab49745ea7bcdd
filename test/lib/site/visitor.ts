/** A client of sites on another machine: a process in a station's network that takes calls. */
import { type ChildProcess, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { Station } from "../hosts.ts";
import type { Load, Tally } from "./visitor/loads.ts";
import type { Calls } from "./visitor/main.ts";
import type { Answer, Visit } from "./visitor/request.ts";

const MAIN = fileURLToPath(new URL("./visitor/main.ts", import.meta.url));

type Reply = { readonly id: number; readonly value?: unknown; readonly error?: string };

export class Visitor {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (reply: Reply) => void>();
  #calls = 0;

  constructor(station: Pick<Station, "enter">) {
    const [command = "", ...words] = [...station.enter, process.execPath, MAIN];
    this.#child = spawn(command, words, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
    this.#child.on("message", (reply: Reply) => this.#waiting.get(reply.id)?.(reply));
    this.#child.once("exit", () => {
      for (const [id, settle] of this.#waiting) settle({ id, error: "the visitor has ended" });
    });
  }

  call<Name extends keyof Calls>(
    name: Name,
    ...args: Parameters<Calls[Name]>
  ): Promise<Awaited<ReturnType<Calls[Name]>>> {
    const id = this.#calls++;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, ({ value, error }) => {
        this.#waiting.delete(id);
        if (error === undefined) resolve(value as never);
        else reject(new Error(error));
      });
      this.#child.send({ id, name, args }, (error) => error && reject(error));
    });
  }

  request(visit: Visit): Promise<Answer> {
    return this.call("request", visit);
  }

  /** Keeps the loads up while `change` runs. */
  async during(loads: readonly Load[], change: () => Promise<unknown>): Promise<Tally> {
    const index = await this.call("startLoads", loads);
    const stop = (): Promise<Tally> => this.call("stopLoads", index);
    try {
      await change();
    } catch (error) {
      await stop();
      throw error;
    }
    return stop();
  }

  stop(): void {
    this.#child.kill();
  }
}
