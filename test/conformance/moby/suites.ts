/** Compiles moby's test suites, and lists their tests. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const RELEASE = "v20.10.24";
const SWARM_SUITE = "integration-cli";
const PACKAGES = ["service", "secret", "config", "network"].map((name) => `integration/${name}`);
const NO_C_DRIVERS = "-tags=exclude_graphdriver_devicemapper,exclude_graphdriver_btrfs";

export const SUITE_PROGRAM = "./suite.test";

export interface MobyTest {
  readonly name: string;
  /** Holds `SUITE_PROGRAM` and its fixtures. */
  readonly folder: string;
  /** For `-test.run`. */
  readonly pattern: string;
}

/** @param clone a git repository of moby @param goPath an empty folder */
export function buildSuites(clone: string, goPath: string): readonly MobyTest[] {
  const source = join(goPath, "src/github.com/docker/docker");
  mkdirSync(source, { recursive: true });
  const archive = join(goPath, "moby.tar");
  execFileSync("git", ["-C", clone, "archive", "--output", archive, RELEASE]);
  execFileSync("tar", ["-C", source, "-xf", archive]);
  makeOffline(join(source, SWARM_SUITE));
  const env = { ...process.env, GOPATH: goPath, GO111MODULE: "off", CGO_ENABLED: "0" };
  return [SWARM_SUITE, ...PACKAGES].flatMap((suite) => {
    console.log(`compiling ${suite} of moby ${RELEASE}`);
    const folder = join(source, suite);
    const compile = ["test", "-c", "-vet=off", "-trimpath", NO_C_DRIVERS, "-o", SUITE_PROGRAM];
    execFileSync("go", compile, { cwd: folder, env, stdio: "inherit" });
    return suite === SWARM_SUITE
      ? testsIn(folder, /^func \(s \*DockerSwarmSuite\) (Test\w+)/gm, "^TestDockerSwarmSuite$/")
      : testsIn(folder, /^func (Test\w+)\(t \*testing\.T/gm, "");
  });
}

function testFiles(folder: string): readonly string[] {
  const names = readdirSync(folder).filter((name) => name.endsWith("_test.go"));
  return names.map((name) => join(folder, name));
}

/** Without the Internet, three tests would skip themselves and one would fail in a pull. */
function makeOffline(folder: string): void {
  for (const file of testFiles(folder)) {
    const source = readFileSync(file, "utf8").replaceAll("testRequires(c, Network)", "");
    writeFileSync(file, source.replaceAll('"busybox:glibc"', '"busybox"'));
  }
}

/** Reads the source, because Go does not list the members of a suite. */
function testsIn(folder: string, declaration: RegExp, parent: string): readonly MobyTest[] {
  return testFiles(folder)
    .flatMap((file) => [...readFileSync(file, "utf8").matchAll(declaration)])
    .map(([, name = ""]) => ({ name, folder, pattern: `${parent}^${name}$` }));
}
