// A BullMQ application. README.md has its commands.
const { Queue, Worker } = require("bullmq");
const Redis = require("ioredis");

const [command, jobs] = process.argv.slice(2);
const connection = new Redis({ host: "queue", maxRetriesPerRequest: null });
const options = { connection, prefix: process.env.PREFIX };
const log = (event, id, atMs = Date.now()) =>
  connection.rpush("log:bullmq", `${event} ${id} ${atMs}`);

async function perform({ data: { id, seconds, retry }, attemptsMade }) {
  await log("start", id);
  if (retry && attemptsMade === 0) throw new Error("the first attempt fails");
  await new Promise((resolve) => setTimeout(resolve, seconds * 1000));
  await log("done", id);
}

async function produce() {
  const queue = new Queue("mail", options);
  if (command === "pause") await queue.pause();
  if (command === "resume") await queue.resume();
  for (const job of JSON.parse(jobs ?? "[]")) {
    const { priority, delay, retry } = job;
    await log("due", job.id, Date.now() + delay * 1000);
    await queue.add("job", job, {
      priority,
      delay: delay * 1000,
      attempts: 2,
      backoff: retry * 1000,
    });
  }
}

if (command === "work") {
  const worker = new Worker("mail", perform, options);
  process.on("SIGTERM", () => worker.close().then(() => process.exit()));
} else void produce().then(() => process.exit());
