/**
 * Runs in a container's network namespace, connects to a port there, and hands the socket to its
 * parent. Node.js can't open a socket in another namespace by itself.
 */
import { dialHere } from "./dial-driver.ts";

const socket = await dialHere(Number(process.argv[2]));
if (socket === undefined) process.send?.("refused", () => process.disconnect?.());
else process.send?.("connected", socket, () => process.disconnect?.());
