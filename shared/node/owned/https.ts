/** The functions of node:https that open something, with an owner for its errors. */
import * as https from "node:https";
import { ownConnections, owning } from "./own-errors.ts";

export const createServer: typeof https.createServer = owning(https.createServer, ownConnections);
export const get: typeof https.get = owning(https.get);
export const request: typeof https.request = owning(https.request);
