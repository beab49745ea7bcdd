/** The functions of node:dgram that open something, with an owner for its errors. */
import * as dgram from "node:dgram";
import { owning } from "./own-errors.ts";

export const createSocket: typeof dgram.createSocket = owning(dgram.createSocket);
