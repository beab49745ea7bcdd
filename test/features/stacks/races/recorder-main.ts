/** Prints the lines that the containers send, each one whole. */
import { createServer } from "node:net";
import { createInterface } from "node:readline";

createServer((socket) => {
  createInterface({ input: socket })
    .on("line", (line) => console.log(line))
    .on("error", () => socket.destroy()); // a killed container resets its connection
}).listen(7000);
