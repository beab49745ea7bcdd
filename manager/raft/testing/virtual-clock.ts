/** A clock that only tests advance. Promises settle before it goes on. */
import { JumpingClock } from "../../features/plan/jumping-clock.ts";

export class VirtualClock extends JumpingClock {
  async until(holds: () => boolean, forMs: number, what: string): Promise<void> {
    const end = this.now() + forMs;
    for (;;) {
      await settled();
      if (holds()) return;
      if (!this.jump(end)) throw new Error(`not within ${forMs} ms of virtual time: ${what}`);
    }
  }

  async run(forMs: number): Promise<void> {
    const end = this.now() + forMs;
    do await settled();
    while (this.jump(end));
    this.set(end);
  }

  async settle<T>(work: Promise<T>, forMs: number, what: string): Promise<T> {
    let over = false;
    const noted = (): void => {
      over = true;
    };
    work.then(noted, noted);
    await this.until(() => over, forMs, what);
    return work;
  }
}

function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
