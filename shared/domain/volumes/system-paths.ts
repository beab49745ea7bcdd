/** Tells the paths that belong to a machine from those that may hold the data of a service. */
import { plainPath } from "../../util/plain-path.ts";

const SYSTEM_TREES: readonly string[] = [
  ...["/boot", "/dev", "/proc", "/run", "/sys", "/lib/modules", "/usr/lib/modules"],
  ...["/usr/share/zoneinfo", "/etc/ssl/certs", "/var/lib/docker", "/var/lib/containerd"],
  ...["/var/lib/containers", "/var/log/journal", "/tmp/.X11-unix"],
  ...["/bin", "/sbin", "/usr/bin", "/usr/sbin", "/usr/local/bin", "/usr/libexec"],
  ...["/etc/pki/ca-trust", "/etc/pki/tls/certs", "/usr/share/ca-certificates"],
];

const SYSTEM_PATHS: readonly string[] = [
  ...["/", "/etc", "/tmp", "/usr", "/var", "/var/log", "/var/tmp"],
  ...["/etc/localtime", "/etc/timezone", "/etc/hosts", "/etc/hostname", "/etc/resolv.conf"],
  ...["/etc/passwd", "/etc/group", "/etc/machine-id", "/etc/os-release"],
];

/** True if each machine has the path for its own purposes, so that it holds no service's data. */
export function isSystemPath(path: string): boolean {
  const plain = plainPath(path);
  // Desktops mount disks there.
  if (plain.startsWith("/run/media/")) return false;
  return (
    SYSTEM_PATHS.includes(plain) || SYSTEM_TREES.some((tree) => `${plain}/`.startsWith(`${tree}/`))
  );
}
