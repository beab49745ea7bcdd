// Passes TCP from 127.0.0.1:PORT to HOST:22 with a delay, and writes the round trips so far to FILE.
// What the client sends is one round trip later than the latest answer that has reached it.
const { writeFileSync } = require("node:fs");
const { connect, createServer } = require("node:net");

const [port, host, roundTripMs, file] = process.argv.slice(2);
const reached = { server: 0, client: 0 };

function pass(from, to, receiver, roundOf) {
  const later = (action) => setTimeout(action, Number(roundTripMs) / 2);
  from.on("error", () => {}).on("close", () => later(() => to.end()));
  from.on("data", (data) => {
    const round = roundOf();
    later(() => {
      to.write(data);
      if (round <= reached[receiver]) return;
      reached[receiver] = round;
      if (receiver === "client") writeFileSync(file, `${round}\n`, { flag: "r+" });
    });
  });
}

writeFileSync(file, "0\n");
createServer({ noDelay: true }, (client) => {
  const server = connect({ host, port: 22, noDelay: true });
  pass(client, server, "server", () => reached.client + 1);
  pass(server, client, "client", () => reached.server);
}).listen(Number(port), "127.0.0.1", () => console.log("listens"));
