/** A repository with a new package of the engine, and a new Skep that must be held back. */

import { runCommand } from "../../../lib/cluster.ts";
import { aptRepository } from "../../../lib/hosts/apt-repository.ts";
import { BUILD_TIMEOUT_MS } from "../../../lib/hosts/debian.ts";
import { TRIXIE } from "../../../lib/hosts/engines.ts";
import { outputOf } from "../../../lib/hosts/lan.ts";
import { prepareSystem } from "../../../lib/hosts/machines.ts";

export const NEW_ENGINE = "99:1";

/** Arguments: the new repository's folder, and one with Debian's engine. */
const REPACK = `
if [ -d "$1" ]; then touch "$1"; exit; fi
rm -rf "$1.partial"
mkdir -p "$1.partial/skep/DEBIAN"
cd "$1.partial"
dpkg-deb --raw-extract "$2"/docker.io_*.deb engine
sed -i 's/^Version: .*/Version: ${NEW_ENGINE}/' engine/DEBIAN/control
printf 'Package: skep\\nVersion: 99\\nArchitecture: all\\nMaintainer: nobody\\nDescription: empty\\n' >skep/DEBIAN/control
for name in engine skep; do
  dpkg-deb -Znone --build $name $name.deb >&2
  rm -r $name
  dpkg-deb --field $name.deb
  stat -c 'Filename: ./%n
Size: %s' $name.deb
  printf 'SHA256: %.64s\\n\\n' "$(sha256sum $name.deb)"
done >Packages
mv "$1.partial" "$1"
`;

/** Returns the repositories' folders by name. The first call makes them. */
export async function repositories(): Promise<ReadonlyMap<string, string>> {
  const [, debian] = await prepareSystem("debian-13");
  const updates = `${debian}-updates`;
  const script = [`${updates}.lock`, "sh", "-euc", REPACK, "sh", updates, debian];
  const repacked = await runCommand("flock", script, { timeoutMs: BUILD_TIMEOUT_MS });
  outputOf("this machine", ["dpkg-deb"], repacked);
  return new Map([
    ["updates", updates],
    ["keepalived", await aptRepository(TRIXIE, ["keepalived"])],
  ]);
}
