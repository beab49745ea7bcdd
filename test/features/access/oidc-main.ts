/** Runs the tests' OIDC issuer in another network namespace. Its parent calls it by messages. */
import { startOidcServer } from "./oidc-server.ts";

const server = await startOidcServer(process.argv[2]);
const { url, caPem, githubEnvironment } = server;
process.on("message", async ({ call, argument }) =>
  process.send({ value: await server[call](argument) }),
);
process.on("disconnect", () => process.exit());
process.send({ url, caPem, githubEnvironment });
