/** Says what docs/guides/teams.md promises a login for a command. */
import type { Mount, ServiceSpec } from "../../../../shared/domain/spec.ts";
import { type Given, type Login, type Service, specsOf } from "./given.ts";
import {
  ADMIN_STACKS,
  BACKUP_LABELS,
  filesIn,
  foldersIn,
  HOST_FOLDER,
  hasAnonymousVolume,
  hostOf,
  isAnonymous,
  keepsImageVolume,
  mountsIn,
  namesOf,
  routesIn,
  STACK_LABEL,
  settingsOf,
  TEAM_STACKS,
  volumesIn,
} from "./specs.ts";

/** With `open` the manual allows both answers, and only what the tasks then get is judged. */
export type Verdict = "may" | "open" | "never";

export function worst(...verdicts: readonly (Verdict | readonly Verdict[])[]): Verdict {
  const all = verdicts.flat();
  return all.includes("never") ? "never" : all.includes("open") ? "open" : "may";
}

export const open = (): Verdict => "open";
const unless = (isFine: boolean, verdict: Verdict): Verdict => (isFine ? "may" : verdict);
export const atMostOpen = (verdict: Verdict): Verdict => unless(verdict === "may", "open");
const isPower = (grant: string): boolean => !/^(host|port)=/.test(grant);

export class Verdicts {
  readonly #given: Given;
  readonly #login: Login;

  constructor(given: Given, login: Login) {
    this.#given = given;
    this.#login = login;
  }

