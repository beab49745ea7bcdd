/** What the Swarms in testdata/ were given. test/features/migration/capture-raft made them. */
export const SECRETS = {
  binary: Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)),
  relabelled: Buffer.from("pässword\r\n"),
  last: Buffer.from("the log's last entry"),
};

export const LOGIN = btoa(JSON.stringify({ username: "test", password: "only" }));
