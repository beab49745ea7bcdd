/** The functions of node:net that open something, with an owner for its errors. */
import * as net from "node:net";
import { ownConnections, owning } from "./own-errors.ts";

export const connect: typeof net.connect = owning(net.connect);
export const createServer: typeof net.createServer = owning(net.createServer, ownConnections);
