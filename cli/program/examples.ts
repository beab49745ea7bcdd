/** The examples that end the help of the commands of daily use. docs/reference/skep.md has them too. */

type Example = readonly [line: string, purpose: string];

export const EXAMPLES: Readonly<Record<string, readonly Example[]>> = {
  up: [
    ["skep up", "Deploy this folder's Compose file"],
    ["skep up -f prod.yaml shop", "Deploy another file as the stack shop"],
    ["skep up --prune", "Also remove services that the file lacks"],
    ["skep up --rollback --timeout 2m", "Roll back if the new version fails"],
    ["skep up shop --images-from staging", "Deploy the images that staging runs"],
  ],
  down: [
    ["skep down", "Remove this folder's stack, and keep its volumes"],
    ["skep down --yes shop", "Remove the stack shop without asking"],
    ["skep down --volumes", "Also delete the volumes that the stack created"],
  ],
  ps: [
    ["skep ps", "List the tasks of the whole cluster"],
    ["skep ps shop", "List the tasks of the stack shop"],
    ["skep ps --all shop_web", "Include a service's stopped and replaced tasks"],
  ],
  logs: [
    ["skep logs -f web", "Follow the output of a service"],
    ["skep logs -n 100 -t web", "Show the last lines, with timestamps"],
    ["skep logs shop --since 2d --grep error", "Search two days of a stack's output"],
  ],
  status: [
    ["skep status", "List the problems, with the next steps"],
    ["skep status --fail-on critical", "Exit with 0 if there are only warnings"],
    ["skep status --without host-2", "Show what the loss of a node would cost"],
  ],
  exec: [
    ["skep exec -it web sh", "Open a shell in one of the service's tasks"],
    ["skep exec shop_web.2 env", "Run a command in the second replica"],
    ["skep exec -i db psql < shop.sql", "Send a file to the command's input"],
  ],
  run: [
    ["skep run web sh", "Open a shell in a new container"],
    ["skep run --build web ./migrate", "Build the image, and run a command in it"],
    ["skep run -d web ./reindex", "Start a long command, and do not wait"],
  ],
  scale: [
    ["skep scale web=3", "Run three replicas, and wait for them"],
    ["skep scale -d web=3 worker=10", "Scale two services, and do not wait"],
  ],
  restart: [
    ["skep restart", "Replace the tasks of this folder's stack"],
    ["skep restart web worker", "Replace the tasks of two services"],
  ],
  stop: [
    ["skep stop", "Stop this folder's stack"],
    ["skep stop worker", "Stop one service"],
  ],
  start: [
    ["skep start", "Start this folder's stack"],
    ["skep start web", "Start a service, and the services that it depends on"],
  ],
  ui: [
    ["skep ui", "Open the page in a browser, until Ctrl-C"],
    ["skep ui --no-open --port 8080", "Serve it on that port, and print its address"],
  ],
};

/** Returns a line for each example, with its purpose as a comment of the shell. */
export function exampleLines(command: string): readonly string[] {
  const examples = EXAMPLES[command] ?? [];
  const width = Math.max(...examples.map(([line]) => line.length));
  return examples.map(([line, purpose]) => `${line.padEnd(width)}  # ${purpose}`);
}
