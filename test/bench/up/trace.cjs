// Loaded with --require: prints the requests and child processes of `skep`, in ms since its start.
const { subscribe } = require("node:diagnostics_channel");
const { writeSync } = require("node:fs");

const now = () => performance.now().toFixed(0).padStart(6);
const began = new Map();

subscribe("http.client.request.start", ({ request }) => began.set(request, now()));
subscribe("http.client.response.finish", ({ request }) => {
  const path = request.path.slice(0, 70);
  writeSync(2, `${began.get(request)} ${now()}  ${request.method} ${path}\n`);
});
subscribe("child_process", ({ process: child }) => {
  const since = now();
  child.on("close", () => writeSync(2, `${since} ${now()}  ${child.spawnargs.join(" ")}\n`));
});
process.on("exit", () => writeSync(2, `${now()}         exit\n`));
