/** Answers of the fake engine and manager. */
import type { IncomingMessage, RequestListener } from "node:http";
import type { Duplex } from "node:stream";
import { readUpgradeBody } from "../../http/upgrade-body-driver.ts";

export const engine: RequestListener = (request, response) => {
  const path = request.url ?? "";
  if (path === "/_ping") {
    response.setHeader("Api-Version", "1.41");
    response.setHeader("Builder-Version", "2");
    response.end("OK");
  } else if (path.endsWith("/info")) {
    response.end('{"Name":"vm","ServerVersion":"20.10.24","Swarm":{"LocalNodeState":"inactive"}}');
  } else if (path.includes("/networks") && request.method === "GET") {
    response.end('[{"Id":"1","Name":"bridge"},{"Id":"2","Name":"both"}]');
  } else if (path.includes("/networks/prune")) {
    response.end(JSON.stringify({ NetworksDeleted: [path] }));
  } else if (path.includes("/events")) {
    response.write('{"Type":"conta');
    response.end('iner"}\n');
  } else {
    let body = "";
    request.setEncoding("utf8");
    request.on("data", (part) => {
      body += part;
    });
    request.on("end", () => {
      response.setHeader("Content-Type", "application/json");
      const { "content-length": length } = request.headers;
      response.end(JSON.stringify({ method: request.method, path, body, length }));
    });
  }
};

/** Sends back the announced body, then the stream. */
export const echo = (request: IncomingMessage, socket: Duplex, head: Buffer): void => {
  if (request.url?.includes("missing") === true) {
    socket.end('HTTP/1.1 404 Not Found\r\nContent-Length: 20\r\n\r\n{"message":"missing"}');
    return;
  }
  socket.write(
    `HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nX-Path: ${request.url}\r\n\r\n`,
  );
  readUpgradeBody(request).then(
    (body) => {
      socket.write(Buffer.concat([body, head]));
      socket.pipe(socket);
    },
    () => socket.destroy(),
  );
};

export const manager: RequestListener = (request, response) => {
  if (request.url?.includes("/networks/prune") === true) {
    response.end(JSON.stringify({ NetworksDeleted: [request.url] }));
    return;
  }
  if (request.url === "/skep/v1/swarm-info") response.end('{"Nodes":3,"Managers":1}');
  else if (request.url?.endsWith("/networks") === true) {
    response.end('[{"Id":"2","Name":"both","Scope":"swarm"}]');
  } else if (request.url?.includes("/events") === true) response.end('{"Type":"service"}\n');
  else response.end(JSON.stringify({ manager: request.url }));
};
