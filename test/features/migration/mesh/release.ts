/** The virtual machine's system. It also has the emulator, which runs in a chroot of it. */
import type { DebianRelease } from "../../../lib/hosts/engines.ts";

export const VIRTUAL_MACHINE: DebianRelease = {
  suite: "trixie",
  packages: [
    ...["linux-image-cloud-amd64", "initramfs-tools", "kmod", "e2fsprogs", "qemu-system-x86"],
    ...["busybox-static", "ca-certificates", "curl", "docker.io", "docker-cli", "iproute2"],
    ...["iptables", "libatomic1", "libstdc++6", "mount", "nftables", "procps", "util-linux"],
  ],
  works: "qemu-system-x86_64 --version && dockerd --version && test -e /initrd.img",
};
