import { X509Certificate } from "node:crypto";
import { PassThrough } from "node:stream";
import { rootCertificates } from "node:tls";
import { expect, test } from "vitest";
import { HandClock, settle } from "../../../test/lib/hand-clock.ts";
import { LoginsServer } from "./logins-server.ts";

const { raw } = new X509Certificate(rootCertificates[0]);
const RIGHTS = { Role: "deploy", Stacks: [], Grants: [], ExpiresAt: "2999-01-01", Confirmed: true };

test("one question serves all connections of a login, and its removal ends only those", async () => {
  const clock = new HandClock();
  const logins = new Set(["jane", "max"]);
  const asked = [];
  const json = async ({ target }) => {
    const ID = target.split("/").at(-1);
    asked.push(ID);
    return logins.has(ID) ? { status: 200, value: { ID, ...RIGHTS } } : { status: 404 };
  };
  const parts = { manager: () => ({ json }), closed: new AbortController().signal };
  const server = new LoginsServer({ parts, createServer: () => ({ emit() {} }) }, clock);
  const connect = (CN) => {
    const getPeerCertificate = () => ({ subject: { CN }, raw });
    const socket = Object.assign(new PassThrough(), { getPeerCertificate, setKeepAlive() {} });
    server.serve({ socket, from: { host: "192.0.2.7" } });
    return socket;
  };
  const questionsOfRound = async () => {
    await clock.advance(2_000).then(settle);
    return asked.splice(0).sort();
  };
  const sockets = ["jane", "jane", "jane", "max"].map(connect);
  expect(await questionsOfRound()).toEqual(["jane", "max"]);
  logins.delete("jane");
  await questionsOfRound();
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, true, true, false]);
  expect(await questionsOfRound()).toEqual(["max"]);

  const again = connect("jane");
  expect(await questionsOfRound()).toEqual(["jane", "max"]);
  expect(again.destroyed).toBe(true);
});
