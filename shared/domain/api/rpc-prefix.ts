/** The API puts this before a manager's errors, as Docker does. It tells a person nothing. */
export function withoutRpcPrefix(message: string): string {
  return message.replace(/rpc error: code = \w+ desc = /g, "");
}
