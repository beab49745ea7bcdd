/** The functions of node:http that open something, with an owner for its errors. */
import * as http from "node:http";
import { ownConnections, owning } from "./own-errors.ts";

export const createServer: typeof http.createServer = owning(http.createServer, ownConnections);
export const get: typeof http.get = owning(http.get);
export const request: typeof http.request = owning(http.request);
