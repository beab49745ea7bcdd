/** Reads the kernel's files about this process's network namespace. They are on no disk. */
import { readFileSync } from "node:fs";

/** The flag of an ARP entry that has a hardware address. */
const COMPLETE = 0x2;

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
