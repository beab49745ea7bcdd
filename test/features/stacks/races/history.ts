/** What the clients did and the containers recorded. Times are the machine's uptime in seconds. */

export interface Command {
  /** Like "r3 ann". */
  readonly name: string;
  readonly stack: string;
  /** Like "up as a login". */
  readonly what: string;
  /** Its own content. A rollback without `--to` may mean any of several. */
  readonly contents: readonly string[];
  /** The host whose skepd it talks to. */
  readonly manager: string;
  /** For the cluster, the command begins between its spawn and its first output or its end. */
  readonly spawned: number;
  readonly begunBy: number;
  readonly ended: number;
  readonly code: number | "killed";
  readonly output: string;
}

/** The life of one container, by its own lines. */
export interface Life {
  readonly stack: string;
  readonly service: "web" | "migrate";
  readonly content: string;
  readonly first: number;
  readonly last: number;
  /** A migration has printed its last line. */
  readonly isDone: boolean;
}

/** Lasts from the kill of the leader's skepd until all nodes are ready, and it takes logins again. */
export interface Election {
  readonly killed: string;
  readonly began: number;
  readonly ended: number;
}

export interface History {
  readonly commands: readonly Command[];
  readonly lives: readonly Life[];
  readonly elections: readonly Election[];
}

/** Such a content migrates, but its server never passes the health check. */
export function isSick(content: string): boolean {
  return content.endsWith("-sick");
}

/** @param text lines of `TIME CONTAINER STACK SERVICE CONTENT EVENT` */
export function parseLives(text: string): readonly Life[] {
  const lives = new Map<string, Life>();
  for (const line of text.split("\n").slice(0, -1)) {
    const [time, container, stack, service, content, event] = line.split(" ");
    if (event === undefined || (service !== "web" && service !== "migrate"))
      throw new Error(`a container has recorded ${JSON.stringify(line)}: expected six words`);
    const last = Number(time);
    const first = lives.get(container)?.first ?? last;
    lives.set(container, { stack, service, content, first, last, isDone: event === "done" });
  }
  return [...lives.values()];
}

export function describeCommand({ name, what, stack, contents, code }: Command): string {
  const end = code === "killed" ? code : `exit ${code}`;
  return `${name}: ${what} of ${stack} with ${contents.join(" or ")}, ${end}`;
}

export function describeLife({ stack, service, content }: Life): string {
  return `${stack}_${service} with ${content}`;
}

/** Lists everything by its start, with the output of the commands that `isShown` chooses. */
export function describeHistory(
  { commands, lives, elections }: History,
  isShown: (command: Command) => boolean,
): string {
  const rows = [
    ...commands.map((one) => {
      // BuildKit numbers its steps with "#".
      const lines = isShown(one) ? one.output.split("\n").filter((line) => /^[^#]/.test(line)) : [];
      const output = lines.map((line) => `\n\t\t| ${line}`).join("");
      return { from: one.spawned, to: one.ended, text: describeCommand(one) + output };
    }),
    ...lives.map((one) => ({ from: one.first, to: one.last, text: `    ${describeLife(one)}` })),
    ...elections.map((one) => ({
      from: one.began,
      to: one.ended,
      text: `${one.killed} is killed`,
    })),
  ].sort((a, b) => a.from - b.from);
  const since = (time: number): string => (time - rows[0].from).toFixed(1).padStart(6);
  return rows.map(({ from, to, text }) => `${since(from)} ${since(to)}  ${text}`).join("\n");
}
