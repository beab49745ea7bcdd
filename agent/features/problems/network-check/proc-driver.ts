/** Reads the kernel's files about the host's and the tasks' network namespaces. They are on no disk. */
import { createReadStream, readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { readKernelCounter } from "../../../runtime/usage/kernel-file-driver.ts";

/** The flag of an ARP entry that has a hardware address. */
const COMPLETE = 0x2;
/** Holds about 7,000 sockets. Their order is that of a hash, so these are a fair sample. */
const MAX_TABLE_BYTES = 1 << 20;

export function resolvedAddresses(): ReadonlySet<string> {
  const rows = readFileSync("/proc/net/arp", "utf8")
    .split("\n")
    .map((line) => line.split(/\s+/));
  return new Set(
    rows.flatMap(([address = "", , flags]) => (Number(flags) & COMPLETE ? address : [])),
  );
}

/** Returns false for a device that has gone. */
export function isForwardingOff(device: string): boolean {
  try {
    return readFileSync(`/proc/sys/net/ipv4/conf/${device}/forwarding`, "utf8").trim() === "0";
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw error;
  }
}

/** Counts for the process's whole namespace. Returns 0 if the process has ended. */
export function retransmittedSegments(pid: number): number {
  try {
    const [names = [], values = []] = readKernelCounter(`/proc/${pid}/net/snmp`)
      .split("\n")
      .filter((line) => line.startsWith("Tcp:"))
      .map((line) => line.split(" "));
    return Number(values[names.indexOf("RetransSegs")] ?? 0);
  } catch (error) {
    if (isGone(error)) return 0;
    throw error;
  }
}

/** Reads in the thread pool, because a table may be long. Without IPv6 there is only one. */
export async function socketTables(pid: number): Promise<string> {
  const read = (name: string): Promise<string> =>
    text(createReadStream(`/proc/${pid}/net/${name}`, { end: MAX_TABLE_BYTES })).catch((error) => {
      if (isGone(error)) return "";
      throw error;
    });
  return `${await read("tcp")}\n${await read("tcp6")}`;
}

function isGone(error: unknown): boolean {
  return ["ENOENT", "ESRCH", "ENXIO"].includes((error as NodeJS.ErrnoException).code ?? "");
}
