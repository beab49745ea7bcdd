/** The scripts that reboot one machine. Those that ask a question print `yes`, or nothing. */
import { REBOOT_REQUIRED } from "../../../../shared/features/problems/reboot-topic.ts";
import { INSTALLED } from "../packages/layout.ts";
import type { Purpose } from "../upgrade/machines-driver.ts";

/** A boot empties /run, also where the kernel's boot id stays, as in a system container. */
const MARK = "/run/skep-reboots";

export const PURPOSE: Purpose = {
  naming: "--machine USER@HOST",
  probe: "[ ! -d /run/systemd/system ] || systemctl is-system-running || true",
  obstacleIn: (state) =>
    state === "" ? "it runs no systemd" : state === "stopping\n" ? "it shuts down" : undefined,
};

/**
 * Prints the replaced libraries and programs of the system that the machine's own processes still run.
 * Skep's own files don't count: each upgrade replaces them, and leaves some helpers running.
 */
export const REPLACED_CODE: string = `for process in /proc/[0-9]*; do
    [ ! $process/root -ef / ] || echo $process/maps
  done | xargs grep -hE '^[^ ]+ ..x[^/]*/(usr|lib[^/]*|s?bin)/.* [(]deleted[)]$' | grep -vF ' ${INSTALLED.root}/' `;

/** A replaced engine runs on until its restart, and Debian's package does not say so. */
export const NEEDS_REBOOT: string = `{
  ls ${REBOOT_REQUIRED}
  find /boot -maxdepth 1 -name 'vmlinu?-*' -newerct @$(sed -n 's/^btime //p' /proc/stat)
  for pid in $(pidof dockerd containerd); do readlink /proc/$pid/exe | grep ' (deleted)$'; done
  ${REPLACED_CODE}
} 2> /dev/null | sed -n '1c yes'`;

export const APT_RUNS = "pidof apt-get dpkg";

export const MARK_BOOT: string = `touch ${MARK}`;

export const HAS_REBOOTED: string = `[ -e ${MARK} ] || echo yes`;

export const REBOOT: string = `[ ! -e ${MARK} ] || systemctl reboot`;
