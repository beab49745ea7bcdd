/** The functions of node:http2 that open something, with an owner for its errors. */
import * as http2 from "node:http2";
import { owning } from "./own-errors.ts";

export const connect: typeof http2.connect = owning(http2.connect);
