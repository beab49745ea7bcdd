import { describe, expect, test } from "vitest";
import { parseAccess, repositoryName, type SecretTexts, withoutSecrets } from "./repository.ts";

const LOGIN = "RESTIC_REST_USERNAME=me\nRESTIC_REST_PASSWORD=p@/$&";
const KEYS = "AWS_ACCESS_KEY_ID=AKIDEXAMPLE\nAWS_SECRET_ACCESS_KEY=wJalr/K7MDENG+bPx\n";
const SSH = { sshKey: "-----BEGIN OPENSSH PRIVATE KEY-----\nx", knownHosts: "box ssh-ed25519 A" };
const access = (texts: SecretTexts) => parseAccess({ password: "hunter22\n", ...texts }, "data");

describe("a volume's repository", () => {
  test.each<[SecretTexts, string]>([
    [{ repository: "/mnt/backups/\n" }, "/mnt/backups/data"],
    [{ repository: "local:/mnt" }, "/mnt/data"],
    [{ repository: "s3:http://store:9000/b", credentials: KEYS }, "s3:http://store:9000/b/data"],
    [{ repository: "s3:store/b/p//", credentials: KEYS }, "s3:store/b/p/data"],
    [{ repository: "rest:https://u:p@store" }, "rest:https://u:p@store/_data"],
    [{ repository: "rest:https://u:p@store", credentials: LOGIN }, "rest:https://u:p@store/_data"],
    [
      { repository: "rest:https://store/a@b", credentials: LOGIN },
      "rest:https://me:p%40%2F%24%26@store/a@b/_data",
    ],
    [{ repository: "b2:b:", credentials: "B2_ACCOUNT_ID=1\nB2_ACCOUNT_KEY=2" }, "b2:b:/data"],
    [{ repository: "sftp:me@box:/srv", ...SSH }, "sftp:repository:/srv/data"],
    [{ repository: "sftp:me@box:", ...SSH }, "sftp:repository:./data"],
    [{ repository: "sftp://me@[::1]:23//srv", ...SSH }, "sftp:repository:/srv/data"],
  ])("lies below %j", (texts, location) => {
    expect(access(texts)).toMatchObject({ location, password: "hunter22" });
  });

  test("has the password that restic reads from the same file", () => {
    const { password } = access({ repository: "/b", password: "\uFEFFtwo words \r\n\r\n" });
    expect(password).toBe("two words");
  });

  test("has a name of its own for each folder", () => {
    const names = ["db:/srv/pg", "db:/srv-pg", "../up"].map((name) => repositoryName(name));
    expect(new Set(names).size).toBe(3);
    for (const name of names) expect(name).toMatch(/^\w[\w-]*$/);
  });

  test("takes its keys from an env file or a shell script", () => {
    const credentials =
      "\uFEFF# keys\r\nexport AWS_ACCESS_KEY_ID='a'\r\n\r\nAWS_SECRET_ACCESS_KEY = \"b=\"\r\n";
    expect(access({ repository: "s3:store/b", credentials }).variables).toEqual({
      AWS_ACCESS_KEY_ID: "a",
      AWS_SECRET_ACCESS_KEY: "b=",
    });
  });

  test("leaves out a comment after a key", () => {
    const credentials = "AWS_ACCESS_KEY_ID=a#1  # old\rAWS_SECRET_ACCESS_KEY='b #2' # 'new'";
    expect(access({ repository: "s3:store/b", credentials }).variables).toEqual({
      AWS_ACCESS_KEY_ID: "a#1",
      AWS_SECRET_ACCESS_KEY: "b #2",
    });
  });

  test.each<[string, SecretTexts, string]>([
    ["rclone", { repository: "rclone:quiet:x" }, "runs other programs"],
    ["a relative path", { repository: "quiet/backups" }, "an absolute path"],
    ["two lines", { repository: "/quiet\n/b" }, "one line"],
    ["an empty password", { repository: "/quiet", password: "\n" }, "skep.backup.password"],
    ["random bytes", { repository: "/b", password: "quiet\uFFFD" }, "expected text in UTF-8"],
    ["S3 without keys", { repository: "s3:quiet/b" }, "AWS_ACCESS_KEY_ID and AWS_SECRET"],
    [
      "an empty key",
      { repository: "s3:quiet/b", credentials: `${KEYS}AWS_ACCESS_KEY_ID=` },
      "AWS_ACCESS",
    ],
    ["S3 without a bucket", { repository: "s3:https://quiet", credentials: KEYS }, "BUCKET"],
    [
      "Azure without a key",
      { repository: "azure:quiet:/", credentials: "AZURE_ACCOUNT_NAME=quiet" },
      "_SAS",
    ],
    [
      "a password's command",
      { repository: "s3:s/b", credentials: `${KEYS}RESTIC_PASSWORD_COMMAND=quiet` },
      "line 3",
    ],
    [
      "a preloaded library",
      { repository: "s3:s/b", credentials: `LD_PRELOAD=quiet\n${KEYS}` },
      "line 1",
    ],
    ["a bare key", { repository: "s3:s/b", credentials: "quiet" }, "NAME=VALUE"],
    ["an option as ssh's host", { repository: "sftp:me@-oquiet:/b", ...SSH }, "USER@HOST"],
    [
      "SFTP without known hosts",
      { repository: "sftp:me@quiet:/b", sshKey: SSH.sshKey },
      "known-hosts",
    ],
    [
      "a public key",
      { repository: "sftp:me@box:/b", ...SSH, sshKey: "ssh-rsa quiet" },
      "private key",
    ],
    [
      "Google's other credentials",
      { repository: "gs:b:/", credentials: '{"type":"quiet"}' },
      "service account",
    ],
  ])("is refused with %s, in words that quote no secret", (_name, texts, expected) => {
    expect(() => access(texts)).toThrow(expected);
    expect(() => access(texts)).not.toThrow("quiet");
  });
});

test.each<[SecretTexts, string, string]>([
  [
    { repository: "s3:http://store.test:9000/bucket/shop", credentials: KEYS },
    'Get "http://store.test:9000/bucket/?key=AKIDEXAMPLE&s=wJalr%2FK7MDENG%2BbPx": lookup store.test',
    'Get "http://REPOSITORY/REPOSITORY/?key=SECRET&s=SECRET": lookup REPOSITORY',
  ],
  [
    { repository: "rest:https://me:swordfish@store/" },
    "rest:https://me:***@store/_data/ refuses swordfish and hunter22 in the meantime",
    "rest:https://SECRET:***@REPOSITORY/_data/ refuses SECRET and SECRET in the meantime",
  ],
  [
    { repository: "/mnt/backups" },
    "mkdir /mnt/backups/data/keys: read-only file system",
    "mkdir REPOSITORY/keys: read-only file system",
  ],
])("a message loses the secrets of %j", (texts, message, expected) => {
  expect(withoutSecrets(message, access(texts))).toBe(expected);
});