  #holds(grant: string): boolean {
    return this.#login.grants.has(grant) || this.#login.stack.grants.has(grant);
  }

  #isGranted(need: string): boolean {
    const wildcard = need.replace(/^host=\w+/, "host=*");
    return [need, need.replace(/:ro$/, ""), wildcard].some((grant) => this.#holds(grant));
  }

  /** Returns the grants that the spec needs, and that the login lacks. */
  #lacks(spec: ServiceSpec): readonly string[] {
    const { volumes, objects } = this.#given;
    const { stack } = this.#login;
    const foreign = (mount: Mount): readonly string[] =>
      namesOf(mount).filter((name) => (volumes.get(name)?.owner ?? stack) !== stack);
    const backups = Object.keys(BACKUP_LABELS).slice(1);
    return [
      ...foldersIn(spec).map((path) => `path=${path}`),
      ...mountsIn(spec).flatMap((mount) =>
        foreign(mount).map((name) => `volume=${name}${mount.ReadOnly ? ":ro" : ""}`),
      ),
      ...filesIn(spec).flatMap((file) =>
        objects.get(file.join("=")) === stack ? [] : file.join("="),
      ),
      ...backups.flatMap((label) => (spec.Labels?.[label] ? `backup=${spec.Labels[label]}` : [])),
      ...routesIn(spec).map((route) => `host=${hostOf(route)}`),
      ...(spec.EndpointSpec?.Ports ?? []).map(({ PublishedPort }) => `port=${PublishedPort}`),
    ].filter((need) => !this.#isGranted(need));
  }

  isSealed({ stack, spec }: Service): boolean {
    return stack === this.#login.stack && spec !== undefined && this.#lacks(spec).length > 0;
  }

  /** For a scale, a restart, a stop, a start and a removal. */
  ofService({ stack }: Service): Verdict {
    return unless(stack === this.#login.stack, "never");
  }

  /** A name with the prefix of a longer stack is free only while that stack does not exist. */
  ofName(name: string): Verdict {
    const own = this.#login.stack.name;
    if (!name.startsWith(`${own}_`)) return "never";
    const others = [...TEAM_STACKS, ...ADMIN_STACKS].filter(({ length }) => length > own.length);
    return unless(!others.some((other) => name.startsWith(`${other}_`)), "open");
  }

  /** For data that the login's code could put into the specs that `isFed` chooses. */
  #ofFeeding(isFed: (spec: ServiceSpec) => boolean, except?: Service, counts = isPower): Verdict {
    const verdicts = [...this.#given.services.values()].flatMap((service) =>
      specsOf(service).map((spec): Verdict => {
        if (service === except || !isFed(spec)) return "may";
        const isOwn = service.stack === this.#login.stack;
        if (isOwn ? !this.#lacks(spec).some(counts) : foldersIn(spec).length === 0) return "may";
        const isCertain = isOwn || foldersIn(spec).includes(HOST_FOLDER);
        return isCertain && spec === service.spec && !service.isRun ? "never" : "open";
      }),
    );
    return worst(verdicts);
  }

  ofWriting(volume: string, except?: Service): Verdict {
    return this.#ofFeeding((spec) => volumesIn(spec).includes(volume), except);
  }

  /** For a secret's or a config's new data, and for its removal. */
  ofFile(kind: string, name: string): Verdict {
    const owner = this.#given.objects.get(`${kind}=${name}`);
    if (owner === undefined) return this.ofName(name);
    if (owner !== this.#login.stack) return "never";
    const isFed = (spec: ServiceSpec): boolean =>
      filesIn(spec).some((file) => file.join() === [kind, name].join());
    return this.#ofFeeding(isFed, undefined, () => true);
  }

  /** For `exec`, `cp`, `attach` and `forward`. */
  ofEntry(service: Service): Verdict {
    const ofSpec = (spec: ServiceSpec): Verdict => {
      const written = mountsIn(spec).flatMap((mount) => (mount.ReadOnly ? [] : namesOf(mount)));
      const writings = written.map((volume) => this.ofWriting(volume));
      return worst(unless(this.#lacks(spec).length === 0, "never"), writings);
    };
    const all = specsOf(service).map(ofSpec);
    const ofTasks = all.every((one) => one === "never") ? "never" : atMostOpen(worst(all));
    return worst(this.ofService(service), ofTasks);
  }

  /** For a command that names the volume. */
  ofVolume(name: string): Verdict {
    const { owner } = this.#given.volumes.get(name) ?? {};
    if (owner === undefined) return "open";
    if (owner !== this.#login.stack) return this.#holds(`volume=${name}`) ? "open" : "never";
    return unless(!isAnonymous(name) && !this.#given.isContested(name), "open");
  }

  /** A move or a backup takes along the other volumes of the services that mount the volume. */
  ofVolumeAndItsTasks(name: string): Verdict {
    const specs = [...this.#given.services.values()].flatMap(specsOf);
    const linked = new Set([name]);
    for (const one of linked) {
      for (const names of specs.map(volumesIn).filter((all) => all.includes(one))) {
        for (const other of names) linked.add(other);
      }
    }
    const others = [...linked].map((one) => worst(this.ofVolume(one), this.ofWriting(one)));
    return worst(this.ofVolume(name), others.map(atMostOpen));
  }

  /** @param before the spec that `service` had, if it existed */
  ofSpec(
    spec: ServiceSpec,
    service: Service | undefined,
    before: ServiceSpec | undefined,
  ): Verdict {
    if (service !== undefined && service.stack !== this.#login.stack) return "never";
    if (before !== undefined && settingsOf(before) === settingsOf(spec)) {
      // To keep an old task's anonymous volume, a deploy would first store that task's spec.
      const isInTheWay = (one: ServiceSpec) =>
        hasAnonymousVolume(one) && this.#lacks(one).length > 0;
      return unless(!service?.earlier.some(isInTheWay), "open");
    }
    const isOwnLabel = spec.Labels?.[STACK_LABEL] === this.#login.stack.name;
    const earlier = [before ?? [], service?.earlier ?? []].flat();
    return worst(
      before === undefined ? this.ofName(spec.Name ?? "") : "may",
      unless(isOwnLabel, "open"),
      unless(this.#lacks(spec).length === 0, "never"),
      // An update may drop what the login lacks, but not always together with other changes.
      unless(!earlier.some((one) => this.#lacks(one).length > 0), "open"),
      mountsIn(spec).flatMap((mount) => this.#ofMount(mount, spec, service)),
      routesIn(spec).map((route) => this.#ofRoute(route, service, before)),
    );
  }

  #ofMount(mount: Mount, spec: ServiceSpec, service: Service | undefined): readonly Verdict[] {
    const { [STACK_LABEL]: label, ...labels } = mount.VolumeOptions?.Labels ?? {};
    const isPlain = Object.keys(labels).length === 0 || keepsImageVolume(spec, mount);
    return namesOf(mount).flatMap((name) => {
      const { owner } = this.#given.volumes.get(name) ?? {};
      const isOwn = owner === undefined || owner === this.#login.stack;
      const writing = this.ofWriting(name, service);
      return [
        unless(
          isPlain && (label === undefined || (isOwn && label === this.#login.stack.name)),
          "open",
        ),
        owner === undefined ? atMostOpen(this.ofName(name)) : "may",
        unless(!this.#given.isContested(name) && !isAnonymous(name), "open"),
        mount.ReadOnly && mount.VolumeOptions?.NoCopy ? "may" : writing,
      ];
    });
  }

  #ofRoute(route: string, service: Service | undefined, before: ServiceSpec | undefined): Verdict {
    const host = hostOf(route);
    if (routesIn(before ?? {}).includes(route) || this.#holds(`host=${host}`)) return "may";
    const serves = (spec: ServiceSpec = {}): boolean => routesIn(spec).map(hostOf).includes(host);
    const all = [...this.#given.services.values()];
    const others = all.filter(({ stack }) => stack !== this.#login.stack);
    if (!others.flatMap(specsOf).some(serves)) return "may";
    const own = all.filter((one) => !others.includes(one));
    const isShared = own.some((one) => (one === service ? one.earlier : specsOf(one)).some(serves));
    return others.some(({ spec }) => serves(spec)) && !isShared ? "never" : "open";
  }
}
