/**
 * Refusals are returned as values. After an InvariantError a node must not be used again, since its
 * log can't be trusted.
 */

export type RefusalCode = "proposal-dropped" | "step-local-message" | "step-peer-not-found";

export interface Refusal {
  readonly code: RefusalCode;
  readonly message: string;
}

/** The proposal was not appended here, so the caller may try again. */
export const ErrProposalDropped: Refusal = Object.freeze({
  code: "proposal-dropped",
  message: "Raft cannot accept the proposal now",
});

export const ErrStepLocalMsg: Refusal = Object.freeze({
  code: "step-local-message",
  message: "a message of this type must not come from another node",
});

export const ErrStepPeerNotFound: Refusal = Object.freeze({
  code: "step-peer-not-found",
  message: "the sender of this response is not a member of the group",
});

export class ConfigError extends Error {
  override readonly name = "ConfigError";
}

export class InvariantError extends Error {
  override readonly name = "InvariantError";
}

export function fail(message: string): never {
  throw new InvariantError(message);
}
