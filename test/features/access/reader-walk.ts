/**
 * Calls every route in the table of routes as a login that only reads, and looks for a marker in
 * the answers. A new route is called without a change here.
 */
import { type RequestOptions, request } from "node:https";
import { ROUTE_TABLE } from "../../../shared/domain/gen/routes.ts";

export interface Reply {
  readonly status: number;
  readonly text: string;
}

/** Sends a request without a body. It must end a stream itself, and return what has arrived. */
export type AskAsReader = (method: string, target: string) => Promise<Reply>;

const STREAM_MS = 1_500;

/**
 * @param to the port for logins with `cert` and `key`, or the page's port with a token's header
 * @param prefix `/api` for the page
 */
export function askOverTls(to: RequestOptions, prefix = ""): AskAsReader {
  return (method, target) =>
    new Promise((resolve, reject) => {
      const sent = request({ ...to, method, path: prefix + target, agent: false }, (answer) => {
        let text = "";
        const end = (): void => {
          clearTimeout(timer);
          resolve({ status: answer.statusCode ?? 0, text });
          sent.destroy();
        };
        const timer = setTimeout(end, STREAM_MS);
        answer.on("data", (chunk) => {
          text += chunk;
        });
        answer.on("end", end).on("error", reject);
      });
      sent.on("error", reject).end();
    });
}

/** What the cluster has, by name or id. A walk asks about each. */
export interface Subjects {
  readonly stacks: readonly string[];
  /** Ids, because the charts take no names. */
  readonly services: readonly string[];
  /** Ids, and names like `web.1`, which the calls on containers take. */
  readonly tasks: readonly string[];
  readonly nodes: readonly string[];
  readonly networks: readonly string[];
  readonly secrets: readonly string[];
  readonly configs: readonly string[];
  readonly volumes: readonly string[];
  /** Moments of the cluster's past. The last one must not be in its future. */
  readonly timesMs: readonly number[];
}

export interface Answer extends Reply {
  /** As in the table, like `GET /services/:id`. */
  readonly route: string;
  readonly target: string;
  /** True if the table lets the role `read` call the route. */
  readonly isForReaders: boolean;
}

/** skepd passes these on to a task's node, so the table lacks them. */
const CONTAINER_ROUTES = [
  ...["json", "logs", "stats"].map((call) => ({ call, access: "read" })),
  ...["top", "archive", "changes", "export"].map((call) => ({ call, access: "deploy" })),
].map(({ call, access }) => ({ method: "GET", path: `/containers/:id/${call}`, access }));

/** Turns on all that an answer can add. A route ignores the parameters that it lacks. */
const EVERYTHING =
  "status=1&insertDefaults=1&verbose=1&values=true&stdout=1&stderr=1&details=1&stream=0&size=1";

function queriesFor(path: string, { stacks, services, tasks, timesMs }: Subjects): string[] {
  const [first, last] = [Math.min(...timesMs), Math.max(...timesMs)];
  const range = `from=${first - 3_600_000}&to=${last + 1}`;
  const queries: Record<string, string[]> = {
    "/events": [`since=1&until=${Math.floor(last / 1000)}`],
    "/skep/v1/live/at": timesMs.map((ms) => `time=${ms}`),
    "/skep/v1/live/timeline": [range],
    "/skep/v1/live/usage": [`by=service&${range}`],
    "/skep/v1/live/activity": services.map((id) => `service=${id}&${range}`),
    "/skep/v1/http/logs": ["status=2xx", ...stacks.map((name) => `status=2xx&name=${name}`)],
    "/skep/v1/logs": stacks.map((name) => `name=${name}`),
    "/skep/v1/problems": ["", "indispensable=1"],
    "/skep/v1/stacks/:id/difference": [1, 2, 3, 4].map((from) => `from=${from}&to=${from + 1}`),
    "/skep/v1/top": ["", "by=task", "by=node"],
    "/skep/v1/usage": tasks.map((id) => `task=${id}`),
    "/skep/v1/volumes": ["", ...services.map((id) => `service=${id}`)],
  };
  return queries[path] ?? [""];
}

/** The segment before a path's parameter names its kind. An unknown kind gets every subject. */
function namesFor(path: string, { timesMs: _, ...subjects }: Subjects): readonly string[] {
  const kind = /([\w-]+)\/[:*]/.exec(path)?.[1];
  if (kind === undefined) return [""];
  const { services, tasks } = subjects;
  const known: Record<string, readonly string[]> = {
    ...subjects,
    containers: tasks,
    scale: services,
    schedules: services,
    trace: tasks,
    why: [...services, ...tasks],
    page: ["index.html"],
  };
  return known[kind] ?? Object.values(subjects).flat();
}

/** Also calls the routes of other roles, writes too, which must refuse the reader. */
export async function walkAsReader(ask: AskAsReader, subjects: Subjects): Promise<Answer[]> {
  const answers: Answer[] = [];
  for (const { method, path, access } of [...ROUTE_TABLE, ...CONTAINER_ROUTES]) {
    const isForReaders = access === "read";
    const names = namesFor(path, subjects).slice(0, isForReaders ? undefined : 1);
    for (const name of names) {
      for (const query of queriesFor(path, subjects)) {
        const filled = path.replace(/\*$/, "*/unknown").replaceAll(/:\w+|\*/g, name);
        const own = new URLSearchParams(query);
        const others = EVERYTHING.split("&").filter((pair) => !own.has(pair.split("=")[0]));
        const target = `${filled}?${[query, ...others].filter(Boolean).join("&")}`;
        const { status, text } = await ask(method === "*" ? "GET" : method, target);
        answers.push({ route: `${method} ${path}`, target, isForReaders, status, text });
      }
    }
  }
  return answers;
}

/** Returns a line for each answer that has the marker, also in Base64, with the text around it. */
export function leaksOf(marker: string, answers: readonly Answer[]): string[] {
  const decoded = (text: string): string =>
    text.replaceAll(/[A-Za-z\d+/]{8,}/g, (run) => Buffer.from(run, "base64").toString("latin1"));
  return answers.flatMap(({ route, text }) => {
    const whole = `${text} ${decoded(text)}`;
    const at = whole.indexOf(marker);
    return at < 0 ? [] : `${route}: ${whole.slice(Math.max(0, at - 60), at + marker.length + 40)}`;
  });
}

/** Lists the readers' routes that never answered with 200, of which the walk proves little. */
export function unansweredRoutes(answers: readonly Answer[]): string[] {
  const answered = new Set(answers.flatMap(({ route, status }) => (status === 200 ? route : [])));
  const all = answers.flatMap(({ route, isForReaders }) => (isForReaders ? route : []));
  return [...new Set(all)].filter((route) => !answered.has(route));
}

/** Lists the routes of other roles that have not refused the reader. */
export function unrefusedRoutes(answers: readonly Answer[]): string[] {
  return answers.flatMap(({ route, isForReaders, status }) =>
    isForReaders || status >= 400 ? [] : route,
  );
}
