/** The functions of node:tls that open something, with an owner for its errors. */
import * as tls from "node:tls";
import { ownConnections, owning } from "./own-errors.ts";

export const connect: typeof tls.connect = owning(tls.connect);
export const createServer: typeof tls.createServer = owning(tls.createServer, ownConnections);
