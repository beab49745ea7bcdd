/** Migrates the documents in the folder of a process task. */

type Document = Readonly<Record<string, unknown>>;

/**
 * 0.1.0 ran every task unconfined, as the agent's user. A task that it has only prepared must not
 * start that way, so its command fails, and a confined task replaces it.
 */
function migrateLaunch(stored: Document): Document {
  return stored["root"] === undefined ? { ...stored, root: null, argv: ["/bin/false"] } : stored;
}

/** No process has this id. */
const ENDED_SHIM = { pid: 0, startTicks: "" };

/** The agent can't talk to the keeper of 0.1.0. It ends a task without a shim, which is then replaced. */
function migrateStart(stored: Document): Document {
  return stored["shim"] === undefined ? { ...stored, shim: ENDED_SHIM } : stored;
}

const WENT_DOWN =
  /^the machine or the (keeper|shim) of the process went down; its exit code is unknown$/;

/** Until 0.4.0, only the error said that the exit code is a guess. */
function migrateExit(stored: Document): Document {
  return WENT_DOWN.test(String(stored["error"])) ? { ...stored, wentDown: true } : stored;
}

const STEPS = {
  "launch.json": migrateLaunch,
  "state.json": migrateStart,
  "exit.json": migrateExit,
} as const;

export function migrateProcessDocument(name: keyof typeof STEPS, stored: Document): unknown {
  return STEPS[name](stored);
}
