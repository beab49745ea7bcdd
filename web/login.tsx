/** Asks for a token if the address contained none, or if the session has ended. */
import { type Signal, signal } from "@preact/signals";
import type { JSX, TargetedEvent } from "preact";
import { endedBecause, login } from "./api-client.ts";

const problem: Signal<string | undefined> = signal(undefined);
const busy: Signal<boolean> = signal(false);

function loginProblem(error: unknown): void {
  problem.value = error instanceof Error ? error.message : String(error);
}

async function submit(event: TargetedEvent<HTMLFormElement>): Promise<void> {
  event.preventDefault();
  const token = new FormData(event.currentTarget).get("token");
  busy.value = true;
  problem.value = undefined;
  await login(String(token).trim()).catch(loginProblem);
  busy.value = false;
}

export function LoginForm(): JSX.Element {
  return (
    <main class="login">
      <img src="/icon.svg" alt="" width={48} height={48} />
      <h1>Log in to Skep</h1>
      <form class="card" onSubmit={(event) => void submit(event)}>
        <label>
          Token
          <input name="token" type="password" autoComplete="off" required autofocus />
        </label>
        <button type="submit" class="primary" disabled={busy.value}>
          Log in
        </button>
        <p role="alert" class="problem">
          {problem.value ?? endedBecause.value}
        </p>
      </form>
      <p class="muted">
        On a machine with a docker context of this cluster, <code>skep ui</code> opens this page,
        and <code>skep ui token create</code> prints a token.
      </p>
    </main>
  );
}
