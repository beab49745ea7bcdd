/** An application that needs sticky sessions: socket.io, and a script that only its version has. */
import { createServer } from "node:http";
import { hostname } from "node:os";
import { Server } from "socket.io";
import { SITE_PORT } from "./echo.ts";

const SCRIPT = `/app-${process.env["VERSION"] ?? "1"}.js`;

const web = createServer(({ url }, response) => {
  if (url === "/") response.end(SCRIPT);
  else response.writeHead(url === SCRIPT ? 200 : 404).end();
});
new Server(web, { serveClient: false }).on("connection", (socket) => {
  socket.on("who", (answer) => answer(hostname()));
});
process.on("SIGTERM", () => process.exit(0));
web.listen(SITE_PORT, "::");
