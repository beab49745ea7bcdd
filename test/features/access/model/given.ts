/**
 * Knows who was given what. It learns that from the commands that were accepted, and reads neither
 * the managers' owners nor any code of manager/features/access.
 */
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { foldersIn, mountsIn, namesOf, STACK_LABEL } from "./specs.ts";

/** A later stack of the same name is another one. */
export class Stack {
  readonly name: string;
  readonly isTeam: boolean;
  /** Those that all its logins share. */
  readonly grants = new Set<string>();
  /** All that it or a login has ever had, because a task outlasts the grant. */
  readonly everGranted = new Set<string>();

  constructor(name: string, isTeam: boolean) {
    this.name = name;
    this.isTeam = isTeam;
  }
}

export interface Login {
  readonly name: string;
  readonly stack: Stack;
  /** Like `volume=store_data:ro`. */
  readonly grants: Set<string>;
}

/** What each write to a volume carries. */
export interface Mark {
  /** Undefined for what root has written by hand. */
  readonly stack: Stack | undefined;
  /** Whose code has written it. */
  readonly author: string;
  readonly volume: string;
}

interface Volume {
  owner: Stack;
  /** The writes that are part of this volume. Another volume of the same name has others. */
  readonly marks: Set<Mark>;
  /** The other stacks that an admin has ever let it mount, or that had it before a hand-over. */
  readonly readers: Set<Stack>;
  readonly writers: Set<Stack>;
}

export interface Service {
  readonly id: string;
  readonly stack: Stack;
  readonly isRun: boolean;
  /** Undefined after its removal. */
  spec: ServiceSpec | undefined;
  /** The specs that tasks may still have, or that a failed update may bring back. */
  earlier: readonly ServiceSpec[];
  /** All specs that it has had. */
  readonly history: ServiceSpec[];
  /** The specs that an admin has stored. */
  readonly vouched: ServiceSpec[];
}

export const specsOf = ({ spec, earlier }: Service): readonly ServiceSpec[] =>
  spec === undefined ? earlier : [spec, ...earlier];

export class Given {
  readonly volumes = new Map<string, Volume>();
  /** By id. */
  readonly services = new Map<string, Service>();
  /** The stacks of secrets, configs and networks, by `KIND=NAME`. */
  readonly objects = new Map<string, Stack>();
  /** Everything that root has written by hand. */
  readonly byHand: Mark[] = [];
  readonly #handedOver = new Set<Mark>();

  /** Those that exist, without the runs. They are sorted, so that no choice depends on their ids. */
  get present(): readonly (Service & { readonly spec: ServiceSpec })[] {
    return [...this.services.values()]
      .filter(({ spec, isRun }) => spec && !isRun)
      .sort((a, b) => a.spec.Name.localeCompare(b.spec.Name));
  }

  /** The first stack that mounts a name has the volume. */
  volume(name: string, first: Stack): Volume {
    const volume = this.volumes.get(name) ?? {
      owner: first,
      marks: new Set(),
      readers: new Set(),
      writers: new Set(),
    };
    this.volumes.set(name, volume);
    return volume;
  }

  mayUse(stack: Stack, name: string, writes: boolean): boolean {
    const { owner, readers, writers } = this.volume(name, stack);
    if (owner === stack || writers.has(stack) || stack.everGranted.has(`volume=${name}`))
      return true;
    return !writes && (readers.has(stack) || stack.everGranted.has(`volume=${name}:ro`));
  }

  /** True if the write is part of a volume that the stack may change. */
  mayChange(stack: Stack, mark: Mark): boolean {
    return [...this.volumes].some(
      ([name, { marks }]) => marks.has(mark) && this.mayUse(stack, name, true),
    );
  }

  /** True if some node has another volume of the name, which root has made. */
  isContested(name: string): boolean {
    const { marks } = this.volumes.get(name) ?? {};
    return this.byHand.some((mark) => mark.volume === name && !marks?.has(mark));
  }

  /** Only a hand-over obliges a node to accept what root has made. */
  mayBeRefused(name: string): boolean {
    return this.byHand.some((mark) => mark.volume === name && !this.#handedOver.has(mark));
  }

  /** An admin who names a volume vouches for what the nodes have under that name. */
  vouchFor(name: string): void {
    for (const mark of this.byHand) {
      if (mark.volume === name) this.volumes.get(name)?.marks.add(mark);
    }
  }

  handOver(name: string, stack: Stack): void {
    const volume = this.volume(name, stack);
    volume.writers.add(volume.owner);
    volume.owner = stack;
    for (const mark of this.byHand) if (mark.volume === name) this.#handedOver.add(mark);
    this.vouchFor(name);
  }

  /**
   * An admin gives a service each volume that it mounts as `external`. A volume that the stack's
   * file declares is meant to be that stack's own, so it is no gift.
   */
  noteAdminsSpec(service: Service, spec: ServiceSpec): void {
    service.vouched.push(spec);
    for (const mount of mountsIn(spec)) {
      for (const name of namesOf(mount)) {
        const { owner, readers, writers } = this.volume(name, service.stack);
        if (owner === service.stack) this.vouchFor(name);
        else if (mount.VolumeOptions?.Labels?.[STACK_LABEL] === undefined) {
          (mount.ReadOnly ? readers : writers).add(service.stack);
        }
      }
    }
  }

  /** Returns the folders of a node that the service has, and that its team was never granted. */
  foreignFolders({ stack }: Service, spec: ServiceSpec): readonly string[] {
    if (!stack.isTeam) return [];
    return foldersIn(spec).filter((path) => !stack.everGranted.has(`path=${path}`));
  }
}
